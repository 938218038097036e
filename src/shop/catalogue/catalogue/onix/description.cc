#include "catalogue/onix/description.h"

#include <algorithm>
#include <charconv>
#include <limits>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/text/clean_text.h"
#include "catalogue/series.h"

namespace bookstore::catalogue::onix {
namespace {

constexpr size_t kSubjectsMax = 12;
// Bounds the search for duplicates. Validation applies the catalogue's own, lower limit.
constexpr size_t kItemsMax = 200;

template <typename Item>
void add_once(std::vector<Item>& items, Item item) {
  if (items.size() < kItemsMax && std::ranges::find(items, item) == items.end())
    items.push_back(std::move(item));
}

// Joins with a space, except after an elided or hyphenated word such as "L'", "d’" or "al-".
std::string join_words(const std::string& left, const std::string& right) {
  const bool attached = left.empty() || right.empty() || left.ends_with('\'') ||
                        left.ends_with("’") || left.ends_with('-');
  return attached ? left + right : left + " " + right;
}

std::string title_text(const XmlElement& element) {
  const std::string prefix = text(element, "TitlePrefix");
  const std::string rest = text(element, "TitleWithoutPrefix");
  if (!prefix.empty() && !rest.empty()) return join_words(prefix, rest);
  for (const std::string_view name :
       {"TitleText", "DistinctiveTitle", "TitleOfSeries", "TitleOfSet"}) {
    const std::string whole = text(element, name);
    if (!whole.empty()) return whole.starts_with(prefix) ? whole : join_words(prefix, whole);
  }
  return rest;
}

// Returns the title composite with the preferred type from code list 15, or else `parent`, in which
// release 2.1 allows the title's elements.
const XmlElement& main_title(const XmlElement& parent) {
  for (const std::string_view name : {"TitleDetail", "Title"}) {
    const XmlElement& title = first_of_type(parent, name, "TitleType", "01 00 11 13 10");
    if (!title.name.empty()) return title;
  }
  if (has(parent, "TitleDetail")) return first(parent, "TitleDetail");
  return has(parent, "Title") && title_text(parent).empty() ? first(parent, "Title") : parent;
}

// `levels` is from code list 149: 01 is the product, 02 a collection and 03 a subcollection.
const XmlElement& title_element(const XmlElement& title, std::string_view levels) {
  if (!has(title, "TitleElement")) return title;
  const XmlElement& only = first(title, "TitleElement");
  if (!has(only, "TitleElementLevel")) return only;
  return first_of_type(title, "TitleElement", "TitleElementLevel", levels);
}

// Returns the element of the subcollection if it has a name, and otherwise that of the collection.
const XmlElement& collection_element(const XmlElement& title) {
  const XmlElement& narrow = title_element(title, "03");
  return title_text(narrow).empty() ? title_element(title, "02") : narrow;
}

std::string part_number(const XmlElement& title) {
  for (const XmlElement* element :
       {&title_element(title, "01"), &collection_element(title), &title_element(title, "03")})
    if (has(*element, "PartNumber")) return text(*element, "PartNumber");
  return "";
}

std::string volume_in(const XmlElement& collection) {
  const XmlElement& sequence =
      first_of_type(collection, "CollectionSequence", "CollectionSequenceType", "02 03 04");
  for (const std::string& volume :
       {part_number(main_title(collection)), text(collection, "NumberWithinSeries"),
        text(collection, "ItemNumberWithinSet"), text(sequence, "CollectionSequenceNumber")})
    if (!volume.empty()) return volume;
  return "";
}

// Prefers the publisher's own collection to one that a retailer ascribed (type 20) or an editorial
// line (type 11), and then a numbered collection to another.
void read_series(const XmlElement& detail, Book& book) {
  int best_rank = -1;
  for (const std::string_view name : {"Collection", "Series", "Set"}) {
    for (const XmlElement* collection : all(detail, name)) {
      const XmlElement& title = main_title(*collection);
      std::string series = title_text(collection_element(title));
      if (series.empty()) series = title_text(title_element(title, "01"));
      std::string volume = volume_in(*collection);
      const int rank =
          (one_of(code(*collection, "CollectionType"), "11 20") ? 0 : 2) + (volume.empty() ? 0 : 1);
      if (series.empty() || rank <= best_rank) continue;
      best_rank = rank;
      book.series = std::move(series);
      book.volume = std::move(volume);
    }
  }
}

// Converts "King, Martin Luther, Jr." to "Martin Luther King Jr.".
std::string uninverted(const std::string& name) {
  std::vector<std::string> parts = split(name, ",");
  if (parts.size() > 1) std::swap(parts[0], parts[1]);
  std::string result;
  for (const std::string& part : parts) result = join_words(result, part);
  return result;
}

std::string contributor_name(const XmlElement& contributor) {
  std::string name = text(contributor, "PersonName");
  const std::string inverted = text(contributor, "PersonNameInverted");
  if (!name.empty() && name != inverted) return name;
  if (!inverted.empty() && (!has(contributor, "NamesBeforeKey") || !has(contributor, "KeyNames")))
    return uninverted(inverted);
  name.clear();
  for (const std::string_view part :
       {"NamesBeforeKey", "PrefixToKey", "KeyNames", "NamesAfterKey", "SuffixToKey"})
    name = join_words(name, text(contributor, part));
  if (name.empty()) name = text(contributor, "CorporateName");
  return name.empty() ? text(contributor, "CorporateNameInverted") : name;
}

// The codes are from code list 17.
constexpr std::string_view kAuthorRoles = "A01 A02 A14 A38";
Role role_of(const std::string& role) {
  if (one_of(role, "B01 B09 B11 B12 B13 B16 C01")) return Role::kEditor;
  if (one_of(role, "B06 B08 B10")) return Role::kTranslator;
  if (one_of(role, "A07 A12 A35")) return Role::kIllustrator;
  if (one_of(role, "A08 A13")) return Role::kPhotographer;
  if (one_of(role, "A15 A23 A24 A29")) return Role::kIntroduction;
  if (one_of(role, "E03 E07")) return Role::kNarrator;
  return Role::kOther;
}

std::vector<const XmlElement*> in_sequence(std::vector<const XmlElement*> contributors) {
  std::ranges::stable_sort(contributors, {}, [](const XmlElement* contributor) {
    const std::string digits = code(*contributor, "SequenceNumber");
    int number = std::numeric_limits<int>::max();
    std::from_chars(digits.data(), digits.data() + digits.size(), number);
    return number;
  });
  return contributors;
}

}  // namespace

void read_titles(const XmlElement& detail, Book& book) {
  const XmlElement& title = main_title(detail);
  const XmlElement& own = title_element(title, "01");
  book.title = title_text(own);
  book.subtitle = text(own, "Subtitle");
  read_series(detail, book);

  // The title itself may name the collection. A volume without a title of its own takes that name.
  const XmlElement& shared = collection_element(title);
  const std::string collection = &shared == &own ? "" : title_text(shared);
  const std::string part = part_number(title);
  if (book.series.empty() && (!book.title.empty() || !part.empty())) book.series = collection;
  if (book.volume.empty() && !book.series.empty()) book.volume = part;
  book.volume = plain_volume(book.volume);
  if (book.title.empty()) {
    book.title = collection.empty() ? book.series : collection;
    if (book.subtitle.empty()) book.subtitle = text(shared, "Subtitle");
    if (!book.title.empty())
      book.title = join_words(join_words(book.title, part), text(own, "YearOfAnnual"));
  } else if (book.series.empty()) {
    book.title = join_words(book.title, part);
  }

  const auto add_other = [&](std::string other) {
    if (!other.empty() && other != book.title) add_once(book.other_titles, std::move(other));
  };
  for (const std::string_view name : {"TitleDetail", "Title"})
    for (const XmlElement* other : all(detail, name))
      if (one_of(code(*other, "TitleType"), "03 06 08 11 14"))
        add_other(title_text(title_element(*other, "01")));
  add_other(text(detail, "TranslationOfTitle"));
  add_other(text(detail, "FormerTitle"));
}

void read_contributors(const XmlElement& detail, Book& book) {
  std::vector<const XmlElement*> contributors = all(detail, "Contributor");
  if (contributors.empty()) contributors = all(first(detail, "Collection"), "Contributor");
  for (const XmlElement* contributor : in_sequence(std::move(contributors))) {
    const std::string name = contributor_name(*contributor);
    if (name.empty()) continue;
    if (!has(*contributor, "ContributorRole")) add_once(book.authors, name);
    for (const XmlElement* element : all(*contributor, "ContributorRole")) {
      const std::string role = base::clean_code(element->text);
      if (one_of(role, kAuthorRoles))
        add_once(book.authors, name);
      else
        add_once(book.contributors, Contributor{name, role_of(role)});
    }
  }
  std::erase_if(book.contributors, [&](const Contributor& contributor) {
    return std::ranges::find(book.authors, contributor.name) != book.authors.end();
  });
}

std::vector<std::string> read_subjects(const XmlElement& detail) {
  std::vector<std::string> headings, keywords;
  for (const std::string_view name : {"MainSubject", "Subject"}) {
    for (const XmlElement* subject : all(detail, name)) {
      const std::string scheme = code(*subject, "SubjectSchemeIdentifier");  // Code list 27.
      if (one_of(scheme, "23 24")) continue;  // The sender's internal categories.
      // A heading is often a path, such as "Fiction / Sea Stories / General".
      const bool is_keywords = scheme == "20";
      for (std::string& item :
           split(text(*subject, "SubjectHeadingText"), is_keywords ? ";," : ";/"))
        if (!same_name(item, "General"))
          add_once(is_keywords ? keywords : headings, std::move(item));
    }
  }
  if (headings.empty()) headings = std::move(keywords);
  headings.resize(std::min(headings.size(), kSubjectsMax));
  return headings;
}

}  // namespace bookstore::catalogue::onix
