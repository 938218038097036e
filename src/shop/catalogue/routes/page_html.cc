#include "catalogue/routes/page_html.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/text/clean_text.h"
#include "base/text/grapheme.h"
#include "catalogue/book_names.h"
#include "catalogue/routes/book_json.h"
#include "http/accept.h"
#include "json/json.h"
#include "markup/html_text.h"

namespace bookstore::catalogue_routes {
namespace {

// Search results and link previews show no more than this.
constexpr size_t kSummaryCharactersMax = 200;

// Returns the start of `text` on one line, cut at a space if the script has spaces.
std::string page_summary(const std::string& text) {
  std::string line = base::clean_text(text);
  size_t end = 0;
  for (size_t count = 0; count < kSummaryCharactersMax && end < line.size(); ++count)
    end += base::utf8::first_grapheme(std::string_view(line).substr(end)).size();
  if (end == line.size()) return line;
  const size_t space = line.rfind(' ', end);
  return line.substr(0, space != std::string::npos && space > end / 2 ? space : end) + "…";
}

// Returns an element with text content, or nothing if `text` is empty.
std::string text_element(const std::string& tag, const std::string& text) {
  if (text.empty()) return "";
  return absl::StrCat("<", tag, " dir=\"auto\">", markup::escape(text), "</", tag, ">");
}

std::string link_element(const PageSettings& settings, const std::string& path,
                         const std::string& text) {
  return absl::StrCat("<a href=\"", markup::escape(settings.site.url.base_path + path), "\">",
                      markup::escape(text), "</a>");
}

// Returns a paragraph with a link to the books of each of `values`.
std::string filter_links(const PageSettings& settings, const std::string& filter,
                         const std::vector<std::string>& values) {
  std::vector<std::string> links;
  for (const std::string& value : values) {
    if (value.empty()) continue;
    links.push_back(
        link_element(settings, "/?" + filter + "=" + http::percent_encode(value), value));
  }
  return links.empty() ? "" : "<p>" + absl::StrJoin(links, ", ") + "</p>";
}

// Returns the name of `value` in the page's language, or an empty string if the value is unknown.
template <class Enum>
std::string enum_message(const PageSettings& settings, const std::string& prefix, Enum value) {
  return settings.message(prefix + "." + std::string(catalogue::name_of(value)));
}

std::string join_facts(std::vector<std::string> facts) {
  std::erase(facts, "");
  return absl::StrJoin(facts, " · ");
}

// Returns a value after its label, or an empty string if the value is empty.
std::string labelled_fact(const PageSettings& settings, const std::string& key,
                          const std::string& value) {
  return value.empty() ? "" : settings.message(key) + " " + value;
}

// States why a book cannot be bought, as web/shop/components.tsx does.
std::string stock_text(const PageSettings& settings, const catalogue::Book& book,
                       int64_t available) {
  using enum catalogue::Availability;
  if (!book.on_sale_date.empty())
    return labelled_fact(settings, "static.on_sale_from", book.on_sale_date);
  if (available > 0) return settings.message("static.in_stock");
  if (book.condition != catalogue::Condition::kNew || book.availability == kUnknown)
    return settings.message("static.sold_out");
  if (book.availability == kAvailable) return settings.message("book.not_in_stock");
  return enum_message(settings, "supplier_availability", book.availability);
}

std::string offer_text(const PageSettings& settings, const catalogue::Book& book,
                       std::optional<int64_t> available) {
  const bool used = book.condition != catalogue::Condition::kNew;
  return join_facts({money::format_money(book.price),
                     used ? enum_message(settings, "condition", book.condition) : "",
                     available ? stock_text(settings, book, *available) : ""});
}

std::string book_content(const PageSettings& settings, const catalogue::Book& book,
                         std::optional<int64_t> available) {
  std::string html = text_element("h1", book.title) + text_element("p", book.subtitle) +
                     filter_links(settings, "author", book.authors);
  for (const catalogue::Contributor& person : book.contributors)
    html += text_element("p", enum_message(settings, "role", person.role) + " " + person.name);
  if (book.cover) {
    absl::StrAppend(&html, "<img alt=\"\" loading=\"lazy\" width=\"", book.cover->width,
                    "\" height=\"", book.cover->height, "\" src=\"",
                    markup::escape(settings.site.url.base_path + cover_path(book.cover->name)),
                    "\">");
  }
  const std::vector<std::string> paragraphs = absl::StrSplit(book.description, '\n');
  for (const std::string& paragraph : paragraphs) html += text_element("p", paragraph);
  const std::string pages = book.page_count ? std::to_string(*book.page_count) : "";
  return html + text_element("p", offer_text(settings, book, available)) +
         text_element("p", book.condition_note) +
         text_element(
             "p", join_facts({enum_message(settings, "binding", book.binding),
                              labelled_fact(settings, "book.edition", book.edition),
                              labelled_fact(settings, "book.pages", pages), book.publication_date,
                              book.isbn13 ? "ISBN " + *book.isbn13 : ""})) +
         filter_links(settings, "series", {book.series}) +
         filter_links(settings, "publisher", {book.publisher}) +
         filter_links(settings, "subject", book.subjects);
}

// The script removes elements with data-page when it shows another page (web/shared/router.tsx).
std::string meta_element(const std::string& name, const std::string& content) {
  const bool is_rdfa = name.find(':') != std::string::npos && !name.starts_with("twitter:");
  return absl::StrCat("<meta data-page ", is_rdfa ? "property" : "name", "=\"", name,
                      "\" content=\"", markup::escape(content), "\">\n");
}

// Returns the text in the page's language, or else the first one, as web/shop/home.tsx does.
std::string introduction_text(const PageSettings& settings) {
  const auto& texts = settings.appearance.introduction;
  if (texts.contains(settings.language)) return texts.at(settings.language);
  return texts.empty() ? "" : texts.begin()->second;
}

// A logo usually contains the name, so it replaces it.
std::string logo_or_name(const PageSettings& settings) {
  std::string name = markup::escape(settings.site.name);
  if (!settings.appearance.logo) return name;
  return absl::StrCat(R"(<img class="logo" alt=")", name, R"(" src=")",
                      markup::escape(settings.site.url.base_path), kLogoPath, "\">");
}

std::string head_elements(const PageSettings& settings, const HtmlPage& page) {
  const Site& site = settings.site;
  const std::string description =
      page.description.empty() ? settings.message("static.description") : page.description;
  std::string html = absl::StrCat(
      "<title>", markup::escape(join_facts({page.title, site.name})), "</title>\n",
      meta_element("description", description),
      meta_element("og:title", page.title.empty() ? site.name : page.title),
      meta_element("og:description", description), meta_element("og:site_name", site.name),
      meta_element("og:type", page.open_graph_type), meta_element("twitter:card", "summary"));
  if (page.canonical.empty()) {
    // Without nofollow, a crawler that runs scripts would visit every combination of filters.
    html += meta_element("robots", "noindex, nofollow");
  } else {
    const std::string url = site.url.text() + page.canonical;
    absl::StrAppend(&html, meta_element("og:url", url), "<link data-page rel=\"canonical\" href=\"",
                    markup::escape(url), "\">\n");
  }
  if (page.image) {
    html += meta_element("og:image", site.url.text() + cover_path(page.image->name)) +
            meta_element("og:image:width", std::to_string(page.image->width)) +
            meta_element("og:image:height", std::to_string(page.image->height));
  }
  if (const auto& colour = settings.appearance.colour)
    html += "<style>" + colour_style(*colour) + "</style>\n";
  return html + page.head_html;
}

std::string schema_term(const std::string& name) {
  return "https://schema.org/" + name;
}

json::Object named_thing(const char* type, const std::string& name) {
  return {{"@type", type}, {"name", name}};
}

// Returns an empty string if schema.org has no term for the binding.
std::string schema_book_format(catalogue::Binding binding) {
  using enum catalogue::Binding;
  if (binding == kHardcover || binding == kLeather) return schema_term("Hardcover");
  if (binding == kPaperback) return schema_term("Paperback");
  return binding == kAudio ? schema_term("AudiobookFormat") : "";
}

const char* schema_property(catalogue::Role role) {
  using enum catalogue::Role;
  if (role == kEditor) return "editor";
  if (role == kTranslator) return "translator";
  return role == kIllustrator ? "illustrator" : "contributor";
}

json::Object schema_offer(const std::string& url, const catalogue::Book& book,
                          std::optional<int64_t> available) {
  const bool is_new = book.condition == catalogue::Condition::kNew;
  // The price is a string, so that no reader rounds it.
  json::Object offer = {{"@type", "Offer"},
                        {"url", url},
                        {"price", money::format_amount(book.price)},
                        {"priceCurrency", book.price.currency},
                        {"itemCondition", schema_term(is_new ? "NewCondition" : "UsedCondition")}};
  if (!book.on_sale_date.empty()) {
    offer["availabilityStarts"] = book.on_sale_date;
    available = 0;
  }
  if (available) offer["availability"] = schema_term(*available > 0 ? "InStock" : "OutOfStock");
  return offer;
}

// Describes a book and its offer in JSON-LD (https://schema.org/Book and /Product). Unknown values
// are omitted. `available` is the number of copies.
json::Value book_structured_data(const Site& site, const catalogue::Book& book,
                                 std::optional<int64_t> available) {
  const std::string url = site.url.text() + book_page_path(book.id);
  json::Object data = {{"@context", "https://schema.org"},
                       {"@type", json::Array{"Product", "Book"}},
                       {"url", url},
                       {"sku", book.id},
                       {"name", book.title},
                       {"offers", schema_offer(url, book, available)}};
  const auto set_if_known = [&](const char* property, const std::string& value) {
    if (!value.empty()) data[property] = value;
  };
  const auto add_person = [&](const char* property, const std::string& name) {
    if (!data.contains(property)) data[property].emplace_array();
    data[property].as_array().push_back(named_thing("Person", name));
  };
  set_if_known("alternativeHeadline", book.subtitle);
  set_if_known("description", book.description);
  set_if_known("isbn", book.isbn13.value_or(""));
  set_if_known("gtin13", book.isbn13.value_or(""));
  set_if_known("inLanguage", book.language == "und" ? "" : book.language);
  set_if_known("bookFormat", schema_book_format(book.binding));
  set_if_known("bookEdition", book.edition);
  if (book.page_count) data["numberOfPages"] = *book.page_count;
  set_if_known("datePublished", book.publication_date);
  set_if_known("image", book.cover ? site.url.text() + cover_path(book.cover->name) : "");
  for (const std::string& author : book.authors) add_person("author", author);
  for (const auto& [name, role] : book.contributors) add_person(schema_property(role), name);
  if (!book.publisher.empty()) data["publisher"] = named_thing("Organization", book.publisher);
  if (!book.series.empty()) {
    data["isPartOf"] = named_thing("BookSeries", book.series);
    set_if_known("position", book.volume);
  }
  return data;
}

const selling::LegalText& select_legal_text(const std::vector<selling::LegalText>& texts,
                                            const http::Request& request) {
  std::vector<std::string> languages;
  languages.reserve(texts.size());
  for (const selling::LegalText& text : texts) languages.push_back(text.language);
  for (const auto& wanted :
       {request.query_value("language"), http::preferred_language(request.headers, languages)}) {
    const auto found = std::ranges::find(texts, wanted.value_or(""), &selling::LegalText::language);
    if (found != texts.end()) return *found;
  }
  return texts.front();
}

std::string legal_message(const PageSettings& settings, const std::string& key) {
  return markup::escape(settings.message(key));
}

std::string seller_html(const PageSettings& settings, const selling::Seller& seller) {
  std::string html = absl::StrCat("<h2>", legal_message(settings, "static.legal.seller"),
                                  "</h2>\n<address>", markup::escape(seller.name));
  for (const std::string& line : seller.address) html += "<br>" + markup::escape(line);
  const std::string email = markup::escape(seller.email);
  absl::StrAppend(&html, "<br>", seller.country, "<br><a href=\"mailto:", email, "\">", email,
                  "</a>");
  for (const auto& [name, value] :
       {std::pair{"static.legal.phone", seller.phone}, {"static.legal.vat_id", seller.vat_id}})
    if (!value.empty())
      absl::StrAppend(&html, "<br>", legal_message(settings, name), " ", markup::escape(value));
  return html + "</address>\n";
}

std::string legal_link(const std::string& url, const std::string& text_html, bool current) {
  return absl::StrCat("<a href=\"", markup::escape(url), current ? "\" aria-current=\"page" : "",
                      "\">", text_html, "</a>\n");
}

}  // namespace

