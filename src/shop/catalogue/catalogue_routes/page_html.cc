#include "orchestrator/storefront/page_html.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/text/clean_text.h"
#include "base/text/grapheme.h"
#include "catalogue/book_names.h"
#include "json/json.h"
#include "markup/html_text.h"
#include "orchestrator/catalogue_api/book_json.h"
#include "orchestrator/storefront/structured_data.h"

namespace bookstore::orchestrator {
namespace {

// Search results and link previews show no more than this.
constexpr size_t kSummaryCharactersMax = 200;

// Returns the start of `text` on one line, cut at a space if the script has spaces.
std::string page_summary(const std::string& text) {
  const std::string line = base::clean_text(text);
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

std::string offer_text(const PageSettings& settings, const catalogue::Book& book,
                       std::optional<int64_t> available) {
  const bool used = book.condition != catalogue::Condition::kNew;
  return join_facts(
      {money::format_money(book.price),
       used ? enum_message(settings, "condition", book.condition) : "",
       available ? settings.message(*available > 0 ? "static.in_stock" : "static.sold_out") : ""});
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
  return html + text_element("p", offer_text(settings, book, available)) +
         text_element("p", book.condition_note) +
         text_element(
             "p", join_facts({enum_message(settings, "binding", book.binding),
                              book.publication_date, book.isbn13 ? "ISBN " + *book.isbn13 : ""})) +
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
  return html + page.head_html;
}

}  // namespace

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
  std::string html = text_element("h1", title.empty() ? settings.site.name : title) + "<ul>";
  for (const auto& [book, revision] : books) {
    absl::StrAppend(&html, "<li>", link_element(settings, book_page_path(book.id), book.title),
                    text_element("p", join_facts({absl::StrJoin(book.authors, ", "),
                                                  offer_text(settings, book, std::nullopt)})),
                    "</li>\n");
  }
  html += "</ul>";
  if (!next_path.empty())
    html += "<p>" + link_element(settings, next_path, settings.message("static.more")) + "</p>";
  return {.title = title, .content_html = std::move(html)};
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
       {"{{base}}", settings.site.url.base_path},
       {"{{head}}", head_elements(settings, page)},
       {"{{content}}",
        page.content_html +
            text_element("p", page.needs_script ? settings.message("static.script") : "")}});
}

}  // namespace bookstore::orchestrator
