#include "embedding/tokenizer/sentence_piece.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/text/grapheme.h"
#include "base/text/utf8.h"

namespace bookstore::embedding {
namespace {

constexpr TokenId kStartId = 0, kPaddingId = 1, kEndId = 2, kUnknownId = 3;
// In the library, the first pieces are <unk>, <s> and </s>.
constexpr int kUnknownPiece = 0, kFirstTextPiece = 3;
// Normalisation removes this control character, but no normalisation rule matches across it.
constexpr char kSeparator = '\x01';
// The reference looks up shorter grapheme clusters as a whole, and others by code point.
constexpr size_t kWholeGraphemeBytes = 6;
// Exceeds the rounding error of the library's single-precision sum of scores for a long word.
constexpr double kTieScore = 1e-3;
// White space for the reference, but an ordinary character for the library.
constexpr std::string_view kNextLine = "\u0085";
constexpr std::string_view kWordStart = "\u2581";

TokenId mask_id(const SentencePieceLibrary& library) {
  return library.size() + 1;
}

std::vector<SpecialToken> special_tokens(const SentencePieceLibrary& library) {
  return {{"<s>", kStartId},
          {"<pad>", kPaddingId},
          {"</s>", kEndId},
          {"<unk>", kUnknownId},
          {"<mask>", mask_id(library)}};
}

// Puts a separator before each code point, so that the library normalises each one on its own.
std::string separate_code_points(std::string_view text) {
  std::string separated;
  for (const char32_t c : base::utf8::decode(text)) {
    separated += kSeparator;
    base::utf8::append(c, separated);
  }
  return separated;
}

// Returns a score as tokenizer.json has it. That file was written after the decimal form of each
// score had been parsed as digits / 10^decimals, which changes the last bit of a quarter of them.
double reference_score(float score) {
  std::array<char, 128> text;
  char* end = std::to_chars(text.begin(), text.end(), double{score}, std::chars_format::fixed).ptr;
  double digits = 0, divisor = 1;
  for (const char* c = std::find(text.data(), end, '.'); c + 1 < end; ++c) divisor *= 10;
  end = std::remove(text.data(), end, '.');
  std::from_chars(text.data(), end, digits);
  return digits / divisor;
}

// Returns whether two adjacent pieces are equal, or their text has another split with about the
// same score. Examples are "666" "6" and "cess" "ive".
bool may_tie(const SentencePieceLibrary& library, int left, int right) {
  if (left == kUnknownPiece || right == kUnknownPiece) return false;
  if (left == right) return true;
  const std::string text = library.piece(left) + library.piece(right);
  const double score = library.score(left) + library.score(right);
  for (size_t split = 1; split < text.size(); ++split) {
    const int first = library.find(std::string_view(text).substr(0, split));
    if (first == left || first < kFirstTextPiece) continue;
    const int second = library.find(std::string_view(text).substr(split));
    if (second < kFirstTextPiece) continue;
    if (library.score(first) + library.score(second) > score - kTieScore) return true;
  }
  return false;
}

// Rounding errors decide a tie. This repeats the reference's Viterbi search in double precision for
// the text of `pieces`, starting from the score of the word's earlier pieces.
std::vector<int> break_tie(const SentencePieceLibrary& library, std::vector<int> pieces,
                           double score_before) {
  if (pieces.size() == 1) return pieces;
  std::string text;
  size_t bytes_max = 0;
  for (const int piece : pieces) {
    text += library.piece(piece);
    bytes_max = std::max(bytes_max, 2 * library.piece(piece).size());
  }
  struct Path {
    double score;
    int last_piece;
  };
  std::vector<std::optional<Path>> best(text.size() + 1);  // Indexed by the length in bytes.
  best[0] = Path{score_before, kUnknownPiece};
  for (size_t start = 0; start < text.size(); ++start) {
    if (!best[start]) continue;
    for (size_t end = start + 1; end <= std::min(start + bytes_max, text.size()); ++end) {
      const int piece = library.find(std::string_view(text).substr(start, end - start));
      if (piece < kFirstTextPiece) continue;
      const Path path{best[start]->score + reference_score(library.score(piece)), piece};
      if (!best[end] || path.score > best[end]->score) best[end] = path;
    }
  }
  if (!best.back()) return pieces;  // Possible only if the model has duplicate or reserved pieces.
  pieces.clear();
  for (size_t end = text.size(); end > 0; end -= library.piece(pieces.back()).size()) {
    pieces.push_back(best[end]->last_piece);
  }
  return {pieces.rbegin(), pieces.rend()};
}

absl::Status check_layout(const SentencePieceLibrary& library) {
  if (library.size() <= kFirstTextPiece || library.piece(0) != "<unk>" ||
      library.piece(1) != "<s>" || library.piece(2) != "</s>") {
    return absl::InvalidArgumentError("the first pieces must be <unk>, <s> and </s>");
  }
  if (library.normalise(separate_code_points("A")) != std::string(kWordStart) + "A") {
    return absl::InvalidArgumentError("the normalisation rule must be nmt_nfkc");
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<SentencePieceTokenizer> SentencePieceTokenizer::parse(std::string_view model) {
  SentencePieceLibrary::Error error;
  auto library = SentencePieceLibrary::load(model, error);
  if (library == nullptr) {
    if (error.failure == SentencePieceLibrary::Failure::kMalformedModel) {
      return absl::InvalidArgumentError(error.detail);
    }
    return absl::FailedPreconditionError(absl::StrCat("cannot load the SentencePiece library (",
                                                      error.detail,
                                                      "); install the package libsentencepiece0"));
  }
  if (absl::Status status = check_layout(*library); !status.ok()) return status;
  return SentencePieceTokenizer(std::move(library));
}

SentencePieceTokenizer::SentencePieceTokenizer(std::unique_ptr<const SentencePieceLibrary> library)
    : Tokenizer(special_tokens(*library), kStartId, kEndId), library_(std::move(library)) {}

size_t SentencePieceTokenizer::size() const {
  return static_cast<size_t>(mask_id(*library_)) + 1;
}

std::vector<std::string> SentencePieceTokenizer::tokens() const {
  std::vector<std::string> all(size());
  for (int id = kFirstTextPiece; id < library_->size(); ++id) all[id + 1] = library_->piece(id);
  for (const SpecialToken& special : special_tokens(*library_)) all[special.id] = special.text;
  return all;
}

// Segments one word at a time, like the reference. This also keeps the library's single-precision
// sums of scores small, and therefore accurate.
void SentencePieceTokenizer::append_words(std::string_view text, size_t length_max,
                                          std::vector<TokenId>& ids) const {
  std::string word;
  while (!text.empty() && ids.size() < length_max) {
    const std::string_view grapheme = base::utf8::first_grapheme(text);
    text.remove_prefix(grapheme.size());
    const bool is_space = grapheme == " " || grapheme == kNextLine;
    if (!is_space) word += prepare(grapheme);
    if (is_space || text.empty()) append_word(std::exchange(word, {}), ids);
  }
}

void SentencePieceTokenizer::append_word(std::string_view word, std::vector<TokenId>& ids) const {
  const std::vector<int> pieces = library_->encode(word);
  double score = 0;  // Of the pieces since the start of the word.
  for (auto first = pieces.begin(); first != pieces.end();) {
    auto last = first + 1;
    while (last != pieces.end() && may_tie(*library_, last[-1], *last)) ++last;
    if (library_->piece(*first).starts_with(kWordStart)) score = 0;
    for (const int piece : break_tie(*library_, {first, last}, score)) {
      ids.push_back(piece == kUnknownPiece ? kUnknownId : piece + 1);
      score += reference_score(library_->score(piece));
    }
    first = last;
  }
}

// Returns the input for which the library's normalisation equals the reference's. The library
// replaces the longest match of a rule, wherever it is. The reference replaces a short grapheme
// cluster by the shortest match at its start, and discards the rest of the cluster.
std::string SentencePieceTokenizer::prepare(std::string_view grapheme) const {
  // No rule starts with a space.
  if (base::utf8::count(grapheme) == 1 || grapheme.size() >= kWholeGraphemeBytes ||
      grapheme.starts_with(' ')) {
    return separate_code_points(grapheme);
  }
  std::string prefix;
  for (const char32_t c : base::utf8::decode(grapheme)) {
    const bool is_first = prefix.empty();
    base::utf8::append(c, prefix);
    const std::string without_match = is_first ? std::string(kWordStart) + prefix
                                               : library_->normalise(separate_code_points(prefix));
    if (library_->normalise(prefix) != without_match) return kSeparator + prefix;
  }
  return separate_code_points(grapheme);
}

}  // namespace bookstore::embedding
