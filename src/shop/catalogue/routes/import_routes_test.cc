#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "catalogue/routes/routes.h"
#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

using ::testing::HasSubstr;

constexpr char kPath[] = "/admin/v1/catalogue/import";
// Starts with a byte order mark, as spreadsheet exports do. The last line has an invalid price.
constexpr char kCsv[] =
    "\xef\xbb\xbfid,title,price,stock\ndune,Dune,15.99,12\nemma,Emma,8.50,3\nnot,Priced,x,1\n";

class ImportRoute : public ApiTest {
 protected:
  http::Response import(const std::string& csv, const std::string& query = "") {
    return send("POST", kPath + query,
                {{"Authorization", operator_bearer()}, {"Content-Type", "text/csv"}}, csv);
  }
  static int64_t price_of_dune() {
    return sql("SELECT price_minor FROM catalogue.book WHERE book_id = 'dune'")
        .row_or_die(0)
        .int64("price_minor");
  }
};

TEST_F(ImportRoute, DryRunReportsChangesWithoutApplyingThem) {
  const std::string query = "?counted_at_ms=" + std::to_string(clock_.wall_ms()) + "&currency=eur";
  const auto checked = import(kCsv, query + "&dry_run=true");
  ASSERT_EQ(checked.status, 200) << checked.body;
  const json::Value report = *json::parse(checked.body);
  EXPECT_EQ(report.at("dry_run"), true);
  EXPECT_EQ(report.at("inserted"), 1);
  EXPECT_EQ(report.at("changed"), 1);
  EXPECT_EQ(report.at("refused"), 1);
  EXPECT_EQ(report.at("problems").at(0).at("line"), 4);
  EXPECT_EQ(report.at("problems").at(0).at("book"), "Priced");
  EXPECT_EQ(price_of_dune(), 1'299);
  const auto done = import(kCsv, query);
  EXPECT_EQ(json::parse(done.body)->at("dry_run"), false);
  EXPECT_EQ(price_of_dune(), 1'599);
}

TEST_F(ImportRoute, RejectsInvalidFileOrParametersAndReportsDatabaseFailure) {
  EXPECT_EQ(import(std::string("PK\x03\x04", 4) + std::string(50, '\0')).status, 422);
  const auto response = import("a,b\n1,2\n");
  EXPECT_EQ(response.status, 422);
  EXPECT_THAT(response.body, HasSubstr("title"));
  for (const char* query : {"?dry_run=yes", "?counted_at_ms=99999999999999", "?currency=%3F",
                            "?dryrun=true", "?country=Germany", "?map=title"})
    EXPECT_EQ(import(kCsv, query).status, 400) << query;
  TestDatabase::shared().allow_connections(false);
  const int unavailable_status = import(kCsv, "?currency=EUR").status;
  TestDatabase::shared().allow_connections(true);
  EXPECT_EQ(unavailable_status, 503);
}

TEST_F(ImportRoute, DryRunReturnsUnknownColumnsAndPreviewsTheirMapping) {
  const std::string file = "Alpha,Beta,Gamma\nk-1,Kites,4.50\n";
  const json::Value unmapped = *json::parse(import(file, "?dry_run=true&currency=EUR").body);
  EXPECT_NE(unmapped.at("read_error"), "");
  EXPECT_EQ(unmapped.at("columns").at(1).at("examples").at(0), "Kites");
  const json::Value mapped = *json::parse(
      import(file, "?dry_run=true&currency=EUR&map=Alpha%3Did&map=Beta%3Dtitle&map=Gamma%3Dprice")
          .body);
  EXPECT_EQ(mapped.at("read_error"), "");
  EXPECT_EQ(mapped.at("preview").at(0).at("price").at("minor"), 450);
}

TEST_F(ImportRoute, ExportReturnsCsvThatImportsWithoutChanges) {
  const auto exported = send("GET", "/admin/v1/catalogue/export",
                             {{"Authorization", operator_bearer()}, {"Accept", "text/csv"}}, "");
  ASSERT_EQ(exported.status, 200) << exported.body;
  const json::Value report = *json::parse(import(exported.body).body);
  EXPECT_NE(report.at("unchanged"), 0);
  for (const char* count : {"inserted", "changed", "recounted", "refused"})
    EXPECT_EQ(report.at(count), 0) << count;
}

TEST_F(ImportRoute, LargeBodyLimitAppliesOnlyToOperatorImports) {
  const http::BodyLimitOverride rule = platform_->gateway.body_limits();
  http::Request head{
      .method = "POST", .path = kPath, .headers = {{"Authorization", operator_bearer()}}};
  EXPECT_EQ(rule(head), catalogue_routes::kImportBytesMax);
  head.path = "/v1/checkout";
  EXPECT_EQ(rule(head), 0u);
  head.path = kPath;
  head.headers = {};
  EXPECT_EQ(rule(head), 0u);
  EXPECT_EQ(serve(platform_->router, head)->response().status, 401);
}

}  // namespace
}  // namespace bookstore::orchestrator
