#include "orchestrator/options.h"

#include <gtest/gtest.h>

#include "configuration/option_table.h"
#include "tests/fakes/orchestrator/platform.h"

namespace bookstore::orchestrator {
namespace {

process::Options default_options() {
  return configuration::options_of(configuration::kOrchestrator);
}

TEST(Options, DefaultLeaseMatchesRunnerDefault) {
  const Options options = read_options(default_options()).value();
  const checkout::Runner::Config defaults;
  EXPECT_EQ(options.runner.lease_ms, defaults.lease_ms);
}

TEST(Options, LeaseOutlastsRequestTimeout) {
  const Options options = read_options(default_options().set("request-time", "30s")).value();
  EXPECT_EQ(options.runner.request_ms, 30'000);
  EXPECT_GT(options.runner.lease_ms, options.runner.request_ms);
}

TEST(Options, ShopWithPublicUrlIsNoTrial) {
  EXPECT_TRUE(read_options(default_options())->runner.is_trial);
  EXPECT_FALSE(
      read_options(default_options().set("public-url", "https://shop.example"))->runner.is_trial);
}

TEST(Options, RejectsStreamBudgetThatLeavesTooFewConnections) {
  const auto options = read_options(default_options().set("streams", "1024"));
  EXPECT_EQ(options.status().code(), absl::StatusCode::kInvalidArgument);
}

TEST(Options, DefaultCorsAllowsNoOtherOrigin) {
  const Options options = read_options(default_options()).value();
  const http::CorsPolicy rules = options.server_config().cross_origin;
  for (const char* pattern : {"/v1/checkout", "/v1/books", "/admin/orders", "/readyz"}) {
    http::Headers headers;
    rules.add_response_headers(headers, "https://lettres.example", pattern);
    EXPECT_FALSE(headers.has("Access-Control-Allow-Origin")) << pattern;
  }
}

TEST(Options, FraudAndSuggestionsAreOptionalDependencies) {
  const base::SystemClock clock;
  Platform platform(kNoDatabase, clock);
  for (const auto& service : platform.backends.dependencies()) {
    EXPECT_EQ(service.required, service.name != "fraud" && service.name != "suggestions")
        << service.name;
  }
}

}  // namespace
}  // namespace bookstore::orchestrator
