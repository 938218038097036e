#include "orchestrator/storefront/legal_page.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "http/accept.h"
#include "markup/html_text.h"

namespace bookstore::orchestrator {
namespace {

const shop::LegalText& select_legal_text(const std::vector<shop::LegalText>& texts,
                                         const http::Request& request) {
  std::vector<std::string> languages;
  for (const shop::LegalText& text : texts) languages.push_back(text.language);
  for (const auto& wanted :
       {request.query_value("language"), http::preferred_language(request.headers, languages)}) {
    const auto found = std::ranges::find(texts, wanted.value_or(""), &shop::LegalText::language);
    if (found != texts.end()) return *found;
  }
  return texts.front();
}

std::string legal_message(const PageSettings& settings, const std::string& key) {
  return markup::escape(settings.message(key));
}

std::string seller_html(const PageSettings& settings, const shop::Seller& seller) {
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

std::vector<std::string> legal_page_ids(const shop::Settings& shop) {
  std::vector<std::string> ids(shop::kLegalPageIds.begin(), shop::kLegalPageIds.end());
  std::erase_if(ids, [&](const std::string& id) { return !shop.legal_pages.contains(id); });
  return ids;
}

std::string legal_page_path(const std::string& id) {
  return "/legal/" + id;
}

std::optional<HtmlPage> legal_page_html(const PageSettings& settings, const shop::Settings& shop,
                                        const std::string& id, const http::Request& request) {
  const auto page = shop.legal_pages.find(id);
  if (page == shop.legal_pages.end()) return std::nullopt;
  const shop::LegalText& text = select_legal_text(page->second, request);
  const std::string& base = settings.site.url.base_path;
  std::string html = text.html.starts_with("<h1>")
                         ? ""
                         : "<h1>" + legal_message(settings, "legal." + id) + "</h1>\n";
  absl::StrAppend(&html, "<article dir=\"auto\" lang=\"", text.language, "\">", text.html,
                  "</article>\n", seller_html(settings, shop.seller), "<nav>");
  for (const std::string& other : legal_page_ids(shop))
    html += legal_link(base + legal_page_path(other), legal_message(settings, "legal." + other),
                       other == id);
  for (const shop::LegalText& other : page->second) {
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

}  // namespace bookstore::orchestrator
