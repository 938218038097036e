#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace bookstore::cli {

// Options of `./bookstore embed`.
struct EmbedOptions {
  std::filesystem::path model;
  bool own_model = false;
  std::vector<std::string> texts;  // if empty, reads JSON Lines from `input`
  std::filesystem::path input;     // if empty, stdin
  bool user_text = false;          // treat special tokens as plain text, as the services do
  std::string precision = "fp32";  // or "int8"
  int threads = 0;                 // 0 means one per core
};

// Prints {"ids":[…],"embedding":[…]} for each text or input line {"text":…}. For `texts`, also
// prints the pairwise cosine similarities to stderr. Returns the exit code.
int embed(const EmbedOptions& options);

}  // namespace bookstore::cli
