#include "orchestrator/storefront/page_routes.h"

#include <utility>

#include "http/accept.h"
#include "http/forwarding_exchange.h"
#include "ids/ids.h"
#include "orchestrator/catalogue_api/book_page.h"
#include "orchestrator/payments_api/stripe_page_policy.h"
#include "orchestrator/storefront/legal_page.h"
#include "orchestrator/storefront/page_html.h"
#include "orchestrator/storefront/site_response.h"

namespace bookstore::orchestrator {
namespace {

using QueryParameters = std::vector<std::pair<std::string, std::string>>;

constexpr char kHomePagePattern[] = "/";
constexpr char kBookPagePattern[] = "/books/{id}";
constexpr size_t kBooksPerListPage = 24;  // As in web/shop/search_results.ts.

// Builds the responses to one request for a page.
class PageResponder {
 public:
  PageResponder(const RouteContext& context, const WebPages& pages, const http::Request& request)
      : context_(context), pages_(pages), request_(request), settings_(select_settings()) {}

  const PageSettings& settings() const { return settings_; }

  http::Response page(const std::string& pattern, const HtmlPage& content, int status = 200) const {
    http::Response response{status, pages_.headers,
                            render_html(pages_.templates.at(pattern), settings_, content)};
    response.headers.set("Content-Type", "text/html; charset=utf-8");
    response.headers.set("Vary", "Accept-Language");
    // A shopper reaches the checkout from any page of the shop without loading a new document.
    if (context_.payments.provider != shop::PaymentProvider::kSandbox &&
        !pattern.starts_with("/console")) {
      constexpr char kPolicy[] = "Content-Security-Policy";
      response.headers.set(kPolicy, with_stripe_sources(pages_.headers.get(kPolicy)));
    }
    return site_response(context_, request_, std::move(response));
  }
  http::Response not_found(const std::string& pattern) const {
    return page(pattern, notice_html(settings_, "static.not_found"), 404);
  }

 private:
  PageSettings select_settings() const {
    std::vector<std::string> languages;
    for (const auto& entry : pages_.messages) languages.push_back(entry.first);
    const std::string language =
        http::preferred_language(request_.headers, languages).value_or(kDefaultPageLanguage);
    return {site_for(context_, request_), language, pages_.messages.at(language)};
  }

