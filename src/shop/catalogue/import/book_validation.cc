#include "catalogue/import/book_validation.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/time/civil_time.h"
#include "base/text/clean_text.h"
#include "base/text/utf8.h"
#include "catalogue/book_names.h"
#include "catalogue/import/text_encoding.h"
#include "catalogue/isbn.h"
#include "catalogue/language.h"
#include "catalogue/price.h"
#include "catalogue/series.h"
#include "ids/ids.h"

namespace bookstore::catalogue {
namespace {

// Replaces invalid UTF-8, and control characters other than whitespace, with spaces.
std::string without_controls(std::string_view text) {
  std::string kept;
  while (!text.empty()) {
    const base::utf8::CodePoint next = base::utf8::decode_first(text);
    const bool whitespace = next.value >= '\t' && next.value <= '\r';
    const bool control = (next.value < 0x20 && !whitespace) || next.value == 0x7F;
    kept += next.valid && !control ? text.substr(0, next.size) : " ";
    text.remove_prefix(next.size);
  }
  return kept;
}

// Normalises each line, collapses runs of empty lines into one and trims them at both ends.
std::string clean_paragraphs(std::string_view text) {
  std::string cleaned;
  bool gap = false;
  while (!text.empty()) {
    const size_t end = text.find_first_of("\r\n");
    const std::string line = base::clean_text(text.substr(0, end));
    const size_t ending = text.substr(std::min(end, text.size())).starts_with("\r\n") ? 2 : 1;
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + ending);
    if (line.empty()) {
      gap = true;
      continue;
    }
    if (!cleaned.empty()) cleaned += gap ? "\n\n" : "\n";
    cleaned += line;
    gap = false;
  }
  return cleaned;
}

// Cuts valid UTF-8 that is longer than `bytes_max` and appends an ellipsis. Cuts between words,
// unless that would lose much more, as in scripts without spaces.
std::string shortened_text(const std::string& text, size_t bytes_max) {
  constexpr std::string_view kEllipsis = "…";
  constexpr size_t kWordBytesMax = 40;
  size_t end = bytes_max - kEllipsis.size();
  while ((static_cast<unsigned char>(text[end]) & 0xC0) == 0x80) --end;
  const size_t space = text.find_last_of(" \n", end);
  if (space != std::string::npos && end - space <= kWordBytesMax) end = space;
  return clean_paragraphs(text.substr(0, end)).append(kEllipsis);
}

bool is_publication_date(const std::string& text) {
  // Parsing also accepts signs, spaces and short numbers, so the result is formatted and compared.
  const auto is = [&](auto date) {
    return absl::ParseCivilTime(text, &date) && date.year() >= 1'000 && date.year() <= kYearMax &&
           absl::FormatCivilTime(date) == text;
  };
  return text.size() <= 10 &&
         (is(absl::CivilYear()) || is(absl::CivilMonth()) || is(absl::CivilDay()));
}

bool is_cover_url(const std::string& url) {
  const size_t host = url.starts_with("https://") ? 8 : url.starts_with("http://") ? 7 : url.size();
  return host < url.size() && url.size() <= kUrlBytesMax && printable(url) &&
         !absl::StrContains(url, ' ');
}

// Normalises one row and collects the requirements that it violates.
class RowValidator {
 public:
  struct Violation {
    RowProblem problem;
    std::string_view repair;  // What was done instead; empty if the row cannot be stored.
  };

  static std::vector<Violation> run(BookRow& row) {
    RowValidator validator(row);
    validator.check_identity();
    validator.check_price_and_stock();
    validator.check_embargo();
    validator.check_texts();
    validator.check_codes();
    return std::move(validator.violations_);
  }

 private:
  using Cleaner = std::string (*)(std::string_view);

  explicit RowValidator(BookRow& row) : row_(row), book_(row.book) {}