std::string colour_style(uint32_t colour) {
  const auto linear = [&](int shift) {
    const double value = ((colour >> shift) & 0xff) / 255.0;
    return value <= 0.04045 ? value / 12.92 : std::pow((value + 0.055) / 1.055, 2.4);
  };
  const double luminance = 0.2126 * linear(16) + 0.7152 * linear(8) + 0.0722 * linear(0);
  const bool black_is_better = (luminance + 0.05) / 0.05 > 1.05 / (luminance + 0.05);
  return absl::StrFormat(":root{--brand:#%06x;--on-brand:%s}", colour,
                         black_is_better ? "#000" : "#fff");
}

std::string book_page_path(const std::string& book_id) {
  return "/books/" + http::percent_encode(book_id);
}

std::string PageSettings::message(const std::string& key) const {
  const auto found = messages.find(key);
  return found == messages.end() ? "" : found->second;
}

HtmlPage book_html(const PageSettings& settings, const catalogue::Book& book,
                   std::optional<int64_t> available) {
  // A script element is not parsed as HTML, so the text is protected with JSON's own escapes.
  const std::string data =
      absl::StrReplaceAll(json::write(book_structured_data(settings.site, book, available)),
                          {{"<", "\\u003c"}, {">", "\\u003e"}, {"&", "\\u0026"}});
  const std::string heading = join_facts({book.title, book.subtitle});
  return {.title = book.title,
          .description =
              page_summary(join_facts({absl::StrJoin(book.authors, ", "),
                                       book.description.empty() ? heading : book.description})),
          .canonical = book_page_path(book.id),
          .image = book.cover,
          .open_graph_type = "book",
          .head_html = (book.isbn13 ? meta_element("book:isbn", *book.isbn13) : "") +
                       "<script data-page type=\"application/ld+json\">" + data + "</script>\n",
          .content_html = book_content(settings, book, available)};
}

