#include "catalogue/routes/storefront.h"

#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "api/request_headers.h"
#include "base/bytes.h"
#include "catalogue/lists.h"
#include "catalogue/routes/book_search.h"
#include "catalogue/routes/routes.h"
#include "catalogue/store.h"
#include "crypto/hash.h"
#include "http/accept.h"
#include "http/cross_origin.h"
#include "http/forwarding_exchange.h"
#include "ids/ids.h"

namespace bookstore::catalogue_routes {
namespace {

using QueryParameters = std::vector<std::pair<std::string, std::string>>;

constexpr char kHomePagePattern[] = "/";
constexpr char kBookPagePattern[] = "/books/{id}";
constexpr char kLegalPagePattern[] = "/legal/{id}";
constexpr size_t kBooksPerListPage = 24;  // As in web/shop/search_results.ts.

// Shared by the requests for pages.
struct PageSources {
  Storefront storefront;
  std::shared_ptr<const WebPages> pages;
};
using PageSourcesPtr = std::shared_ptr<const PageSources>;

// Returns `storefront.site`. Without --public-url, the origin comes from the request's Host header
// and a trusted proxy's X-Forwarded-Proto.
Site site_for(const Storefront& storefront, const http::Request& request) {
  Site site = storefront.site;
  if (!site.url.origin.empty()) return site;
  constexpr size_t kHostBytesMax = 260;  // A DNS name and a port. A sitemap repeats it per book.
  const std::string scheme = storefront.trusted_proxies.is_https(request) ? "https://" : "http://";
  const std::string_view host = request.header("Host");
  if (host.size() <= kHostBytesMax)
    site.url.origin = http::normalise_origin(scheme + std::string(host));
  if (site.url.origin.empty()) site.url.origin = scheme + "localhost";
  return site;
}

// Adds `sources` to a directive of the response's Content-Security-Policy.
void allow_sources(http::Response& response, const std::string& directive,
                   const std::string& sources) {
  constexpr char kHeader[] = "Content-Security-Policy";
  std::string policy(response.headers.get(kHeader));
  if (const size_t at = policy.find(directive + " "); at != std::string::npos) {
    policy.insert(at + directive.size(), " " + sources);
  } else {
    absl::StrAppend(&policy, "; ", directive, " ", sources);
  }
  response.headers.set(kHeader, policy);
}

// Allows the sources that Stripe.js, the Payment Element and 3-D Secure need
// (https://docs.stripe.com/security/guide#content-security-policy). It omits those for the Address
// Element and for Link, which the shop does not use.
void allow_stripe(http::Response& response) {
  const std::string scripts = "https://js.stripe.com https://*.js.stripe.com";
  allow_sources(response, "script-src", scripts);
  allow_sources(response, "connect-src", "https://api.stripe.com");
  allow_sources(response, "frame-src", scripts + " https://hooks.stripe.com");
}

// Builds the responses to one request for a page.
class PageResponder {
 public:
  PageResponder(const PageSources& sources, const http::Request& request)
      : storefront_(sources.storefront),
        pages_(*sources.pages),
        request_(request),
        settings_(select_settings()) {}

  const PageSettings& settings() const { return settings_; }

  http::Response page(const std::string& pattern, const HtmlPage& content, int status = 200) const {
    http::Response response{status, pages_.headers,
                            render_html(pages_.templates.at(pattern), settings_, content)};
    response.headers.set("Content-Type", "text/html; charset=utf-8");
    response.headers.set("Vary", "Accept-Language");
    // A shopper reaches the checkout from any page of the shop without loading a new document.
    if (storefront_.payment_provider != selling::PaymentProvider::kSandbox &&
        !pattern.starts_with("/console"))
      allow_stripe(response);
    if (const auto& colour = shop_->appearance.colour) {
      const std::string hash = absl::Base64Escape(crypto::sha256(colour_style(*colour)));
      allow_sources(response, "style-src", "'sha256-" + hash + "'");
    }
    return site_response(storefront_, request_, std::move(response));
  }
  http::Response not_found(const std::string& pattern) const {
    return page(pattern, notice_html(settings_, "static.not_found"), 404);
  }

