// Reads the fields of a row that describe the book. A bad value costs only its field.
#include <algorithm>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "base/text/clean_text.h"
#include "catalogue/book_names.h"
#include "catalogue/language.h"
#include "catalogue/series.h"
#include "catalogue/tables/cells.h"
#include "catalogue/tables/row.h"
#include "markup/html_text.h"

namespace bookstore::catalogue::tables {
namespace {

void warn_ignored(Row& row, Column column, const std::string& expected) {
  row.warn(column_name(column),
           "\"" + excerpt(row.cells.first(column)) + "\" is not " + expected + " and was ignored");
}

// Decodes character references. Tags stay, because "<b>" may be part of a title.
std::string plain_line(const Row& row, std::string_view text) {
  const bool decode = !row.layout.literal && text.find('&') != text.npos &&
                      text.find('<') == text.npos && markup::looks_like_html(text);
  return decode ? markup::html_to_text(text) : std::string(text);
}

std::string line_of(const Row& row, Column column) {
  return base::clean_text(plain_line(row, row.cells.first(column)));
}

// Removes WordPress shortcodes such as [caption id="1"] and [/caption], but not "[sic]".
std::string without_shortcodes(const Layout& layout, std::string_view text) {
  std::string result;
  size_t open = result.npos;
  for (const char c : text) {
    if (c == '[') open = result.size();
    result += c;
    if (c != ']' || open == result.npos) continue;
    const std::string tag = result.substr(open + 1);
    const bool named = tag[0] >= 'a' && tag[0] <= 'z';
    if (tag[0] == '/' ||
        (named && (tag.find_first_of("=_") != tag.npos || !layout.word("shortcode", tag).empty())))
      result.resize(open);
    open = result.npos;
  }
  return result;
}

std::string paragraphs_of(const Row& row, Column column) {
  std::string text(row.cells.first(column));
  if (row.layout.literal) return text;
  if (row.layout.escaped)
    text = without_shortcodes(row.layout,
                              absl::StrReplaceAll(text, {{"\\\\n", "\\n"}, {"\\n", "\n"}}));
  return markup::looks_like_html(text) ? markup::html_to_text(text) : text;
}

void add_person(Book& book, const Person& person, std::string_view default_role) {
  const std::string_view role = person.role.empty() ? default_role : person.role;
  if (role == "author") {
    book.authors.push_back(person.name);
  } else {
    book.contributors.push_back({person.name, from_name<Role>(role).value_or(Role::kOther)});
  }
}

void read_exported_people(Row& row) {
  Book& book = row.result.book;
  book.authors = read_exported_list(row.cells.first(Column::kAuthors));
  for (const std::string& item : read_exported_list(row.cells.first(Column::kContributors))) {
    const size_t open = item.rfind(" (");
    std::optional<Role> role;
    if (open != item.npos && item.ends_with(')'))
      role = from_name<Role>(item.substr(open + 2, item.size() - open - 3));
    book.contributors.push_back({role ? item.substr(0, open) : item, role.value_or(Role::kOther)});
  }
}

void read_all_people(Row& row) {
  Book& book = row.result.book;
  const auto people = [&](std::string_view text, NameStyle style) {
    return read_people(plain_line(row, text), style);
  };
  const NameStyle style = row.conventions.names;
  const std::string_view role = row.layout.word("role", row.cells.first(Column::kAuthorRole));
  for (const Person& person : people(row.cells.first(Column::kAuthors), style))
    add_person(book, person, role.empty() ? "author" : role);
  if (!row.cells.has(Column::kAuthors) && row.cells.has(Column::kFamilyName)) {
    book.authors = {base::clean_text(line_of(row, Column::kGivenName) + " " +
                                     line_of(row, Column::kFamilyName))};
  }
  const std::vector<Person> others = people(row.cells.first(Column::kContributors), style);
  const auto roles = split_items(row.cells.first(Column::kContributorRoles), ";|");
  for (size_t i = 0; i < others.size(); ++i)
    add_person(book, others[i],
               roles.size() == others.size() ? row.layout.word("role", roles[i]) : "");
}

void read_role_columns(Row& row) {
  static constexpr std::pair<Column, std::string_view> kRoleColumns[] = {
      {Column::kCoAuthors, "author"},
      {Column::kEditors, "editor"},
      {Column::kTranslators, "translator"},
      {Column::kIllustrators, "illustrator"},
      {Column::kNarrators, "narrator"}};
  for (const auto& [column, role] : kRoleColumns) {
    for (const std::string_view text : row.cells.all(column))
      for (const Person& person : read_people(plain_line(row, text), row.conventions.names))
        add_person(row.result.book, person, role);
  }
}

void read_subjects(Row& row) {
  std::vector<std::string>& subjects = row.result.book.subjects;
  for (const std::string_view cell : row.cells.all(Column::kSubjects)) {
    const std::string text = without_list_notation(plain_line(row, cell));
    // Library and trade headings contain commas: "BODY, MIND & SPIRIT / General".
    const bool heading = text.find(" / ") != text.npos || text.find("--") != text.npos;
    const bool commas = row.conventions.commas_separate_subjects && !heading &&
                        text.find_first_of(";|") == text.npos;
    for (std::string& subject : split_items(text, commas ? ",>\n" : ";|>\n")) {
      if (row.layout.word("no_subject", subject).empty()) subjects.push_back(std::move(subject));
    }
  }
}

// Splits "Name #3", "Name, #1-3" or "Name, Book 3" into the series and the volume.
bool split_volume(std::string_view text, Book& book) {
  const size_t digits = text.find_last_not_of("0123456789.-") + 1;
  if (digits == text.size() || !base::is_digit(text[digits])) return false;
  std::string name = base::clean_text(text.substr(0, digits));
  const size_t marker = name.ends_with('#') ? name.size() - 1 : name.rfind(' ') + 1;
  if (!name.ends_with('#') && !is_volume_word(key_of(name.substr(marker)))) return false;
  name.resize(marker);
  name.resize(name.find_last_not_of(" ,;:") + 1);
  if (name.empty()) return false;
  book.series = std::move(name);
  if (book.volume.empty()) book.volume = text.substr(digits);
  return true;
}

void read_series(Row& row) {
  Book& book = row.result.book;
  book.series = line_of(row, Column::kSeries);
  book.volume = line_of(row, Column::kVolume);
  if (row.layout.literal) return;
  if (book.volume.ends_with(".0")) book.volume.resize(book.volume.size() - 2);
  if (!book.series.empty()) {
    split_volume(std::string(book.series), book);
  } else if (const size_t open = book.title.rfind('(');
             open != std::string::npos && open > 0 && book.title.ends_with(')')) {
    const std::string note = book.title.substr(open + 1, book.title.size() - open - 2);
    // The field holds the first of several series.
    const bool several = std::ranges::count(note, '#') > 1;
    split_volume(several ? note.substr(0, note.find_first_of(",;", note.find('#'))) : note, book);
  }
}

// Returns the publisher in "Quay (1994), Paperback" or "London : Quay, 1994".
std::string publisher_in(const std::string& citation) {
  if (const size_t place = citation.find(" : "); place != citation.npos)
    return citation.substr(place + 3, citation.find_first_of(",;", place) - place - 3);
  const size_t year = citation.find(" (");
  return year == citation.npos ? "" : citation.substr(0, year);
}

void read_dates(Row& row) {
  Book& book = row.result.book;
  const std::string year = code_of(row.cells.first(Column::kYear));
  const std::string_view date = row.cells.first(Column::kPublicationDate);
  book.year = read_year(year);
  book.publication_date = read_date(date);
  if (row.layout.literal) {
    // validate() checks these. The rules for other files reject years with two digits.
    const auto number = whole_number(year);
    if (number && *number != 0 && *number == static_cast<int32_t>(*number)) book.year = *number;
    if (book.publication_date.empty()) book.publication_date = date;
  }
  if (!book.year && !year.empty() && year != "0") warn_ignored(row, Column::kYear, "a year");
  if (book.publication_date.empty() && !date.empty())
    warn_ignored(row, Column::kPublicationDate, "a date");
  if (!book.year && !row.layout.literal) book.year = read_year(book.publication_date);
}

void read_language(Row& row) {
  const std::string_view text = row.cells.first(Column::kLanguage);
  std::optional<std::string> code = text.empty() || text == "und" ? "und" : language_code(text);
  if (const auto items = split_items(without_list_notation(text), ",;|/"); !code && !items.empty())
    code = language_code(items[0]);
  if (!code) warn_ignored(row, Column::kLanguage, "a language such as en, eng or English");
  row.result.book.language = code.value_or("und");
}

void read_binding(Row& row) {
  Book& book = row.result.book;
  for (const Column column : {Column::kBinding, Column::kVariant}) {
    for (const std::string_view text : row.cells.all(column)) {
      for (const std::string_view name : row.layout.phrases("binding", text)) {
        if (book.binding == Binding::kUnknown)
          book.binding = from_name<Binding>(name).value_or(Binding::kUnknown);
      }
    }
  }
  const std::string_view text = row.cells.first(Column::kBinding);
  if (book.binding == Binding::kUnknown && !text.empty() &&
      row.layout.word("binding", text).empty())
    warn_ignored(row, Column::kBinding, "a binding such as hardcover or paperback");
}

// Returns the first grade in text such as "Used; very good" or "VG+/G". Only the exact word means
// new, so that "almost new" does not. Returns nullopt for "not good" and "fine, spine broken".
std::optional<Condition> grade_in(const Layout& layout, std::string_view text) {
  std::optional<Condition> grade;
  for (const std::string_view name : layout.phrases("condition", text)) {
    if (grade && grade != Condition::kUsed) break;
    if (name == "negation") return std::nullopt;
    if (name != "new") grade = from_name<Condition>(name);
  }
  const bool high = grade == Condition::kLikeNew || grade == Condition::kVeryGood;
  return high && !layout.phrases("defect", text).empty() ? std::nullopt : grade;
}

void read_condition(Row& row) {
  Book& book = row.result.book;
  std::vector<std::string> notes;
  const std::string text = line_of(row, Column::kCondition);
  if (const auto exact = from_name<Condition>(row.layout.word("condition", text))) {
    book.condition = *exact;
  } else if (!text.empty()) {
    const auto grade = grade_in(row.layout, text);
    if (!grade) row.warn("condition", "\"" + excerpt(text) + "\" is unknown and was read as used");
    book.condition = grade.value_or(Condition::kUsed);
    notes.push_back(text);
  } else if (const auto variant = row.layout.phrases("condition", line_of(row, Column::kVariant));
             std::ranges::count(variant, "used") > 0) {
    book.condition =
        grade_in(row.layout, line_of(row, Column::kVariant)).value_or(Condition::kUsed);
  }
  if (!text.empty()) row.result.replaced.insert(Field::kCondition);
  if (row.cells.has(Column::kConditionNote))
    notes.push_back(paragraphs_of(row, Column::kConditionNote));
  if (row.cells.has(Column::kJacket))
    notes.push_back("Dust jacket: " + line_of(row, Column::kJacket));
  const std::string signature = line_of(row, Column::kSigned);
  if (const auto flag = row.layout.word("flag", signature); !signature.empty() && flag != "no")
    notes.push_back(flag == "yes" ? "Signed" : signature);
  book.condition_note = absl::StrJoin(notes, "\n");
}

void read_availability(Row& row) {
  const std::string_view text = row.cells.first(Column::kAvailability);
  const std::string_view name = row.layout.word("availability", text);
  if (name.empty() && !text.empty())
    warn_ignored(row, Column::kAvailability, "an availability such as available or out of print");
  row.result.book.availability = from_name<Availability>(name).value_or(Availability::kUnknown);
}

// Many programs write 0 for an unknown number. validate() checks the range.
std::optional<int32_t> positive_number(Row& row, Column column) {
  std::string text = code_of(row.cells.first(column));
  if (text.size() > 4 && text.find_last_of(".,") == text.size() - 4)  // Thousands separators.
    text = absl::StrReplaceAll(text, {{".", ""}, {",", ""}});
  const auto number = whole_number(text);
  if (!number && !text.empty()) warn_ignored(row, column, "a whole number");
  if (number.value_or(0) == 0) return std::nullopt;
  return static_cast<int32_t>(std::clamp<int64_t>(*number, 0, INT32_MAX));
}

// Reads the fields that only the shop's staff see.
void read_shop_fields(Row& row) {
  Book& book = row.result.book;
  book.shelf_location = line_of(row, Column::kShelfLocation);
  book.sales_rank = positive_number(row, Column::kSalesRank);
  book.protected_fields = split_items(row.cells.first(Column::kProtectedFields), ";,");
  row.result.release_fields = split_items(row.cells.first(Column::kReleaseFields), ";,");
  const std::string_view embargo = row.cells.first(Column::kEmbargoDate);
  book.embargo_date = read_date(embargo);
  if (book.embargo_date.empty()) book.embargo_date = embargo;  // validate() refuses it.
  const std::string_view pick = row.layout.word("flag", row.cells.first(Column::kStaffPick));
  book.staff_pick = pick == "yes";
  if (!pick.empty())
    row.result.replaced.insert(Field::kStaffPick);
  else if (row.cells.has(Column::kStaffPick))
    warn_ignored(row, Column::kStaffPick, "yes or no");
}

// Takes the first of several URLs. validate() checks its syntax.
void read_cover(Row& row) {
  std::string url = base::clean_code(row.cells.first(Column::kCover));
  if (row.layout.literal) url = row.cells.first(Column::kCover);
  for (const char* next : {", http", ",http", ";http", "; http", "|http", " http"})
    if (!row.layout.literal) url = url.substr(0, url.find(next));
  row.result.cover_url = std::move(url);
}

// An empty cell of an exported file clears its field, but an invalid one keeps the stored value.
void mark_replaced(Row& row) {
  for (const TableColumn& column : row.columns.list) {
    const std::string name = column_name(column.meaning.column);
    const auto field = from_name<Field>(name);
    const bool required =
        field == Field::kTitle || field == Field::kPrice || field == Field::kStatus;
    if (field && !required && std::ranges::count(row.warnings, name, &RowProblem::field) == 0)
      row.result.replaced.insert(*field);
  }
}

}  // namespace

void read_details(Row& row) {
  Book& book = row.result.book;
  book.title = line_of(row, Column::kTitle);
  book.subtitle = line_of(row, Column::kSubtitle);
  book.publisher = line_of(row, Column::kPublisher);
  if (book.publisher.empty()) book.publisher = publisher_in(line_of(row, Column::kPublication));
  book.description = paragraphs_of(row, Column::kDescription);
  book.edition = line_of(row, Column::kEdition);
  book.page_count = positive_number(row, Column::kPageCount);
  read_shop_fields(row);
  read_series(row);
  read_dates(row);
  read_language(row);
  read_binding(row);
  read_condition(row);
  read_availability(row);
  read_cover(row);
  if (row.layout.literal) {
    read_exported_people(row);
    read_role_columns(row);
    book.subjects = read_exported_list(row.cells.first(Column::kSubjects));
    book.other_titles = read_exported_list(row.cells.first(Column::kOtherTitles));
    return mark_replaced(row);
  }
  read_all_people(row);
  read_role_columns(row);
  read_subjects(row);
  for (const std::string_view text : row.cells.all(Column::kOtherTitles)) {
    for (std::string& title : split_items(plain_line(row, text), ";|"))
      if (!book.title.starts_with(title)) book.other_titles.push_back(std::move(title));
  }
  for (const std::string_view variant : row.cells.all(Column::kVariant))
    if (!book.title.empty()) book.title += " (" + base::clean_text(variant) + ")";
}

}  // namespace bookstore::catalogue::tables
