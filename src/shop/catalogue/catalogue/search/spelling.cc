#include "catalogue/search/spelling.h"

#include <algorithm>
#include <vector>

#include "base/text/utf8.h"

namespace bookstore::catalogue {
namespace {

constexpr size_t kPartMin = 4;  // Minimum characters of a word within a run-together term.

size_t edits_allowed(size_t characters) {
  if (characters < 4) return 0;
  return characters < 6 ? 1 : characters < 10 ? 2 : 3;
}

// Returns the optimal string alignment distance (restricted Damerau-Levenshtein).
size_t edit_distance(std::u32string_view a, std::u32string_view b) {
  std::vector<size_t> before(b.size() + 1), last(b.size() + 1), row(b.size() + 1);
  for (size_t j = 0; j <= b.size(); ++j) last[j] = j;
  for (size_t i = 1; i <= a.size(); ++i) {
    row[0] = i;
    for (size_t j = 1; j <= b.size(); ++j) {
      row[j] =
          std::min({last[j] + 1, row[j - 1] + 1, last[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1)});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
        row[j] = std::min(row[j], before[j - 2] + 1);
    }
    std::swap(before, last);
    std::swap(last, row);
  }
  return last[b.size()];
}

// Returns true if the first letter is correct, missing, preceded by an extra letter or transposed.
// Typos rarely replace it, so "vegan" is not corrected to "began".
bool has_similar_start(std::u32string_view typed_chars, std::u32string_view word_chars) {
  const auto at = [](const auto& characters, size_t i) {
    return i < characters.size() ? characters[i] : U'\0';
  };
  return at(typed_chars, 0) == at(word_chars, 0) || at(typed_chars, 0) == at(word_chars, 1) ||
         at(typed_chars, 1) == at(word_chars, 0);
}

}  // namespace

double spelling_similarity(std::string_view typed, std::string_view word, bool sounds_alike) {
  const auto typed_chars = base::utf8::decode(typed), word_chars = base::utf8::decode(word);
  const auto longer = static_cast<double>(std::max(typed_chars.size(), word_chars.size()));
  // Handles run-together words. A suffix counts only if the rest is long enough to be a word, so
  // "kalender" does not match "ender".
  const bool is_suffix =
      typed.ends_with(word) && typed_chars.size() >= word_chars.size() + kPartMin;
  if (word_chars.size() >= kPartMin && word_chars.size() < typed_chars.size() &&
      2 * word_chars.size() >= typed_chars.size() && (typed.starts_with(word) || is_suffix)) {
    return static_cast<double>(word_chars.size()) / longer;
  }
  // Terms with digits are not corrected: 1984 is not a typo for 1985.
  if (typed.find_first_of("0123456789") != std::string_view::npos) return 0;
  const size_t edits = edit_distance(typed_chars, word_chars);
  const size_t allowed = edits_allowed(typed_chars.size());
  const bool phonetic_match =
      sounds_alike && edits == allowed + 1 && 5 * edits <= 2 * word_chars.size();
  if (edits > allowed && !phonetic_match) return 0;
  if (!sounds_alike && !has_similar_start(typed_chars, word_chars)) return 0;
  return 1 - static_cast<double>(edits) / (longer + 1);
}

}  // namespace bookstore::catalogue
