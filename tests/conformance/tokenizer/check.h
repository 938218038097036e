#pragma once

#include <cstdint>
#include <filesystem>

namespace bookstore::conformance {

struct CheckTokenizerOptions {
  std::filesystem::path model;   // a sentence-transformers folder
  std::filesystem::path python;  // an interpreter that has the reference
  uint64_t lines = 1'000'000;
  uint64_t seed = 1;
  uint64_t code_point_step = 1;  // every how manieth code point; 1: all there are
  uint64_t shown_max = 10;       // differences that are printed
  bool as_json = false;
};

// Compares our token ids with those of the `tokenizers` library. 0: all equal; 2: some differ;
// 1: nobody could look.
int check_tokenizer(const CheckTokenizerOptions& options);

}  // namespace bookstore::conformance
