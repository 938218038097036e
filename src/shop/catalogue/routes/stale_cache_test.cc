#include "catalogue/routes/stale_cache.h"

#include <gtest/gtest.h>

#include "tests/fakes/base/fake_clock.h"
#include "tests/fakes/orchestrator/platform.h"

namespace bookstore::orchestrator {
namespace {

constexpr char kBookList[] =
    R"({"items":[{"id":"dune","price":1299,"available":3}],"next_cursor":null,"counts":{}})";

class StaleCacheTest : public ::testing::Test {
 protected:
  StaleCacheTest() {
    const auto cache = catalogue_routes::stale_cache(clock_);
    for (const char* pattern : {"/v1/books", "/v1/books/{id}"}) {
      router_.add("GET", pattern,
                  cache([this](const auto& exchange) { exchange->respond(response_); }));
    }
  }
  http::Response get(const std::string& path, const std::string& query = "") {
    http::Request request{.method = "GET", .path = path};
    request.query = *http::parse_query(query);
    return serve(router_, std::move(request))->response();
  }

  base::FakeClock clock_;
  http::Router router_;
  http::Response response_{
      200, {{"Content-Type", "application/json"}, {"ETag", "\"1\""}}, kBookList};
};

TEST_F(StaleCacheTest, ServesCachedPageWithAgeInsteadOf503) {
  EXPECT_EQ(get("/v1/books", "limit=1").body, kBookList);
  response_ = {503, {{"Retry-After", "1"}}, "{}"};
  clock_.advance(70'000);
  const http::Response stale = get("/v1/books", "limit=1");
  EXPECT_EQ(stale.status, 200);
  EXPECT_EQ(stale.headers.get("Age"), "70");
  EXPECT_FALSE(stale.headers.has("ETag")) << "the body differs from the one with that ETag";
  EXPECT_EQ(stale.body, R"({"items":[{"id":"dune","price":1299}],"next_cursor":null})")
      << "stock levels must be removed";
  EXPECT_EQ(get("/v1/books", "limit=2").status, 503) << "this page was never cached";
  clock_.advance(30 * 60'000);
  EXPECT_EQ(get("/v1/books", "limit=1").status, 503) << "the entry has expired";
}

TEST_F(StaleCacheTest, CachesBooksButNotSearchesOrStockFilters) {
  response_.body = R"({"id":"dune","available":1})";
  const std::vector<std::pair<std::string, std::string>> requests = {
      {"/v1/books/dune", ""}, {"/v1/books", "in_stock=true"}, {"/v1/books", "q=sand"}};
  for (const auto& [path, query] : requests) EXPECT_EQ(get(path, query).status, 200);
  response_ = {503, {}, "{}"};
  for (const auto& [path, query] : requests) {
    EXPECT_EQ(get(path, query).status, path == "/v1/books/dune" ? 200 : 503) << path << query;
  }
  EXPECT_EQ(get("/v1/books/dune").body, R"({"id":"dune"})");
}

TEST_F(StaleCacheTest, CachedBookOmitsStockOfOtherOffers) {
  response_.body = R"({"id":"a","available":1,"other_offers":[{"id":"b","available":2}]})";
  get("/v1/books/a");
  response_ = {503, {}, "{}"};
  EXPECT_EQ(get("/v1/books/a").body, R"({"id":"a","other_offers":[{"id":"b"}]})");
}

TEST_F(StaleCacheTest, AppliesToBooksButNotToOrdersOrOtherRoutes) {
  const Platform platform(kNoDatabase, clock_);
  std::vector<std::string_view> cached;
  for (const api::Routes::Entry& entry : platform.routes.entries())
    if (entry.wrap) cached.push_back(entry.route->path);
  EXPECT_EQ(cached, (std::vector<std::string_view>{"/v1/books", "/v1/books/{id}"}));
}

}  // namespace
}  // namespace bookstore::orchestrator
