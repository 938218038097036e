#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "catalogue/book_names.h"
#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

class BookEditRoutesTest : public ApiTest {
 protected:
  http::Response admin(const std::string& method, const std::string& path,
                       const json::Object& body = {}, const std::string& if_match = "") {
    http::Headers headers = {{"Authorization", operator_bearer()}};
    if (!if_match.empty()) headers.set("If-Match", if_match);
    return send(method, "/admin/v1/books" + path, headers, body.empty() ? "" : json::write(body));
  }
  static json::Object record_of(const http::Response& response) {
    return json::parse(response.body).value().as_object();
  }
  // Returns the ids of a page of the list, each followed by a space.
  std::string listed(const std::string& query) {
    const json::Object page = record_of(admin("GET", "?" + query));
    std::string ids;
    for (const json::Value& item : page.at("items").as_array())
      ids += std::string(item.at("book").at("id").as_string()) + " ";
    return ids;
  }
  http::Response upload(const std::string& book_id, const std::string& bytes) {
    return send(
        "POST", "/admin/v1/books/" + book_id + "/cover",
        {{"Authorization", operator_bearer()}, {"Content-Type", "application/octet-stream"}},
        bytes);
  }
  static std::string png() {
    return {"\x89PNG\r\n\x1a\n\0\0\0\rIHDR\0\0\0\x1e\0\0\0\x2d\x08\x02", 26};
  }
  static json::Object minimal() {
    return {{"title", "Tides"}, {"price", {{"currency", "EUR"}, {"minor", 700}}}};
  }
};

TEST_F(BookEditRoutesTest, EveryFieldIsStoredAndCleared) {
  json::Object full = json::parse(R"({
    "id": "tides", "isbn13": "9780306406157", "title": "Tides", "subtitle": "A Log",
    "authors": ["Mara Lind"], "contributors": [{"name": "Ivo Brandt", "role": "editor"}],
    "publisher": "Kestrel", "binding": "spiral", "series": {"name": "Charts", "volume": "2"},
    "other_titles": ["Gezeiten"], "year": -20, "publication_date": "2020-02-29", "language": "de",
    "subjects": ["sea"], "description": "One.\n\nTwo.", "supplier_availability": "forthcoming",
    "condition": "good", "condition_note": "Faded.", "barcodes": ["0042"], "stock": 4,
    "edition": "2nd", "page_count": 96, "shelf_location": "Attic", "sales_rank": 7,
    "staff_pick": true, "embargo_date": "2020-03-01", "status": "on_sale",
    "price": {"currency": "EUR", "minor": 700}, "cover_url": "http://127.0.0.1:1/a.png"})")
                          ->as_object();
  for (const std::string_view name : catalogue::kNames<catalogue::Field>)
    ASSERT_TRUE(name == "volume" || full.contains(name))
        << "add " << name << " to the record above";
  const http::Response added = admin("POST", "", full);
  ASSERT_EQ(added.status, 201) << added.body;
  EXPECT_EQ(added.headers.get("Location"), "/admin/v1/books/tides");
  json::Object stored = record_of(admin("GET", "/tides"));
  EXPECT_EQ(record_of(admin("PUT", "/tides", stored)), stored) << "even the revision is unchanged";
  stored.erase("revision");
  full.erase("stock");
  full["available"] = 4;
  full["on_hand"] = 4;
  full["committed"] = 0;
  EXPECT_EQ(stored, full);
  EXPECT_THAT(get("/v1/books/tides").body, testing::Not(testing::HasSubstr("Attic")));
  EXPECT_THAT(get("/v1/books?q=gezeiten&mode=keyword").body, testing::HasSubstr("Tides"));

  json::Object cleared = record_of(admin("PUT", "/tides", minimal()));
  cleared.erase("revision");
  EXPECT_EQ(json::Value(cleared),
            *json::parse(R"({"id": "tides", "title": "Tides", "authors": [], "language": "und",
    "subjects": [], "description": "", "condition": "new", "status": "on_sale", "available": 4,
    "on_hand": 4, "committed": 0, "price": {"currency": "EUR", "minor": 700}})"));
}

