#include "orchestrator/admin_api/packing/document_response.h"

#include "absl/strings/escaping.h"
#include "crypto/hash.h"
#include "documents/documents.h"
#include "json/json.h"

namespace bookstore::orchestrator {
namespace {

// Returns the CSP source of the first style element. It is that of page.html, which precedes the
// orders' data.
std::string page_style_source(std::string_view html) {
  const size_t tag_end = html.find('>', html.find("<style"));
  if (tag_end == std::string_view::npos) return "'none'";
  html.remove_prefix(tag_end + 1);
  return "'sha256-" + absl::Base64Escape(crypto::sha256(html.substr(0, html.find("</style>")))) +
         "'";
}

}  // namespace

documents::Shop document_shop(const RouteContext& context) {
  const Site& site = context.site;
  return {site.name, site.url.origin.empty() ? "" : site.url.text(), context.settings.current(),
          site.templates};
}

http::Response document_response(std::string html) {
  const std::string style_source = page_style_source(html);
  http::Response response = http::text_response(200, std::move(html), "text/html; charset=utf-8");
  // The owner's templates may have one style element and an embedded logo, but load nothing.
  response.headers.set("Content-Security-Policy",
                       "default-src 'none'; style-src " + style_source +
                           "; img-src data:; "
                           "form-action 'none'; base-uri 'none'; frame-ancestors 'none'");
  return response;
}

http::Response receipt_response(const RouteContext& context, const http::Request& request,
                                const fulfilment::Record& record) {
  const documents::Shop shop = document_shop(context);
  const bool html = request.header("Accept").find("text/html") != std::string_view::npos;
  if (!html) return http::json_response(200, documents::receipt_json(shop, record));
  return document_response(
      documents::receipt_html(shop, record, request.query_value("language").value_or("")));
}

}  // namespace bookstore::orchestrator
