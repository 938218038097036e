#include "catalogue/onix/elements.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "base/clock.h"
#include "base/text/clean_text.h"
#include "markup/html_text.h"

namespace bookstore::catalogue::onix {
namespace {

using ShortTag = std::pair<std::string_view, std::string_view>;
// clang-format off
constexpr ShortTag kShortTags[] = {
    {"a001", "RecordReference"}, {"a002", "NotificationType"}, {"b003", "PublicationDate"},
    {"b004", "ISBN"}, {"b005", "EAN13"}, {"b006", "UPC"}, {"b012", "ProductForm"},
    {"b018", "TitleOfSeries"}, {"b019", "NumberWithinSeries"}, {"b020", "YearOfAnnual"},
    {"b023", "TitleOfSet"}, {"b026", "ItemNumberWithinSet"}, {"b028", "DistinctiveTitle"},
    {"b029", "Subtitle"}, {"b030", "TitlePrefix"}, {"b031", "TitleWithoutPrefix"},
    {"b032", "TranslationOfTitle"}, {"b033", "FormerTitle"}, {"b034", "SequenceNumber"},
    {"b035", "ContributorRole"}, {"b036", "PersonName"}, {"b037", "PersonNameInverted"},
    {"b039", "NamesBeforeKey"}, {"b040", "KeyNames"}, {"b041", "NamesAfterKey"},
    {"b047", "CorporateName"}, {"b057", "EditionNumber"}, {"b058", "EditionStatement"},
    {"b059", "LanguageOfText"}, {"b061", "NumberOfPages"}, {"b064", "BASICMainSubject"},
    {"b065", "BICMainSubject"}, {"b067", "SubjectSchemeIdentifier"}, {"b069", "SubjectCode"},
    {"b070", "SubjectHeadingText"}, {"b073", "AudienceCode"}, {"b079", "ImprintName"},
    {"b081", "PublisherName"}, {"b088", "YearFirstPublished"}, {"b089", "SalesRightsType"},
    {"b090", "RightsCountry"}, {"b191", "MainSubjectSchemeIdentifier"}, {"b202", "TitleType"},
    {"b203", "TitleText"}, {"b204", "AudienceCodeType"}, {"b206", "AudienceCodeValue"},
    {"b211", "EpubType"}, {"b218", "ExtentType"}, {"b219", "ExtentValue"}, {"b220", "ExtentUnit"},
    {"b221", "ProductIDType"}, {"b244", "IDValue"}, {"b247", "PrefixToKey"},
    {"b248", "SuffixToKey"}, {"b251", "CountryCode"}, {"b252", "LanguageCode"},
    {"b253", "LanguageRole"}, {"b291", "PublishingRole"},
    {"b306", "Date"}, {"b324", "StartDate"}, {"b325", "EndDate"},
    {"b381", "SalesRestrictionType"}, {"b388", "RightsTerritory"},
    {"b394", "PublishingStatus"}, {"d100", "Annotation"}, {"d101", "MainDescription"},
    {"d102", "TextTypeCode"}, {"d104", "Text"}, {"f113", "CoverImageLink"},
    {"f114", "MediaFileTypeCode"}, {"f117", "MediaFileLink"}, {"j138", "SupplyToCountry"},
    {"j140", "SupplyToCountryExcluded"}, {"j141", "AvailabilityCode"}, {"j143", "OnSaleDate"},
    {"j148", "PriceTypeCode"}, {"j149", "ClassOfTrade"},
    {"j151", "PriceAmount"}, {"j152", "CurrencyCode"}, {"j161", "PriceEffectiveFrom"},
    {"j162", "PriceEffectiveUntil"}, {"j239", "PricePer"}, {"j260", "DateFormat"},
    {"j261", "PriceQualifier"}, {"j263", "MinimumOrderQuantity"}, {"j266", "PriceStatus"},
    {"j303", "Territory"}, {"j304", "CountryExcluded"}, {"j308", "TerritoryExcluded"},
    {"j396", "ProductAvailability"}, {"j397", "SupplyToTerritory"}, {"j408", "MarketDateRole"},
    {"m184", "DefaultLanguageOfText"}, {"m185", "DefaultPriceTypeCode"},
    {"m186", "DefaultCurrencyCode"}, {"x310", "DefaultPriceType"}, {"x314", "ProductComposition"},
    {"x329", "CollectionType"}, {"x409", "TitleElementLevel"}, {"x410", "PartNumber"},
    {"x426", "TextType"}, {"x427", "ContentAudience"}, {"x429", "ContentDateRole"},
    {"x435", "ResourceLink"},
    {"x436", "ResourceContentType"}, {"x437", "ResourceMode"}, {"x443", "CorporateNameInverted"},
    {"x448", "PublishingDateRole"}, {"x449", "CountriesIncluded"}, {"x450", "RegionsIncluded"},
    {"x451", "CountriesExcluded"}, {"x452", "RegionsExcluded"}, {"x456", "ROWSalesRightsType"},
    {"x461", "SupplyDateRole"},
    {"x462", "PriceType"}, {"x463", "PriceConditionType"}, {"x476", "PriceDateRole"},
    {"x479", "CollectionSequenceType"}, {"x481", "CollectionSequenceNumber"},
};
// clang-format on
static_assert(std::ranges::is_sorted(kShortTags));

const XmlElement& no_element() {
  static const XmlElement empty;
  return empty;
}

void append_xhtml(const XmlElement& element, std::string& html) {
  html += markup::escape(element.text);
  for (const XmlElement& child : element.children) {
    html += "<" + child.name + ">";
    append_xhtml(child, html);
    if (!same_name(child.name, "br")) html += "</" + child.name + ">";  // </br> is another break.
    html += markup::escape(child.tail);
  }
}

}  // namespace

bool same_name(std::string_view a, std::string_view b) {
  return std::ranges::equal(
      a, b, [](char x, char y) { return absl::ascii_tolower(x) == absl::ascii_tolower(y); });
}

void expand_short_tags(XmlElement& element) {
  if (element.name.size() == 4) {
    const auto* found =
        std::ranges::lower_bound(kShortTags, std::string_view(element.name), {}, &ShortTag::first);
    if (found != std::end(kShortTags) && found->first == element.name) element.name = found->second;
  }
  for (XmlElement& child : element.children) expand_short_tags(child);
}

std::vector<const XmlElement*> all(const XmlElement& parent, std::string_view name) {
  std::vector<const XmlElement*> found;
  for (const XmlElement& child : parent.children)
    if (same_name(child.name, name)) found.push_back(&child);
  return found;
}

const XmlElement& first(const XmlElement& parent, std::string_view name) {
  for (const XmlElement& child : parent.children)
    if (same_name(child.name, name)) return child;
  return no_element();
}

bool has(const XmlElement& parent, std::string_view name) {
  return !first(parent, name).name.empty();
}

const XmlElement& first_of_type(const XmlElement& parent, std::string_view composite,
                                std::string_view type_name, std::string_view codes) {
  const XmlElement* best = &no_element();
  size_t best_position = std::string_view::npos;
  for (const XmlElement* candidate : all(parent, composite)) {
    const std::string type = code(*candidate, type_name);
    if (!one_of(type, codes) || codes.find(type) >= best_position) continue;
    best = candidate;
    best_position = codes.find(type);
  }
  return *best;
}

const XmlElement& block(const XmlElement& product, std::string_view name) {
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): every result is part of the argument.
  return has(product, name) ? first(product, name) : product;
}

