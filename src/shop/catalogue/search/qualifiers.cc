#include "catalogue/search/qualifiers.h"

#include <algorithm>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"

namespace bookstore::catalogue {
namespace {

struct Qualifier {
  std::string_view word;
  std::optional<Binding> binding = std::nullopt;
  std::optional<Condition> condition = std::nullopt;
};
constexpr Qualifier kQualifiers[] = {{"author"},
                                     {"autor"},
                                     {"book"},
                                     {"books"},
                                     {"buch"},
                                     {"bücher"},
                                     {"ebook"},
                                     {"edition"},
                                     {"kindle"},
                                     {"novel"},
                                     {"novels"},
                                     {"series"},
                                     {"audiobook", Binding::kAudio},
                                     {"hörbuch", Binding::kAudio},
                                     {"gebunden", Binding::kHardcover},
                                     {"hardback", Binding::kHardcover},
                                     {"hardcover", Binding::kHardcover},
                                     {"paperback", Binding::kPaperback},
                                     {"softcover", Binding::kPaperback},
                                     {"taschenbuch", Binding::kPaperback},
                                     {"gebraucht", std::nullopt, Condition::kUsed},
                                     {"used", std::nullopt, Condition::kUsed}};

// Converts "(Paperback)" to "paperback".
std::string bare_word(std::string_view word) {
  std::string bare = absl::AsciiStrToLower(std::string(word));
  std::erase_if(bare, absl::ascii_ispunct);
  return bare;
}

}  // namespace

QualifiedQuery split_qualifiers(std::string_view query) {
  const std::vector<std::string> words = absl::StrSplit(std::string(query), ' ', absl::SkipEmpty());
  QualifiedQuery split;
  std::vector<std::string> others;
  for (const std::string& word : words) {
    const Qualifier* const found =
        std::ranges::find(kQualifiers, bare_word(word), &Qualifier::word);
    if (found == std::end(kQualifiers)) {
      others.push_back(word);
      continue;
    }
    if (found->binding) split.binding = found->binding;
    if (found->condition) split.condition = found->condition;
  }
  if (others.size() < words.size()) split.rest = absl::StrJoin(others, " ");
  return split;
}

}  // namespace bookstore::catalogue
