#pragma once

#include <optional>
#include <string_view>

namespace bookstore::embedding {

// Numeric precision of the linear layers. Attention, LayerNorm, softmax and GELU always use fp32.
enum class Precision {
  kFloat32,  // Matches the reference implementation.
  kInt8,     // At least twice as fast. Cosine similarity to fp32: mean above 0.99, minimum 0.97.
};

// Returns "fp32" or "int8", the names used in configuration files and on command lines.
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
