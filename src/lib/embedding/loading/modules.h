#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "embedding/loading/model_config.h"

namespace bookstore::embedding {

// The sentence-transformers pipeline from modules.json: Transformer, Pooling and optionally
// Normalize. Paths are relative to the model folder. The defaults apply if there is no
// modules.json.
struct Modules {
  std::string transformer_path;
  std::string pooling_path;  // If empty, there is no pooling config and mean pooling applies.
  bool normalize = true;
};

// Parses modules.json. Returns InvalidArgument for any other pipeline, because skipping a module
// would change every vector.
absl::StatusOr<Modules> parse_modules(std::string_view modules_json);
// Parses the Pooling module's config.json in either format that sentence-transformers has used.
// `name` appears in error messages. Returns InvalidArgument unless the mode is mean or CLS.
absl::StatusOr<Pooling> parse_pooling(const std::string& name, std::string_view config_json);

}  // namespace bookstore::embedding
