#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace bookstore::embedding {

// How token embeddings are combined into one text embedding.
enum class Pooling { kMean, kCls };  // kCls uses the first token's embedding.

// Architecture of a BERT sentence-transformers model, from config.json and modules.json.
struct ModelConfig {
  size_t vocab_size = 0;
  size_t max_position_embeddings = 0;
  size_t hidden_size = 0;
  size_t layers = 0;
  size_t heads = 0;
  size_t intermediate_size = 0;
  size_t type_vocab_size = 0;
  float layer_norm_eps = 0;
  // Set from the modules. parse_model_config() leaves the defaults.
  Pooling pooling = Pooling::kMean;
  bool normalize = true;  // Apply L2 normalisation.

  size_t head_width() const { return hidden_size / heads; }
};

// Parses config.json. Returns InvalidArgument unless it describes a BERT that Encoder supports:
// erf-based GELU, absolute position embeddings and a head size of 32 or 64.
absl::StatusOr<ModelConfig> parse_model_config(std::string_view json_text);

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
