#include "catalogue/routes/stale_cache.h"

#include <memory>
#include <string>
#include <utility>

#include "base/expiring_map.h"
#include "http/forwarding_exchange.h"
#include "json/json.h"

namespace bookstore::catalogue_routes {
namespace {

constexpr base::DurationMs kLifetimeMs = 30 * 60'000;
// Minimum age before an entry is replaced. Avoids copying a popular page on every request.
constexpr base::DurationMs kRefreshIntervalMs = 10'000;
constexpr size_t kPagesMax = 1'000;
constexpr size_t kPageBytesMax = 128 * 1024;

struct Page {
  http::Response response;
  base::SteadyMs at_ms = 0;
};
using Pages = base::ExpiringMap<std::shared_ptr<const Page>>;

// Returns the cache key, or an empty string if the request is not cacheable.
std::string key_of(const http::Request& request) {
  std::string key = request.path;
  for (const auto& [name, value] : request.query) {
    if (name == "q" || name == "in_stock") return "";
    key += "&" + name + "=" + http::percent_encode(value);
  }
  return key;
}

// Removes the optional stock levels and the filter counts, which depend on them. Returns an empty
// string if `body` cannot be parsed.
std::string without_stock(const std::string& body) {
  auto read = json::parse(body, {.max_bytes = kPageBytesMax});
  if (!read.ok()) return "";
  json::Object& page = read->as_object();
  page.erase("available");
  page.erase("counts");
  for (const char* list : {"items", "other_offers"}) {
    if (json::Value* books = page.if_contains(list))
      for (json::Value& book : books->as_array())
        for (const char* name : {"available", "work"}) book.as_object().erase(name);
  }
  return json::write(*read);
}

// Decorator that caches 200 responses and replaces 503 responses with a cached one.
class CachingExchange final : public http::ForwardingExchange {
 public:
  CachingExchange(std::shared_ptr<http::Exchange> exchange, std::string key,
                  std::shared_ptr<Pages> pages, const base::Clock& clock)
      : ForwardingExchange(std::move(exchange)),
        key_(std::move(key)),
        pages_(std::move(pages)),
        clock_(clock) {}

  void respond(http::Response response) override {
    const base::SteadyMs now_ms = clock_.steady_ms();
    if (response.status == 200) store(response, now_ms);
    if (response.status == 503) replace_with_cached(response, now_ms);
    ForwardingExchange::respond(std::move(response));
  }

 private:
  void store(const http::Response& response, base::SteadyMs now_ms) const {
    const auto cached = pages_->find(key_, now_ms);
    if (cached && now_ms - (*cached)->at_ms < kRefreshIntervalMs) return;
    if (response.body.size() > kPageBytesMax) return;
    // If the cache is full, the existing entries stay and this page is not cached.
    (void)pages_->put(key_, std::make_shared<const Page>(Page{response, now_ms}), now_ms);
  }
  void replace_with_cached(http::Response& response, base::SteadyMs now_ms) const {
    const auto cached = pages_->find(key_, now_ms);
    std::string body = cached ? without_stock((*cached)->response.body) : "";
    if (body.empty()) return;
    response = {.status = 200, .headers = {}, .body = std::move(body)};
    for (const char* name : {"Content-Type", "Link"}) {
      const std::string_view value = (*cached)->response.headers.get(name);
      if (!value.empty()) response.headers.set(name, std::string(value));
    }
    response.headers.set("Age", std::to_string((now_ms - (*cached)->at_ms) / 1'000));
  }

  const std::string key_;
  const std::shared_ptr<Pages> pages_;
  const base::Clock& clock_;
};

}  // namespace

std::function<http::Handler(http::Handler)> stale_cache(const base::Clock& clock) {
  const auto pages =
      std::make_shared<Pages>(Pages::Config{.lifetime_ms = kLifetimeMs, .capacity = kPagesMax});
  return [pages, &clock](http::Handler handler) -> http::Handler {
    return [handler = std::move(handler), pages,
            &clock](const std::shared_ptr<http::Exchange>& exchange) {
      std::string key = key_of(exchange->request());
      if (key.empty()) return handler(exchange);
      handler(std::make_shared<CachingExchange>(exchange, std::move(key), pages, clock));
    };
  };
}

}  // namespace bookstore::catalogue_routes
