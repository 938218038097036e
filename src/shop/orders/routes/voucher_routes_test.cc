#include "orders/routes/voucher_routes.h"

#include <gtest/gtest.h>

#include "selling/vouchers/voucher_store.h"
#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

class VoucherRoutesTest : public ApiTest {
 protected:
  void SetUp() override {
    ApiTest::SetUp();
    if (!IsSkipped()) sql("TRUNCATE orders.voucher RESTART IDENTITY");
  }
  http::Response call(const std::string& method, const std::string& path,
                      const std::string& body = "", const std::string& if_match = "*") {
    return send(method, "/admin/v1/vouchers" + path,
                {{"Authorization", operator_bearer()}, {"If-Match", if_match}}, body);
  }
  static json::Value parsed(const http::Response& response) { return *json::parse(response.body); }
  static std::optional<selling::Voucher> lookup(const std::string& code) {
    return *selling::find_voucher(TestDatabase::shared().pool(), code,
                                  TestDatabase::shared().deadline());
  }
  http::Response buy_with(const std::string& code) {
    json::Object body = cart();
    body["voucher"] = code;
    return checkout(body);
  }
};

TEST_F(VoucherRoutesTest, CreatedVoucherHasEveryFieldAndAUniqueCode) {
  sql("UPDATE catalogue.book SET isbn13 = '9780441172719'");
  const std::string body = R"({"code":"spring","amount":{"currency":"EUR","minor":500},
      "minimum":{"currency":"EUR","minor":2000},"expires_at":"2099-01-01T01:00:00+01:00",
      "uses_max":3,"excluded_books":[{"id":"0-441-17271-7"},{"id":"dune"}]})";
  const http::Response created = call("POST", "", body);
  ASSERT_EQ(created.status, 201) << created.body;
  json::Object voucher = parsed(call("GET", "/1")).as_object();
  voucher.erase("created_at");
  EXPECT_EQ(json::Value(voucher), *json::parse(R"({"id":1,"version":1,"code":"SPRING",
      "status":"active","used_only":false,"disabled":false,"uses":0,"uses_max":3,
      "amount":{"currency":"EUR","minor":500},"minimum":{"currency":"EUR","minor":2000},
      "expires_at":"2099-01-01T00:00:00.000Z","excluded_books":[{"id":"dune","title":"Dune"}]})"));
  EXPECT_EQ(call("POST", "", body).status, 409);
}

TEST_F(VoucherRoutesTest, InvalidFieldIsNamedAndNothingIsStored) {
  const std::string percent = R"("percentage_basis_points":1000,)";
  const std::string euro = R"("amount":{"currency":"EUR","minor":1})";
  for (const auto& [fields, expected] : std::vector<std::pair<std::string, std::string>>{
           {"", "/amount"},
           {percent + euro, "/amount"},
           {R"("amount":{"currency":"ABC","minor":1})", "/amount/currency"},
           {R"("percentage_basis_points":10001)", "/percentage_basis_points"},
           {euro + R"(,"minimum":{"currency":"USD","minor":1})", "/minimum"},
           {percent + R"("code":"SHORT")", "/code"},
           {percent + R"("expires_at":"infinite-future")", "/expires_at"},
           {percent + R"("uses_max":0)", "/uses_max"},
           {percent + R"("uses_max":"")", "/uses_max"},
           {percent + R"("uses_max":"3")", "/uses_max"},
           {percent + R"("expires_at":null)", "/expires_at"},
           {percent + R"("expires_at":" ")", "/expires_at"},
           {percent + R"("code":" ")", "/code"},
           {percent + R"("disabled":"yes")", "/disabled"},
           {percent + R"("excluded_books":[{"id":"dune"},{"id":"a\u0000"}])",
            "/excluded_books/1/id"},
           {percent + R"("excluded_books":["dune"])", "/excluded_books/0"},
           {percent + R"("excluded_books":[{"title":"Dune"}])", "/excluded_books/0/id"},
           {percent + R"("uses":"none")", "/uses"},
           {percent + R"("excluded_books":[{"id":"nowhere"}])", "id or ISBN nowhere"}}) {
    const http::Response response = call("POST", "", "{" + fields + "}");
    EXPECT_EQ(response.status, 422) << fields;
    EXPECT_NE(response.body.find(expected), std::string::npos) << response.body;
  }
  EXPECT_EQ(sql("SELECT 1 FROM orders.voucher").rows(), 0u);
}

