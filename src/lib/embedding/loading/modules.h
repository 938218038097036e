#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "embedding/loading/model_config.h"

namespace bookstore::embedding {

// The chain of modules that a sentence-transformers folder describes in modules.json: a
// transformer, a pooling and perhaps a normalising one. The paths are folders below the model's.
// The initial values are those of a folder that is without modules.json.
struct Modules {
  std::string transformer_path;
  std::string pooling_path;  // empty: nothing to read, the pooling is the mean
  bool unit_length = true;
};

// InvalidArgument for any other chain: a module that we do not run would move every vector.
absl::StatusOr<Modules> parse_modules(std::string_view modules_json);
// The pooling module's config.json, in both of the forms that the library has written. `name` is
// for errors. InvalidArgument unless it is the mean or the first token.
absl::StatusOr<Pooling> parse_pooling(const std::string& name, std::string_view config_json);

}  // namespace bookstore::embedding
