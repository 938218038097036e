#pragma once

#include <cstddef>
#include <string_view>

#include "absl/status/statusor.h"

namespace bookstore::embedding {

// How the vectors of a text's tokens become one.
enum class Pooling { kMean, kCls };  // kCls: the first token's

// The network's form: what config.json of a BERT sentence-transformers folder says about it, and
// what its modules do with the network's output.
struct ModelConfig {
  size_t vocabulary = 0;
  size_t positions = 0;
  size_t width = 0;
  size_t layers = 0;
  size_t heads = 0;
  size_t inner_width = 0;
  size_t token_types = 0;
  float epsilon = 0;
  // From the modules; parse_model_config leaves them as they are here.
  Pooling pooling = Pooling::kMean;
  bool unit_length = true;  // each vector is divided by its length

  size_t head_width() const { return width / heads; }
};

// InvalidArgument with one sentence when it is not a BERT that our encoder runs: erf-GELU, absolute
// positions, heads of 32 or 64.
absl::StatusOr<ModelConfig> parse_model_config(std::string_view json_text);

}  // namespace bookstore::embedding