std::string paragraphs(const XmlElement& element) {
  if (!element.children.empty()) {
    std::string html = "<div>";  // Makes the line breaks of indented XHTML insignificant.
    append_xhtml(element, html);
    return markup::html_to_text(html);
  }
  // The declared text format is often wrong, so the content decides.
  if (!markup::looks_like_html(element.text)) return element.text;
  const std::string plain = markup::html_to_text(element.text);
  const bool escaped_twice =
      element.text.find('<') == std::string::npos && markup::looks_like_html(plain);
  return escaped_twice ? markup::html_to_text(plain) : plain;
}

std::string text(const XmlElement& parent, std::string_view name) {
  const XmlElement& element = first(parent, name);
  if (!element.children.empty() || !markup::looks_like_html(element.text))
    return base::clean_text(paragraphs(element));
  const std::string decoded =
      markup::html_to_text(absl::StrReplaceAll(element.text, {{"<", "&lt;"}}));
  const std::string lower = absl::AsciiStrToLower(decoded);
  const bool tagged =
      lower.find("</") != std::string::npos || lower.find("<br") != std::string::npos;
  return base::clean_text(tagged && markup::looks_like_html(decoded) ? markup::html_to_text(decoded)
                                                                     : decoded);
}

std::string code(const XmlElement& parent, std::string_view name) {
  std::string value = first(parent, name).text;
  absl::StripAsciiWhitespace(&value);
  absl::AsciiStrToUpper(&value);
  return value.size() == 1 && base::is_digit(value[0]) ? "0" + value : value;
}

