#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <thread>

#include "tests/fakes/http/server_fixture.h"
#include "tests/fakes/telemetry/captured_log.h"

namespace bookstore::http {
namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

constexpr char kRequest[] = "GET /later HTTP/1.1\r\nHost: x\r\n\r\n";

class StreamTest : public ServerTest {
 protected:
  // Opens a stream and waits until `client` has received its headers.
  std::shared_ptr<Exchange> open(RawConnection& client) {
    client.send(kRequest);
    auto exchange = pending_exchanges_.take();
    if (exchange == nullptr) return nullptr;
    exchange->begin_stream({200, {{"Content-Type", "text/event-stream"}}, "retry: 1\n\n"});
    EXPECT_THAT(client.read("retry: 1\n\n"), StartsWith("HTTP/1.1 200 OK\r\n"));
    return exchange;
  }
  // Waits until the exchange is closed. Returns false on timeout.
  static bool wait_until_closed(Exchange& exchange) {
    const auto closed = std::make_shared<std::promise<void>>();
    exchange.on_close([closed] { closed->set_value(); });
    return closed->get_future().wait_for(std::chrono::milliseconds(kTestTimeoutMs)) ==
           std::future_status::ready;
  }
};

TEST_F(StreamTest, EventsArriveImmediatelyAndFinishClosesConnection) {
  start();
  RawConnection client(port_);
  client.send(kRequest);
  const auto exchange = pending_exchanges_.take();
  ASSERT_NE(exchange, nullptr);
  exchange->begin_stream({200, {{"Content-Type", "text/event-stream"}}, "data: 1\n\n"});
  const std::string head = client.read("data: 1\n\n");
  EXPECT_THAT(head, HasSubstr("Content-Type: text/event-stream\r\n"));
  EXPECT_THAT(head, HasSubstr("Connection: close\r\n"));
  EXPECT_THAT(head, HasSubstr("X-Request-Id: "));
  EXPECT_THAT(head, Not(HasSubstr("Content-Length")));
  std::thread([exchange] { exchange->send("data: 2\n\n"); }).join();
  EXPECT_EQ(client.read("\n\n"), "data: 2\n\n");
  exchange->send("data: 3\n\n");
  exchange->finish();
  exchange->send("data: 4\n\n");
  EXPECT_EQ(client.read(), "data: 3\n\n");
}

TEST_F(StreamTest, DroppedExchangeEndsStream) {
  start();
  RawConnection client(port_);
  auto exchange = open(client);
  ASSERT_NE(exchange, nullptr);
  exchange->send("data: last\n\n");
  exchange.reset();
  EXPECT_EQ(client.read(), "data: last\n\n");
}

TEST_F(StreamTest, HeadRequestReceivesNoEvents) {
  start();
  RawConnection client(port_);
  client.send("HEAD /later HTTP/1.1\r\nHost: x\r\n\r\n");
  const auto exchange = pending_exchanges_.take();
  ASSERT_NE(exchange, nullptr);
  exchange->begin_stream({200, {{"Content-Type", "text/event-stream"}}, "data: 1\n\n"});
  exchange->send("data: 2\n\n");
  EXPECT_THAT(client.read(), EndsWith("\r\n\r\n"));
}

TEST_F(StreamTest, HeartbeatsKeepIdleStreamOpenPastTimeouts) {
  config_.heartbeat_ms = 5;
  config_.handler_timeout_ms = config_.idle_timeout_ms = config_.request_timeout_ms = 20;
  start();
  RawConnection client(port_);
  const auto exchange = open(client);
  ASSERT_NE(exchange, nullptr);
  std::string heartbeats;
  while (heartbeats.size() < 30) {
    const std::string more = client.read(":\n\n");
    ASSERT_THAT(more, StartsWith(":\n\n"));
    heartbeats += more;
  }
  EXPECT_FALSE(exchange->closed());
}

TEST_F(StreamTest, DisconnectIsDetectedWithoutWrite) {
  start();
  for (const bool graceful : {true, false}) {
    auto client = std::make_unique<RawConnection>(port_);
    const auto exchange = open(*client);
    ASSERT_NE(exchange, nullptr);
    if (!graceful) client->reset();
    client.reset();
    EXPECT_TRUE(wait_until_closed(*exchange)) << graceful;
  }
  EXPECT_THAT(metrics_.render(), HasSubstr("bookstore_http_streams 0"));
}

TEST_F(StreamTest, DisconnectBeforeResponseIsNotLoggedAsError) {
  const telemetry::CapturedLog log;
  start();
  auto client = std::make_unique<RawConnection>(port_);
  client->send(kRequest);
  auto exchange = pending_exchanges_.take();
  ASSERT_NE(exchange, nullptr);
  client->reset();
  EXPECT_TRUE(wait_until_closed(*exchange));
  exchange.reset();
  EXPECT_THAT(log.lines_of("exchange_dropped"), testing::IsEmpty());
}

TEST_F(StreamTest, ClientInputIsDiscardedUpToLimit) {
  start();
  RawConnection client(port_);
  const auto exchange = open(client);
  ASSERT_NE(exchange, nullptr);
  client.send("GET /hello HTTP/1.1\r\nHost: x\r\n\r\n");
  exchange->send("data: 1\n\n");
  EXPECT_EQ(client.read("\n\n"), "data: 1\n\n");
  client.send(std::string(100'000, 'x'));
  EXPECT_TRUE(wait_until_closed(*exchange));
}

TEST_F(StreamTest, StalledReaderIsDisconnectedAtQueueLimit) {
  config_.max_stream_queue_bytes = 100'000;
  start();
  RawConnection client(port_);
  const auto exchange = open(client);
  ASSERT_NE(exchange, nullptr);
  // Send more than the kernel's socket buffers can hold.
  for (int i = 0; i < 2'000 && !exchange->closed(); ++i) exchange->send(std::string(50'000, 'x'));
  EXPECT_TRUE(wait_until_closed(*exchange));
}

TEST_F(StreamTest, StreamLimitLeavesRoomForOrdinaryRequests) {
  config_.max_connections = 4;
  config_.max_streams = 2;
  start();
  RawConnection first(port_), second(port_), third(port_);
  const auto one = open(first), two = open(second);
  ASSERT_TRUE(one != nullptr && two != nullptr);
  third.send(kRequest);
  const auto rejected = pending_exchanges_.take();
  ASSERT_NE(rejected, nullptr);
  rejected->begin_stream({200, {{"Content-Type", "text/event-stream"}}, ""});
  EXPECT_THAT(third.read("}"), AllOf(HasSubstr("503"), HasSubstr("\"code\":\"overloaded\"")));
  EXPECT_TRUE(wait_until_closed(*rejected));
  EXPECT_EQ(get("/hello").status, 200);

  one->finish();
  first.read();
  EXPECT_NE(open(third), nullptr)
      << "a retry on the same connection must succeed once a slot is free";
}

TEST_F(StreamTest, ShutdownFlushesQueueAndEndsStream) {
  start();
  RawConnection client(port_);
  const auto exchange = open(client);
  ASSERT_NE(exchange, nullptr);
  exchange->send("data: goodbye\n\n");
  std::thread stopper([&] { server_->shutdown(test_deadline()); });
  EXPECT_EQ(client.read(), "data: goodbye\n\n");
  client.finish_sending();
  stopper.join();
  EXPECT_TRUE(exchange->closed());
}

}  // namespace
}  // namespace bookstore::http