TEST_F(VoucherRoutesTest, ReplaceChecksVersionAndKeepsCodeAndDeletedBooks) {
  const std::string code(
      parsed(
          call("POST", "", R"({"percentage_basis_points":1000,"excluded_books":[{"id":"dune"}]})"))
          .at("code")
          .as_string());
  sql("DELETE FROM catalogue.book");
  const std::string change = R"({"percentage_basis_points":1250,"excluded_books":[{"id":"dune"}]})";
  EXPECT_EQ(call("PUT", "/1", change, "\"1\"").status, 200);
  EXPECT_EQ(call("PUT", "/1", R"({"percentage_basis_points":1})", "\"1\"").status, 412);
  EXPECT_EQ(call("PUT", "/1", R"({"percentage_basis_points":1,"code":"ANOTHER"})").status, 422);
  EXPECT_EQ(call("PUT", "/2", change).status, 404);
  ASSERT_TRUE(lookup(code));
  EXPECT_EQ(lookup(code)->percentage_basis_points, 1250);
  EXPECT_EQ(lookup(code)->excluded_book_ids, std::vector<std::string>{"dune"});
}

TEST_F(VoucherRoutesTest, DeleteRemovesUnusedVoucherAndDisablesUsedOne) {
  call("POST", "", R"({"code":"UNUSED","percentage_basis_points":1000})");
  call("POST", "", R"({"code":"SINGLE","percentage_basis_points":1000,"uses_max":1})");
  ASSERT_EQ(buy_with("single").status, 202);
  EXPECT_EQ(parsed(call("GET", "/2")).at("status"), "used_up");
  EXPECT_EQ(call("DELETE", "/1").status, 204);
  EXPECT_EQ(call("DELETE", "/1").status, 404);
  const json::Value kept = parsed(call("DELETE", "/2"));
  EXPECT_EQ(kept.at("status"), "disabled");
  EXPECT_EQ(kept.at("uses"), 1);
  EXPECT_FALSE(lookup("SINGLE"));
}

TEST_F(VoucherRoutesTest, ListIsPagedNewestFirstAndFilteredByCode) {
  sql("INSERT INTO orders.voucher (code, percentage_basis_points) "
      "SELECT 'CODE-' || i, 1 FROM generate_series(1, 3) i");
  const json::Value first = parsed(call("GET", "?limit=2"));
  EXPECT_EQ(first.at("items").at(0).at("code"), "CODE-3");
  ASSERT_EQ(first.at("next_cursor"), "2");
  const json::Value last = parsed(call("GET", "?limit=1&cursor=2"));
  EXPECT_EQ(last.at("items").at(0).at("code"), "CODE-1");
  EXPECT_TRUE(last.at("next_cursor").is_null());
  EXPECT_EQ(parsed(call("GET", "?q=de-2")).at("items").as_array().size(), 1u);
  EXPECT_EQ(call("GET", "?limit=101").status, 400);
}

TEST_F(VoucherRoutesTest, PutAcceptsWhatGetReturnsAndIgnoresReadOnlyFields) {
  sql("INSERT INTO orders.voucher (code, currency, amount_minor, minimum_minor, expires_at, "
      "uses_max, excluded_book_ids) "
      "VALUES ('SPRING', 'EUR', 500, 2000, '2099-01-01', 3, '{deleted,dune}')");
  json::Object voucher = parsed(call("GET", "/1")).as_object();
  const http::Response saved = call("PUT", "/1", json::write(voucher));
  voucher["version"] = 2;
  EXPECT_EQ(parsed(saved), json::Value(voucher));
  voucher["uses"] = 3;
  EXPECT_EQ(parsed(call("PUT", "/1", json::write(voucher))).at("uses"), 0);
}

TEST_F(VoucherRoutesTest, PutAcceptsTheLargestVoucher) {
  std::vector<catalogue::Book> books;
  for (size_t i = 1; i < selling::kExcludedBooksMax; ++i)
    books.push_back(book("b" + std::to_string(i), std::string(500, '"'), "Li Na"));
  put(books);
  sql("INSERT INTO orders.voucher (code, percentage_basis_points, excluded_book_ids) "
      "SELECT 'SPRING', 1, array_agg(book_id) FROM catalogue.book");
  const std::string body = call("GET", "/1").body;
  const http::Request head{.method = "PUT",
                           .path = "/admin/v1/vouchers/1",
                           .headers = {{"Authorization", operator_bearer()}}};
  EXPECT_LE(body.size(), platform_->gateway.body_limits()(head));
  EXPECT_EQ(call("PUT", "/1", body).status, 200);
}

TEST_F(VoucherRoutesTest, DamagedVoucherIsMarkedInTheListAndCanBeDeleted) {
  sql("INSERT INTO orders.voucher (code, percentage_basis_points, created_at) "
      "VALUES ('INTACT', 1, now()), ('DAMAGED', 1, 'infinity')");
  const json::Array items = parsed(call("GET", "")).at("items").as_array();
  ASSERT_EQ(items.size(), 2u);
  EXPECT_EQ(items[0].at("code"), "DAMAGED");
  EXPECT_NE(items[0].at("damage").as_string().find("created_at"), std::string::npos);
  EXPECT_FALSE(items[1].as_object().contains("damage"));
  EXPECT_EQ(call("GET", "/2").status, 503);
  EXPECT_EQ(call("DELETE", "/2").status, 204);
}

}  // namespace
}  // namespace bookstore::orchestrator
