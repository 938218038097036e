#include "orchestrator/gateway/request_limits.h"

#include <dlfcn.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdio>
#include <deque>

#include "absl/strings/str_cat.h"
#include "api/request_headers.h"
#include "orchestrator/gateway/request_slots.h"
#include "tests/fakes/base/fake_clock.h"
#include "tests/fakes/orchestrator/platform.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orchestrator {
namespace {

constexpr char kPupil[] = "203.0.113.7";
constexpr char kOtherPupil[] = "198.51.100.7";
constexpr char kLoopbackClient[] = "127.0.0.1";

// Puts the limits in front of handlers that respond with 200, or hold the exchange if `hold_` is
// set.
class RequestLimitsTest : public ::testing::Test {
 protected:
  void start() {
    ASSERT_OK(limits_.finalize());
    const http::Handler handler = [this](std::shared_ptr<http::Exchange> exchange) {
      if (!hold_) return exchange->respond({.status = 200});
      held_.push_back(std::move(exchange));
    };
    const RequestLimits with_limits = make_request_limits(limits_, auth_, metrics_);
    for (const api::Routes::Entry& entry : platform_.routes.entries()) {
      router_.add(std::string(entry.route->method), std::string(entry.route->path),
                  with_limits(entry, handler));
    }
  }
  Rate& rate(api::Limit limit) { return limits_.rates[static_cast<size_t>(limit)]; }
  ~RequestLimitsTest() override {
    while (!held_.empty()) take_held();
  }
  std::shared_ptr<FakeExchange> send(const std::string& client, const std::string& path,
                                     http::Headers headers = {}, const char* method = "GET") {
    return serve(
        router_,
        {.method = method, .path = path, .headers = std::move(headers), .remote_address = client});
  }
  int status(const std::string& client, const std::string& path, http::Headers headers = {}) {
    return send(client, path, std::move(headers))->response().status;
  }
  int checkout_status(const std::string& client, http::Headers headers = {}) {
    return send(client, "/v1/checkout", std::move(headers), "POST")->response().status;
  }
  std::shared_ptr<http::Exchange> take_held() {
    auto exchange = std::move(held_.front());
    held_.pop_front();
    return exchange;
  }
  static std::string order_path(int number) {
    return absl::StrCat("/v1/orders/ord_01J00000000000000000", 100'000 + number);
  }
  // Returns true if the stream reaches its handler. Requires `hold_`.
  bool opens_stream(const std::string& client, int order) {
    return !send(client, order_path(order) + "/events")->has_response();
  }

  base::FakeClock clock_;
  Platform platform_{kNoDatabase, clock_};
  const Authentication auth_ = platform_.backends.gateway_config().auth;
  LimitOptions limits_;
  telemetry::Registry metrics_;
  http::Router router_;
  bool hold_ = false;
  std::deque<std::shared_ptr<http::Exchange>> held_;
};

TEST_F(RequestLimitsTest, CheckoutBeyondBurstGets429UntilRetryAfter) {
  start();
  for (int i = 0; i < 60; ++i) ASSERT_EQ(checkout_status(kPupil), 200) << i;
  const http::Response limited = send(kPupil, "/v1/checkout", {}, "POST")->response();
  EXPECT_EQ(limited.status, 429);
  EXPECT_EQ(code(limited), "rate_limited");
  EXPECT_EQ(limited.headers.get("Retry-After"), "1");
  EXPECT_THAT(metrics_.render(),
              ::testing::HasSubstr("bookstore_requests_limited_total{limit=\"checkout\"} 1"));
  EXPECT_EQ(checkout_status(kOtherPupil), 200);
  EXPECT_EQ(status(kPupil, "/v1/books"), 200);
  clock_.advance(1'000);
  EXPECT_EQ(checkout_status(kPupil), 200);
}

TEST_F(RequestLimitsTest, EveryPublicRouteHasARateLimit) {
  limits_.rates.fill({.per_minute = 1, .burst = 1});
  start();
  for (const http::Route& route : router_.routes()) {
    if (route.pattern.starts_with("/admin") || route.pattern == "/healthz" ||
        route.pattern.starts_with("/readyz"))
      continue;
    send(kPupil, route.pattern, {}, route.method.c_str());
    EXPECT_EQ(send(kPupil, route.pattern, {}, route.method.c_str())->response().status, 429)
        << route.method << " " << route.pattern;
  }
  EXPECT_EQ(status(kPupil, "/healthz"), 200);
}

TEST_F(RequestLimitsTest, ClientIsIpv4AddressOrIpv6Network) {
  rate(api::Limit::kCheckout).burst = 1;
  start();
  for (const auto& [first, same] :
       {std::pair("2001:db8:0:1::1", "2001:db8:0:1:ffff::2"),
        std::pair("2001:db8:0:2::1", "2001:db8:0:2::1"), std::pair("10.0.0.1", "::ffff:10.0.0.1"),
        std::pair("::ffff:10.0.0.2", "10.0.0.2")}) {
    EXPECT_EQ(checkout_status(first), 200) << first;
    EXPECT_EQ(checkout_status(same), 429) << same;
  }
}

TEST_F(RequestLimitsTest, ForwardedAddressCountsOnlyBehindTrustedProxy) {
  rate(api::Limit::kCheckout).burst = 1;
  start();
  EXPECT_EQ(checkout_status(kLoopbackClient, {{"X-Forwarded-For", kPupil}}), 200);
  EXPECT_EQ(checkout_status(kLoopbackClient, {{"X-Forwarded-For", absl::StrCat("::1, ", kPupil)}}),
            429);
  EXPECT_EQ(checkout_status(kPupil, {{"X-Forwarded-For", kLoopbackClient}}), 429);
  for (int i = 0; i < 3; ++i) EXPECT_EQ(checkout_status(kLoopbackClient), 200);
}

TEST_F(RequestLimitsTest, DisabledClientLimitsRejectNoRequest) {
  limits_.client_limits = false;
  start();
  hold_ = true;
  for (int i = 0; i < 100; ++i) send(kPupil, "/v1/checkout", {}, "POST");
  EXPECT_EQ(held_.size(), 100u);
}

TEST_F(RequestLimitsTest, LongSearchQueryCostsMoreTokens) {
  rate(api::Limit::kSearch).burst = 10;
  start();
  const auto search = [&](size_t bytes) {
    return serve(router_, {.method = "GET",
                           .path = "/v1/books",
                           .query = {{"q", std::string(bytes, 'a')}},
                           .remote_address = kPupil})
        ->response()
        .status;
  };
  EXPECT_EQ(search(200), 200);
  EXPECT_EQ(search(200), 429);
  EXPECT_EQ(search(10), 200);
}

TEST_F(RequestLimitsTest, CostlyRequestsGetAQuarterOfTheTimeAfterTheBurst) {
  start();
  hold_ = true;
  base::DurationMs used_ms = 0;
  for (int second = 0; second < 600 || !held_.empty(); ++second) {
    clock_.advance(1'000);
    for (; !held_.empty(); used_ms += 1'000) take_held()->respond({.status = 200});
    for (int i = 0; i < 4; ++i) send(kPupil, "/v1/books");
  }
  EXPECT_NEAR(used_ms, 60'000 + 150'000, 4'000);
  hold_ = false;
  EXPECT_EQ(status(kPupil, "/v1/books"), 429);
  EXPECT_EQ(status(kOtherPupil, "/v1/books"), 200);
  EXPECT_EQ(send(kPupil, "/v1/quotes", {}, "POST")->response().status, 200);
}

TEST_F(RequestLimitsTest, CheckoutsAndLongPollsUseNoRequestTime) {
  start();
  hold_ = true;
  for (int round = 0; round < 100; ++round) {
    send(kPupil, "/v1/checkout", {}, "POST");
    send(kPupil, order_path(1), {{"Prefer", "wait=30"}});
    ASSERT_EQ(held_.size(), 2u) << round;
    clock_.advance(5'000);
    while (!held_.empty()) take_held()->respond({.status = 200});
  }
}

TEST_F(RequestLimitsTest, ClientMayCheckFivePaymentsPerSecond) {
  start();
  const auto admitted = [&] {
    int count = 0;
    while (send(kPupil, order_path(1) + "/payment", {}, "POST")->response().status == 200) ++count;
    return count;
  };
  EXPECT_EQ(admitted(), 75);
  clock_.advance(1'000);
  EXPECT_EQ(admitted(), 5);
}

TEST_F(RequestLimitsTest, InvalidCredentialsAreLimitedButValidOnesPass) {
  rate(api::Limit::kFailedAuthentication).burst = 2;
  start();
  const http::Headers wrong = {{"Authorization", "Bearer wrong"}};
  EXPECT_EQ(status(kPupil, "/admin/v1/orders", wrong), 200);
  EXPECT_EQ(status(kPupil, "/v1/customers/me/orders", wrong), 200);
  EXPECT_EQ(status(kPupil, "/admin/v1/orders", wrong), 429);
  EXPECT_EQ(status(kPupil, "/admin/v1/orders", {{"Cookie", "session=wrong"}}), 429);
  EXPECT_EQ(status(kPupil, "/v1/customers/me/orders", wrong), 429);

  const std::string token =
      auth_.customer_tokens.issue("cus_01J0000000000000000000000A", clock_.wall_ms());
  EXPECT_EQ(status(kPupil, "/v1/customers/me/orders", {{"Authorization", "Bearer " + token}}), 200);
  EXPECT_EQ(status(kPupil, "/admin/v1/orders", {{"Authorization", operator_bearer()}}), 200);
  EXPECT_EQ(checkout_status(kPupil, wrong), 200);
}

TEST_F(RequestLimitsTest, OrderLinkRequestsHaveOwnLimitAndLinkIsValidCredential) {
  rate(api::Limit::kOrderLink).burst = rate(api::Limit::kFailedAuthentication).burst = 1;
  start();
  EXPECT_EQ(send(kPupil, "/v1/order-links", {}, "POST")->response().status, 200);
  EXPECT_EQ(send(kPupil, "/v1/order-links", {}, "POST")->response().status, 429);
  const std::string link =
      auth_.customer_tokens.issue_link({{"ord_01J0000000000000000000000A"}}, clock_.wall_ms());
  for (int i = 0; i < 2; ++i)
    EXPECT_EQ(status(kPupil, "/v1/customers/me/orders", {{"Authorization", "Bearer " + link}}),
              200);
}

TEST_F(RequestLimitsTest, RequestBeyondConcurrencyWaitsForItsClientOnly) {
  limits_.client_concurrency = 1;
  start();
  hold_ = true;
  send(kPupil, "/v1/books");
  send(kPupil, "/v1/books")->disconnect_client();
  const auto waiting = send(kPupil, "/v1/books"), late = send(kPupil, "/v1/books");
  EXPECT_EQ(held_.size(), 1u);
  take_held()->respond({.status = 200});
  ASSERT_EQ(held_.size(), 1u);
  EXPECT_EQ(&held_.front()->request(), &waiting->request());
  send(kOtherPupil, "/v1/books");
  send(kPupil, "/v1/checkout", {}, "POST");
  EXPECT_EQ(held_.size(), 3u);

  clock_.advance(2'001);
  take_held()->respond({.status = 200});
  EXPECT_EQ(code(late->response()), "rate_limited");
}

TEST_F(RequestLimitsTest, RequestBeyondClientQueueGets429) {
  limits_.client_concurrency = 1;
  start();
  hold_ = true;
  for (size_t i = 0; i <= RequestSlots::kQueuedPerClientMax; ++i)
    ASSERT_FALSE(send(kPupil, "/v1/books")->has_response()) << i;
  EXPECT_EQ(status(kPupil, "/v1/books"), 429);
}

TEST_F(RequestLimitsTest, StreamsAreLimitedPerOrderPerClientAndInTotal) {
  limits_.order_streams = 1;
  limits_.client_streams = 2;
  limits_.streams = 4;
  start();
  hold_ = true;
  EXPECT_TRUE(opens_stream(kPupil, 1));
  EXPECT_FALSE(opens_stream(kLoopbackClient, 1));
  EXPECT_FALSE(send(kPupil, order_path(2), {{"Prefer", "wait=30"}})->has_response());
  EXPECT_FALSE(opens_stream(kPupil, 3)) << "a long poll takes a stream slot";
  EXPECT_TRUE(opens_stream(kOtherPupil, 3));
  EXPECT_TRUE(opens_stream(kLoopbackClient, 4));
  EXPECT_FALSE(opens_stream(kLoopbackClient, 5));
  take_held();
  EXPECT_TRUE(opens_stream(kPupil, 1)) << "the end of a stream frees all its slots";
}

TEST_F(RequestLimitsTest, CustomerGetsAStreamAfterStrangersHaveFilledTheOrdersLimit) {
  limits_.order_streams = 1;
  start();
  hold_ = true;
  ASSERT_TRUE(opens_stream(kPupil, 1));
  ASSERT_FALSE(opens_stream(kOtherPupil, 1));
  const std::string token =
      auth_.customer_tokens.issue("cus_" + std::string(26, '1'), auth_.clock.wall_ms());
  EXPECT_FALSE(send(kOtherPupil, order_path(1) + "/events", {{"Authorization", "Bearer " + token}})
                   ->has_response());
}

TEST_F(RequestLimitsTest, LongPollWithoutSlotIsServedWithoutWaiting) {
  limits_.order_streams = 1;
  start();
  hold_ = true;
  for (const char* client : {kPupil, kOtherPupil})
    send(client, order_path(1), {{"Prefer", "wait=30"}});
  ASSERT_EQ(held_.size(), 2u);
  EXPECT_EQ(api::preferred_wait_ms(held_[0]->request().headers), 30'000);
  EXPECT_EQ(api::preferred_wait_ms(held_[1]->request().headers), std::nullopt);
}

TEST_F(RequestLimitsTest, LastConnectionsAreReservedForOperatorsAndProbes) {
  limits_.connections = 16;
  start();
  hold_ = true;
  for (int i = 0; i < 14; ++i) ASSERT_FALSE(send(kLoopbackClient, "/v1/books")->has_response());
  hold_ = false;
  EXPECT_EQ(status(kPupil, "/v1/books"), 503);
  EXPECT_EQ(status(kPupil, "/openapi.json"), 200);
  EXPECT_EQ(status(kPupil, "/healthz"), 200);
  EXPECT_EQ(status(kPupil, order_path(1) + "/events", {{"Authorization", operator_bearer()}}), 200);
}

// Each pupil types a title, loads a page of covers, orders and follows the order, all at once.
TEST_F(RequestLimitsTest, DefaultsAdmitThirtyPupilsBehindOneAddress) {
  start();
  for (int pupil = 0; pupil < 30; ++pupil) {
    for (int letter = 0; letter < 23; ++letter) ASSERT_EQ(status(kPupil, "/v1/books"), 200);
    for (int cover = 0; cover < 72; ++cover) ASSERT_EQ(status(kPupil, "/v1/covers/c"), 200);
    for (int attempt = 0; attempt < 2; ++attempt) ASSERT_EQ(checkout_status(kPupil), 200);
    hold_ = true;
    ASSERT_TRUE(opens_stream(kPupil, pupil));
    hold_ = false;
  }
}

TEST_F(RequestLimitsTest, MemoryStaysUnder20MBWithAMillionAddresses) {
  using Mallctl = int (*)(const char*, void*, size_t*, void*, size_t);
  const auto mallctl = reinterpret_cast<Mallctl>(dlsym(RTLD_DEFAULT, "mallctl"));
  if (mallctl == nullptr) GTEST_SKIP() << "sanitizer and conda builds do not link jemalloc";
  const auto heap_bytes = [mallctl] {
    int64_t allocated = 0, freed = 0;
    size_t size = sizeof allocated;
    mallctl("thread.allocated", &allocated, &size, nullptr, 0);
    mallctl("thread.deallocated", &freed, &size, nullptr, 0);
    return allocated - freed;
  };
  const int64_t before_bytes = heap_bytes();
  start();
  const http::Handler& handler = *router_.match("POST", "/v1/checkout").handler;
  for (int i = 0; i < 1'000'000; ++i) {
    const std::string client = absl::StrCat("10.", i >> 16, ".", (i >> 8) & 255, ".", i & 255);
    const auto exchange = std::make_shared<FakeExchange>(http::Request{.remote_address = client});
    handler(exchange);
    ASSERT_EQ(exchange->response().status, 200) << client;
  }
  const int64_t used_bytes = heap_bytes() - before_bytes;
  std::printf("the limiter uses %.1f MB\n", static_cast<double>(used_bytes) / 1e6);
  EXPECT_GT(used_bytes, 1'000'000) << "the measurement should include the tables";
  EXPECT_LT(used_bytes, 20'000'000);
}

}  // namespace
}  // namespace bookstore::orchestrator
