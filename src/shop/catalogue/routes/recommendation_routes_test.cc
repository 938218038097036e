#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/base/fake_clock.h"
#include "tests/fakes/orchestrator/platform.h"

namespace bookstore::orchestrator {
namespace {

using ::testing::HasSubstr;

constexpr char kCustomer[] = "cus_01J8ZQ4T5V6W7X8Y9ZABCDEFGH";
constexpr char kSimilar[] = "/v1/books/b1/similar";
constexpr char kRecommended[] = "/v1/customers/me/recommendations";

class RecommendationRoutesTest : public ::testing::Test {
 protected:
  RecommendationRoutesTest() {
    platform_.services.set([this](checkout::FakeServices::Handlers& handlers) {
      const auto record = [this](rpc::ServerCall&, const auto& request) {
        requested_limit_ = request.limit();
        requested_customer_ = request.customer_id();
        return reply_;
      };
      handlers.similar = record;
      handlers.recommend = record;
    });
  }

  http::Response get(const std::string& path, const std::string& authorization = "",
                     const std::string& query = "") {
    http::Request request{.method = "GET", .path = path, .query = *http::parse_query(query)};
    if (!authorization.empty()) request.headers = {{"Authorization", authorization}};
    return serve(platform_.router, std::move(request))->response();
  }
  std::string bearer() {
    return "Bearer " + platform_.backends.customer_tokens.issue(kCustomer, clock_.wall_ms());
  }

  base::FakeClock clock_;
  absl::StatusOr<contracts::suggestions::SuggestReply> reply_ =
      contracts::suggestions::SuggestReply();
  uint32_t requested_limit_ = 0;
  std::string requested_customer_ = "not called";
  Platform platform_{kNoDatabase, clock_};
};

TEST_F(RecommendationRoutesTest, SuggestionIncludesTextAndStructuredReason) {
  auto* suggestion = reply_->add_suggestions();
  suggestion->set_book_id("b2");
  suggestion->set_title("Dune");
  suggestion->add_authors("Frank Herbert");
  suggestion->set_score(0.5);
  suggestion->set_reason("often bought with Emma (7 customers)");
  suggestion->mutable_because()->set_kind(contracts::suggestions::Reason::KIND_BOUGHT_TOGETHER);
  suggestion->mutable_because()->set_book_id("b1");
  suggestion->mutable_because()->set_title("Emma");
  suggestion->mutable_because()->set_customers(7);
  const http::Response response = get(kSimilar, "", "limit=7");
  EXPECT_EQ(requested_limit_, 7u);
  EXPECT_EQ(requested_customer_, "");
  EXPECT_EQ(response.body,
            R"({"items":[{"book_id":"b2","title":"Dune","authors":["Frank Herbert"],"score":0.5,)"
            R"json("reason":"often bought with Emma (7 customers)","because":)json"
            R"({"kind":"bought_together","book_id":"b1","title":"Emma","customers":7},)"
            R"("links":{"self":"/v1/books/b2"}}],"degraded":[]})");
}

TEST_F(RecommendationRoutesTest, NextVolumeReasonIncludesAuthor) {
  auto& because = *reply_->add_suggestions()->mutable_because();
  because.set_kind(contracts::suggestions::Reason::KIND_SIMILAR);
  because.set_book_id("b1");
  because.set_title("Berserk 3");
  because.set_author("Kentaro Miura");
  because.set_next_volume(true);
  EXPECT_THAT(get(kSimilar).body,
              HasSubstr(R"("because":{"kind":"similar","book_id":"b1","title":"Berserk 3",)"
                        R"("author":"Kentaro Miura","next_volume":true})"));
}

TEST_F(RecommendationRoutesTest, UnavailableServiceReturnsEmptyDegradedList) {
  reply_ = absl::UnavailableError("down");
  for (const char* path : {kSimilar, kRecommended}) {
    const http::Response response = get(path, bearer());
    EXPECT_EQ(response.status, 200);
    EXPECT_EQ(response.body, R"({"items":[],"degraded":["suggestions"]})");
  }
  reply_ = absl::NotFoundError("b1");
  EXPECT_EQ(get(kSimilar).status, 404);
}

TEST_F(RecommendationRoutesTest, TokenSelectsCustomer) {
  for (const char* path : {kSimilar, kRecommended}) {
    const http::Response response = get(path, bearer());
    EXPECT_EQ(response.status, 200) << path;
    EXPECT_EQ(requested_customer_, kCustomer) << path;
    EXPECT_EQ(response.headers.get("Vary"), "Authorization");
    requested_customer_.clear();
  }
}

TEST_F(RecommendationRoutesTest, RecommendationsRequireToken) {
  for (const char* authorization : {"", "Basic YTpi"}) {
    const http::Response response = get(kRecommended, authorization);
    EXPECT_EQ(response.status, 401);
    EXPECT_THAT(response.body, HasSubstr("\"code\":\"customer_token_missing\""));
    EXPECT_THAT(std::string(response.headers.get("WWW-Authenticate")), HasSubstr("Bearer realm"));
  }
  EXPECT_EQ(requested_customer_, "not called");
}

TEST_F(RecommendationRoutesTest, InvalidTokenReturns401) {
  const std::string good = bearer();
  clock_.advance(keys::kCustomerTokenLifetimeMs);
  for (const std::string& bad : {std::string("Bearer x"), std::string("Bearer "), good}) {
    for (const char* path : {kSimilar, kRecommended}) {
      const http::Response response = get(path, bad);
      EXPECT_EQ(response.status, 401) << path;
      EXPECT_THAT(response.body, HasSubstr("\"code\":\"customer_token_invalid\""));
      EXPECT_THAT(std::string(response.headers.get("WWW-Authenticate")),
                  HasSubstr("error=\"invalid_token\""));
    }
  }
  EXPECT_EQ(requested_customer_, "not called");
}

TEST_F(RecommendationRoutesTest, RejectsLimitOutsideOneToTwenty) {
  for (const char* query : {"limit=0", "limit=21", "limit=x"}) {
    EXPECT_EQ(get(kSimilar, "", query).status, 400) << query;
    EXPECT_EQ(get(kRecommended, bearer(), query).status, 400) << query;
  }
}

}  // namespace
}  // namespace bookstore::orchestrator
