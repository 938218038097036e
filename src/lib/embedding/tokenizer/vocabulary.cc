#include "embedding/tokenizer/vocabulary.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "base/text/utf8.h"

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

}  // namespace bookstore::embedding
