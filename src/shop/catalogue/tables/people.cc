#include "catalogue/tables/people.h"

#include <algorithm>

#include "absl/strings/str_split.h"
#include "base/text/clean_text.h"
#include "base/text/utf8.h"
#include "catalogue/tables/cells.h"
#include "catalogue/tables/layouts.h"

namespace bookstore::catalogue::tables {
namespace {

constexpr size_t kPeopleBytesMax = 16'000;  // Bounds the work for a hostile cell.

bool is_one_word(const std::string& name) {
  return name.find(' ') == std::string::npos;
}

std::string_view name_part(std::string_view word) {
  return generic_layout().word("name_part", word);
}

// Returns true if `name` ends in an initial or a particle ("Ursula K.", "Antoine de"), which a
// complete name does not.
bool is_given_name(const std::string& name) {
  const std::string_view last = std::string_view(name).substr(name.rfind(' ') + 1);
  if (name_part(last) == "particle" && last[0] >= 'a') return true;
  if (!last.ends_with('.')) return false;
  const std::string_view letters = last.substr(0, last.size() - 1);
  return base::utf8::decode(letters.substr(letters.find_last_of(".-") + 1)).size() == 1;
}

bool is_life_span(std::string_view text) {
  return std::count_if(text.begin(), text.end(), base::is_digit) >= 3 && text.size() <= 20 &&
         (base::is_digit(text[0]) || text.find(". ") <= 2);  // "1875-1955", "b. 1950"
}

// Moves a role such as "(Translator)" or "edited by" out of the name.
Person with_role(std::string name) {
  Person person;
  while (name.ends_with(')') || name.ends_with(']')) {
    const size_t open = name.find_last_of("([");
    if (open == std::string::npos) break;
    const std::string note = name.substr(open + 1, name.size() - open - 2);
    const auto roles = generic_layout().phrases("role", note);
    if (roles.empty() && !is_life_span(note)) break;
    if (!roles.empty()) person.role = roles.front();
    name = base::clean_text(name.substr(0, open));
  }
  if (name.starts_with("by ") || name.starts_with("By ")) name.erase(0, 3);
  for (const std::string_view by : {" by ", " von ", " par "}) {
    const size_t at = name.find(by);
    if (at == std::string::npos) continue;
    const std::string_view role = generic_layout().word("role", name.substr(0, at));
    if (role.empty()) continue;
    person.role = role;
    name.erase(0, at + by.size());
  }
  if (name.ends_with(" et al.")) name.resize(name.size() - 7);
  person.name = std::move(name);
  return person;
}

// The text between two commas, with the suffix that follows it (", Jr.").
struct NamePart {
  Person person;
  std::string suffix = {};
};

std::vector<NamePart> comma_parts(const std::string& item) {
  std::vector<NamePart> parts;
  for (const std::string& text : split_items(item, ",")) {
    // A role after a comma is in lower case or abbreviated, unlike the given name "Ed".
    const bool may_be_role = text[0] >= 'a' || text.ends_with('.') || text.size() > 4;
    const std::string_view role = may_be_role ? generic_layout().word("role", text) : "";
    const bool initials = text.size() > 2 && text[1] == '.';  // "J.R." is not "Jr.".
    if (parts.empty()) {
      parts.push_back({with_role(text)});
    } else if (!role.empty() && !initials) {
      parts.back().person.role = role;
    } else if (const Person person = with_role(text);
               name_part(person.name) == "suffix" && (!initials || parts.size() > 1)) {
      parts.back().suffix += ", " + person.name;
      if (!person.role.empty()) parts.back().person.role = person.role;
    } else if (!is_life_span(text) && name_part(text) != "others" && !person.name.empty()) {
      parts.push_back({person});
    }
  }
  return parts;
}

// Returns the style that two neighbouring parts have in any file, or kUnknown.
NameStyle evident_style(const NamePart& first, const NamePart& second) {
  const std::string &family = first.person.name, &given = second.person.name;
  if (!first.person.role.empty()) return NameStyle::kList;
  if (is_given_name(given) || (is_one_word(family) && is_one_word(given)))
    return NameStyle::kInverted;
  const bool particle = name_part(family.substr(0, family.find(' '))) == "particle";
  return is_one_word(family) || is_one_word(given) || particle ? NameStyle::kUnknown
                                                               : NameStyle::kList;
}

bool is_inverted(const std::vector<NamePart>& parts, NameStyle style) {
  if (parts.size() % 2 != 0) return false;
  for (size_t i = 0; i < parts.size(); i += 2) {
    const NameStyle evident = evident_style(parts[i], parts[i + 1]);
    if (evident == NameStyle::kUnknown && style == NameStyle::kList) return false;
    // "García Márquez, Gabriel José" is one person only in a file of inverted names.
    if (evident == NameStyle::kList &&
        (style != NameStyle::kInverted || parts.size() > 2 || !parts[i].person.role.empty()))
      return false;
  }
  return true;
}

// Returns true for a name such as "Reed, Hale & Co." in a cell that separates names with ';'.
bool is_corporate(std::string_view cell, const std::string& group) {
  const auto has = [&](const char* text) { return group.find(text) != group.npos; };
  return (has(" & ") || has(" and ") || has(" und ")) && cell.find(';') != cell.npos;
}

// Splits a cell at everything but commas. A conjunction separates people only if every part has at
// least two words, unlike in "Science and Technology".
std::vector<std::string> name_groups(std::string_view cell) {
  std::vector<std::string> groups =
      split_items(without_list_notation(cell.substr(0, kPeopleBytesMax)), ";|\n");
  for (const std::string conjunction : {"/", " & ", " and ", " und ", " et ", " with "}) {
    std::vector<std::string> split;
    for (const std::string& group : groups) {
      std::vector<std::string> parts = split_items(group, "/");
      if (conjunction != "/") parts = absl::StrSplit(group, conjunction);
      const bool names =
          std::none_of(parts.begin(), parts.end(), is_one_word) ||
          (conjunction == "/" && !std::all_of(parts.begin(), parts.end(), is_one_word));
      const auto opens_note = [](const std::string& part) {
        return part.rfind('(') + 1 > part.rfind(')') + 1;
      };
      if (!names || is_corporate(cell, group) ||
          std::any_of(parts.begin(), parts.end(), opens_note))
        parts = {group};
      split.insert(split.end(), parts.begin(), parts.end());
    }
    groups = std::move(split);
  }
  return groups;
}

}  // namespace

void NameSurvey::add(std::string_view cell) {
  for (const std::string& group : name_groups(cell)) {
    const std::vector<NamePart> parts = comma_parts(group);
    if (parts.size() == 1 && !is_one_word(parts[0].person.name)) ++plain_;
    if (parts.size() < 2) continue;
    const NameStyle evident = evident_style(parts[0], parts[1]);
    inverted_ += evident == NameStyle::kInverted ? 1 : 0;
    lists_ += evident == NameStyle::kList ? 1 : 0;
  }
}

NameStyle NameSurvey::style() const {
  if (inverted_ > lists_ + plain_) return NameStyle::kInverted;
  return lists_ > inverted_ ? NameStyle::kList : NameStyle::kUnknown;
}

std::vector<Person> read_people(std::string_view cell, NameStyle style) {
  std::vector<Person> people;
  for (const std::string& group : name_groups(cell)) {
    std::vector<NamePart> parts;
    if (is_corporate(cell, group))
      parts.push_back({with_role(group)});
    else
      parts = comma_parts(group);
    const bool inverted = is_inverted(parts, style);
    for (size_t i = 0; i < parts.size(); ++i) {
      NamePart part = parts[i];
      if (inverted) {
        const NamePart& given = parts[++i];
        part = {{given.person.name + " " + part.person.name, given.person.role},
                part.suffix + given.suffix};
      }
      if (!part.person.name.empty())
        people.push_back({part.person.name + part.suffix, part.person.role});
    }
  }
  return people;
}

}  // namespace bookstore::catalogue::tables
