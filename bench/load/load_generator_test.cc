#include "bench/load/load_generator.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>

#include <map>
#include <set>
#include <thread>

#include "bench/load/load_connection.h"
#include "http/server.h"
#include "json/json.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::bench {
namespace {

TEST(ConsumeResponse, WaitsForCompleteResponse) {
  const std::string whole =
      "HTTP/1.1 202 Accepted\r\ncontent-length: 30\r\n\r\n{\"id\":\"ord_01ABC\",\"lines\":[1]}";
  std::string bytes;
  for (size_t i = 0; i + 1 < whole.size(); ++i) {
    bytes += whole[i];
    const auto incomplete = consume_response(bytes);
    ASSERT_OK(incomplete);
    EXPECT_FALSE(incomplete->has_value()) << i;
  }
  bytes += whole.back();
  const auto response = consume_response(bytes);
  ASSERT_TRUE(response.ok() && response->has_value());
  EXPECT_EQ((*response)->status, 202);
  EXPECT_EQ((*response)->order_id, "ord_01ABC");
  EXPECT_FALSE((*response)->closing);
  EXPECT_EQ(bytes, "");
}

TEST(ConsumeResponse, ParsesProblemCode) {
  std::string bytes =
      "HTTP/1.1 503 Unavailable\r\nConnection: close\r\nContent-Length: 21\r\n\r\n"
      "{\"code\":\"overloaded\"}";
  const auto response = consume_response(bytes);
  ASSERT_TRUE(response.ok() && response->has_value());
  EXPECT_EQ((*response)->code, "overloaded");
  EXPECT_TRUE((*response)->closing);
}

TEST(ConsumeResponse, RejectsNonHttpData) {
  std::string bytes = "SSH-2.0-nobody\r\n\r\n";
  EXPECT_FALSE(consume_response(bytes).ok());
}

TEST(LoadConnection, ReturnsResponseThatArrivesWithEndOfStream) {
  const platform::Fd listener(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_in local{};
  local.sin_family = AF_INET;
  local.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t length = sizeof local;
  ASSERT_EQ(::bind(listener.get(), reinterpret_cast<sockaddr*>(&local), length), 0);
  ASSERT_EQ(::listen(listener.get(), 1), 0);
  ASSERT_EQ(::getsockname(listener.get(), reinterpret_cast<sockaddr*>(&local), &length), 0);
  auto connection = LoadConnection::open({"127.0.0.1", ntohs(local.sin_port)});
  ASSERT_OK(connection);
  {
    const platform::Fd server(::accept(listener.get(), nullptr, nullptr));
    const std::string wire = "HTTP/1.1 503 Unavailable\r\nContent-Length: 2\r\n\r\n{}";
    ASSERT_EQ(::send(server.get(), wire.data(), wire.size(), 0), std::ssize(wire));
  }
  pollfd hangup{connection->fd(), POLLRDHUP, 0};
  ASSERT_EQ(::poll(&hangup, 1, 10'000), 1);
  const auto response = connection->advance();
  ASSERT_TRUE(response.ok() && response->has_value()) << response.status();
  EXPECT_EQ((*response)->status, 503);
  EXPECT_TRUE((*response)->closing);
}

// Runs the load generator against a fake orchestrator whose handler each test provides.
class LoadGeneratorTest : public testing::Test {
 protected:
  using Handler = std::function<void(const std::shared_ptr<http::Exchange>&)>;

  void open(Handler handler) {
    router_.add("POST", "/v1/checkout", std::move(handler));
    server_ = std::make_unique<http::Server>(http::Server::Config{.listen = "127.0.0.1:0"}, router_,
                                             clock_, random_);
    const auto port = server_->start();
    ASSERT_OK(port);
    config_.orchestrators = {{"127.0.0.1", static_cast<uint16_t>(*port)}};
    config_.books = {{"a-book", {"EUR", 940}}};
  }
  static void accept(http::Exchange& exchange) {
    http::Response response{.status = 202};
    response.body = R"({"id":"ord_01J"})";
    exchange.respond(std::move(response));
  }
  std::map<size_t, OrderResult> run() {
    std::map<size_t, OrderResult> orders;
    LoadGenerator load(config_, clock_, random_);
    const absl::Status status = load.run(
        steady_us(), [&](size_t i, const OrderResult& order) { orders[i] = order; },
        [] { return true; });
    EXPECT_OK(status);
    return orders;
  }

  const base::SystemClock clock_;
  base::SystemRandom random_;
  http::Router router_;
  LoadConfig config_{.rate_per_s = 1'000, .duration_ms = 100};
  std::unique_ptr<http::Server> server_;
};

TEST_F(LoadGeneratorTest, EachOrderHasUniquePaymentMethodAndIdempotencyKey) {
  std::set<std::string> keys, methods;
  open([&](const std::shared_ptr<http::Exchange>& exchange) {
    keys.emplace(exchange->request().header("Idempotency-Key"));
    methods.insert(cli::text_at(json::parse(exchange->take_body()).value(), "/payment/method"));
    accept(*exchange);
  });
  const auto orders = run();
  EXPECT_EQ(orders.size(), 100u);
  EXPECT_EQ(keys.size(), 100u);
  EXPECT_EQ(methods.size(), 100u);
  for (const auto& [index, order] : orders) {
    EXPECT_EQ(order.status, 202);
    EXPECT_EQ(order.order_id, "ord_01J");
    EXPECT_EQ(order.scheduled_us - orders.at(0).scheduled_us, static_cast<int64_t>(index) * 1'000);
  }
}

TEST_F(LoadGeneratorTest, ClosedLoopStartsAnOrderOnlyAfterThePreviousResponse) {
  config_.clients = 1;
  config_.rate_per_s = 1'000'000;
  config_.duration_ms = 500;
  open([](const std::shared_ptr<http::Exchange>& exchange) { accept(*exchange); });
  const auto orders = run();
  ASSERT_FALSE(orders.empty());
  EXPECT_LT(orders.size(), config_.schedule().orders());
  for (size_t i = 1; i < orders.size(); ++i)
    ASSERT_GE(orders.at(i).scheduled_us, orders.at(i - 1).responded_us);
}

// Checks that there is no coordinated omission. The only connection stalls for 50 ms on the first
// order. Orders scheduled during the stall are sent after it, but their latency includes the rest
// of the stall.
TEST_F(LoadGeneratorTest, StallCountsAgainstEveryOrderScheduledDuringIt) {
  config_.connections_max = 1;
  int64_t stalled_until_us = 0;
  open([&](const std::shared_ptr<http::Exchange>& exchange) {
    if (stalled_until_us == 0) stalled_until_us = steady_us() + 50'000;
    while (steady_us() < stalled_until_us) std::this_thread::yield();
    accept(*exchange);
  });
  const auto orders = run();
  ASSERT_EQ(orders.size(), 100u);
  for (size_t i = 0; i < 50; ++i) {
    const OrderResult& order = orders.at(i);
    EXPECT_GE(order.responded_us, stalled_until_us) << i;
    EXPECT_GE(order.responded_us - order.scheduled_us, 50'000 - static_cast<int64_t>(i) * 1'000)
        << i;
  }
}

TEST_F(LoadGeneratorTest, StoppedServerYieldsStatusZero) {
  open([](const std::shared_ptr<http::Exchange>& exchange) { accept(*exchange); });
  server_->shutdown(base::Deadline::after(clock_, 1'000));
  for (const auto& [index, order] : run()) EXPECT_EQ(order.status, 0) << index;
}

TEST_F(LoadGeneratorTest, RetriesWithSameIdempotencyKey) {
  config_.retry_window_ms = 10'000;
  config_.rate_per_s = 10;  // Schedules a single order.
  std::vector<std::string> retried_codes;
  config_.on_retry = [&](const OrderResult& order) { retried_codes.push_back(order.code); };
  std::vector<std::string> keys;
  open([&](const std::shared_ptr<http::Exchange>& exchange) {
    keys.emplace_back(exchange->request().header("Idempotency-Key"));
    if (keys.size() > 2) return accept(*exchange);
    http::Response response{.status = keys.size() == 1 ? 503 : 429};
    response.body = keys.size() == 1 ? R"({"code":"no_leader"})" : R"({"code":"queue_full"})";
    exchange->respond(std::move(response));
  });
  const auto orders = run();
  ASSERT_EQ(orders.size(), 1u);
  EXPECT_EQ(orders.at(0).status, 202);
  EXPECT_EQ(orders.at(0).attempts, 3);
  EXPECT_EQ(retried_codes, (std::vector<std::string>{"no_leader", "queue_full"}));
  ASSERT_EQ(keys.size(), 3u);
  EXPECT_EQ(keys[0], keys[1]);
  EXPECT_EQ(keys[0], keys[2]);
}

}  // namespace
}  // namespace bookstore::bench
