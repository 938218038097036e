#include "suggestions/ranking/audience.h"

#include <algorithm>
#include <set>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "catalogue/work.h"

namespace bookstore::suggestions {
namespace {

// A list of terms in the form that normalise_subject() returns.
class Terms {
 public:
  explicit Terms(const char* separated_by_commas) {
    for (const absl::string_view term : absl::StrSplit(separated_by_commas, ','))
      terms_.emplace(absl::StripAsciiWhitespace(term));
  }
  bool has(std::string_view subject) const { return terms_.contains(subject); }
  // Also matches the first or last words, as "fiction" does in "historical fiction".
  bool has_part_of(std::string_view subject) const {
    for (size_t at = subject.find(' '); at != subject.npos; at = subject.find(' ', at + 1)) {
      if (has(subject.substr(0, at)) || has(subject.substr(at + 1))) return true;
    }
    return has(subject);
  }

 private:
  std::set<std::string, std::less<>> terms_;
};

struct Vocabulary {
  // These must be the whole subject: "children of immigrants" is not a children's book.
  Terms children_exact{"children, kids, juvenile, jeunesse, enfants, infantil, kinder"};
  Terms children{
      "childrens, for children, for kids, kids books, juvenile fiction, juvenile nonfiction, "
      "juvenile literature, picture book, picture books, board book, board books, early readers, "
      "chapter books, middle grade, kinderbuch, kinderbucher, bilderbuch, bilderbucher, "
      "litterature jeunesse, literatura infantil"};
  Terms young_adult{"young adult, ya, teen, teens, teenage, jugendbuch, jugendbucher, juvenil"};
  Terms mature{"erotica, erotic, erotik, erotique, bdsm"};
  Terms declared_non_fiction{"nonfiction, non fiction, true crime, sachbuch, literary criticism"};
  Terms fiction{
      "fiction, novel, novels, stories, fantasy, sci fi, dystopia, dystopian, cyberpunk, mystery, "
      "thriller, thrillers, crime, horror, gothic, romance, satire, saga, magical realism, "
      "coming of age, fairy tales, romane, belletristik, krimi, novela, ficcion"};
  Terms non_fiction{
      "history, biography, autobiography, memoir, memoirs, essays, journalism, politics, "
      "philosophy, psychology, sociology, economics, business, science, mathematics, physics, "
      "biology, medicine, computing, computers, programming, cookery, cooking, self help, "
      "reference, geschichte, biografie, ratgeber, histoire, biographie, historia, biografia"};
  Terms broad{
      "general, fiction, nonfiction, non fiction, literature, literary, literary fiction, "
      "general fiction, literature and fiction, novel, novels, classic, classics, contemporary, "
      "modern, adult, book, books, ebook, ebooks, audiobook, paperback, hardback, hardcover, "
      "bestseller, bestsellers, best sellers, new, new releases, used, sale, featured, signed, "
      "staff picks, favorites, favourites, to read, other, miscellaneous, uncategorized, "
      "uncategorised, english, roman, romane, belletristik, sachbuch, klassiker, literatur, "
      "litterature, novela, ficcion, literatura"};
};

std::string normalise_subject(absl::string_view part) {
  std::string text;
  for (const std::string& word : catalogue::folded_words({part.data(), part.size()}))
    text += (text.empty() ? "" : " ") + word;
  return text;
}

std::vector<std::string> subject_parts(const std::vector<std::string>& subjects) {
  std::vector<std::string> parts;
  for (const std::string& subject : subjects) {
    const std::string heading = absl::StrReplaceAll(subject, {{"--", "/"}, {">", "/"}});
    for (const absl::string_view part : absl::StrSplit(heading, '/')) {
      std::string text = normalise_subject(absl::StripAsciiWhitespace(part));
      if (!text.empty()) parts.push_back(std::move(text));
    }
  }
  std::ranges::sort(parts);
  parts.erase(std::unique(parts.begin(), parts.end()), parts.end());
  return parts;
}

}  // namespace

Classification classify(const std::vector<std::string>& subjects) {
  static const Vocabulary vocabulary;
  Classification result{.topics = subject_parts(subjects)};
  if (result.topics.empty()) return result;
  const auto any = [&](const Terms& terms) {
    return std::ranges::any_of(result.topics,
                               [&](const std::string& part) { return terms.has_part_of(part); });
  };
  const auto exactly_children = [](const std::string& part) {
    return vocabulary.children_exact.has(part);
  };
  if (any(vocabulary.mature)) {
    result.audience = Audience::kMature;
  } else if (any(vocabulary.children) || std::ranges::any_of(result.topics, exactly_children)) {
    result.audience = Audience::kChildren;
  } else {
    result.audience = any(vocabulary.young_adult) ? Audience::kYoungAdult : Audience::kGeneral;
  }
  // A novel often has a subject such as "politics" too, so fiction takes precedence over those.
  if (any(vocabulary.fiction) && !any(vocabulary.declared_non_fiction)) {
    result.form = Form::kFiction;
  } else if (any(vocabulary.declared_non_fiction) || any(vocabulary.non_fiction)) {
    result.form = Form::kNonFiction;
  }
  std::erase_if(result.topics, [](const std::string& part) { return vocabulary.broad.has(part); });
  return result;
}

bool is_mature(const Book& book) {
  return classify(book.subjects).audience == Audience::kMature;
}

}  // namespace bookstore::suggestions
