#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "bench/embedding/peer_process.h"
#include "embedding/tokenizer/tokenizer.h"

namespace bookstore::conformance {

// What a text is encoded with; equal for the reference and for us.
struct TokenizerCall {
  embedding::SpecialTokens specials = embedding::SpecialTokens::kAsIds;
  std::optional<embedding::TokenizerOptions> options;  // empty: the model's own
  size_t length_max = 256;
};

// tools/reference_tokenizer.py in a process of its own. One thread.
class ReferenceTokenizer {
 public:
  // `python` is an interpreter that has the library; `model` a folder with tokenizer.json or
  // vocab.txt.
  static absl::StatusOr<ReferenceTokenizer> start(const std::filesystem::path& python,
                                                  const std::filesystem::path& script,
                                                  const std::filesystem::path& model);

  // Asks; the answer is fetched with receive(), so that the caller can work meanwhile. Unavailable
  // when the process has ended, DeadlineExceeded when it says nothing for two minutes.
  absl::Status send(const TokenizerCall& call, const std::vector<std::string>& texts);
  absl::StatusOr<std::vector<std::vector<embedding::TokenId>>> receive(size_t texts);

 private:
  explicit ReferenceTokenizer(bench::PeerProcess process) : process_(std::move(process)) {}

  absl::Status read(void* to, size_t bytes);

  bench::PeerProcess process_;
};

}  // namespace bookstore::conformance