HtmlPage book_list_html(const PageSettings& settings, const std::string& title,
                        std::span<const catalogue::ListedBook> books,
                        const std::string& next_path) {
  const std::string introduction = title.empty() ? introduction_text(settings) : "";
  std::string html = text_element("h1", title.empty() ? settings.site.name : title) +
                     text_element("p", introduction) + "<ul>";
  for (const catalogue::ListedBook& listed : books) {
    const catalogue::Book& book = listed.book;
    absl::StrAppend(&html, "<li>", link_element(settings, book_page_path(book.id), book.title),
                    text_element("p", join_facts({absl::StrJoin(book.authors, ", "),
                                                  offer_text(settings, book, std::nullopt)})),
                    "</li>\n");
  }
  html += "</ul>";
  if (!next_path.empty())
    html += "<p>" + link_element(settings, next_path, settings.message("static.more")) + "</p>";
  return {
      .title = title, .description = page_summary(introduction), .content_html = std::move(html)};
}

HtmlPage notice_html(const PageSettings& settings, const std::string& key) {
  return {.content_html = text_element("h1", settings.message(key))};
}

std::string render_html(const std::string& html_template, const PageSettings& settings,
                        const HtmlPage& page) {
  // One pass, so that a placeholder in a book's text is not replaced.
  return absl::StrReplaceAll(
      html_template,
      {{"{{language}}", markup::escape(settings.language)},
       {"{{name}}", markup::escape(settings.site.name)},
       {"{{logo_or_name}}", logo_or_name(settings)},
       {"{{base}}", settings.site.url.base_path},
       {"{{head}}", head_elements(settings, page)},
       {"{{content}}",
        page.content_html +
            text_element("p", page.needs_script ? settings.message("static.script") : "")}});
}

