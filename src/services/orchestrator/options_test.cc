#include "orchestrator/options.h"

#include <gtest/gtest.h>

#include "tests/fakes/orchestrator/platform.h"

namespace bookstore::orchestrator {
namespace {

TEST(Options, DefaultLeaseMatchesRunnerDefault) {
  Options options;
  ASSERT_TRUE(options.finalize().ok());
  const checkout::Runner::Config defaults;
  EXPECT_EQ(options.runner.lease_ms, defaults.lease_ms);
}

TEST(Options, LeaseOutlastsRequestTimeout) {
  Options options;
  options.runner.request_ms = 30'000;
  ASSERT_TRUE(options.finalize().ok());
  EXPECT_GT(options.runner.lease_ms, options.runner.request_ms);
}

TEST(Options, RejectsInvalidClockHost) {
  Options options;
  options.runner.host = "Orchestrator 1";
  EXPECT_EQ(options.finalize().code(), absl::StatusCode::kInvalidArgument);
}

TEST(Options, DefaultCorsAllowsOnlyPublicRoutes) {
  Options options;
  ASSERT_TRUE(options.finalize().ok());
  const http::CorsPolicy rules = options.server_config("localhost:0").cross_origin;
  const auto allowed = [&](std::string_view pattern) {
    http::Headers headers;
    rules.add_response_headers(headers, "https://lettres.example", pattern);
    return headers.has("Access-Control-Allow-Origin");
  };
  EXPECT_TRUE(allowed("/v1/checkout"));
  EXPECT_TRUE(allowed("/v1/books"));
  EXPECT_FALSE(allowed("/admin/orders"));
  EXPECT_FALSE(allowed("/metrics"));
}

TEST(Options, FraudAndSuggestionsAreOptionalDependencies) {
  const base::SystemClock clock;
  const Platform platform(kNoDatabase, clock);
  for (const auto& service : Options().dependencies(platform.backends.context)) {
    EXPECT_EQ(service.required, service.name != "fraud" && service.name != "suggestions")
        << service.name;
  }
}

}  // namespace
}  // namespace bookstore::orchestrator