  void check_identity() {
    if (book_.isbn13) {
      if (auto isbn = read_isbn(*book_.isbn13))
        book_.isbn13 = std::move(isbn);
      else
        report("isbn13", "is not a valid ISBN; check its 10 or 13 digits for typos");
    }
    if (!ids::valid_book_id(book_.id))
      report("id", "must be 1 to 64 characters of A-Z a-z 0-9 _ . -");
    if (book_.id == "." || book_.id == "..")
      report("id", "must not be . or .., because browsers remove these from a URL");
    if (without_controls(book_.title) != book_.title)
      report("title", "contains control characters or invalid UTF-8");
  }

  void check_price_and_stock() {
    const money::Money& price = book_.price;
    if (price.minor != 0 && read_currency(price.currency) != price.currency) {
      report("currency", "must be a currency code (ISO 4217) such as EUR");
    } else if (price.minor < 0 || price.minor > kPriceMinorMax) {
      report("price", "must be more than 0 and at most " +
                          money::format_money({price.currency, kPriceMinorMax}));
    }
    if (row_.stock && (*row_.stock < 0 || *row_.stock > kStockMax))
      report("stock", absl::StrCat("must be a whole number of copies from 0 to ", kStockMax));
    book_.initial_stock = std::clamp<int64_t>(book_.initial_stock, 0, kStockMax);
  }

  // Dropping an invalid date would put the book on sale at once.
  void check_embargo() {
    const std::string& date = book_.embargo_date = base::clean_code(book_.embargo_date);
    if (!date.empty() && (date.size() != 10 || !is_publication_date(date)))
      report("embargo_date", "must be a day in the form YYYY-MM-DD");
  }

  void check_texts() {
    book_.title = without_controls(book_.title);  // check_identity() has reported them.
    clean(Field::kTitle, book_.title, kTitleBytesMax);
    clean(Field::kSubtitle, book_.subtitle, kTitleBytesMax);
    clean(Field::kPublisher, book_.publisher, kNameBytesMax);
    clean(Field::kSeries, book_.series, kNameBytesMax);
    clean(Field::kEdition, book_.edition, kNameBytesMax);
    clean(Field::kShelfLocation, book_.shelf_location, kNameBytesMax);
    clean(Field::kDescription, book_.description, kDescriptionBytesMax, clean_paragraphs);
    clean(Field::kConditionNote, book_.condition_note, kConditionNoteBytesMax, clean_paragraphs);
    clean_list(Field::kAuthors, book_.authors, kNameBytesMax);
    clean_list(Field::kSubjects, book_.subjects, kNameBytesMax);
    clean_list(Field::kOtherTitles, book_.other_titles, kTitleBytesMax);
    for (Contributor& each : book_.contributors)
      clean(Field::kContributors, each.name, kNameBytesMax);
    std::erase_if(book_.contributors, [](const Contributor& each) { return each.name.empty(); });
    limit_list(Field::kContributors, book_.contributors);
  }

  // These fields are dropped rather than shortened, because a part of them would be wrong.
  void check_codes() {
    if (book_.year && (*book_.year == 0 || *book_.year < kYearMin || *book_.year > kYearMax))
      drop(Field::kYear, book_.year, "must be a year from -4000 to 2200");
    book_.publication_date = base::clean_code(book_.publication_date);
    if (!book_.publication_date.empty() && !is_publication_date(book_.publication_date))
      drop(Field::kPublicationDate, book_.publication_date, "must be YYYY, YYYY-MM or YYYY-MM-DD");
    book_.volume = plain_volume(base::clean_text(book_.volume));
    if (book_.volume.size() > kVolumeBytesMax || !printable(book_.volume))
      drop(Field::kVolume, book_.volume, "must be a position in the series, such as 3 or 1-3");
    check_number(Field::kPageCount, book_.page_count, kPageCountMax);
    check_number(Field::kSalesRank, book_.sales_rank, kSalesRankMax);
    check_language();
    check_barcodes();
    check_field_names("protected_fields", book_.protected_fields);
    check_field_names("release_fields", row_.release_fields);
    row_.cover_url = std::string(absl::StripAsciiWhitespace(row_.cover_url));
    if (!row_.cover_url.empty() && !is_cover_url(row_.cover_url)) {
      report("cover", "must be a URL that starts with https:// or http://", "ignored");
      row_.cover_url.clear();
    }
  }

