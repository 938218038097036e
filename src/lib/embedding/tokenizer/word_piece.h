#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "embedding/tokenizer/tokenizer.h"

namespace bookstore::embedding {

// A normalised word in UTF-8, with the byte offset of each code point.
struct Word {
  std::string bytes;
  std::vector<size_t> starts;

  void clear();
  void push(char32_t code_point);
  void push_ascii(char c) {
    starts.push_back(bytes.size());
    bytes.push_back(c);
  }
  bool empty() const { return starts.empty(); }
  size_t length() const { return starts.size(); }
};

// Splits vocab.txt into tokens. A token's id is its zero-based line number.
std::vector<std::string> split_vocabulary(std::string_view text);

// WordPiece vocabulary, which splits words into pieces. Immutable and thread-safe.
class Vocabulary {
 public:
  // Builds the vocabulary from tokens indexed by id. Returns InvalidArgument if a token is empty or
  // duplicated, or if [PAD], [UNK], [CLS], [SEP] or [MASK] is missing.
  static absl::StatusOr<Vocabulary> make(std::span<const std::string> tokens);
  static absl::StatusOr<Vocabulary> parse(std::string_view vocab_txt) {
    return make(split_vocabulary(vocab_txt));
  }

  // Appends the ids of the word's pieces, by greedy longest match. Appends a single [UNK] if the
  // word has more than 100 code points or cannot be matched completely.
  void append_pieces(const Word& word, std::vector<TokenId>& out) const;

  const std::vector<SpecialToken>& specials() const { return specials_; }
  TokenId cls_id() const { return cls_; }
  TokenId sep_id() const { return sep_; }
  size_t size() const { return size_; }

 private:
  struct Hash : std::hash<std::string_view> {
    using is_transparent = void;
  };
  using Map = std::unordered_map<std::string, TokenId, Hash, std::equal_to<>>;

  absl::Status add(std::string_view token);
  absl::Status find_specials();
  // Returns false if part of the word matches no piece. `out` then holds the pieces matched so far.
  bool match(const Word& word, std::vector<TokenId>& out) const;

  Map starts_;         // Word-initial pieces.
  Map continuations_;  // Continuation pieces, without the "##" prefix.
  std::vector<SpecialToken> specials_;
  size_t size_ = 0;
  size_t piece_bytes_max_ = 0;
  TokenId unknown_ = 0, cls_ = 0, sep_ = 0;
};

// Text normalisation options, as in Hugging Face's BertNormalizer. The defaults are those of an
// uncased BERT.
struct TokenizerOptions {
  bool tokenize_chinese_chars = true;  // Treat each Chinese character as a word.
  bool strip_accents = true;
  bool do_lower_case = true;

  friend bool operator==(const TokenizerOptions&, const TokenizerOptions&) = default;
};

// BERT's WordPiece tokenizer. A text becomes [CLS] … [SEP].
//
// The steps are: remove control characters and invalid UTF-8, separate CJK characters, decompose
// and strip accents, lowercase, split at whitespace and punctuation, and match pieces longest
// first.
class WordPieceTokenizer final : public Tokenizer {
 public:
  explicit WordPieceTokenizer(Vocabulary vocabulary, const TokenizerOptions& options = {})
      : Tokenizer(vocabulary.specials(), vocabulary.cls_id(), vocabulary.sep_id()),
        vocabulary_(std::move(vocabulary)),
        options_(options) {}

  size_t size() const override { return vocabulary_.size(); }

 private:
  std::u32string normalise(std::string_view text) const;
  void append_words(std::string_view text, size_t length_max,
                    std::vector<TokenId>& ids) const override;
  void append_part(std::string_view part, size_t length_max, Word& word,
                   std::vector<TokenId>& ids) const;
  void append_ascii_part(std::string_view part, size_t length_max, Word& word,
                         std::vector<TokenId>& ids) const;
  void end_word(Word& word, std::vector<TokenId>& ids) const;

  Vocabulary vocabulary_;
  TokenizerOptions options_;
};

}  // namespace bookstore::embedding