 private:
  PageSettings select_settings() const {
    std::vector<std::string> languages;
    languages.reserve(pages_.messages.size());
    for (const auto& entry : pages_.messages) languages.push_back(entry.first);
    const std::string language =
        http::preferred_language(request_.headers, languages).value_or(kDefaultPageLanguage);
    return {site_for(storefront_, request_), language, pages_.messages.at(language),
            shop_->appearance};
  }

  const Storefront& storefront_;
  const WebPages& pages_;
  const http::Request& request_;
  const std::shared_ptr<const selling::Settings> shop_ = storefront_.settings.current();
  const PageSettings settings_;
};

std::string encode_query(const QueryParameters& parameters) {
  std::string query;
  for (const auto& [name, value] : parameters)
    query += (query.empty() ? "?" : "&") + http::percent_encode(name) + "=" +
             http::percent_encode(value);
  return query;
}

// Returns the list that the home page shows for `parameters`. Returns nullopt unless crawlers
// should read it, which applies to all books and to those of one author, publisher, series or
// subject. Parameters that are not part of a search, such as utm_source, are ignored.
std::optional<catalogue::BrowseRequest> crawlable_list(const QueryParameters& parameters,
                                                       QueryParameters& filter) {
  for (const auto& parameter : parameters) {
    const std::string& name = parameter.first;
    if (name == "author" || name == "publisher" || name == "series" || name == "subject")
      filter.push_back(parameter);
  }
  const auto whole = catalogue::read_browse_request(parameters);
  const auto filtered = catalogue::read_browse_request(filter);
  const auto* requested = std::get_if<catalogue::BrowseRequest>(&whole);
  const auto* allowed = std::get_if<catalogue::BrowseRequest>(&filtered);
  if (requested == nullptr || allowed == nullptr || filter.size() > 1 ||
      !requested->query.empty() || requested->filters != allowed->filters)
    return std::nullopt;
  if (!requested->cursor.empty() && !ids::valid_book_id(requested->cursor)) return std::nullopt;
  catalogue::BrowseRequest list = *allowed;
  list.cursor = requested->cursor;
  list.limit = kBooksPerListPage;
  if (!list.filters.series) list.sort = catalogue::Sort::kYearDescending;
  return list;
}

api::Result list_page(const PageSources& sources, api::Call& call,
                      const catalogue::BrowseRequest& list, QueryParameters filter) {
  const PageResponder responder(sources, call.request());
  const auto found = catalogue::list_books(call.pool(), list, call.deadline());
  if (absl::IsInvalidArgument(found.status()))  // The cursor's book has been deleted.
    return responder.not_found(kHomePagePattern);
  BOOKSTORE_RETURN_IF_ERROR(found.status());
  if (found->books.empty() && !filter.empty()) return responder.page(kHomePagePattern, {});
  const std::string title = filter.empty() ? "" : filter.front().second;
  // The script shows the first page whatever the cursor, so later pages are not indexed separately.
  const std::string canonical = "/" + encode_query(filter);
  filter.emplace_back("cursor", found->next_cursor);
  HtmlPage page = book_list_html(responder.settings(), title, found->books,
                                 found->next_cursor.empty() ? "" : "/" + encode_query(filter));
  page.canonical = canonical;
  return responder.page(kHomePagePattern, page);
}

api::Result book_page(const PageSources& sources, api::Call& call) {
  const PageResponder responder(sources, call.request());
  const std::string& book_id = call.path("id");
  const auto deadline = call.deadline();
  const auto listed = catalogue::Store(call.pool()).get(book_id, deadline);
  if (absl::IsNotFound(listed.status())) return responder.not_found(kBookPagePattern);
  BOOKSTORE_RETURN_IF_ERROR(listed.status());
  const auto available =
      find_available(available_or_none(call.pool(), {book_id}, deadline), book_id);
  return responder.page(kBookPagePattern, book_html(responder.settings(), listed->book, available));
}

// A page that needs no database. The web build supplies the paths.
constexpr api::Route kPlainPage{
    .method = "GET",
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kStatic,
    .dispatch = api::Dispatch::kNone,
    .responses = {{.media = {"text/html"}}},
};
http::Response get_plain_page(const PageSources& sources, const api::Call& call) {
  const std::string pattern(call.route().path);
  const PageResponder responder(sources, call.request());
  if (pattern == kLegalPagePattern) {
    const auto page = legal_page_html(responder.settings(), *sources.storefront.settings.current(),
                                      call.path("id"), call.request());
    return page ? responder.page(pattern, *page) : responder.not_found(pattern);
  }
  // Of the pages that only the script can show, the help is the only one that is public.
  return responder.page(pattern, {.canonical = pattern == "/help" ? pattern : ""});
}

constexpr api::Route kHomePage{
    .method = "GET",
    .path = kHomePagePattern,
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kSearch,
    .cost = search_cost,
    .dispatch = api::Dispatch::kCatalogue,
    .starts_on_http_thread = true,
    .responses = {{.media = {"text/html"}}},
};
api::Deferred get_home_page(const PageSourcesPtr& sources, api::Call& call) {
  QueryParameters filter;
  if (const auto list = crawlable_list(call.request().query, filter))
    return call.dispatch(
        [=](api::Call& dispatched) { return list_page(*sources, dispatched, *list, filter); });
  call.reply(get_plain_page(*sources, call));
  return {};
}

constexpr api::Route kBookPage{
    .method = "GET",
    .path = kBookPagePattern,
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kBrowse,
    .dispatch = api::Dispatch::kCatalogue,
    .starts_on_http_thread = true,
    .responses = {{.media = {"text/html"}}},
};
api::Deferred get_book_page(const PageSourcesPtr& sources, api::Call& call) {
  if (ids::valid_book_id(call.path("id")))
    return call.dispatch([=](api::Call& dispatched) { return book_page(*sources, dispatched); });
  call.reply(PageResponder(*sources, call.request()).not_found(kBookPagePattern));
  return {};
}

std::optional<http::Response> unknown_path_response(const http::Router& router,
                                                    const PageSources& sources,
                                                    const http::Request& request) {
  if (request.method != "GET" && request.method != "HEAD") return std::nullopt;
  // Only the path of a page is a target, so "//other.example/" is not redirected.
  const std::string trimmed = request.path.substr(0, request.path.find_last_not_of('/') + 1);
  if (sources.pages->templates.contains(router.match("GET", trimmed).pattern)) {
    const std::string target =
        sources.storefront.site.url.base_path + trimmed + encode_query(request.query);
    return http::Response{.status = 301, .headers = {{"Location", target}}};
  }
  const bool is_navigation = request.header("Accept").find("text/html") != std::string_view::npos;
  const auto is_below = [&](const char* prefix) { return request.path.starts_with(prefix); };
  if (!is_navigation || is_below("/v1") || is_below("/admin") || is_below("/assets"))
    return std::nullopt;  // The server responds with a JSON problem.
  const std::string pattern = is_below("/console") ? "/console" : kBookPagePattern;
  if (!sources.pages->templates.contains(pattern)) return std::nullopt;
  return PageResponder(sources, request).not_found(pattern);
}

class ErrorPageExchange final : public http::ForwardingExchange {
 public:
  ErrorPageExchange(std::shared_ptr<http::Exchange> exchange, PageSourcesPtr sources,
                    std::string pattern)
      : ForwardingExchange(std::move(exchange)),
        sources_(std::move(sources)),
        pattern_(std::move(pattern)) {}

