#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace bookstore::cli {

struct EmbedOptions {
  std::filesystem::path model;
  bool own_model = false;
  std::vector<std::string> texts;  // empty: lines of JSON from `input`
  std::filesystem::path input;     // empty: stdin
  bool user_text = false;          // special tokens in a text are text, as the services treat them
  std::string precision = "fp32";  // or "int8"
  int threads = 0;                 // 0: one a core
};

// Prints {"ids":[…],"embedding":[…]} for each text or line {"text":…}; after texts of the command
// line also, on stderr, the cosines of all pairs.
int embed(const EmbedOptions& options);

}  // namespace bookstore::cli
