#pragma once

#include <optional>
#include <string_view>

namespace bookstore::embedding {

// Of the linear layers' products. Attention, LayerNorm, softmax and GELU are fp32 always.
enum class Precision {
  kFloat32,  // the reference's vectors
  kInt8,     // twice as fast or more; cosine to them above 0.99 in the mean, 0.97 at least
};

// "fp32", "int8", as configuration files and command lines write them.
constexpr std::string_view to_string(Precision precision) {
  return precision == Precision::kInt8 ? "int8" : "fp32";
}
constexpr std::optional<Precision> parse_precision(std::string_view text) {
  for (const Precision precision : {Precision::kFloat32, Precision::kInt8}) {
    if (text == to_string(precision)) return precision;
  }
  return std::nullopt;
}

}  // namespace bookstore::embedding
