#include "catalogue/search/browse_request.h"

#include <algorithm>
#include <charconv>
#include <iterator>
#include <optional>
#include <set>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/bytes.h"
#include "base/text/clean_text.h"
#include "base/text/utf8.h"
#include "catalogue/book_names.h"
#include "catalogue/import/book_validation.h"
#include "catalogue/import/text_encoding.h"
#include "catalogue/language.h"
#include "catalogue/price.h"

namespace bookstore::catalogue {
namespace {

constexpr int64_t kPageNumberMax = 1'000'000;  // Exceeds the page count of any catalogue.
constexpr size_t kCursorBytesMax = 64;

constexpr std::pair<std::string_view, SearchMode> kModes[] = {{"keyword", SearchMode::kKeyword},
                                                              {"semantic", SearchMode::kSemantic},
                                                              {"hybrid", SearchMode::kHybrid}};

constexpr std::pair<std::string_view, Sort> kSorts[] = {{"title", Sort::kTitle},
                                                        {"-title", Sort::kTitleDescending},
                                                        {"price", Sort::kPrice},
                                                        {"-price", Sort::kPriceDescending},
                                                        {"year", Sort::kYear},
                                                        {"-year", Sort::kYearDescending},
                                                        {"newest", Sort::kYearDescending},
                                                        {"featured", Sort::kFeatured},
                                                        {"available", Sort::kAvailable},
                                                        {"relevance", Sort::kDefault}};

std::optional<int64_t> read_whole_number(std::string_view text, int64_t min, int64_t max) {
  const std::string cleaned = base::clean_code(text);
  text = cleaned;
  int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  if (value < min || value > max) return std::nullopt;
  return value;
}

std::vector<std::string> split_at_quotation_marks(const std::string& query) {
  const char* const mark = "\"";
  return absl::StrSplit(
      absl::StrReplaceAll(query, {{"“", mark}, {"”", mark}, {"„", mark}, {"«", mark}, {"»", mark}}),
      mark);
}

// Each read_* function below sets one field of `request` and returns an error message, or an empty
// string on success.
std::string read_query(const std::string& text, BrowseRequest& request) {
  std::string spaced = text;
  std::ranges::replace(spaced, '\x1d', ' ');  // Separates the elements of a GS1 barcode.
  request.query = base::clean_text(spaced);
  const auto count = count_characters(request.query);
  if (!count || *count < 1) return "Must be text of at least 1 character.";
  if (*count <= kQueryCharactersMax) return "";
  std::string start;
  for (const char32_t character : base::utf8::decode(request.query).substr(0, kQueryCharactersMax))
    base::utf8::append(character, start);
  request.query = base::clean_text(start);
  return "";
}

std::string read_mode(const std::string& text, BrowseRequest& request) {
  for (const auto& [name, mode] : kModes) {
    if (name != text) continue;
    request.mode = mode;
    return "";
  }
  return "Must be keyword, semantic or hybrid.";
}

std::string read_language(const std::string& text, BrowseRequest& request) {
  request.filters.language = language_code(text);
  return request.filters.language ? "" : "Must be a language such as en, eng or English.";
}

// Returns the normalized text, or nullopt unless it has 1 to `characters_max` printable characters.
std::optional<std::string> read_text(const std::string& text, size_t characters_max) {
  std::string cleaned = base::clean_text(text);
  const auto count = count_characters(cleaned);
  if (!count || *count < 1 || *count > characters_max) return std::nullopt;
  return cleaned;
}

std::string read_subject(const std::string& text, BrowseRequest& request) {
  request.filters.subject = read_text(text, kNameBytesMax);
  return request.filters.subject ? "" : "Must be one subject of 1 to 200 characters.";
}

std::string read_author(const std::string& text, BrowseRequest& request) {
  request.filters.author = read_text(text, kNameBytesMax);
  return request.filters.author
             ? ""
             : "Must be an author's full or partial name of 1 to 200 characters.";
}

template <std::optional<std::string> Filters::*kFilter>
std::string read_name_filter(const std::string& text, BrowseRequest& request) {
  request.filters.*kFilter = read_text(text, kNameBytesMax);
  return request.filters.*kFilter ? "" : "Must be a name of 1 to 200 characters.";
}

template <class Enum, std::optional<Enum> Filters::*kFilter>
std::string read_enum_filter(const std::string& text, BrowseRequest& request) {
  request.filters.*kFilter = from_name<Enum>(text);
  return request.filters.*kFilter && !text.empty() ? ""
                                                   : "Must be one of " + list_names<Enum>() + ".";
}

std::string read_max_price(const std::string& text, BrowseRequest& request) {
  request.filters.price_minor_max = read_whole_number(text, 0, kPriceMinorMax);
  return request.filters.price_minor_max
             ? ""
             : "Must be an integer from 0 to 100000000, in minor units.";
}

std::string read_in_stock(const std::string& text, BrowseRequest& request) {
  request.filters.in_stock = text == "true";
  return text == "true" || text == "false" ? "" : "Must be true or false.";
}

std::string read_group(const std::string& text, BrowseRequest& request) {
  request.filters.by_work = true;
  return text == "work" ? "" : "Must be work.";
}

std::string read_limit(const std::string& text, BrowseRequest& request) {
  const auto limit = read_whole_number(text, 1, kPageSizeMax);
  request.limit = static_cast<size_t>(limit.value_or(0));
  return limit ? "" : "Must be an integer from 1 to 100.";
}

std::string read_page(const std::string& text, BrowseRequest& request) {
  const auto page = read_whole_number(text, 1, kPageNumberMax);
  request.page = static_cast<size_t>(page.value_or(1));
  return page ? "" : "Must be an integer from 1 to 1000000.";
}

std::string read_sort(const std::string& text, BrowseRequest& request) {
  for (const auto& [name, sort] : kSorts) {
    if (name != text) continue;
    request.sort = sort;
    return "";
  }
  return "Must be title, -title, price, -price, year, -year, newest, featured, available or "
         "relevance.";
}

std::string read_cursor(const std::string& text, BrowseRequest& request) {
  if (text.empty() || text.size() > kCursorBytesMax || !printable(text))
    return "Must be the next_cursor value of a previous page.";
  request.cursor = text;
  return "";
}

struct Parameter {
  std::string_view name;
  std::string (*read)(const std::string&, BrowseRequest&);
};
constexpr Parameter kParameters[] = {
    {"q", read_query},
    {"mode", read_mode},
    {"language", read_language},
    {"subject", read_subject},
    {"author", read_author},
    {"max_price", read_max_price},
    {"in_stock", read_in_stock},
    {"group", read_group},
    {"sort", read_sort},
    {"limit", read_limit},
    {"page", read_page},
    {"cursor", read_cursor},
    {"publisher", read_name_filter<&Filters::publisher>},
    {"series", read_name_filter<&Filters::series>},
    {"binding", read_enum_filter<Binding, &Filters::binding>},
    {"condition", read_enum_filter<Condition, &Filters::condition>},
    {"supplier_availability", read_enum_filter<Availability, &Filters::availability>}};

}  // namespace

std::variant<BrowseRequest, BadParameter> read_browse_request(
    std::span<const std::pair<std::string, std::string>> parameters) {
  BrowseRequest request;
  std::set<std::string_view> seen;
  for (const auto& [name, value] : parameters) {
    const auto parameter = std::find_if(std::begin(kParameters), std::end(kParameters),
                                        [&](const Parameter& known) { return known.name == name; });
    if (parameter == std::end(kParameters)) continue;
    if (!seen.insert(name).second) return BadParameter{name, "Must not appear more than once."};
    if (std::string error = parameter->read(value, request); !error.empty())
      return BadParameter{name, std::move(error)};
  }
  if (seen.contains("page") && seen.contains("cursor"))
    return BadParameter{"page", "Must not be combined with cursor."};
  if (!request.query.empty() && lists_available_first(request.sort)) request.sort = Sort::kDefault;
  return request;
}

std::string without_quotation_marks(const std::string& query) {
  return base::clean_text(absl::StrJoin(split_at_quotation_marks(query), " "));
}

std::vector<std::string> quoted_phrases(const std::string& query) {
  const std::vector<std::string> parts = split_at_quotation_marks(query);
  std::vector<std::string> phrases;
  for (size_t i = 1; i + 1 < parts.size(); i += 2)
    if (parts[i].find_first_not_of(' ') != std::string::npos &&
        std::ranges::count(phrases, parts[i]) == 0)
      phrases.push_back(parts[i]);
  return phrases;
}

std::string request_key(BrowseRequest request) {
  request.limit = 0;
  return browse_parameters(request, [](std::string_view value) { return base::to_hex(value); });
}

std::string_view to_string(SearchMode mode) {
  for (const auto& [name, each] : kModes)
    if (each == mode) return name;
  return "";
}

namespace {
std::string_view to_string(Sort sort) {
  for (const auto& [name, each] : kSorts)
    if (each == sort) return name;
  return "";
}
}  // namespace

std::string browse_parameters(const BrowseRequest& request,
                              std::string (*encode)(std::string_view)) {
  std::string text;
  const auto add = [&](std::string_view name, std::string_view value) {
    if (!text.empty()) text += '&';
    text.append(name).append("=").append(encode(value));
  };
  if (!request.query.empty()) {
    add("q", request.query);
    if (request.mode != SearchMode::kHybrid) add("mode", to_string(request.mode));
  }
  const Filters& filters = request.filters;
  if (filters.language) add("language", *filters.language);
  if (filters.subject) add("subject", *filters.subject);
  if (filters.author) add("author", *filters.author);
  if (filters.publisher) add("publisher", *filters.publisher);
  if (filters.series) add("series", *filters.series);
  if (filters.binding) add("binding", name_of(*filters.binding));
  if (filters.condition) add("condition", name_of(*filters.condition));
  if (filters.availability) add("supplier_availability", name_of(*filters.availability));
  if (filters.price_minor_max) add("max_price", std::to_string(*filters.price_minor_max));
  if (filters.in_stock) add("in_stock", "true");
  if (filters.by_work) add("group", "work");
  if (request.sort != Sort::kDefault) add("sort", to_string(request.sort));
  add("limit", std::to_string(request.limit));
  return text;
}

}  // namespace bookstore::catalogue
