#include "http/server.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/resource.h>

#include <latch>
#include <list>
#include <thread>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "http/client.h"
#include "http/problem.h"
#include "tests/fakes/http/server_fixture.h"
#include "tests/fakes/telemetry/captured_log.h"
#include "tests/fakes/telemetry/captured_spans.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::http {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

TEST_F(ServerTest, ResponseHasSecurityHeaders) {
  start();
  const Response response = get("/hello?x=1");
  EXPECT_EQ(response.status, 200);
  EXPECT_EQ(response.body, "hello");
  EXPECT_EQ(response.headers.get("X-Content-Type-Options"), "nosniff");
  EXPECT_EQ(response.headers.get("Cache-Control"), "no-store");
  EXPECT_TRUE(response.headers.has("Date"));
}

TEST_F(ServerTest, KeepAliveConnectionServesManyRequests) {
  start();
  Client client("127.0.0.1", port_, clock_);
  for (int i = 0; i < 50; ++i) {
    const std::string body(static_cast<size_t>(i) * 100, 'x');
    const auto response = client.request("POST", "/echo/a%20b", {}, body, test_deadline());
    ASSERT_TRUE(response.ok()) << base::describe(response.status());
    EXPECT_EQ(response->body, "a b:" + body);
  }
}

TEST_F(ServerTest, PipelinedResponsesKeepRequestOrder) {
  start();
  RawConnection connection(port_);
  connection.send(
      "GET /later HTTP/1.1\r\nHost: x\r\n\r\n"
      "POST /echo/second HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\nabc"
      "GET /hello HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
  const auto first = pending_exchanges_.take();
  ASSERT_NE(first, nullptr);
  std::thread([first] { first->respond(text_response(200, "first")); }).join();
  const std::string text = connection.read();
  const size_t one = text.find("first"), two = text.find("second:abc"), three = text.find("hello");
  ASSERT_NE(three, std::string::npos) << text;
  EXPECT_LT(one, two);
  EXPECT_LT(two, three);
}

TEST_F(ServerTest, BusyConnectionDoesNotDelayTheBacklog) {
  std::latch blocked(1), resume(1);
  int served = 0;
  router_.add("GET", "/count", [&](const std::shared_ptr<Exchange>& exchange) {
    if (++served == 1) {
      blocked.count_down();
      resume.wait();
    }
    exchange->respond(text_response(200, std::to_string(served)));
  });
  start();
  std::string pipelined;
  for (int i = 0; i < 100; ++i) pipelined += "GET /count HTTP/1.1\r\nHost: x\r\n\r\n";
  RawConnection busy(port_);
  busy.send(pipelined);
  blocked.wait();
  std::list<RawConnection> backlog;
  for (int i = 0; i < 100; ++i) backlog.emplace_back(port_);
  backlog.back().send("GET /count HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
  resume.count_down();
  const std::string response = backlog.back().read();
  server_.reset();  // The handler uses local variables.
  EXPECT_LT(std::stoi(response.substr(response.rfind('\n'))), 12);
}

TEST_F(ServerTest, HeadReturnsGetHeadersWithoutBody) {
  start();
  const std::string text =
      exchange_raw("HEAD /hello HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
  EXPECT_THAT(text, StartsWith("HTTP/1.1 200 OK\r\n"));
  EXPECT_THAT(text, HasSubstr("Content-Length: 5\r\n"));
  EXPECT_THAT(text, ::testing::EndsWith("\r\n\r\n"));
}

TEST_F(ServerTest, UnsupportedMethodAndOptionsReturnAllowHeader) {
  start();
  const Response rejected = get("/hello", "DELETE");
  EXPECT_EQ(rejected.status, 405);
  EXPECT_EQ(rejected.headers.get("Allow"), "GET, HEAD, OPTIONS");
  EXPECT_THAT(rejected.body, HasSubstr("\"code\":\"method_not_allowed\""));
  const Response options = get("/echo/x", "OPTIONS");
  EXPECT_EQ(options.status, 204);
  EXPECT_EQ(options.headers.get("Allow"), "OPTIONS, POST");
  EXPECT_FALSE(options.headers.has("Content-Length"));
}

TEST_F(ServerTest, UnknownPathReturns404Problem) {
  start();
  const Response response = get("/nothing");
  EXPECT_EQ(response.status, 404);
  EXPECT_EQ(response.headers.get("Content-Type"), "application/problem+json");
  EXPECT_THAT(response.body, HasSubstr("trace_id"));
}

TEST_F(ServerTest, MalformedRequestReturns400Problem) {
  start();
  for (const char* bytes :
       {"GARBAGE\r\n\r\n", "GET /hello\r\n\r\n", "GET /hello HTTP/3.0\r\nHost: x\r\n\r\n",
        "GET /hello HTTP/1.1\r\n\r\n", "GET /hello HTTP/1.1\r\nHost: x\r\nHost: y\r\n\r\n",
        "GET hello HTTP/1.1\r\nHost: x\r\n\r\n", "GET /hello?%zz HTTP/1.1\r\nHost: x\r\n\r\n",
        "GET /%zz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n",
        "GET /hello HTTP/1.1\r\nHost: x\r\nBad Header\r\n\r\n",
        "POST /echo/x HTTP/1.1\r\nHost: x\r\nContent-Length: -1\r\n\r\n",
        "POST /echo/x HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nab",
        ("POST /echo/x HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\nTransfer-Encoding: chunked\r\n"
         "\r\n0\r\n\r\n"),
        "POST /echo/x HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n\r\n"}) {
    const std::string text = exchange_raw(bytes);
    EXPECT_THAT(text, StartsWith("HTTP/1.1 400 Bad Request\r\n")) << bytes;
    EXPECT_THAT(text, HasSubstr("\"code\":\"malformed_request\"")) << bytes;
  }
}

TEST_F(ServerTest, TruncatedRequestReturns400AndEmptyConnectionIsClosed) {
  start();
  RawConnection truncated(port_);
  truncated.send("POST /echo/x HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\nabc");
  truncated.finish_sending();
  EXPECT_THAT(truncated.read(), StartsWith("HTTP/1.1 400"));
  RawConnection empty_connection(port_);
  empty_connection.finish_sending();
  EXPECT_EQ(empty_connection.read(), "");
}

TEST_F(ServerTest, BodyLimitAppliesToPlainAndChunkedBodies) {
  config_.max_body_bytes = 1'000;
  start();
  Client client("127.0.0.1", port_, clock_);
  auto response = client.request("POST", "/echo/x", {}, std::string(1'000, 'x'), test_deadline());
  EXPECT_EQ(response->status, 200);
  response = client.request("POST", "/echo/x", {}, std::string(1'001, 'x'), test_deadline());
  EXPECT_EQ(response->status, 413);
  const std::string chunk = "1f4\r\n" + std::string(500, 'x') + "\r\n";
  const std::string text =
      exchange_raw("POST /echo/x HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n" +
                   chunk + chunk + chunk + "0\r\n\r\n");
  EXPECT_THAT(text, StartsWith("HTTP/1.1 413 Content Too Large\r\n"));
}

TEST_F(ServerTest, OversizedHeaderReturns431) {
  start();
  const std::string text =
      exchange_raw("GET /hello HTTP/1.1\r\nHost: x\r\nX: " + std::string(33'000, 'a') + "\r\n\r\n");
  EXPECT_THAT(text, StartsWith("HTTP/1.1 431"));
}

TEST_F(ServerTest, LargeCookiesAreAccepted) {
  start();
  Client client("127.0.0.1", port_, clock_);
  const Headers cookies = {{"Cookie", "a=" + std::string(30'000, 'x')}};
  EXPECT_EQ(client.request("GET", "/hello", cookies, "", test_deadline())->status, 200);
}

TEST_F(ServerTest, SlowHeaderReturns408) {
  config_.request_timeout_ms = 50;
  start();
  RawConnection connection(port_);
  connection.send("GET /hello HTTP/1.1\r\nHos");
  EXPECT_THAT(connection.read(), StartsWith("HTTP/1.1 408 Request Timeout\r\n"));
}

TEST_F(ServerTest, IdleConnectionIsClosed) {
  config_.idle_timeout_ms = 50;
  start();
  RawConnection connection(port_);
  connection.send("GET /hello HTTP/1.1\r\nHost: x\r\n\r\n");
  EXPECT_THAT(connection.read(), ::testing::EndsWith("hello"));
}

TEST_F(ServerTest, ConnectionWithoutRequestIsClosed) {
  config_.request_timeout_ms = 50;
  start();
  RawConnection connection(port_);
  EXPECT_EQ(connection.read(), "");
}

TEST_F(ServerTest, SlowBodyReturns408) {
  config_.request_timeout_ms = 50;
  start();
  RawConnection connection(port_);
  connection.send("POST /echo/x HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\nabc");
  EXPECT_THAT(connection.read(), StartsWith("HTTP/1.1 408 Request Timeout\r\n"));
}

TEST_F(ServerTest, StalledReaderIsDisconnected) {
  config_.write_timeout_ms = 50;
  const std::string large(64 << 20, 'x');
  router_.add("GET", "/large", [&large](const std::shared_ptr<Exchange>& exchange) {
    exchange->respond(text_response(200, large));
  });
  start();
  RawConnection connection(port_);
  connection.send("GET /large HTTP/1.1\r\nHost: x\r\n\r\n");
  while (metrics_.render().find("route=\"/large\",status=\"200\"} 1") == std::string::npos) {
    std::this_thread::yield();
  }
  RawConnection other(port_);  // The server keeps serving other clients.
  other.send("GET /hello HTTP/1.1\r\nHost: x\r\n\r\n");
  EXPECT_THAT(other.read("hello"), HasSubstr("200 OK"));
  server_->shutdown(test_deadline());  // Returns once the last connection is closed.
  EXPECT_LT(connection.read().size(), large.size());
}

TEST_F(ServerTest, HandlerTimeoutReturns503AndDiscardsLateResponse) {
  const telemetry::CapturedLog log;
  config_.handler_timeout_ms = 50;
  start();
  RawConnection connection(port_);
  connection.send("GET /later HTTP/1.1\r\nHost: x\r\n\r\n");
  const auto late = pending_exchanges_.take();
  EXPECT_THAT(connection.read("\"retryable\":true}"), HasSubstr("\"code\":\"timeout\""));
  late->respond(text_response(200, "too late"));
  connection.send("GET /hello HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
  const std::string text = connection.read();
  EXPECT_THAT(text, HasSubstr("hello"));
  EXPECT_THAT(text, Not(HasSubstr("too late")));
  EXPECT_THAT(log.lines_of("handler_timed_out"), ElementsAre(HasSubstr("route=/later ms=")));
}

TEST_F(ServerTest, DroppedExchangeAndHandlerExceptionReturn500) {
  start();
  EXPECT_EQ(get("/dropped").status, 500);
  EXPECT_EQ(get("/throws").status, 500);
}

TEST_F(ServerTest, ExpectHeaderGets100Continue) {
  start();
  RawConnection connection(port_);
  connection.send(
      "POST /echo/x HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\nExpect: 100-continue\r\n"
      "Connection: close\r\n\r\n");
  EXPECT_THAT(connection.read("100 Continue\r\n\r\n"), StartsWith("HTTP/1.1 100 Continue"));
  connection.send("abc");
  EXPECT_THAT(connection.read(), HasSubstr("x:abc"));
}

TEST_F(ServerTest, HalfClosedClientReceivesResponse) {
  start();
  RawConnection connection(port_);
  connection.send("GET /later HTTP/1.1\r\nHost: x\r\n\r\n");
  connection.finish_sending();
  const auto exchange = pending_exchanges_.take();
  ASSERT_NE(exchange, nullptr);
  exchange->respond(text_response(200, "delayed"));
  EXPECT_THAT(connection.read(), HasSubstr("delayed"));
}

TEST_F(ServerTest, DisconnectIsDetectedWhileHandlerRuns) {
  start();
  RawConnection connection(port_);
  connection.send("GET /later HTTP/1.1\r\nHost: x\r\n\r\n");
  const auto exchange = pending_exchanges_.take();
  ASSERT_NE(exchange, nullptr);
  std::mutex mutex;
  std::condition_variable changed;
  bool noticed = false;
  exchange->on_close([&] {
    const std::lock_guard lock(mutex);
    noticed = true;
    changed.notify_all();
  });
  connection.reset();
  std::unique_lock lock(mutex);
  EXPECT_TRUE(
      changed.wait_for(lock, std::chrono::milliseconds(kTestTimeoutMs), [&] { return noticed; }));
  EXPECT_TRUE(exchange->closed());
}

TEST_F(ServerTest, ConnectionAboveLimitGets503) {
  const telemetry::CapturedLog log;
  config_.max_connections = 1;
  start();
  RawConnection first(port_);
  first.send("GET /later HTTP/1.1\r\nHost: x\r\n\r\n");
  const auto busy = pending_exchanges_.take();
  ASSERT_NE(busy, nullptr);
  RawConnection second(port_);
  EXPECT_THAT(second.read(), HasSubstr("\"code\":\"overloaded\""));
  busy->respond(text_response(200, "still served"));
  EXPECT_THAT(first.read("still served"), HasSubstr("200 OK"));
  EXPECT_THAT(log.lines_of("connection_limit_reached"),
              ElementsAre("connection_limit_reached listen=127.0.0.1:0 open=1"));
}

TEST_F(ServerTest, DescriptorExhaustionIsLoggedAndAcceptResumes) {
  const telemetry::CapturedLog log;
  start();
  rlimit original_limit{};
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &original_limit), 0);
  const int next = dup(STDERR_FILENO);  // The descriptor that the client socket will get.
  close(next);
  const rlimit one_more{static_cast<rlim_t>(next) + 1, original_limit.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &one_more), 0);
  RawConnection connection(port_);
  connection.send("GET /hello HTTP/1.1\r\nHost: x\r\n\r\n");
  const auto deadline = base::Deadline::after(clock_, 20'000);
  while (log.lines_of("accept_failed").empty() && !deadline.passed(clock_))
    std::this_thread::yield();
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &original_limit), 0);
  EXPECT_THAT(log.lines_of("accept_failed"), ElementsAre(HasSubstr("error=\"Too many open")));
  EXPECT_THAT(connection.read("hello"), HasSubstr("200 OK"));
}

TEST_F(ServerTest, LongestIdleConnectionIsEvictedAtLimit) {
  config_.max_connections = 2;
  start();
  RawConnection oldest(port_), newer(port_);
  oldest.send("GET /hello HTTP/1.1\r\nHost: x\r\n\r\n");
  oldest.read("hello");
  newer.send("GET /later HTTP/1.1\r\nHost: x\r\n\r\n");
  const auto busy = pending_exchanges_.take();
  ASSERT_NE(busy, nullptr);
  RawConnection third(port_);
  third.send("GET /hello HTTP/1.1\r\nHost: x\r\n\r\n");
  EXPECT_THAT(third.read("hello"), HasSubstr("200 OK"));
  EXPECT_EQ(oldest.read(), "");
  busy->respond(text_response(200, "delayed"));
  EXPECT_THAT(newer.read("delayed"), HasSubstr("200 OK"));
}

TEST_F(ServerTest, UnfinishedRequestIsEvictedBeforeNewerConnection) {
  config_.max_connections = 2;
  start();
  RawConnection slow(port_);
  slow.send(
      "POST /echo/x HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 9\r\n\r\n");
  slow.read("100 Continue\r\n\r\n");
  RawConnection honest(port_), newest(port_);
  EXPECT_EQ(slow.read(), "");
  honest.send("GET /hello HTTP/1.1\r\nHost: x\r\n\r\n");
  EXPECT_THAT(honest.read("hello"), HasSubstr("200 OK"));
}

TEST_F(ServerTest, SlowReaderIsEvictedAtLimit) {
  router_.add("GET", "/large", [](const std::shared_ptr<Exchange>& exchange) {
    exchange->respond(text_response(200, std::string(32 << 20, 'x')));
  });
  config_.max_connections = 1;
  start();
  RawConnection slow(port_);
  slow.send("GET /large HTTP/1.1\r\nHost: x\r\n\r\n");
  slow.read("200 OK");
  EXPECT_EQ(get("/hello").status, 200);
}

TEST_F(ServerTest, PeerAtItsLimitLosesOnlyItsOwnConnections) {
  config_.max_connections_per_peer = 1;
  config_.trusted_proxies = *TrustedProxies::parse("127.0.0.1");
  start();
  RawConnection proxy(port_), proxy_again(port_), other(port_, "127.0.0.3");
  RawConnection idle(port_, "127.0.0.2"), busy(port_, "127.0.0.2");
  EXPECT_EQ(idle.read(), "");
  busy.send("GET /later HTTP/1.1\r\nHost: x\r\n\r\n");
  const auto exchange = pending_exchanges_.take();
  ASSERT_NE(exchange, nullptr);
  RawConnection refused(port_, "127.0.0.2");
  refused.send("GET /hello HTTP/1.1\r\nHost: x\r\n\r\n");
  EXPECT_EQ(refused.read(), "");
  for (RawConnection* connection : {&proxy, &proxy_again, &other}) {
    connection->send("GET /hello HTTP/1.1\r\nHost: x\r\n\r\n");
    EXPECT_THAT(connection->read("hello"), HasSubstr("200 OK"));
  }
  exchange->respond(text_response(200, "delayed"));
}

TEST_F(ServerTest, ConnectionIsClosedAfterMalformedRequest) {
  start();
  const std::string text = exchange_raw(
      "POST /echo/x HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\nTransfer-Encoding: chunked\r\n\r\n"
      "0\r\n\r\nGET /hello HTTP/1.1\r\nHost: x\r\n\r\n");
  EXPECT_THAT(text, StartsWith("HTTP/1.1 400"));
  EXPECT_THAT(text, HasSubstr("Connection: close"));
  EXPECT_THAT(text, Not(HasSubstr("200 OK")));
}

// RFC 9110, 12.5.1 allows this. Generated clients list only the JSON types of an operation.
TEST_F(ServerTest, AcceptHeaderWithoutTheMediaTypeIsDisregarded) {
  start();
  Client client("127.0.0.1", port_, clock_);
  const auto send_request = [&](const std::string& accept) {
    return client.request("GET", "/hello", {{"Accept", accept}}, "", test_deadline())->status;
  };
  EXPECT_EQ(send_request("text/plain, text/html"), 200);
  EXPECT_EQ(send_request("application/problem+json"), 200);
  EXPECT_EQ(send_request("text/plain;q=0, */*"), 200);
}

TEST_F(ServerTest, PropagatesOnlyValidTraceparent) {
  start();
  Client client("127.0.0.1", port_, clock_);
  const std::string trace = "4bf92f3577b34da6a3ce929d0e0e4736", span = "00f067aa0ba902b7";
  const auto send_request = [&](Headers headers) {
    return client.request("GET", "/hello", std::move(headers), "", test_deadline())->headers;
  };
  const Headers child = send_request({{"traceparent", "00-" + trace + "-" + span + "-01"}});
  EXPECT_THAT(std::string(child.get("traceparent")), HasSubstr(trace));
  EXPECT_THAT(std::string(child.get("traceparent")), Not(HasSubstr(span)));
  EXPECT_EQ(child.get("X-Request-Id"), trace);
  for (const std::string& bad :
       {absl::StrCat("00-", trace, "-", span), absl::StrCat("ff-", trace, "-", span, "-01"),
        "00-" + std::string(32, '0') + "-" + span + "-01", std::string("nonsense")}) {
    EXPECT_THAT(std::string(send_request({{"traceparent", bad}}).get("traceparent")),
                Not(HasSubstr(trace)));
  }
  const Headers twice = send_request({{"traceparent", "00-" + trace + "-" + span + "-01"},
                                      {"traceparent", "00-" + trace + "-" + span + "-01"}});
  EXPECT_THAT(std::string(twice.get("traceparent")), Not(HasSubstr(trace)));
}

TEST_F(ServerTest, SpanHasRouteButNeitherPathNorQuery) {
  const telemetry::CapturedSpans captured;
  start();
  Client client("127.0.0.1", port_, clock_);
  const auto response =
      client.request("POST", "/echo/private?q=private",
                     {{"traceparent", telemetry::kUnsampledParent}}, "", test_deadline());
  ASSERT_OK(response);
  const auto spans = captured.all();
  ASSERT_EQ(spans.size(), 1u);
  EXPECT_EQ(spans[0].traceparent, response->headers.get("traceparent"));
  EXPECT_EQ(spans[0].parent_span_id, telemetry::kTestSpanId);
  EXPECT_THAT(spans[0].name, StartsWith("POST /echo/{"));
  EXPECT_THAT(attributes_of(spans[0]), HasSubstr("http.response.status_code=200"));
  EXPECT_THAT(attributes_of(spans[0]), Not(HasSubstr("private")));
}

TEST_F(ServerTest, ClientCannotForceSampling) {
  const telemetry::CapturedSpans captured(/*sample_ratio=*/1e-12);
  start();
  Client client("127.0.0.1", port_, clock_);
  // A sampler that reads the trace id would select one of the two.
  for (const std::string& trace : {std::string(31, '0') + "1", std::string(32, 'f')}) {
    const auto response =
        client.request("GET", "/hello", {{"traceparent", "00-" + trace + "-00f067aa0ba902b7-01"}},
                       "", test_deadline());
    ASSERT_OK(response);
    EXPECT_THAT(std::string(response->headers.get("traceparent")), testing::EndsWith("-00"));
  }
  EXPECT_TRUE(captured.all().empty());
}

TEST_F(ServerTest, EchoesOnlySafeRequestId) {
  start();
  Client client("127.0.0.1", port_, clock_);
  const auto send_request = [&](const std::string& id) {
    const auto response =
        client.request("GET", "/nothing", {{"X-Request-Id", id}}, "", test_deadline());
    return std::string(response->headers.get("X-Request-Id"));
  };
  EXPECT_EQ(send_request("order-42_a.b"), "order-42_a.b");
  EXPECT_EQ(send_request(std::string(128, 'a')), std::string(128, 'a'));
  for (const std::string& bad :
       {std::string(129, 'a'), std::string("a b"), std::string("a-4012888888881881"),
        std::string("a\"b"), std::string("<script>")}) {
    EXPECT_EQ(send_request(bad).size(), 32u) << bad;
  }
}

TEST_F(ServerTest, ShutdownFinishesInFlightRequestsAndRejectsNewConnections) {
  start();
  RawConnection idle(port_), busy(port_);
  busy.send("GET /later HTTP/1.1\r\nHost: x\r\n\r\n");
  const auto exchange = pending_exchanges_.take();
  ASSERT_NE(exchange, nullptr);
  std::thread stopper([&] { server_->shutdown(test_deadline()); });
  EXPECT_EQ(idle.read(), "");  // Draining closes idle connections immediately.
  EXPECT_FALSE(RawConnection(port_).connected());
  exchange->respond(text_response(200, "finished"));
  EXPECT_THAT(busy.read(), AllOf(HasSubstr("finished"), HasSubstr("Connection: close")));
  stopper.join();
}

TEST_F(ServerTest, DisabledKeepAliveClosesConnectionAfterResponseButAcceptsNewOnes) {
  start();
  server_->disable_keep_alive();
  RawConnection connection(port_);
  connection.send("GET /later HTTP/1.1\r\nHost: x\r\n\r\n");
  const auto exchange = pending_exchanges_.take();
  ASSERT_NE(exchange, nullptr);
  exchange->respond(text_response(200, "served"));
  EXPECT_THAT(connection.read(), AllOf(HasSubstr("served"), HasSubstr("Connection: close")));
  EXPECT_TRUE(RawConnection(port_).connected());
}

TEST_F(ServerTest, ShutdownClosesUnfinishedRequestsAtDeadline) {
  const telemetry::CapturedLog log;
  start();
  RawConnection busy(port_);
  busy.send("GET /later HTTP/1.1\r\nHost: x\r\n\r\n");
  const auto exchange = pending_exchanges_.take();
  ASSERT_NE(exchange, nullptr);
  server_->shutdown(base::Deadline::after(clock_, 20));
  EXPECT_EQ(busy.read(), "");
  EXPECT_TRUE(exchange->closed());
  EXPECT_THAT(log.lines_of("requests_aborted_at_shutdown"),
              ElementsAre("requests_aborted_at_shutdown listen=127.0.0.1:0 in_flight=1"));
  exchange->respond(text_response(200, "discarded"));
}

TEST_F(ServerTest, StartDistinguishesAddressInUseFromInvalidAddress) {
  start();
  Server::Config taken{.listen = "127.0.0.1:" + std::to_string(port_)};
  EXPECT_EQ(Server(taken, router_, clock_, random_).start().status().code(),
            absl::StatusCode::kAlreadyExists);
  EXPECT_EQ(Server({.listen = "nonsense"}, router_, clock_, random_).start().status().code(),
            absl::StatusCode::kInvalidArgument);
}

TEST_F(ServerTest, ResponsesAreCountedByRouteAndStatus) {
  start();
  get("/hello");
  get("/nothing");
  const std::string text = metrics_.render();
  EXPECT_THAT(text, HasSubstr("bookstore_http_requests_total{route=\"/hello\",status=\"200\"} 1"));
  EXPECT_THAT(text, HasSubstr("bookstore_http_requests_total{route=\"none\",status=\"404\"} 1"));
}

TEST_F(ServerTest, ClientReconnectsAfterIdleClose) {
  config_.idle_timeout_ms = 20;
  start();
  Client client("127.0.0.1", port_, clock_);
  for (int i = 0; i < 3; ++i) {
    const auto response = client.request("GET", "/hello", {}, "", test_deadline());
    ASSERT_TRUE(response.ok()) << base::describe(response.status());
    RawConnection idle(port_);
    idle.send("GET /hello HTTP/1.1\r\nHost: x\r\n\r\n");
    // Returns at the idle timeout, which has then also closed the client's connection.
    idle.read();
  }
}

TEST_F(ServerTest, ClientHonoursDeadline) {
  start();
  Client client("127.0.0.1", port_, clock_);
  const auto response = client.request("GET", "/later", {}, "", base::Deadline::after(clock_, 30));
  EXPECT_EQ(response.status().code(), absl::StatusCode::kDeadlineExceeded);
}

}  // namespace
}  // namespace bookstore::http
