#include "catalogue/onix/product.h"

#include <algorithm>
#include <charconv>
#include <limits>
#include <tuple>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "base/text/clean_text.h"
#include "catalogue/isbn.h"
#include "catalogue/language.h"
#include "catalogue/onix/subject_codes.h"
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
  std::string rest = text(element, "TitleWithoutPrefix");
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
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): every result is part of the argument.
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
      // An editorial line groups unrelated books, and "hors collection" means "in no collection".
      if ((volume.empty() && code(*collection, "CollectionType") == "11") ||
          same_name(series, "Hors collection"))
        continue;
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

void add_coded_subjects(const XmlElement& detail, BookRow& row) {
  std::vector<std::string>& subjects = row.book.subjects;
  row.only_broad_subjects = subjects.empty();
  for (std::string& coded : subjects_from_codes(detail)) {
    if (std::ranges::none_of(subjects,
                             [&](const std::string& each) { return same_name(each, coded); }))
      subjects.push_back(std::move(coded));
  }
}

// The extent types are from code list 23, and the unit 03 of list 24 is pages.
void read_edition(const XmlElement& detail, Book& book) {
  book.edition = text(detail, "EditionStatement");
  if (book.edition.empty() && code(detail, "EditionNumber") != "00")
    book.edition = text(detail, "EditionNumber");
  std::string pages = text(detail, "NumberOfPages");
  for (const std::string_view type : {"00", "11", "05", "06", "07", "08"})
    for (const XmlElement* extent : all(detail, "Extent"))
      if (pages.empty() && code(*extent, "ExtentType") == type &&
          code(*extent, "ExtentUnit") == "03")
        pages = text(*extent, "ExtentValue");
  if (int32_t count = 0; absl::SimpleAtoi(pages, &count) && count > 0) book.page_count = count;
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

// A block that is present replaces the stored one, so what it omits is cleared. Subjects, language,
// year, edition and pages are exempt, because shops maintain them and many feeds lack them.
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
  // Either block may have stated the embargo, so one alone cannot lift it.
  if (fields.contains(Field::kAvailability) &&
      (has(product, "PublishingDetail") || complete_old_record))
    fields.insert(Field::kEmbargoDate);
  return fields;
}

// Returns a problem if the product has prices, but not one that the shop can use.
std::optional<RowProblem> read_supply(const XmlElement& product, const Context& context, Book& book,
                                      std::vector<RowProblem>& warnings) {
  book.availability = read_availability(product, context);
  book.embargo_date = read_embargo_date(product, context);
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
    read_edition(detail, book);
    book.binding = binding_of(code(detail, "ProductForm"));
    book.subjects = read_subjects(detail);
    add_coded_subjects(detail, row);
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