  const RouteContext& context_;
  const WebPages& pages_;
  const http::Request& request_;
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

void respond_with_list_page(const RouteContext& context, const WebPages& pages,
                            http::Exchange& exchange, const catalogue::BrowseRequest& list,
                            QueryParameters filter) {
  const PageResponder responder(context, pages, exchange.request());
  const auto found =
      context.catalogue.list(list, context.deadline_after(RouteContext::kReadTimeoutMs));
  if (absl::IsInvalidArgument(found.status()))  // The cursor's book has been deleted.
    return exchange.respond(responder.not_found(kHomePagePattern));
  if (!found.ok()) return respond_database_error(exchange, found.status());
  if (found->books.empty() && !filter.empty())
    return exchange.respond(responder.page(kHomePagePattern, {}));
  const std::string title = filter.empty() ? "" : filter.front().second;
  // The script shows the first page whatever the cursor, so later pages are not indexed separately.
  const std::string canonical = "/" + encode_query(filter);
  filter.emplace_back("cursor", found->next_cursor);
  HtmlPage page = book_list_html(responder.settings(), title, found->books,
                                 found->next_cursor.empty() ? "" : "/" + encode_query(filter));
  page.canonical = canonical;
  exchange.respond(responder.page(kHomePagePattern, page));
}

void respond_with_book_page(const RouteContext& context, const WebPages& pages,
                            http::Exchange& exchange) {
  const PageResponder responder(context, pages, exchange.request());
  const std::string& book_id = exchange.request().path_param("id");
  const auto deadline = context.deadline_after(RouteContext::kReadTimeoutMs);
  const auto listed = context.catalogue.get(book_id, deadline);
  if (absl::IsNotFound(listed.status()))
    return exchange.respond(responder.not_found(kBookPagePattern));
  if (!listed.ok()) return respond_database_error(exchange, listed.status());
  const auto available = find_available(available_or_none(context, {book_id}, deadline), book_id);
  exchange.respond(
      responder.page(kBookPagePattern, book_html(responder.settings(), listed->book, available)));
}

// Runs on the HTTP thread.
void serve_page(const RouteContext& context, const std::shared_ptr<const WebPages>& pages,
                const std::string& pattern, const std::shared_ptr<http::Exchange>& exchange) {
  const http::Request& request = exchange->request();
  if (pattern == kBookPagePattern) {
    if (!ids::valid_book_id(request.path_param("id")))
      return exchange->respond(PageResponder(context, *pages, request).not_found(pattern));
    run_on_catalogue_thread(context, exchange, [&context, pages, exchange] {
      respond_with_book_page(context, *pages, *exchange);
    });
    return;
  }
  if (pattern == kLegalPagePattern) {
    const PageResponder responder(context, *pages, request);
    const auto page = legal_page_html(responder.settings(), *context.settings.current(),
                                      request.path_param("id"), request);
    return exchange->respond(page ? responder.page(pattern, *page) : responder.not_found(pattern));
  }
  QueryParameters filter;
  const auto list =
      pattern == kHomePagePattern ? crawlable_list(request.query, filter) : std::nullopt;
  if (list) {
    run_on_catalogue_thread(context, exchange, [&context, pages, exchange, list, filter] {
      respond_with_list_page(context, *pages, *exchange, *list, filter);
    });
    return;
  }
  // Of the pages that only the script can show, the help is the only one that is public.
  const HtmlPage page{.canonical = pattern == "/help" ? pattern : ""};
  exchange->respond(PageResponder(context, *pages, request).page(pattern, page));
}

std::optional<http::Response> unknown_path_response(const http::Router& router,
                                                    const RouteContext& context,
                                                    const WebPages& pages,
                                                    const http::Request& request) {
  if (request.method != "GET" && request.method != "HEAD") return std::nullopt;
  // Only the path of a page is a target, so "//other.example/" is not redirected.
  const std::string trimmed = request.path.substr(0, request.path.find_last_not_of('/') + 1);
  if (pages.templates.contains(router.match("GET", trimmed).pattern)) {
    const std::string target = context.site.url.base_path + trimmed + encode_query(request.query);
    return http::Response{.status = 301, .headers = {{"Location", target}}};
  }
  const bool is_navigation = request.header("Accept").find("text/html") != std::string_view::npos;
  const auto is_below = [&](const char* prefix) { return request.path.starts_with(prefix); };
  if (!is_navigation || is_below("/v1") || is_below("/admin") || is_below("/assets"))
    return std::nullopt;  // The server responds with a JSON problem.
  const std::string pattern = is_below("/console") ? "/console" : kBookPagePattern;
  if (!pages.templates.contains(pattern)) return std::nullopt;
  return PageResponder(context, pages, request).not_found(pattern);
}

class ErrorPageExchange final : public http::ForwardingExchange {
 public:
  ErrorPageExchange(std::shared_ptr<http::Exchange> exchange, const RouteContext& context,
                    std::shared_ptr<const WebPages> pages, std::string pattern)
      : ForwardingExchange(std::move(exchange)),
        context_(context),
        pages_(std::move(pages)),
        pattern_(std::move(pattern)) {}

  void respond(http::Response response) override {
    if (response.status != 429 && response.status != 503)
      return ForwardingExchange::respond(std::move(response));
    const PageResponder responder(context_, *pages_, request());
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
  const RouteContext& context_;
  const std::shared_ptr<const WebPages> pages_;
  const std::string pattern_;
};

}  // namespace

void add_page_routes(http::Router& router, const RouteContext& context,
                     const std::shared_ptr<const WebPages>& pages) {
  for (const auto& entry : pages->templates) {
    router.add("GET", entry.first,
               [&context, pages, pattern = entry.first](const auto& exchange) {
                 serve_page(context, pages, pattern, exchange);
               },
               {"text/html"});
  }
  router.set_not_found_handler([&router, &context, pages](const http::Request& request) {
    return unknown_path_response(router, context, *pages, request);
  });
}

void add_error_pages(http::Router& router, const RouteContext& context,
                     const std::shared_ptr<const WebPages>& pages) {
  router.wrap_handlers([&](const http::Route& route, http::Handler handler) -> http::Handler {
    if (!pages->templates.contains(route.pattern)) return handler;
    return [handler = std::move(handler), &context, pages,
            pattern = route.pattern](std::shared_ptr<http::Exchange> exchange) {
      handler(std::make_shared<ErrorPageExchange>(std::move(exchange), context, pages, pattern));
    };
  });
}

}  // namespace bookstore::orchestrator