bool one_of(std::string_view value, std::string_view codes) {
  for (size_t at = 0; at < codes.size();) {
    const size_t end = std::min(codes.find(' ', at), codes.size());
    if (end > at && codes.substr(at, end - at) == value) return true;
    at = end + 1;
  }
  return false;
}

std::vector<std::string> split(std::string_view list, std::string_view separators) {
  std::vector<std::string> items;
  for (size_t at = 0; at < list.size();) {
    const size_t end = std::min(list.find_first_of(separators, at), list.size());
    std::string item(list.substr(at, end - at));
    absl::StripAsciiWhitespace(&item);
    if (!item.empty()) items.push_back(std::move(item));
    at = end + 1;
  }
  return items;
}

std::string iso_date(std::string_view date) {
  std::string digits(date.substr(0, date.find_first_of("T ")));
  if (digits.find('-') != std::string::npos && digits.size() != 7 && digits.size() != 10) return "";
  std::erase(digits, '-');
  if (digits.size() == 12 || digits.size() == 14) digits.resize(8);  // Drops the time of day.
  // Some senders write an unknown day or month as 00.
  while (digits.size() > 4 && digits.size() <= 8 && digits.ends_with("00"))
    digits.resize(digits.size() - 2);
  const size_t size = digits.size();
  if ((size != 4 && size != 6 && size != 8) || !std::ranges::all_of(digits, base::is_digit))
    return "";
  const auto part = [&](size_t at) { return at < size ? std::stoi(digits.substr(at, 2)) : 1; };
  const auto day = std::chrono::year(part(0) * 100 + part(2)) / part(4) / part(6);
  if (!day.ok() || part(0) == 0) return "";
  if (size == 8) digits.insert(6, "-");
  if (size >= 6) digits.insert(4, "-");
  return digits;
}

std::string iso_time(const std::string& date) {
  std::string day = iso_date(date);
  const size_t at = date.find('T');
  if (at == std::string::npos || day.size() != 10 || day < "1971" || day > "9999") return day;
  const std::string time = absl::StrReplaceAll(date.substr(at + 1), {{":", ""}});
  const auto two_digits = [&](size_t start) -> int64_t {
    const std::string digits = time.substr(std::min(start, time.size()), 2);
    return !digits.empty() && absl::ascii_isdigit(digits[0]) ? std::stoi(digits) : 0;
  };
  const auto minutes = [&](size_t start) { return two_digits(start) * 60 + two_digits(start + 2); };
  const size_t zone = time.find_first_of("+-");
  const int64_t offset =
      zone == std::string::npos ? 0 : (time[zone] == '+' ? 1 : -1) * minutes(zone + 1);
  const base::WallMs midnight_ms = base::wall_from_civil(
      {std::stoi(day), std::stoi(day.substr(5)), std::stoi(day.substr(8)), 0, 0, 0});
  return base::format_rfc3339(midnight_ms + (minutes(0) - offset) * 60'000).substr(0, 16);
}

std::string date_of(const XmlElement& composite) {
  std::string format(first(composite, "Date").attribute("dateformat"));
  if (format.empty()) format = code(composite, "DateFormat");
  const std::string date = code(composite, "Date");
  if (one_of(format, "20 21 25 32")) return "";  // The Hijri calendar.
  // Weeks, quarters, seasons and periods are reduced to their first year.
  return iso_date(one_of(format, "02 03 04 06 07 08 09 10 11") ? date.substr(0, 4) : date);
}

}  // namespace bookstore::catalogue::onix
