#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace bookstore::conformance {

// Generates inputs that tokenizers often mishandle: vocabulary words (whole, joined, misspelt,
// accented and in mixed case), many scripts, combining marks in any order, CJK, emoji sequences,
// bidirectional marks, control characters, private-use, unassigned and random code points, words
// near the length limit, lines beyond the token limit, and literal special tokens. The output is
// always valid UTF-8. Immutable and thread-safe.
class TokenizerTexts {
 public:
  // Takes words from `tokens`, skipping special tokens. At least one word must remain.
  TokenizerTexts(std::vector<std::string> tokens, uint64_t seed);

  // Returns a text that depends only on the tokens, the seed and `number`, so it is reproducible.
  std::string text(uint64_t number) const;

 private:
  class Writer;

  std::vector<std::string> words_, continuations_;
  uint64_t seed_;
};

// Escapes all but printable ASCII as code points, for example "a b\u{e9}\u{200d}".
std::string escape_text(std::string_view text);

}  // namespace bookstore::conformance
