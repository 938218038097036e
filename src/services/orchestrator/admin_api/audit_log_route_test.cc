#include <gtest/gtest.h>

#include "tests/fakes/orchestrator/api_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orchestrator {
namespace {

class AuditLogRouteTest : public ApiTest {
 protected:
  json::Value audit_page(const std::string& query) {
    return *json::parse(get("/admin/v1/audit-log" + query, bearer_).body);
  }
  const http::Headers bearer_ = {{"Authorization", operator_bearer()}};
};

TEST_F(AuditLogRouteTest, PagesListActionsNewestFirstWithEncodedTargets) {
  EXPECT_EQ(send("DELETE", "/admin/v1/books/dune", bearer_).status, 204);
  EXPECT_EQ(send("DELETE", "/admin/v1/books/a%1B%FF", bearer_).status, 404);
  operators::Access& access = *platform_->backends.operator_access;
  ASSERT_OK(access.start());
  ASSERT_OK(access.synchronize());

  const json::Value first = audit_page("?limit=1");
  const json::Value& newest = first.at("items").at(0);
  EXPECT_EQ(newest.at("target"), "a%1B%FF");
  EXPECT_EQ(newest.at("result"), "failed");
  const json::Value older =
      audit_page("?cursor=" + std::string(first.at("next_cursor").as_string())).at("items").at(0);
  EXPECT_EQ(older.at("actor"), "token:admin");
  EXPECT_EQ(older.at("action"), "book.delete");
  EXPECT_EQ(older.at("target"), "dune");
  EXPECT_EQ(older.at("result"), "ok");
}

TEST_F(AuditLogRouteTest, DamagedEntryIsMarkedAndOlderEntriesFollow) {
  sql("INSERT INTO operators.audit_entry (at, actor, action, target, result) VALUES"
      " (now(), 'user:ada', 'a.b', 'intact', 'ok'), ('infinity', 'user:ada', 'a.b', 'damaged', "
      "'ok')");
  const json::Value first = audit_page("?limit=1");
  EXPECT_EQ(first.at("items").at(0).at("target"), "damaged");
  EXPECT_TRUE(first.at("items").at(0).at("damage").is_string());
  const json::Value older =
      audit_page("?cursor=" + std::string(first.at("next_cursor").as_string())).at("items").at(0);
  EXPECT_EQ(older.at("target"), "intact");
  EXPECT_TRUE(older.at("damage").is_null());
}

TEST_F(AuditLogRouteTest, ImportNamesItsFileAndCounts) {
  send("POST", "/admin/v1/catalogue/import?currency=EUR&file_name=new%1Bbooks.csv", bearer_,
       "id,title,price\nemma,Emma,8.50\nnot,Priced,x\n");
  operators::Access& access = *platform_->backends.operator_access;
  ASSERT_OK(access.start());
  ASSERT_OK(access.synchronize());
  EXPECT_EQ(audit_page("?limit=1").at("items").at(0).at("target"),
            "new books.csv: 1 added, 0 changed, 0 counted, 0 removed, 1 rejected");
}

TEST_F(AuditLogRouteTest, CardNumberInPathIsMasked) {
  send("DELETE", "/admin/v1/books/4539%201488%200343%206467", bearer_);
  operators::Access& access = *platform_->backends.operator_access;
  ASSERT_OK(access.start());
  ASSERT_OK(access.synchronize());
  EXPECT_EQ(audit_page("?limit=1").at("items").at(0).at("target"), "[card number]");
}

TEST_F(AuditLogRouteTest, AdminQueryThatIsNotUtf8Returns400) {
  for (const char* target : {"/admin/v1/orders?q=%FF%FE", "/admin/v1/vouchers?q=a%C3"})
    EXPECT_EQ(get(target, bearer_).status, 400) << target;
}

TEST_F(AuditLogRouteTest, InvalidParameterReturns400) {
  for (const char* query : {"?limit=0", "?limit=101", "?cursor=x"})
    EXPECT_EQ(audit_page(query).at("code"), "invalid_parameter") << query;
}

}  // namespace
}  // namespace bookstore::orchestrator