std::vector<std::string> legal_page_ids(const selling::Settings& shop) {
  std::vector<std::string> ids(selling::kLegalPageIds.begin(), selling::kLegalPageIds.end());
  std::erase_if(ids, [&](const std::string& id) { return !shop.legal_pages.contains(id); });
  return ids;
}

std::string legal_page_path(const std::string& id) {
  return "/legal/" + id;
}

std::optional<HtmlPage> legal_page_html(const PageSettings& settings, const selling::Settings& shop,
                                        const std::string& id, const http::Request& request) {
  const auto page = shop.legal_pages.find(id);
  if (page == shop.legal_pages.end()) return std::nullopt;
  const selling::LegalText& text = select_legal_text(page->second, request);
  const std::string& base = settings.site.url.base_path;
  std::string html = text.html.starts_with("<h1>")
                         ? ""
                         : "<h1>" + legal_message(settings, "legal." + id) + "</h1>\n";
  absl::StrAppend(&html, "<article dir=\"auto\" lang=\"", text.language, "\">", text.html,
                  "</article>\n", seller_html(settings, shop.seller), "<nav>");
  for (const std::string& other : legal_page_ids(shop))
    html += legal_link(base + legal_page_path(other), legal_message(settings, "legal." + other),
                       other == id);
  for (const selling::LegalText& other : page->second) {
    if (&other == &text) continue;
    html += legal_link(base + legal_page_path(id) + "?language=" + other.language,
                       legal_message(settings, "static.legal.translation") + " " +
                           absl::AsciiStrToUpper(other.language),
                       false);
  }
  return HtmlPage{.title = settings.message("legal." + id),
                  .canonical = legal_page_path(id),
                  .content_html = html + "</nav>",
                  .needs_script = false};
}

}  // namespace bookstore::catalogue_routes
