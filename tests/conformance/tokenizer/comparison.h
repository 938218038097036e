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

struct TokeniserDifference {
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

// Feeds the same texts to both tokenisers of a vocabulary, in batches: while the reference works on
// one, ours does too. Differences are counted, and the first few of all kinds kept. One thread.
class TokeniserComparison {
 public:
  // Called after every batch.
  using Tick = std::function<void(const base::Progress&)>;

  // `options` and `length_max` are the model's own. `reference` has the same vocabulary.
  TokeniserComparison(std::vector<std::string> tokens, const embedding::TokeniserOptions& options,
                      size_t length_max, ReferenceTokeniser& reference, const base::Clock& clock,
                      Tick tick)
      : tokens_(std::move(tokens)),
        options_(options),
        length_max_(length_max),
        reference_(reference),
        clock_(clock),
        tick_(std::move(tick)) {}

  // `text` gives text number n of `count`; an empty optional is left out.
  using Texts = std::function<std::optional<std::string>(uint64_t number)>;
  absl::StatusOr<ComparedTexts> compare(const std::string& what, TokeniserCall call, uint64_t count,
                                        const Texts& text);

  const std::vector<TokeniserDifference>& differences() const { return differences_; }
  size_t length_max() const { return length_max_; }

 private:
  absl::Status compare_batch(const embedding::Tokeniser& ours, const TokeniserCall& call,
                             const std::vector<std::string>& texts, ComparedTexts& so_far);

  const std::vector<std::string> tokens_;
  const embedding::TokeniserOptions options_;
  const size_t length_max_;
  ReferenceTokeniser& reference_;
  const base::Clock& clock_;
  const Tick tick_;
  std::vector<TokeniserDifference> differences_;
};

}  // namespace bookstore::conformance
