#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "embedding/tokenizer/tokenizer.h"
#include "terminal/text.h"
#include "tests/conformance/tokenizer/reference_tokenizer.h"

namespace bookstore::conformance {

struct TokenizerDifference {
  std::string what;  // the kind of text, and how it was encoded
  std::string text;
  std::vector<embedding::TokenId> ours, theirs;
};

struct ComparedTexts {
  std::string what;
  uint64_t texts = 0;
  uint64_t differences = 0;
  int64_t elapsed_ms = 0;
};

// Feeds the same texts to both tokenizers of a vocabulary, in batches: while the reference works on
// one, ours does too. Differences are counted, and the first few of all kinds kept. One thread.
class TokenizerComparison {
 public:
  // Called after every batch.
  using Tick = std::function<void(const base::Progress&)>;

  // `options` and `length_max` are the model's own. `reference` has the same vocabulary.
  TokenizerComparison(std::vector<std::string> tokens, const embedding::TokenizerOptions& options,
                      size_t length_max, ReferenceTokenizer& reference, const base::Clock& clock,
                      Tick tick)
      : tokens_(std::move(tokens)),
        options_(options),
        length_max_(length_max),
        reference_(reference),
        clock_(clock),
        tick_(std::move(tick)) {}

  // `text` gives text number n of `count`; an empty optional is left out.
  using Texts = std::function<std::optional<std::string>(uint64_t number)>;
  absl::StatusOr<ComparedTexts> compare(const std::string& what, TokenizerCall call, uint64_t count,
                                        const Texts& text);

  const std::vector<TokenizerDifference>& differences() const { return differences_; }
  size_t length_max() const { return length_max_; }

 private:
  absl::Status compare_batch(const embedding::Tokenizer& ours, const TokenizerCall& call,
                             const std::vector<std::string>& texts, ComparedTexts& so_far);

  const std::vector<std::string> tokens_;
  const embedding::TokenizerOptions options_;
  const size_t length_max_;
  ReferenceTokenizer& reference_;
  const base::Clock& clock_;
  const Tick tick_;
  std::vector<TokenizerDifference> differences_;
};

}  // namespace bookstore::conformance
