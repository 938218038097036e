#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace bookstore::conformance {

// Texts that tokenizers get wrong: words of a vocabulary whole, joined, misspelt, accented and in
// odd case; scripts, combining marks in any order, CJK, emoji sequences, marks of direction,
// controls, private use, unassigned and random code points, words about the longest length, lines
// past the longest text, special tokens spelt out. Always valid UTF-8. Immutable; any thread.
class TokenizerTexts {
 public:
  // `tokens` is where words come from, without the special ones; not empty.
  TokenizerTexts(std::vector<std::string> tokens, uint64_t seed);

  // The number alone decides, so one text of a run can be made again.
  std::string text(uint64_t number) const;

 private:
  class Writer;

  std::vector<std::string> words_, continuations_;
  uint64_t seed_;
};

// "a b\u{e9}\u{200d}": printable ASCII as it is, everything else by number.
std::string escape_text(std::string_view text);

}  // namespace bookstore::conformance
