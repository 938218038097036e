#include "embedding/tokenizer/word_piece.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "base/text/utf8.h"
#include "embedding/tokenizer/unicode.h"

namespace bookstore::embedding {
namespace {

// Maximum word length in code points after normalisation. A longer word becomes [UNK].
constexpr size_t kWordMax = 100;
constexpr std::string_view kContinuation = "##";

}  // namespace

void Word::clear() {
  bytes.clear();
  starts.clear();
}

void Word::push(char32_t code_point) {
  starts.push_back(bytes.size());
  base::utf8::append(code_point, bytes);
}

std::vector<std::string> split_vocabulary(std::string_view text) {
  std::vector<std::string> tokens;
  while (!text.empty()) {
    const size_t end = std::min(text.find('\n'), text.size());
    std::string_view line = text.substr(0, end);
    if (line.ends_with('\r')) line.remove_suffix(1);
    tokens.emplace_back(line);
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return tokens;
}

absl::StatusOr<Vocabulary> Vocabulary::make(std::span<const std::string> tokens) {
  Vocabulary vocabulary;
  for (const std::string& token : tokens) BOOKSTORE_RETURN_IF_ERROR(vocabulary.add(token));
  BOOKSTORE_RETURN_IF_ERROR(vocabulary.find_specials());
  return vocabulary;
}

absl::Status Vocabulary::add(std::string_view token) {
  const bool continues = token.starts_with(kContinuation) && token.size() > kContinuation.size();
  const std::string_view piece = continues ? token.substr(kContinuation.size()) : token;
  const TokenId id = static_cast<TokenId>(size_++);
  if (piece.empty()) {
    return absl::InvalidArgumentError(absl::StrCat("vocabulary: token ", size_, " is empty"));
  }
  piece_bytes_max_ = std::max(piece_bytes_max_, piece.size());
  if (!(continues ? continuations_ : starts_).emplace(piece, id).second) {
    return absl::InvalidArgumentError(absl::StrCat("vocabulary: token ", size_, " is a duplicate"));
  }
  return absl::OkStatus();
}

absl::Status Vocabulary::find_specials() {
  for (const char* name : {"[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]"}) {
    const auto found = starts_.find(name);
    if (found == starts_.end()) {
      return absl::InvalidArgumentError(absl::StrCat("vocabulary: missing special token ", name));
    }
    specials_.push_back({name, found->second});
  }
  unknown_ = starts_.find("[UNK]")->second;
  cls_ = starts_.find("[CLS]")->second;
  sep_ = starts_.find("[SEP]")->second;
  return absl::OkStatus();
}

bool Vocabulary::match(const Word& word, std::vector<TokenId>& out) const {
  const std::string_view bytes = word.bytes;
  for (size_t first = 0; first < word.length();) {
    const size_t from = word.starts[first];
    const Map& map = first == 0 ? starts_ : continuations_;
    size_t end = word.length();  // One past the piece's last code point.
    for (; end > first; --end) {
      const size_t to = end == word.length() ? bytes.size() : word.starts[end];
      if (to - from > piece_bytes_max_) continue;
      if (const auto found = map.find(bytes.substr(from, to - from)); found != map.end()) {
        out.push_back(found->second);
        break;
      }
    }
    if (end == first) return false;
    first = end;
  }
  return true;
}

void Vocabulary::append_pieces(const Word& word, std::vector<TokenId>& out) const {
  if (word.empty()) return;
  const size_t before = out.size();
  if (word.length() <= kWordMax && match(word, out)) return;
  out.resize(before);
  out.push_back(unknown_);
}

namespace {

constexpr char32_t kDottedI = 0x130, kDotAbove = 0x307;

// Character classes for the ASCII fast path. Most texts are pure ASCII, where one table lookup per
// character replaces normalisation and splitting.
enum class Ascii : uint8_t { kControl, kSpace, kSymbol, kLetter };
constexpr std::array<Ascii, 0x80> kAscii = [] {
  std::array<Ascii, 0x80> table{};
  for (char c = 0x20; c < 0x7F; ++c) {
    const bool alphanumeric =
        (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z');
    table[static_cast<unsigned char>(c)] = alphanumeric ? Ascii::kLetter : Ascii::kSymbol;
  }
  for (const char c : {' ', '\t', '\n', '\r'}) table[static_cast<unsigned char>(c)] = Ascii::kSpace;
  return table;
}();

bool is_ascii(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return (c & 0x80) == 0; });
}

}  // namespace

// Equivalent to Hugging Face's BertNormalizer.
std::u32string WordPieceTokenizer::normalise(std::string_view text) const {
  std::u32string result;
  result.reserve(text.size());
  for (const char32_t c : base::utf8::decode(text)) {
    // Tabs and line breaks are control characters but separate words, so they are checked first.
    if (c == '\t' || c == '\n' || c == '\r') {
      result.push_back(' ');
    } else if (is_dropped(c)) {
      continue;
    } else if (options_.tokenize_chinese_chars && is_cjk(c)) {
      result.append({U' ', c, U' '});
    } else if (c == kDottedI && options_.do_lower_case) {
      // The only letter whose lowercase form has two code points.
      result.append({U'i', kDotAbove});
    } else {
      result.push_back(c);
    }
  }
  if (options_.strip_accents) {
    decompose(result);
    std::erase_if(result, is_accent);
  }
  if (options_.do_lower_case) {
    std::transform(result.begin(), result.end(), result.begin(), lower_case);
  }
  return result;
}

// Stopping at `length_max` is safe because later words cannot change earlier ids. Each
// space-separated part is processed on its own, since neither a word nor a combining sequence spans
// a space.
void WordPieceTokenizer::append_words(std::string_view text, size_t length_max,
                                      std::vector<TokenId>& ids) const {
  Word word;
  while (!text.empty() && ids.size() < length_max) {
    const size_t end = std::min(text.find(' '), text.size());
    const std::string_view part = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    if (is_ascii(part)) {
      append_ascii_part(part, length_max, word, ids);
    } else {
      append_part(part, length_max, word, ids);
    }
  }
}

void WordPieceTokenizer::end_word(Word& word, std::vector<TokenId>& ids) const {
  vocabulary_.append_pieces(word, ids);
  word.clear();
}

// Here and in append_part(), `word` is a reusable buffer that is empty on entry and on return.
void WordPieceTokenizer::append_ascii_part(std::string_view part, size_t length_max, Word& word,
                                           std::vector<TokenId>& ids) const {
  for (const char c : part) {
    switch (kAscii[static_cast<unsigned char>(c)]) {
      case Ascii::kControl:
        break;
      case Ascii::kLetter:
        word.push_ascii(options_.do_lower_case && c <= 'Z' && c >= 'A' ? c + ('a' - 'A') : c);
        break;
      case Ascii::kSymbol:
        end_word(word, ids);
        word.push_ascii(c);
        end_word(word, ids);
        break;
      case Ascii::kSpace:
        end_word(word, ids);
        break;
    }
    if (ids.size() >= length_max) return word.clear();
  }
  end_word(word, ids);
}

void WordPieceTokenizer::append_part(std::string_view part, size_t length_max, Word& word,
                                     std::vector<TokenId>& ids) const {
  for (const char32_t c : normalise(part)) {
    if (is_space(c)) {
      end_word(word, ids);
    } else if (is_punctuation(c)) {
      end_word(word, ids);
      word.push(c);
      end_word(word, ids);
    } else {
      word.push(c);
    }
    if (ids.size() >= length_max) return word.clear();
  }
  end_word(word, ids);
}

}  // namespace bookstore::embedding