TEST_F(BookEditRoutesTest, BookThatIsOffSaleIsInNoResponseToShoppers) {
  json::Object copy = record_of(admin("GET", "/dune"));
  copy["id"] = "hidden-copy";
  copy.insert({{"isbn13", "9780306406157"}, {"stock", 1}, {"staff_pick", true}, {"sales_rank", 1}});
  copy["series"] = json::Object{{"name", "Sands"}, {"volume", "1"}};
  ASSERT_EQ(admin("POST", "", copy).status, 201);
  copy.erase("stock");
  const auto shown_in = [&] {
    std::vector<std::string> paths;
    for (const char* path :
         {"/v1/books", "/v1/books?sort=available&group=work&series=Sands", "/v1/books/hidden-copy",
          "/v1/books/dune", "/v1/books?q=dune&mode=keyword", "/v1/books?q=dun&mode=keyword",
          "/v1/books?q=9780306406157&mode=keyword", "/v1/books?q=sands+1&mode=keyword",
          "/v1/highlights"}) {
      const http::Response response = get(path);
      if (response.status == 200 && response.body.find("hidden-copy") != std::string::npos)
        paths.emplace_back(path);
    }
    return paths;
  };
  const std::vector<std::string> while_on_sale = shown_in();
  EXPECT_EQ(while_on_sale.size(), 9u);

  copy["status"] = "off_sale";
  ASSERT_EQ(admin("PUT", "/hidden-copy", copy).status, 200);
  EXPECT_THAT(shown_in(), testing::IsEmpty());
  EXPECT_THAT(get("/v1/books?language=en").body, testing::HasSubstr(R"("total":1,)"));
  EXPECT_EQ(listed("status=off_sale"), "hidden-copy ");
  EXPECT_EQ(listed("status=on_sale"), "dune ");
  copy.erase("status");
  EXPECT_EQ(record_of(admin("PUT", "/hidden-copy", copy)).at("status"), "off_sale");

  copy["status"] = "on_sale";
  ASSERT_EQ(admin("PUT", "/hidden-copy", copy).status, 200);
  EXPECT_EQ(shown_in(), while_on_sale);
}

TEST_F(BookEditRoutesTest, EditsAndUploadsAreProtectedUntilReleased) {
  json::Object record = record_of(admin("GET", "/dune"));
  const auto save = [&] {
    return json::write(record_of(admin("PUT", "/dune", record))["protected_fields"]);
  };
  record["description"] = "Our own.";
  EXPECT_EQ(save(), R"(["description"])");
  ASSERT_EQ(upload("dune", png()).status, 204);
  EXPECT_EQ(save(), R"(["cover_url","description"])");
  record["release_fields"].emplace_array().emplace_back("description");
  EXPECT_EQ(save(), R"(["cover_url"])");
  record["release_fields"].as_array().emplace_back("prize");
  EXPECT_EQ(code(admin("PUT", "/dune", record)), "validation_failed");
}

TEST_F(BookEditRoutesTest, StockChangesOnlyWithCount) {
  sql("UPDATE inventory.stock SET sold = 3, fulfilled = 2");
  json::Object record = minimal();
  EXPECT_EQ(record_of(admin("PUT", "/dune", record)).at("available"), 7);
  record["stock"] = 10;
  EXPECT_EQ(record_of(admin("PUT", "/dune", record)).at("available"), 9);
  record["stock"] = 0;
  EXPECT_EQ(record_of(admin("PUT", "/dune", record)).at("available"), 0);
  const http::Response tasks = get("/admin/v1/tasks", {{"Authorization", operator_bearer()}});
  EXPECT_EQ(
      record_of(tasks).at("shortfalls"),
      *json::parse(R"([{"book_id": "dune", "title": "Tides", "on_hand": 0, "committed": 1}])"));
}

