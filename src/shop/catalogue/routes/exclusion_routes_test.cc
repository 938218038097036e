#include "catalogue/routes/exclusion_routes.h"

#include <gtest/gtest.h>

#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

class ExclusionRoutesTest : public ApiTest {
 protected:
  void SetUp() override {
    ApiTest::SetUp();
    if (!IsSkipped()) sql("TRUNCATE catalogue.suggestion_exclusion");
  }
  int change(const std::string& method, const std::string& book_id) {
    return send(method, "/admin/v1/suggestions/exclusions/" + book_id,
                {{"Authorization", operator_bearer()}})
        .status;
  }
  json::Array listed() {
    const auto response =
        send("GET", "/admin/v1/suggestions/exclusions", {{"Authorization", operator_bearer()}});
    return json::parse(response.body)->at("items").as_array();
  }
};

TEST_F(ExclusionRoutesTest, ChangesAreIdempotentAndKeepTheBookOnSale) {
  for (int i = 0; i < 2; ++i) EXPECT_EQ(change("POST", "dune"), 204);
  ASSERT_EQ(listed().size(), 1u);
  EXPECT_EQ(listed()[0].at("title"), "Dune");
  EXPECT_EQ(send("GET", "/v1/books/dune").status, 200);
  for (int i = 0; i < 2; ++i) EXPECT_EQ(change("DELETE", "dune"), 204);
  EXPECT_TRUE(listed().empty());
}

TEST_F(ExclusionRoutesTest, UnknownBookReturns404) {
  for (const char* method : {"POST", "DELETE"}) {
    EXPECT_EQ(change(method, "nowhere"), 404);
    EXPECT_EQ(change(method, "a%00"), 404);
  }
  EXPECT_TRUE(listed().empty());
}

TEST_F(ExclusionRoutesTest, ExclusionOutlastsItsBookAndCanBeRemoved) {
  EXPECT_EQ(change("POST", "dune"), 204);
  EXPECT_EQ(send("DELETE", "/admin/v1/books/dune", {{"Authorization", operator_bearer()}}).status,
            204);
  ASSERT_EQ(listed().size(), 1u);
  EXPECT_FALSE(listed()[0].as_object().contains("title"));
  EXPECT_EQ(change("DELETE", "dune"), 204);
  EXPECT_TRUE(listed().empty());
}

TEST_F(ExclusionRoutesTest, FullListRejectsOnlyNewExclusions) {
  sql("INSERT INTO catalogue.suggestion_exclusion SELECT 'b' || generate_series(1, " +
      std::to_string(catalogue_routes::kExclusionsMax) + ")");
  EXPECT_EQ(change("POST", "dune"), 409);
  EXPECT_EQ(change("POST", "b1"), 204);
  EXPECT_EQ(change("DELETE", "b1"), 204);
  EXPECT_EQ(change("POST", "dune"), 204);
}

}  // namespace
}  // namespace bookstore::orchestrator
