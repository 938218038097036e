#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class BookRoutesTest : public ApiTest {
 protected:
  void SetUp() override {
    ApiTest::SetUp();
    if (IsSkipped()) return;
    catalogue::Book noli = book("noli", "Noli me tangere", "José Rizal", 940);
    noli.year = 1887;
    noli.language = "es";
    noli.subjects = {"classic"};
    noli.description = "A young man.";
    noli.initial_stock = 3;
    put({noli});
  }
};

TEST_F(BookRoutesTest, OnlyNonFinalPagesLinkToNextPage) {
  const http::Response first = get("/v1/books?limit=1");
  EXPECT_EQ(first.status, 200);
  EXPECT_THAT(first.body, HasSubstr("\"next_cursor\":\"dune\""));
  EXPECT_EQ(first.headers.get("Link"), "</v1/books?limit=1&cursor=dune>; rel=\"next\"");
  EXPECT_THAT(first.body, HasSubstr("\"available\":10"));
  const http::Response last = get("/v1/books?cursor=dune");
  EXPECT_THAT(last.body, HasSubstr("Noli me tangere"));
  EXPECT_THAT(last.body, HasSubstr("\"next_cursor\":null"));
  EXPECT_FALSE(last.headers.has("Link"));
}

TEST_F(BookRoutesTest, FiltersApplyAndPersistInNextLink) {
  put({book("emma", "Emma", "Jane Austen")});
  const http::Response first =
      get("/v1/books?language=en&subject=science+fiction&max_price=1300&in_stock=true&limit=1");
  EXPECT_THAT(first.body, HasSubstr("\"title\":\"Dune\""));
  EXPECT_EQ(first.headers.get("Link"),
            "</v1/books?language=en&subject=science%20fiction&max_price=1300&in_stock=true"
            "&limit=1&cursor=dune>; rel=\"next\"");
  EXPECT_THAT(first.body, Not(HasSubstr("degraded")));
  EXPECT_THAT(get("/v1/books?language=en").body, Not(HasSubstr("Noli")));
}

TEST_F(BookRoutesTest, OnlyFirstPageIncludesFilterCounts) {
  const http::Response first = get("/v1/books");
  EXPECT_THAT(first.body, HasSubstr(R"("total":2,"counts":{"language":)"
                                    R"([{"value":"en","count":1},{"value":"es","count":1}],)"));
  EXPECT_THAT(first.body, HasSubstr(R"("in_stock":[{"value":"true","count":2}]})"));
  EXPECT_THAT(get("/v1/books?cursor=dune").body, Not(HasSubstr("counts")));
  EXPECT_THAT(get("/v1/books?page=2").body, Not(HasSubstr("counts")));
}

TEST_F(BookRoutesTest, ErrorNamesInvalidParameter) {
  for (const char* path :
       {"/v1/books?limit=0", "/v1/books?limit=101", "/v1/books?limit=x", "/v1/books?limit="}) {
    const http::Response response = get(path);
    EXPECT_EQ(response.status, 400) << path;
    EXPECT_THAT(response.body, HasSubstr("\"pointer\":\"query:limit\"")) << path;
  }
  for (const char* path :
       {"/v1/books?cursor=bad", "/v1/books?cursor=%00", "/v1/books?cursor=a%20b"}) {
    EXPECT_THAT(get(path).body, HasSubstr("\"pointer\":\"query:cursor\"")) << path;
  }
}

TEST_F(BookRoutesTest, EtagChangesWithStock) {
  const http::Response response = get("/v1/books/noli");
  EXPECT_EQ(response.body,
            R"({"id":"noli","title":"Noli me tangere","authors":["José Rizal"],"year":1887,)"
            R"("language":"es","subjects":["classic"],"description":"A young man.",)"
            R"("condition":"new","price":{"currency":"EUR","minor":940},"available":3,)"
            R"("links":{"self":"/v1/books/noli","similar":"/v1/books/noli/similar"}})");
  const std::string tag(response.headers.get("ETag"));
  EXPECT_EQ(get("/v1/books/noli", {{"If-None-Match", tag}}).status, 304);
  sql("UPDATE inventory.stock SET sold = 1 WHERE book_id = 'noli'");
  EXPECT_EQ(get("/v1/books/noli", {{"If-None-Match", tag}}).status, 200);
}

TEST_F(BookRoutesTest, BookWithoutStockRowOmitsAvailability) {
  sql("DELETE FROM inventory.stock");
  const http::Response response = get("/v1/books/noli");
  EXPECT_EQ(response.status, 200);
  EXPECT_THAT(response.body, Not(HasSubstr("available")));
}

TEST_F(BookRoutesTest, UnknownBookReturns404AndDatabaseFailure503) {
  EXPECT_EQ(get("/v1/books/b9").status, 404);
  EXPECT_EQ(get("/v1/books/%20").status, 404);
  TestDatabase::shared().allow_connections(false);
  const http::Response one = get("/v1/books/noli"), all = get("/v1/books");
  TestDatabase::shared().allow_connections(true);
  EXPECT_EQ(one.status, 503);
  EXPECT_EQ(all.status, 503);
  EXPECT_EQ(code(all), "database_unavailable");
}

TEST_F(BookRoutesTest, CatalogueIsReadWithoutTheConnectionsOfOrders) {
  Backends& backends = platform_->backends;
  std::vector<postgres::Lease> leases;
  for (;;) {
    auto lease = backends.pool.acquire(base::Deadline::after(clock_, 500));
    if (!lease.ok()) break;
    leases.push_back(*std::move(lease));
  }
  backends.database.stop();
  for (const char* path : {"/v1/books", "/v1/%62ooks"})
    EXPECT_EQ(begin("GET", path)->response().status, 200) << path;
  http::Request search{.method = "GET", .path = "/v1/books", .query = {{"q", "book"}}};
  EXPECT_EQ(serve(platform_->router, std::move(search))->response().status, 200);
}

TEST_F(BookRoutesTest, OtherOffersShareIsbnAndChangeEtag) {
  std::vector<catalogue::Book> offers = {book("fresh", "Tides", "Mara Lind", 2'000),
                                         book("worn", "Tides", "Mara Lind", 500),
                                         book("fine", "Tides", "Mara Lind", 900)};
  for (catalogue::Book& offer : offers) offer.isbn13 = "9780306406157";
  offers[1].condition = catalogue::Condition::kPoor;
  put(offers);
  const http::Response before = get("/v1/books/fresh");
  EXPECT_THAT(before.body, HasSubstr(R"("other_offers":[{"id":"worn","condition":"poor",)"));
  sql("UPDATE inventory.stock SET sold = 10 WHERE book_id = 'worn'");
  const http::Response after =
      get("/v1/books/fresh", {{"If-None-Match", std::string(before.headers.get("ETag"))}});
  EXPECT_THAT(after.body, HasSubstr(R"("other_offers":[{"id":"fine",)"));
  EXPECT_THAT(get("/v1/books/noli").body, Not(HasSubstr("other_offers")));
}

}  // namespace
}  // namespace bookstore::orchestrator