TEST_F(BookEditRoutesTest, ListIsSortedFilteredAndPaged) {
  sql("DELETE FROM catalogue.book WHERE book_id <> 'dune'");
  sql("UPDATE inventory.stock SET sold = initial");
  json::Object used = minimal();
  used.insert({{"id", "t1"}, {"isbn13", "9780306406157"}, {"condition", "good"}, {"stock", 4}});
  ASSERT_EQ(admin("POST", "", used).status, 201);
  for (const auto& [query, ids] :
       std::vector<std::pair<std::string, std::string>>{{"q=", "dune t1 "},
                                                        {"sort=-title", "t1 dune "},
                                                        {"sort=price", "t1 dune "},
                                                        {"sort=on_hand", "t1 dune "},
                                                        {"sort=available", "dune t1 "},
                                                        {"stock=available", "t1 "},
                                                        {"stock=low", "dune "},
                                                        {"stock=sold_out", "dune "},
                                                        {"condition=used", "t1 "},
                                                        {"q=TID", "t1 "},
                                                        {"q=t1", "t1 "},
                                                        {"q=0-306-40615-2", "t1 "},
                                                        {"q=tides&condition=new", ""},
                                                        {"q=%27%5C%26", ""},
                                                        {"limit=1", "dune "},
                                                        {"limit=1&cursor=1", "t1 "}})
    EXPECT_EQ(listed(query), ids) << query;
  EXPECT_EQ(record_of(admin("GET", "?limit=1")).at("next_cursor"), "1");
  EXPECT_TRUE(record_of(admin("GET", "?limit=2")).at("next_cursor").is_null());
  for (const std::string name : {"q", "stock", "condition", "cover", "sort", "cursor", "limit"})
    EXPECT_THAT(admin("GET", "?" + name + "=%01").body, testing::HasSubstr("query:" + name));
}

TEST_F(BookEditRoutesTest, UploadedCoverIsServedAndSurvivesAnEdit) {
  EXPECT_EQ(code(upload("dune", "<svg/>")), "validation_failed");
  EXPECT_EQ(code(upload("dune", png().replace(18, 1, "\x7f"))), "validation_failed") << "too wide";
  EXPECT_EQ(code(upload("unknown", png())), "no_such_book");
  ASSERT_EQ(upload("dune", png()).status, 204);
  ASSERT_EQ(admin("PUT", "/dune", minimal()).status, 200);
  const json::Object book = record_of(get("/v1/books/dune"));
  EXPECT_EQ(get(std::string(book.at("cover").at("url").as_string())).body, png());
  EXPECT_EQ(listed("q=dune&cover=missing"), "");
  EXPECT_EQ(admin("DELETE", "/dune/cover").status, 204);
  EXPECT_EQ(listed("q=dune&cover=missing"), "dune ");
}

TEST_F(BookEditRoutesTest, UploadCancelsTheDownloadOfAnUnchangedUrl) {
  json::Object record = minimal();
  record["cover_url"] = "http://127.0.0.1:1/a.png";
  ASSERT_EQ(admin("PUT", "/dune", record).status, 200);
  ASSERT_EQ(upload("dune", png()).status, 204);
  ASSERT_EQ(admin("PUT", "/dune", record).status, 200);
  EXPECT_EQ(sql("SELECT 1 FROM catalogue.cover WHERE width = 30 AND next_try_at IS NULL").rows(),
            1u);
}

TEST_F(BookEditRoutesTest, OutdatedRevisionReturns412) {
  const http::Response read = admin("GET", "/dune");
  const std::string etag(read.headers.get("ETag"));
  json::Object record = record_of(read);
  record["cover_url"] = "http://127.0.0.1:1/b.png";
  EXPECT_EQ(admin("PUT", "/dune", record, etag).status, 200);
  EXPECT_EQ(admin("PUT", "/dune", minimal(), etag).status, 412);
  EXPECT_EQ(record_of(admin("GET", "/dune")).at("title"), "Dune");
  EXPECT_EQ(admin("PUT", "/unknown", minimal()).status, 404);
}

