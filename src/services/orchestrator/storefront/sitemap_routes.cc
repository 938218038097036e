#include "orchestrator/storefront/sitemap_routes.h"

#include "absl/strings/str_cat.h"
#include "catalogue/store.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/request_headers.h"
#include "orchestrator/storefront/legal_page.h"
#include "orchestrator/storefront/site_response.h"
#include "orchestrator/storefront/structured_data.h"

// The URLs need no XML escaping: the origin and base path are validated, and ids percent-encoded.
namespace bookstore::orchestrator {
namespace {

constexpr int64_t kSitemapsMax = 50'000;  // The protocol's limit for an index.
constexpr int64_t kSitemapNumberMax = 1'000'000'000'000;
constexpr base::DurationMs kSitemapTimeoutMs = 5'000;

void respond_with_xml(const RouteContext& context, http::Exchange& exchange, const char* root,
                      const std::string& entries) {
  std::string xml = absl::StrCat("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<", root,
                                 " xmlns=\"http://www.sitemaps.org/schemas/sitemap/0.9\">\n",
                                 entries, "</", root, ">\n");
  exchange.respond(
      site_response(context, exchange.request(),
                    http::text_response(200, std::move(xml), "application/xml; charset=utf-8")));
}

// The page is a query parameter, because a sitemap may list only URLs below its own folder.
void respond_with_sitemap_index(const RouteContext& context, http::Exchange& exchange) {
  const auto blocks = catalogue::list_revision_blocks(context.catalogue_pool, kSitemapsMax - 1,
                                                      context.deadline_after(kSitemapTimeoutMs));
  if (!blocks.ok()) return respond_database_error(exchange, blocks.status());
  const std::string start =
      "<sitemap><loc>" + site_for(context, exchange.request()).url.text() + "/sitemap.xml?page=";
  std::string entries = start + "home</loc></sitemap>\n";
  for (const int64_t block : *blocks) absl::StrAppend(&entries, start, block, "</loc></sitemap>\n");
  respond_with_xml(context, exchange, "sitemapindex", entries);
}

void respond_with_sitemap(const RouteContext& context, http::Exchange& exchange,
                          const std::string& page) {
  const std::string start = "<url><loc>" + site_for(context, exchange.request()).url.text();
  if (page == "home") {
    std::string entries = start + "/</loc></url>\n";
    for (const std::string& id : legal_page_ids(*context.settings.current()))
      absl::StrAppend(&entries, start, legal_page_path(id), "</loc></url>\n");
    return respond_with_xml(context, exchange, "urlset", entries);
  }
  const auto block = parse_number(page, 0, kSitemapNumberMax);
  if (!block) return exchange.respond(http::text_response(404, "There is no such sitemap.\n"));
  const auto books = catalogue::read_revision_block(context.catalogue_pool, *block,
                                                    context.deadline_after(kSitemapTimeoutMs));
  if (!books.ok()) return respond_database_error(exchange, books.status());
  if (books->empty()) return exchange.respond(http::text_response(404, "This sitemap is empty.\n"));
  std::string entries;
  for (const auto& [book_id, date] : *books) {
    absl::StrAppend(&entries, start, book_page_path(book_id), "</loc><lastmod>", date,
                    "</lastmod></url>\n");
  }
  respond_with_xml(context, exchange, "urlset", entries);
}

// Allows /v1/books, which a crawler that runs scripts needs, and the pages with noindex, which a
// crawler must fetch to see it.
std::string robots_text(const http::PublicUrl& url) {
  std::string text = "User-agent: *\n";
  for (const char* path : {"/admin/", "/v1/checkout", "/v1/customers/", "/v1/orders/"})
    absl::StrAppend(&text, "Disallow: ", url.base_path, path, "\n");
  return absl::StrCat(text, "\nSitemap: ", url.text(), "/sitemap.xml\n");
}

}  // namespace

void add_sitemap_routes(http::Router& router, const RouteContext& context) {
  const auto robots = [&context](const std::shared_ptr<http::Exchange>& exchange) {
    const http::Request& request = exchange->request();
    exchange->respond(site_response(
        context, request, http::text_response(200, robots_text(site_for(context, request).url))));
  };
  const auto sitemap = [&context](const std::shared_ptr<http::Exchange>& exchange) {
    run_on_catalogue_thread(context, exchange, [&context, exchange] {
      const auto page = exchange->request().query_value("page");
      if (page) return respond_with_sitemap(context, *exchange, *page);
      respond_with_sitemap_index(context, *exchange);
    });
  };
  // Some crawlers accept only HTML, whatever they fetch.
  router.add("GET", "/robots.txt", robots, {"text/plain", "text/html"});
  router.add("GET", "/sitemap.xml", sitemap, {"application/xml", "text/xml", "text/html"});
}

}  // namespace bookstore::orchestrator
