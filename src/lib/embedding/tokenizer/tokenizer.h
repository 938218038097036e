#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "embedding/tokenizer/vocabulary.h"

namespace bookstore::embedding {

// Text normalisation options, as in Hugging Face's BertNormalizer. The defaults are those of an
// uncased BERT.
struct TokenizerOptions {
  bool tokenize_chinese_chars = true;  // Treat each Chinese character as a word.
  bool strip_accents = true;
  bool do_lower_case = true;

  friend bool operator==(const TokenizerOptions&, const TokenizerOptions&) = default;
};

// How to tokenize a special token, such as "[SEP]", that appears in the input text.
enum class SpecialTokens {
  kAsText,  // As ordinary brackets and a word, so that user text cannot inject special tokens.
  kAsIds,   // As the special token's id, like the reference tokenizer. For comparisons with it.
};

// BERT WordPiece tokenizer, used by Model. Produces the same ids as the Hugging Face "fast"
// tokenizer (the reference); `./bookstore check tokenizer` compares the two.
//
// The steps are: extract special tokens (kAsIds only), remove control characters, separate CJK
// characters, decompose and strip accents, lowercase, split at whitespace and punctuation, and
// match pieces longest first. Immutable and thread-safe.
class Tokenizer {
 public:
  explicit Tokenizer(Vocabulary vocabulary, const TokenizerOptions& options = {})
      : vocabulary_(std::move(vocabulary)), options_(options) {}

  // Returns [CLS] … [SEP], truncated to `length_max` ids in total (at least 2). Invalid UTF-8 is
  // dropped. Time and memory are linear in the size of the text, for words of bounded length.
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