  void respond(http::Response response) override {
    if (response.status != 429 && response.status != 503)
      return ForwardingExchange::respond(std::move(response));
    const PageResponder responder(*sources_, request());
    HtmlPage notice = notice_html(responder.settings(), "static.unavailable");
    const bool exists =
        response.status == 503 && pattern_ == kHomePagePattern && request().query.empty();
    if (exists) notice.canonical = kHomePagePattern;
    http::Response page = responder.page(pattern_, notice, exists ? 200 : response.status);
    if (!exists && response.headers.has("Retry-After"))
      page.headers.set("Retry-After", std::string(response.headers.get("Retry-After")));
    ForwardingExchange::respond(std::move(page));
  }

 private:
  const PageSourcesPtr sources_;
  const std::string pattern_;
};

constexpr int64_t kSitemapsMax = 50'000;  // The protocol's limit for an index.
constexpr int64_t kSitemapNumberMax = 1'000'000'000'000;
constexpr int64_t kSitemapTokens = 10;  // A sitemap lists thousands of books.
constexpr base::DurationMs kSitemapTimeoutMs = 5'000;

// The URLs need no XML escaping: the origin and base path are validated, and ids percent-encoded.
http::Response xml_response(const Storefront& storefront, api::Call& call, const char* root,
                            const std::string& entries) {
  std::string xml = absl::StrCat("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<", root,
                                 " xmlns=\"http://www.sitemaps.org/schemas/sitemap/0.9\">\n",
                                 entries, "</", root, ">\n");
  return site_response(storefront, call.request(),
                       http::text_response(200, std::move(xml), "application/xml; charset=utf-8"));
}

// The page is a query parameter, because a sitemap may list only URLs below its own folder.
api::Result sitemap_index(const Storefront& storefront, api::Call& call) {
  const auto blocks = catalogue::list_revision_blocks(call.pool(), kSitemapsMax - 1,
                                                      call.deadline_after(kSitemapTimeoutMs));
  BOOKSTORE_RETURN_IF_ERROR(blocks.status());
  const std::string start =
      "<sitemap><loc>" + site_for(storefront, call.request()).url.text() + "/sitemap.xml?page=";
  std::string entries = start + "home</loc></sitemap>\n";
  for (const int64_t block : *blocks) absl::StrAppend(&entries, start, block, "</loc></sitemap>\n");
  return xml_response(storefront, call, "sitemapindex", entries);
}

api::Result sitemap_page(const Storefront& storefront, api::Call& call, const std::string& page) {
  const std::string start = "<url><loc>" + site_for(storefront, call.request()).url.text();
  if (page == "home") {
    std::string entries = start + "/</loc></url>\n";
    for (const std::string& id : legal_page_ids(*storefront.settings.current()))
      absl::StrAppend(&entries, start, legal_page_path(id), "</loc></url>\n");
    return xml_response(storefront, call, "urlset", entries);
  }
  const auto block = api::parse_number(page, 0, kSitemapNumberMax);
  if (!block) return http::text_response(404, "There is no such sitemap.\n");
  const auto books =
      catalogue::read_revision_block(call.pool(), *block, call.deadline_after(kSitemapTimeoutMs));
  BOOKSTORE_RETURN_IF_ERROR(books.status());
  if (books->empty()) return http::text_response(404, "This sitemap is empty.\n");
  std::string entries;
  for (const auto& [book_id, date] : *books) {
    absl::StrAppend(&entries, start, book_page_path(book_id), "</loc><lastmod>", date,
                    "</lastmod></url>\n");
  }
  return xml_response(storefront, call, "urlset", entries);
}

constexpr api::Route kSitemap{
    .method = "GET",
    .path = "/sitemap.xml",
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kSearch,
    .cost = [](const http::Request&) { return kSitemapTokens; },
    .dispatch = api::Dispatch::kCatalogue,
    .responses = {{.media = {"application/xml"}}},
};
api::Result get_sitemap(const Storefront& storefront, api::Call& call) {
  const auto page = call.parameter("page");
  return page ? sitemap_page(storefront, call, *page) : sitemap_index(storefront, call);
}

// Allows /v1/books, which a crawler that runs scripts needs, and the pages with noindex, which a
// crawler must fetch to see it.
std::string robots_text(const http::PublicUrl& url) {
  std::string text = "User-agent: *\n";
  for (const char* path : {"/admin/", "/v1/checkout", "/v1/customers/", "/v1/orders/"})
    absl::StrAppend(&text, "Disallow: ", url.base_path, path, "\n");
  return absl::StrCat(text, "\nSitemap: ", url.text(), "/sitemap.xml\n");
}

constexpr api::Route kRobots{
    .method = "GET",
    .path = "/robots.txt",
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kStatic,
    .dispatch = api::Dispatch::kNone,
    .responses = {{.media = {"text/plain"}}},
};
http::Response get_robots(const Storefront& storefront, api::Call& call) {
  const std::string text = robots_text(site_for(storefront, call.request()).url);
  return site_response(storefront, call.request(), http::text_response(200, text));
}

constexpr api::Route kLogo{
    .method = "GET",
    .path = kLogoPath,
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kBrowse,
    .dispatch = api::Dispatch::kNone,
    .responses = {{.media = {"image/svg+xml", "image/png", "image/jpeg", "image/webp"}}},
};
http::Response get_logo(const Storefront& storefront, api::Call& call) {
  const auto settings = storefront.settings.current();
  const std::optional<selling::Logo>& logo = settings->appearance.logo;
  if (!logo) return http::text_response(404, "The shop has no logo.\n");
  http::Response response = http::text_response(200, logo->bytes, logo->content_type);
  // An SVG file that is opened as a page must not run scripts in the shop's origin.
  response.headers.set("Content-Security-Policy",
                       "default-src 'none'; style-src 'unsafe-inline'; img-src data:; sandbox");
  return site_response(storefront, call.request(), std::move(response));
}

}  // namespace

void add_page_routes(api::Routes& routes, const Storefront& storefront,
                     const std::shared_ptr<const WebPages>& pages) {
  const auto sources = std::make_shared<const PageSources>(PageSources{storefront, pages});
  for (const auto& [pattern, html] : pages->templates) {
    if (pattern == kHomePagePattern) {
      routes.add(kHomePage, get_home_page, sources);
    } else if (pattern == kBookPagePattern) {
      routes.add(kBookPage, get_book_page, sources);
    } else {
      // The handler owns its declaration and, through `sources`, the path.
      const auto route = std::make_shared<api::Route>(kPlainPage);
      route->path = pattern;
      routes.add(*route,
                 [route, sources](api::Call& call) { return get_plain_page(*sources, call); });
    }
  }
  routes.add(kLogo, get_logo, storefront);
  routes.add(kRobots, get_robots, storefront);
  routes.add(kSitemap, get_sitemap, storefront);
}

void add_error_pages(http::Router& router, const Storefront& storefront,
                     const std::shared_ptr<const WebPages>& pages) {
  const auto sources = std::make_shared<const PageSources>(PageSources{storefront, pages});
  router.set_not_found_handler([&router, sources](const http::Request& request) {
    return unknown_path_response(router, *sources, request);
  });
  router.wrap_handlers([&](const http::Route& route, http::Handler handler) -> http::Handler {
    if (!pages->templates.contains(route.pattern)) return handler;
    return [handler = std::move(handler), sources,
            pattern = route.pattern](std::shared_ptr<http::Exchange> exchange) {
      handler(std::make_shared<ErrorPageExchange>(std::move(exchange), sources, pattern));
    };
  });
}

http::Response site_response(const Storefront& storefront, const http::Request& request,
                             http::Response response) {
  if (response.status == 200) {
    const http::Headers headers = response.headers;
    const std::string etag = "\"" + std::to_string(base::hash64(response.body)) + "\"";
    response = api::conditional_response(request, etag, std::move(response));
    // A browser replaces the cached headers with those of a 304, which would otherwise have the
    // API's Content-Security-Policy.
    for (const auto& [name, value] : headers) response.headers.set(name, value);
  }
  response.headers.set("Cache-Control",
                       storefront.site.url.origin.empty() ? "no-cache, private" : "no-cache");
  return response;
}

}  // namespace bookstore::catalogue_routes