  void check_number(Field field, std::optional<int32_t>& number, int32_t max) {
    if (number && (*number < 1 || *number > max))
      drop(field, number, absl::StrCat("must be a whole number from 1 to ", max));
  }

  void check_field_names(std::string_view list, std::vector<std::string>& names) {
    if (std::erase_if(names, [](const std::string& name) { return !is_protectable(name); }) > 0)
      report(list, "must name fields that a feed changes, such as price",
             "the others were ignored");
  }

  void check_language() {
    std::string& language = book_.language;
    if (language == "und") return;
    const auto code = language_code(language);
    if (!code && !base::clean_text(language).empty())
      drop(Field::kLanguage, language, "must be a language such as en, eng or English");
    language = code.value_or("und");
  }

  void check_barcodes() {
    std::vector<std::string>& barcodes = book_.barcodes;
    for (std::string& barcode : barcodes) barcode = base::clean_code(barcode);
    std::erase(barcodes, "");
    const size_t invalid = std::erase_if(barcodes, [](const std::string& barcode) {
      return barcode.size() > kBarcodeBytesMax || !printable(barcode);
    });
    if (invalid > 0) {
      report("barcodes", absl::StrCat("must each be at most ", kBarcodeBytesMax, " characters"),
             "the invalid ones were ignored");
      if (barcodes.empty()) row_.replaced.erase(Field::kBarcodes);
    }
    limit_list(Field::kBarcodes, barcodes);
  }

  void clean(Field field, std::string& text, size_t bytes_max, Cleaner cleaner = base::clean_text) {
    const std::string visible = without_controls(text);
    if (visible != text)
      report(name_of(field), "must not contain control characters or invalid UTF-8", "removed");
    text = cleaner(visible);
    if (text.size() <= bytes_max) return;
    report(name_of(field), absl::StrCat("must be at most ", bytes_max, " bytes"), "shortened");
    text = shortened_text(text, bytes_max);
  }

  void clean_list(Field field, std::vector<std::string>& items, size_t item_bytes_max) {
    for (std::string& item : items) clean(field, item, item_bytes_max);
    std::erase(items, "");
    limit_list(field, items);
  }

  // Keeps the first kListItemsMax distinct items.
  template <class Item>
  void limit_list(Field field, std::vector<Item>& items) {
    std::vector<Item> kept;
    for (Item& item : items) {
      if (std::find(kept.begin(), kept.end(), item) != kept.end()) continue;
      if (kept.size() == kListItemsMax) {
        report(name_of(field), absl::StrCat("must have at most ", kListItemsMax, " entries"),
               "the rest were ignored");
        break;
      }
      kept.push_back(std::move(item));
    }
    items = std::move(kept);
  }

  template <class Value>
  void drop(Field field, Value& value, std::string requirement) {
    report(name_of(field), std::move(requirement), "ignored");
    value = Value();
    row_.replaced.erase(field);
  }

  // Reports a violation once, however many items of a list have it.
  void report(std::string_view field, std::string requirement, std::string_view repair = "") {
    RowProblem problem{std::string(field), std::move(requirement)};
    if (std::ranges::find(violations_, problem, &Violation::problem) == violations_.end())
      violations_.push_back({std::move(problem), repair});
  }

  BookRow& row_;
  Book& book_;
  std::vector<Violation> violations_;
};

}  // namespace

Validation validate(BookRow& row) {
  Validation result;
  for (auto& [problem, repair] : RowValidator::run(row)) {
    if (repair.empty()) return {.refusal = std::move(problem), .warnings = {}};
    problem.reason.append("; ").append(repair);
    result.warnings.push_back(std::move(problem));
  }
  return result;
}

std::vector<RowProblem> validate_strictly(BookRow& row) {
  std::vector<RowProblem> problems;
  for (auto& violation : RowValidator::run(row)) problems.push_back(std::move(violation.problem));
  return problems;
}

}  // namespace bookstore::catalogue
