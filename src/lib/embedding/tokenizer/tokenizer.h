#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "embedding/tokenizer/vocabulary.h"

namespace bookstore::embedding {

// How a model wants its texts prepared: the switches of the reference's BertNormalizer. The initial
// values are those of an uncased BERT.
struct TokenizerOptions {
  bool spaces_cjk = true;  // each Chinese character is a word
  bool strips_accents = true;
  bool lowers_case = true;

  friend bool operator==(const TokenizerOptions&, const TokenizerOptions&) = default;
};

// What a text that spells a special token, such as "[SEP]", gives.
enum class SpecialTokens {
  kAsText,  // brackets and a word like any others: nobody's text can end or mask itself
  kAsIds,   // the token's id, as the reference does: for comparisons with it
};

// BERT's WordPiece, id for id what the Hugging Face "fast" tokenizer gives: special tokens are cut
// out of the raw text (kAsIds), then clean, space CJK, decompose and drop accents, lower case,
// split at whitespace and around punctuation, longest match first. `./bookstore check tokenizer`
// compares the two. Immutable; any thread.
class Tokenizer {
 public:
  explicit Tokenizer(Vocabulary vocabulary, const TokenizerOptions& options = {})
      : vocabulary_(std::move(vocabulary)), options_(options) {}

  // [CLS] … [SEP], cut to `length_max` ids in all (>= 2). Any bytes; those that are not UTF-8 are
  // dropped. Time and memory are linear in the text, for words of bounded length.
  std::vector<TokenId> encode(std::string_view text, size_t length_max,
                              SpecialTokens specials) const;

  const Vocabulary& vocabulary() const { return vocabulary_; }

 private:
  std::u32string normalise(std::string_view text) const;
  void append_words(std::string_view text, size_t length_max, std::vector<TokenId>& ids) const;
  void append_part(std::string_view part, size_t length_max, Word& word,
                   std::vector<TokenId>& ids) const;
  void append_ascii_part(std::string_view part, size_t length_max, Word& word,
                         std::vector<TokenId>& ids) const;
  void end_word(Word& word, std::vector<TokenId>& ids) const;

  Vocabulary vocabulary_;
  TokenizerOptions options_;
};

}  // namespace bookstore::embedding
