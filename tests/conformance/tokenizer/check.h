#pragma once

#include <cstdint>
#include <filesystem>

namespace bookstore::conformance {

// Options of `./bookstore check tokenizer`.
struct CheckTokenizerOptions {
  std::filesystem::path model;   // A sentence-transformers model folder.
  std::filesystem::path python;  // An interpreter with the `tokenizers` library installed.
  uint64_t lines = 1'000'000;
  uint64_t seed = 1;
  uint64_t code_point_step = 1;  // Tests every Nth code point.
  uint64_t shown_max = 10;       // Maximum number of differences printed.
  bool as_json = false;
};

// Compares our token ids with those of the `tokenizers` library and prints a report. Returns the
// exit code: 0 if all are equal, 2 if some differ, and 1 if the comparison could not run.
int check_tokenizer(const CheckTokenizerOptions& options);

}  // namespace bookstore::conformance
