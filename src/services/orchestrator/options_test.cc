#include "orchestrator/options.h"

#include <gtest/gtest.h>

#include "tests/fakes/orchestrator/platform.h"

namespace bookstore::orchestrator {
namespace {

TEST(Options, DefaultLeaseMatchesRunnerDefault) {
  Options options;
  ASSERT_TRUE(options.settle().ok());
  const checkout::Runner::Config house;
  EXPECT_EQ(options.runner.lease_ms, house.lease_ms);
}

TEST(Options, LeaseOutlastsRequestTimeout) {
  Options options;
  options.runner.request_ms = 30'000;
  ASSERT_TRUE(options.settle().ok());
  EXPECT_GT(options.runner.lease_ms, options.runner.request_ms);
}

TEST(Options, RejectsInvalidClockHost) {
  Options options;
  options.runner.host = "Orchestrator 1";
  EXPECT_EQ(options.settle().code(), absl::StatusCode::kInvalidArgument);
}

TEST(Options, DefaultCorsAllowsOnlyPublicRoutes) {
  Options options;
  ASSERT_TRUE(options.settle().ok());
  const http::CrossOrigin rules = options.door("localhost:0").cross_origin;
  const auto allowed = [&](std::string_view pattern) {
    http::Headers answer;
    rules.allow(answer, "https://lettres.example", pattern);
    return answer.has("Access-Control-Allow-Origin");
  };
  EXPECT_TRUE(allowed("/v1/checkout"));
  EXPECT_TRUE(allowed("/v1/books"));
  EXPECT_FALSE(allowed("/admin/orders"));
  EXPECT_FALSE(allowed("/metrics"));
}

TEST(Options, FraudAndSuggestionsAreOptionalDependencies) {
  const base::SystemClock clock;
  const Platform platform(kNoDatabase, clock);
  for (const auto& service : Options().dependencies(platform.backends.shop)) {
    EXPECT_EQ(service.required, service.name != "fraud" && service.name != "suggestions")
        << service.name;
  }
}

}  // namespace
}  // namespace bookstore::orchestrator
