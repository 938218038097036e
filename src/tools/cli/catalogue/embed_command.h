#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace bookstore::cli {

// Options of `./bookstore embed`, which runs the text embedding model behind search and suggestions
// on arbitrary text.
struct EmbedOptions {
  std::filesystem::path model;     // a sentence-transformers folder
  bool own_model = false;          // allow a model other than the pinned all-MiniLM-L6-v2
  std::vector<std::string> texts;  // if empty, reads JSON Lines from `input`
  std::filesystem::path input;     // if empty, stdin
  bool user_text = false;  // treat special tokens such as [SEP] as plain text, as the services do
  std::string precision = "fp32";  // or "int8"
  int threads = 0;                 // 0 means one per core
};

// Prints {"ids":[…],"embedding":[…]}, the token ids and the vector, for each text or input line
// {"text":…}. For `texts`, also prints the pairwise cosine similarities to stderr. Returns 0, or 1
// on any error.
int embed(const EmbedOptions& options);

}  // namespace bookstore::cli
