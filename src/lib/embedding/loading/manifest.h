#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace bookstore::embedding {

// Expected size and checksum of one model file.
struct ManifestFile {
  std::string_view name;
  uint64_t bytes;
  std::string_view sha256;
};

// Pins a model to exact file contents; Model::load() verifies it. Different contents are a
// different model, whose vectors must not be mixed with the pinned model's.
struct Manifest {
  std::string_view name;
  std::span<const ManifestFile> files;
  size_t vocab_size;  // Number of tokens.
  size_t dimension;   // Embedding dimension.
  size_t tokens_max;  // Maximum sequence length. Longer texts are truncated.
};

namespace internal {
inline constexpr std::array<ManifestFile, 4> kAllMiniLmL6V2Files = {{
    {"config.json", 612, "953f9c0d463486b10a6871cc2fd59f223b2c70184f49815e7efbcab5d8908b41"},
    {"vocab.txt", 231508, "07eced375cec144d27c900241f3e339478dec958f92fddbc551f295c992038a3"},
    {"tokenizer.json", 466247, "be50c3628f2bf5bb5e3a7f17b1f74611b2561a3a27eeab05e5aa30f411572037"},
    {"model.safetensors", 90868376,
     "53aa51172d142c89d9012cce15ae4d6cc0ca6895895114379cacb4fab128d9db"},
}};
}  // namespace internal

// The default model, as published at huggingface.co/sentence-transformers/all-MiniLM-L6-v2,
// revision 1110a243fdf4706b3f48f1d95db1a4f5529b4d41.
inline constexpr Manifest kAllMiniLmL6V2 = {"all-MiniLM-L6-v2", internal::kAllMiniLmL6V2Files,
                                            30522, 384, 256};

}  // namespace bookstore::embedding
