#include "embedding/tokenizer/tokenizer.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>

#include "base/check.h"
#include "base/text/utf8.h"
#include "embedding/tokenizer/unicode.h"

namespace bookstore::embedding {
namespace {

// Returns the first special token in `text` and sets `position` to its offset. If there is none,
// returns nullptr and sets it to text.size(). No special token is a prefix of another, so the match
// is unambiguous.
const SpecialToken* find_special(const std::vector<SpecialToken>& specials, std::string_view text,
                                 size_t& position) {
  for (position = text.find('['); position != text.npos; position = text.find('[', position + 1)) {
    for (const SpecialToken& special : specials) {
      if (text.substr(position).starts_with(special.text)) return &special;
    }
  }
  position = text.size();
  return nullptr;
}

constexpr char32_t kDottedI = 0x130, kDotAbove = 0x307;

// Character classes for the ASCII fast path. Most texts are pure ASCII, where one table lookup per
// character replaces normalisation and splitting.
enum class Ascii : uint8_t { kDropped, kSpace, kPunctuation, kLetter };
constexpr std::array<Ascii, 0x80> kAscii = [] {
  std::array<Ascii, 0x80> table{};
  for (char c = 0x20; c < 0x7F; ++c) {
    const bool alphanumeric =
        (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z');
    table[static_cast<size_t>(c)] = alphanumeric ? Ascii::kLetter : Ascii::kPunctuation;
  }
  for (const char c : {' ', '\t', '\n', '\r'}) table[static_cast<size_t>(c)] = Ascii::kSpace;
  return table;
}();

bool is_ascii(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return (c & 0x80) == 0; });
}

}  // namespace

// Equivalent to Hugging Face's BertNormalizer.
std::u32string Tokenizer::normalise(std::string_view text) const {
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

// Tokenizes text that contains no special tokens. Stops once `ids` has `length_max` entries, which
// is safe because later words cannot change earlier ids. Each space-separated part is processed on
// its own, since neither a word nor a combining sequence spans a space.
void Tokenizer::append_words(std::string_view text, size_t length_max,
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

void Tokenizer::end_word(Word& word, std::vector<TokenId>& ids) const {
  vocabulary_.append_pieces(word, ids);
  word.clear();
}

// Here and in append_part(), `word` is a reusable buffer that is empty on entry and on return.
void Tokenizer::append_ascii_part(std::string_view part, size_t length_max, Word& word,
                                  std::vector<TokenId>& ids) const {
  for (const char c : part) {
    switch (kAscii[static_cast<size_t>(c)]) {
      case Ascii::kDropped:
        break;
      case Ascii::kLetter:
        word.push_ascii(options_.do_lower_case && c <= 'Z' && c >= 'A' ? c + ('a' - 'A') : c);
        break;
      case Ascii::kPunctuation:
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

void Tokenizer::append_part(std::string_view part, size_t length_max, Word& word,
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

std::vector<TokenId> Tokenizer::encode(std::string_view text, size_t length_max,
                                       SpecialTokens specials) const {
  BOOKSTORE_CHECK(length_max >= 2, length_max);
  const size_t content_end = length_max - 1;  // Reserves the last position for [SEP].
  std::vector<TokenId> ids = {vocabulary_.cls_id()};
  while (!text.empty() && ids.size() < content_end) {
    size_t position = text.size();
    const SpecialToken* special = specials == SpecialTokens::kAsText
                                      ? nullptr
                                      : find_special(vocabulary_.specials(), text, position);
    append_words(text.substr(0, position), content_end, ids);
    text.remove_prefix(position);
    if (special == nullptr) continue;
    ids.push_back(special->id);
    text.remove_prefix(special->text.size());
  }
  ids.resize(std::min(ids.size(), content_end));
  ids.push_back(vocabulary_.sep_id());
  return ids;
}

}  // namespace bookstore::embedding
