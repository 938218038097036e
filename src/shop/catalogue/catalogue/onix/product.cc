#include "catalogue/onix/product.h"

#include <algorithm>
#include <tuple>

#include "base/text/clean_text.h"
#include "catalogue/isbn.h"
#include "catalogue/language.h"
#include "catalogue/onix/description.h"

namespace bookstore::catalogue::onix {
namespace {

// Verifies the check digit of a UPC, EAN or GTIN-14 (GS1 General Specifications, section 7.9).
bool is_gtin(std::string_view digits) {
  if (digits.size() < 12 || digits.size() > 14 || !std::ranges::all_of(digits, base::is_digit))
    return false;
  int sum = 0;
  for (size_t at = 0; at < digits.size(); ++at)
    sum += (digits[at] - '0') * ((digits.size() - at) % 2 == 0 ? 3 : 1);
  return sum % 10 == 0;
}

// Returns the product's own trade numbers, the most reliable first (code list 5).
std::vector<std::string> trade_numbers(const XmlElement& product) {
  std::vector<std::string> numbers;
  for (const std::string_view type : {"15", "03", "02", "14", "04", "25"})
    for (const XmlElement* identifier : all(product, "ProductIdentifier"))
      if (code(*identifier, "ProductIDType") == type)
        numbers.push_back(text(*identifier, "IDValue"));
  for (const std::string_view name : {"EAN13", "ISBN", "UPC"})
    numbers.push_back(text(product, name));
  std::erase(numbers, "");
  // Most senders use the ISBN as the record reference, and some deletions have nothing else.
  if (const std::string reference = text(product, "RecordReference");
      numbers.empty() && !has(product, "ProductIdentifier") && valid_isbn13(reference))
    numbers.push_back(reference);
  return numbers;
}

// Sets the id, the ISBN and the barcodes. Returns a problem if the product cannot be identified.
std::optional<RowProblem> identify(const XmlElement& product, BookRow& row,
                                   std::vector<RowProblem>& warnings) {
  Book& book = row.book;
  bool damaged = false;
  for (std::string number : trade_numbers(product)) {
    std::erase_if(number, [](char c) { return c == '-' || c == ' '; });
    if (number.size() == 14 && number[0] == '0') number.erase(0, 1);
    // read_isbn() would complete nine digits, which in a feed are a damaged number.
    if (const auto isbn = number.size() >= 10 ? read_isbn(number) : std::nullopt) {
      if (!book.isbn13) book.isbn13 = isbn;
    } else if (!is_gtin(number) || (number.size() == 12 && number.starts_with("97"))) {
      damaged = true;
    } else if (number.size() < 14 && (book.barcodes.empty() || book.barcodes.back() != number)) {
      book.barcodes.push_back(number);
    }
  }
  if (!book.isbn13 && damaged)
    return RowProblem{"isbn13", "is not a valid ISBN or EAN; the supplier must correct it"};
  if (!book.isbn13 && book.barcodes.empty())
    return RowProblem{"isbn13", "is missing; a product needs an ISBN, EAN or UPC"};
  if (damaged)
    warnings.push_back({"isbn13", "one of the product's numbers is invalid and was ignored"});
  row.by_isbn = book.isbn13.has_value();
  book.id = row.by_isbn ? *book.isbn13 : book.barcodes.front();
  return std::nullopt;
}

// The forms are from code lists 7 and 150, and the composition from list 2.
std::optional<SkippedRecord> reason_to_skip(const XmlElement& product, Rights rights) {
  if (one_of(code(product, "NotificationType"), "88 89")) return SkippedRecord{"test record"};
  const XmlElement& detail = block(product, "DescriptiveDetail");
  const std::string form = code(detail, "ProductForm");
  if (form.starts_with('E') || form.starts_with('L') || one_of(form, "AJ AN AO DG DH") ||
      (has(detail, "EpubType") && !form.starts_with('B')))
    return SkippedRecord{"digital product, such as an e-book"};
  if (form.starts_with('X') || one_of(code(detail, "ProductComposition"), "11 20 30"))
    return SkippedRecord{"trade pack or other product that is not sold to consumers"};
  if (rights == Rights::kRestricted)
    return SkippedRecord{"sales restriction, such as for libraries or another retailer only"};
  if (rights == Rights::kNotForSale) return SkippedRecord{"no sales rights in the shop's country"};
  return std::nullopt;
}

Binding binding_of(const std::string& form) {
  if (form.empty() || one_of(form, "00 BA BZ")) return Binding::kUnknown;
  if (form == "BB") return Binding::kHardcover;
  if (form == "BC") return Binding::kPaperback;
  if (form == "BE") return Binding::kSpiral;
  if (form == "BG") return Binding::kLeather;
  if (form == "BH") return Binding::kBoardBook;
  return form.starts_with('A') ? Binding::kAudio : Binding::kOther;
}

void read_language(const XmlElement& detail, const Context& context, Book& book,
                   std::vector<RowProblem>& warnings) {
  std::string name = code(first_of_type(detail, "Language", "LanguageRole", "01"), "LanguageCode");
  if (name.empty()) name = code(detail, "LanguageOfText");
  // An update without a title has no descriptive data, so the default does not apply to it.
  if (name.empty() && !book.title.empty()) name = context.default_language;
  const std::optional<std::string> language = language_code(name);
  book.language = language.value_or("und");
  if (!language && !name.empty() && !one_of(name, "UND MUL ZXX"))
    warnings.push_back({"language", "is not an ISO 639 code and was ignored"});
}

void read_publishing(const XmlElement& publishing, Book& book, std::vector<RowProblem>& warnings) {
  const XmlElement& publisher = first_of_type(publishing, "Publisher", "PublishingRole", "01 02");
  const XmlElement& any = first(publishing, "Publisher");
  for (const std::string& name :
       {text(publisher, "PublisherName"), text(publishing, "PublisherName"),
        has(any, "PublishingRole") ? "" : text(any, "PublisherName"),
        text(first(publishing, "Imprint"), "ImprintName"), text(publishing, "ImprintName")})
    if (book.publisher.empty()) book.publisher = name;

  const auto dated = [&](std::string_view roles) -> const XmlElement& {  // Code list 163.
    return first_of_type(publishing, "PublishingDate", "PublishingDateRole", roles);
  };
  const std::string old_date = code(publishing, "PublicationDate");
  book.publication_date = old_date.empty() ? date_of(dated("01 02")) : iso_date(old_date);
  if (book.publication_date.empty() && (!old_date.empty() || has(dated("01 02"), "Date")))
    warnings.push_back({"publication_date", "is not a valid date and was ignored"});
  for (const std::string& date :
       {date_of(dated("20 11")), iso_date(code(publishing, "YearFirstPublished")),
        book.publication_date})
    if (!book.year && !date.empty()) book.year = std::stoi(date.substr(0, 4));
}

// Returns 2 for content meant for the public, 0 if it is confidential, and 1 otherwise (list 154).
int audience_rank(const XmlElement& content) {
  int rank = has(content, "ContentAudience") ? 1 : 2;
  for (const XmlElement* audience : all(content, "ContentAudience")) {
    const std::string value = base::clean_code(audience->text);
    if (value == "01") return 0;
    if (one_of(value, "00 03")) rank = 2;
  }
  return rank;
}

// Prefers a public text, then the longer kind (code lists 153 and 33), then the book's language.
std::string read_description(const XmlElement& collateral, const std::string& language,
                             const std::string& now) {
  std::vector<std::pair<std::tuple<int, size_t, bool>, const XmlElement*>> texts;
  const auto collect = [&](std::string_view name, std::string_view type_name,
                           std::string_view types) {
    for (const XmlElement* content : all(collateral, name)) {
      const std::string type = code(*content, type_name);
      const int audience = audience_rank(*content);
      if (!one_of(type, types) || audience == 0 || !is_current(*content, now)) continue;
      for (const XmlElement* element : all(*content, "Text")) {
        const std::string_view stated = element->attribute("language");
        const bool foreign = !stated.empty() && language_code(stated) != language;
        texts.push_back({{-audience, types.find(type), foreign}, element});
      }
    }
  };
  collect("TextContent", "TextType", "03 02 05");
  collect("OtherText", "TextTypeCode", "01 03 02 18 17");
  std::ranges::stable_sort(texts, {}, [](const auto& entry) { return entry.first; });
  for (const std::string_view name : {"MainDescription", "Annotation"})
    texts.push_back({{}, &first(collateral, name)});
  for (const auto& [rank, element] : texts) {
    std::string description = paragraphs(*element);
    if (description.find_first_not_of(" \t\r\n") != std::string::npos) return description;
  }
  return "";
}

// The types are from code lists 158, 159 and 38. File names and FTP addresses are of no use.
std::string read_cover_url(const XmlElement& collateral, const std::string& now) {
  std::vector<std::string> links;
  const auto add = [&](const XmlElement& link) { links.push_back(base::clean_text(link.text)); };
  for (const XmlElement* resource : all(collateral, "SupportingResource")) {
    if (code(*resource, "ResourceContentType") != "01" || audience_rank(*resource) == 0 ||
        (has(*resource, "ResourceMode") && code(*resource, "ResourceMode") != "03"))
      continue;
    for (const XmlElement* version : all(*resource, "ResourceVersion"))
      for (const XmlElement* link : all(*version, "ResourceLink"))
        if (is_current(*version, now)) add(*link);
  }
  for (const std::string_view type : {"04", "06", "07"})
    for (const XmlElement* file : all(collateral, "MediaFile"))
      if (code(*file, "MediaFileTypeCode") == type) add(first(*file, "MediaFileLink"));
  add(first(collateral, "CoverImageLink"));
  for (const std::string& link : links)
    if (link.starts_with("https://") || link.starts_with("http://")) return link;
  return "";
}

// A block that is present replaces the stored one, so what it omits is cleared. Subjects, language
// and year are exempt, because shops maintain them and many feeds lack them.
std::set<Field> replaced_fields(const XmlElement& product, const Book& book) {
  const bool complete_old_record = !has(product, "DescriptiveDetail") && !book.title.empty() &&
                                   one_of(code(product, "NotificationType"), "01 02 03");
  std::set<Field> fields;
  if ((has(product, "DescriptiveDetail") && !book.title.empty()) || complete_old_record) {
    fields = {Field::kSubtitle, Field::kAuthors, Field::kContributors,
              Field::kSeries,   Field::kVolume,  Field::kOtherTitles};
  }
  if (has(product, "CollateralDetail")) fields.insert(Field::kDescription);
  if (has(product, "PublishingDetail")) fields.insert({Field::kPublisher, Field::kPublicationDate});
  if (has(product, "ProductSupply") || has(product, "SupplyDetail"))
    fields.insert(Field::kAvailability);
  return fields;
}

// Returns a problem if the product has prices, but not one that the shop can use.
std::optional<RowProblem> read_supply(const XmlElement& product, const Context& context, Book& book,
                                      std::vector<RowProblem>& warnings) {
  book.availability = read_availability(product, context);
  const auto price = choose_price(product, context);
  if (const auto* problem = std::get_if<RowProblem>(&price)) return *problem;
  const ChosenPrice& chosen = std::get<ChosenPrice>(price);
  book.price = chosen.money;
  if (chosen.lacks_tax)
    warnings.push_back({"price", "the price that applies to the shop excludes tax"});
  if (book.price.minor == 0 && (has(product, "ProductSupply") || has(product, "SupplyDetail")))
    warnings.push_back({"price", "the feed states no price, or a price of 0"});
  return std::nullopt;
}

}  // namespace

SourceRecord read_product(const XmlElement& product, const Context& context) {
  SourceRecord record;
  BookRow row;
  Book& book = row.book;
  book.language = "und";
  std::optional<RowProblem> problem = identify(product, row, record.warnings);
  const XmlElement& detail = block(product, "DescriptiveDetail");
  read_titles(detail, book);
  record.label = book.id + (book.id.empty() || book.title.empty() ? "" : " ") + book.title;
  const Rights rights = read_rights(product, context);
  if (auto skipped = reason_to_skip(product, rights))
    return {0, record.label, SkippedRecord{skipped->reason, book.id}};

  const bool deleted = code(product, "NotificationType") == "05";
  if (!problem && !deleted) problem = read_supply(product, context, book, record.warnings);
  if (problem) return {0, record.label, *problem};
  if (deleted) {
    row.action = RowAction::kDelist;
  } else {
    if (rights == Rights::kUnstated)
      record.warnings.push_back({"", "the feed states sales rights for other countries only"});
    read_contributors(detail, book);
    read_language(detail, context, book, record.warnings);
    book.binding = binding_of(code(detail, "ProductForm"));
    book.subjects = read_subjects(detail);
    read_publishing(block(product, "PublishingDetail"), book, record.warnings);
    const XmlElement& collateral = block(product, "CollateralDetail");
    book.description = read_description(collateral, book.language, context.now);
    row.cover_url = read_cover_url(collateral, context.now);
    row.replaced = replaced_fields(product, book);
    // Only a price in the currency that the shop has chosen may replace one in another currency.
    if (book.price.minor != 0 && !context.currency.empty()) row.replaced.insert(Field::kPrice);
  }
  record.content = std::move(row);
  return record;
}

}  // namespace bookstore::catalogue::onix