TEST_F(BookEditRoutesTest, InvalidFieldsAreAllReportedAndNothingIsSaved) {
  const json::Object record =
      json::parse(R"({"id": "other", "title": " ", "isbn13": "9780306406158",
    "authors": [7], "binding": "scroll", "year": 1e12, "series": {"volume": "2"}, "stock": -1,
    "price": {"currency": "EU", "minor": 5}, "cover_url": "cover.png", "titel": "x"})")
          ->as_object();
  const http::Response response = admin("PUT", "/dune", record);
  ASSERT_EQ(response.status, 422) << response.body;
  const json::Object problem = record_of(response);
  std::vector<std::string> pointers;
  for (const json::Value& error : problem.at("errors").as_array())
    pointers.emplace_back(error.at("pointer").as_string());
  EXPECT_THAT(pointers, testing::UnorderedElementsAre("/id", "/title", "/isbn13", "/authors/0",
                                                      "/binding", "/year", "/series/name", "/stock",
                                                      "/price/currency", "/cover_url", "/titel"));
  EXPECT_EQ(record_of(admin("GET", "/dune")).at("title"), "Dune");
}

TEST_F(BookEditRoutesTest, MemberThatViolatesTheSchemaReturns422) {
  for (const char* member :
       {R"({"subtitle": null})", R"({"series": null})", R"({"series": {}})", R"({"id": ""})",
        R"({"binding": ""})", R"({"condition": ""})", R"({"revision": "1"})",
        R"({"available": []})", R"({"contributors": [{"name": "Ivo"}]})",
        R"({"contributors": [{"role": "editor"}]})"}) {
    json::Object record = json::parse(member)->as_object();
    for (const auto& required : minimal()) record.insert(required);
    EXPECT_EQ(admin("POST", "", record).status, 422) << member;
    EXPECT_EQ(admin("PUT", "/dune", record).status, 422) << member;
  }
}

TEST_F(BookEditRoutesTest, AddingNeverOverwritesAnotherOffer) {
  json::Object record = minimal();
  record["isbn13"] = "0-306-40615-2";
  EXPECT_EQ(id_of(admin("POST", "", record)), "9780306406157");
  EXPECT_EQ(admin("POST", "", record).status, 409);
  record["condition"] = "good";
  const std::string first = id_of(admin("POST", "", record));
  EXPECT_THAT(first, testing::StartsWith("9780306406157-"));
  EXPECT_NE(id_of(admin("POST", "", record)), first);
  record["id"] = "dune";
  EXPECT_EQ(admin("POST", "", record).status, 409);
}

TEST_F(BookEditRoutesTest, OrderKeepsConditionAfterBookChanges) {
  json::Object record = minimal();
  record["condition"] = "very_good";
  ASSERT_EQ(admin("PUT", "/dune", record).status, 200);
  const std::string order_id = id_of(checkout(cart()));
  ASSERT_EQ(admin("PUT", "/dune", minimal()).status, 200);
  EXPECT_THAT(get("/admin/v1/orders/" + order_id, {{"Authorization", operator_bearer()}}).body,
              testing::HasSubstr(R"("condition":"very_good")"));
}

TEST_F(BookEditRoutesTest, DeletedBookReturns404Immediately) {
  EXPECT_EQ(get("/v1/books/dune").status, 200);
  EXPECT_EQ(send("DELETE", "/admin/v1/books/dune", {{"Authorization", "Bearer wrong"}}).status,
            403);
  EXPECT_EQ(admin("DELETE", "/dune").status, 204);
  EXPECT_EQ(get("/v1/books/dune").status, 404);
  EXPECT_EQ(admin("DELETE", "/dune").status, 404);
}

TEST_F(BookEditRoutesTest, PutAcceptsWhatGetReturnsBeyondTheDefaultBodyLimit) {
  catalogue::Book large = book("large", "Tides", "Li Na");
  large.description = std::string(8'000, '"');
  for (int i = 0; i < 50; ++i)
    large.other_titles.push_back(std::to_string(i) + std::string(498, '"'));
  put({large});
  const http::Response read = admin("GET", "/large");
  ASSERT_GT(read.body.size(), 64u << 10);
  const http::Request head{.method = "PUT",
                           .path = "/admin/v1/books/large",
                           .headers = {{"Authorization", operator_bearer()}}};
  EXPECT_LE(read.body.size(), platform_->gateway.body_limits()(head));
  EXPECT_EQ(send("PUT", head.path, head.headers, read.body).body, read.body);
}

}  // namespace
}  // namespace bookstore::orchestrator
