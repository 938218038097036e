#include "orchestrator/catalogue_api/stale_cache.h"

#include <gtest/gtest.h>

#include "tests/fakes/base/fake_clock.h"
#include "tests/fakes/orchestrator/fake_exchange.h"

namespace bookstore::orchestrator {
namespace {

constexpr char kShelf[] =
    R"({"items":[{"id":"dune","price":1299,"available":3}],"next_cursor":null,"counts":{}})";

class StaleCacheTest : public ::testing::Test {
 protected:
  StaleCacheTest() {
    for (const char* pattern : {"/v1/books", "/v1/books/{id}", "/v1/orders"}) {
      router_.add("GET", pattern, [this](const auto& exchange) { exchange->respond(answer_); });
    }
    show_last_known_books(router_, clock_);
  }
  http::Response get(const std::string& path, const std::string& query = "") {
    http::Request request{.method = "GET", .path = path};
    request.query = *http::parse_query(query);
    return serve(router_, std::move(request))->answer();
  }

  base::FakeClock clock_;
  http::Router router_;
  http::Response answer_{200, {{"Content-Type", "application/json"}, {"ETag", "\"1\""}}, kShelf};
};

TEST_F(StaleCacheTest, ServesCachedPageWithAgeInsteadOf503) {
  EXPECT_EQ(get("/v1/books", "limit=1").body, kShelf);
  answer_ = {503, {{"Retry-After", "1"}}, "{}"};
  clock_.advance(70'000);
  const http::Response shown = get("/v1/books", "limit=1");
  EXPECT_EQ(shown.status, 200);
  EXPECT_EQ(shown.headers.get("Age"), "70");
  EXPECT_FALSE(shown.headers.has("ETag")) << "the body differs from the one with that ETag";
  EXPECT_EQ(shown.body, R"({"items":[{"id":"dune","price":1299}],"next_cursor":null})")
      << "stock levels must be removed";
  EXPECT_EQ(get("/v1/books", "limit=2").status, 503) << "this page was never cached";
  clock_.advance(30 * 60'000);
  EXPECT_EQ(get("/v1/books", "limit=1").status, 503) << "the entry has expired";
}

TEST_F(StaleCacheTest, CachesBooksButNotSearchesStockFiltersOrOrders) {
  answer_.body = R"({"id":"dune","available":1})";
  const std::vector<std::pair<std::string, std::string>> asked = {{"/v1/books/dune", ""},
                                                                  {"/v1/books", "in_stock=true"},
                                                                  {"/v1/books", "q=sand"},
                                                                  {"/v1/orders", ""}};
  for (const auto& [path, query] : asked) EXPECT_EQ(get(path, query).status, 200);
  answer_ = {503, {}, "{}"};
  for (const auto& [path, query] : asked) {
    EXPECT_EQ(get(path, query).status, path == "/v1/books/dune" ? 200 : 503) << path << query;
  }
  EXPECT_EQ(get("/v1/books/dune").body, R"({"id":"dune"})");
}

}  // namespace
}  // namespace bookstore::orchestrator
