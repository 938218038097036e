// Tests Client and Server over loopback sockets with healthy, slow, overloaded, stopped and
// restarted peers, including the vector clocks that they exchange.
#include <gmock/gmock.h>
#include <grpcpp/create_channel.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/security/credentials.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <future>
#include <latch>

#include "contracts/methods.h"
#include "rpc/call_context.h"
#include "rpc/client.h"
#include "rpc/server.h"
#include "rpc/tsan_annotations.h"
#include "telemetry/trace.h"
#include "tests/fakes/telemetry/captured_log.h"
#include "tests/fakes/telemetry/captured_spans.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::rpc {
namespace {

namespace verification = contracts::verification;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::MatchesRegex;

class RpcTest : public ::testing::Test {
 protected:
  using CheckHandler = std::function<absl::StatusOr<verification::CheckReply>(ServerCall&)>;

  void serve(CheckHandler check, const Server::Config& config = {.listen = "127.0.0.1:0"}) {
    server_ = std::make_unique<Server>(config, clock_, &registry_);
    server_->handle(verification::kInit, [](ServerCall&, const verification::InitRequest&) {
      return absl::StatusOr<verification::InitReply>(verification::InitReply());
    });
    server_->handle(
        verification::kCheckCard,
        [check = std::move(check)](ServerCall& call, const verification::CheckCardRequest&) {
          return check(call);
        });
    const auto port = server_->start();
    ASSERT_OK(port);
    port_ = *port;
    connect("127.0.0.1:" + std::to_string(port_));
  }
  void connect(const std::string& address) {
    client_ = std::make_unique<Client>(Client::Config{.peer = "fraud", .addresses = {address}},
                                       clock_, random_);
  }
  CallOptions within(base::DurationMs duration_ms) {
    return {.deadline = base::Deadline::after(clock_, duration_ms)};
  }
  CallOptions options_for_order(const std::string& order_id, checkers::Epoch epoch = {1, 0}) {
    CallOptions options = within(5'000);
    options.order = {order_id, epoch, recorder_};
    return options;
  }
  verification::InitRequest issued_now() {
    verification::InitRequest request;
    request.set_issued_at_ms(clock_.wall_ms());
    return request;
  }
  static absl::StatusOr<verification::CheckReply> checked_card() {
    verification::CheckReply reply;
    reply.set_card_brand("visa");
    return reply;
  }

  // Destroys the server, which waits for its handlers. Declare it after the variables they capture.
  struct ServerStopper {
    std::unique_ptr<Server>& server;
    ~ServerStopper() { server.reset(); }
  };

  base::SystemClock clock_;
  base::SystemRandom random_;
  checkers::OrderRegistry registry_{{.host = "fraud"}, clock_};
  std::shared_ptr<causality::Recorder> recorder_ =
      std::make_shared<causality::Recorder>("orchestrator-1");
  std::unique_ptr<Server> server_;
  std::unique_ptr<Client> client_;
  int port_ = 0;
};

TEST_F(RpcTest, CallReturnsReplyAndExchangesClocks) {
  serve([](ServerCall& call) {
    call.order().recorder->local("check 0.25");
    return checked_card();
  });
  const auto begun =
      client_->call_and_wait(verification::kInit, issued_now(), options_for_order("ord_1"));
  ASSERT_OK(begun);
  const auto reply =
      client_->call_and_wait(verification::kCheckCard, {}, options_for_order("ord_1"));
  ASSERT_OK(reply);
  EXPECT_EQ(reply->card_brand(), "visa");
  // The client has two sends and two receives. The server has two of each plus the check event.
  EXPECT_EQ(recorder_->clock().to_json(), R"({"fraud":5, "orchestrator-1":4})");
  EXPECT_EQ(recorder_->events().back().text, "recv CheckCard reply (fraud)");
}

TEST_F(RpcTest, OnlySampledCallHasSpansAndTheyOmitTheErrorMessage) {
  const telemetry::CapturedSpans captured;
  const telemetry::CapturedLog log;
  serve([](ServerCall&) -> absl::StatusOr<verification::CheckReply> {
    telemetry::log(telemetry::Level::kError, "handled");
    return absl::NotFoundError("private");
  });
  for (const char* parent : {"", telemetry::kUnsampledParent, telemetry::kSampledParent}) {
    CallOptions options = within(5'000);
    options.traceparent = parent;
    EXPECT_TRUE(
        absl::IsNotFound(client_->call_and_wait(verification::kCheckCard, {}, options).status()));
  }
  const auto spans = captured.all();
  ASSERT_EQ(spans.size(), 2u);
  const telemetry::SpanData &served = spans[0], &called = spans[1];
  EXPECT_EQ(called.parent_span_id, telemetry::kTestSpanId);
  EXPECT_EQ(served.parent_span_id, telemetry::span_id(called.traceparent));
  EXPECT_EQ(served.name, std::string(verification::kCheckCard.service) + "/CheckCard");
  EXPECT_EQ(attributes_of(served),
            "rpc.system.name=grpc rpc.method=" + called.name + " rpc.status_code=NOT_FOUND");
  EXPECT_TRUE(called.failed);
  const std::string traced = std::string("handled trace_id=") + telemetry::kTestTraceId;
  EXPECT_THAT(log.lines_of("handled"), ElementsAre("handled", traced, traced));
}

TEST_F(RpcTest, ServerRejectsCallForUninitialisedOrder) {
  serve([](ServerCall&) {
    ADD_FAILURE() << "the handler must not run";
    return checked_card();
  });
  const auto reply =
      client_->call_and_wait(verification::kCheckCard, {}, options_for_order("ord_1"));
  EXPECT_EQ(reply.status().code(), absl::StatusCode::kFailedPrecondition);
  EXPECT_EQ(recorder_->events().back().text, "CheckCard failed FAILED_PRECONDITION (fraud)");
}

TEST_F(RpcTest, ErrorDetailReachesClient) {
  serve([](ServerCall&) -> absl::StatusOr<verification::CheckReply> {
    return make_error(absl::StatusCode::kUnavailable, "warming_up", "not yet", true, 250);
  });
  const auto reply = client_->call_and_wait(verification::kCheckCard, {}, within(5'000));
  const auto error_detail = error_detail_of(reply.status());
  ASSERT_TRUE(error_detail) << reply.status();
  EXPECT_EQ(error_detail->code, "warming_up");
  EXPECT_EQ(error_detail->retry_after_ms, 250);
}

TEST_F(RpcTest, CancellationReachesHandlerAndEndsCall) {
  std::latch entered(1), left(1);
  const ServerStopper server_stopper{server_};
  serve([&](ServerCall& call) {
    entered.count_down();
    const auto deadline = base::Deadline::after(clock_, 5'000);
    while (!call.cancelled() && !deadline.passed(clock_)) std::this_thread::yield();
    EXPECT_TRUE(call.cancelled());
    left.count_down();
    return checked_card();
  });
  std::promise<absl::Status> ended;
  const auto call = client_->call(verification::kCheckCard, {}, within(10'000),
                                  [&](const auto& reply) { ended.set_value(reply.status()); });
  entered.wait();
  call->cancel();
  EXPECT_EQ(ended.get_future().get().code(), absl::StatusCode::kCancelled);
  left.wait();
  EXPECT_EQ(client_->breakers().front().snapshot.state, resilience::CircuitBreaker::State::kClosed);
  EXPECT_EQ(client_->counters().failures, 0u) << "a local cancellation is not a peer failure";
  server_->shutdown(base::Deadline::after(clock_, 5'000));  // Waits until the call is counted.
  telemetry::Registry metrics;
  server_->export_metrics(metrics);
  EXPECT_THAT(metrics.render(),
              ::testing::HasSubstr("served_cancelled_total{method=\"CheckCard\"} 1"));
}

TEST_F(RpcTest, DeadlineEndsCallWithBlockedHandler) {
  std::latch release(1);
  const ServerStopper server_stopper{server_};
  serve([&](ServerCall&) {
    release.wait();
    return checked_card();
  });
  const auto reply = client_->call_and_wait(verification::kCheckCard, {}, within(50));
  EXPECT_EQ(reply.status().code(), absl::StatusCode::kDeadlineExceeded);
  release.count_down();
}

TEST_F(RpcTest, TimeoutWithNearlyExpiredDeadlineIsNotPeerFailure) {
  std::latch release(1);
  const ServerStopper server_stopper{server_};
  serve([&](ServerCall&) {
    release.wait();
    return checked_card();
  });
  const auto failures_after = [&](base::DurationMs remaining_ms) {
    EXPECT_FALSE(client_->call_and_wait(verification::kCheckCard, {}, within(remaining_ms)).ok());
    return client_->breakers().at(0).snapshot.failures;
  };
  EXPECT_EQ(failures_after(30), 0u);
  EXPECT_EQ(failures_after(300), 1u);
  release.count_down();
}

TEST_F(RpcTest, CancelledAndTimedOutCallsAreRecordedOnBothSides) {
  std::latch entered(1);
  std::atomic<bool> first_entered{false};
  const ServerStopper server_stopper{server_};
  serve([&](ServerCall& call) {
    if (!first_entered.exchange(true)) entered.count_down();
    const auto deadline = base::Deadline::after(clock_, 5'000);
    while (!call.cancelled() && !deadline.passed(clock_)) std::this_thread::yield();
    return checked_card();
  });
  ASSERT_OK(client_->call_and_wait(verification::kInit, issued_now(), options_for_order("ord_1")));
  std::promise<void> ended;
  const auto call = client_->call(verification::kCheckCard, {}, options_for_order("ord_1"),
                                  [&](const auto&) { ended.set_value(); });
  entered.wait();
  call->cancel();
  ended.get_future().wait();
  EXPECT_EQ(recorder_->events().back().text, "CheckCard failed CANCELLED (fraud)");
  CallOptions short_deadline = options_for_order("ord_1");
  short_deadline.deadline = base::Deadline::after(clock_, 50);
  EXPECT_FALSE(client_->call_and_wait(verification::kCheckCard, {}, short_deadline).ok());
  EXPECT_EQ(recorder_->events().back().text, "CheckCard failed DEADLINE_EXCEEDED (fraud)");
  // The server's history contains the reply that the client never received. The second call may not
  // have arrived at all.
  checkers::OrderRegistry::Sealed sealed;
  const auto deadline = base::Deadline::after(clock_, 5'000);
  while (sealed.events.empty() && !deadline.passed(clock_)) {
    sealed = *registry_.seal("ord_1", 1, recorder_->clock());  // Busy until the handlers return.
  }
  const auto events = causality::decode_events(sealed.host, sealed.events);
  ASSERT_TRUE(events.has_value());
  EXPECT_GE(std::count_if(events->begin(), events->end(),
                          [](const auto& event) { return event.text == "send CheckCard reply"; }),
            1);
}

TEST_F(RpcTest, IdempotentCallIsRetriedWithSendEventPerAttempt) {
  std::atomic<int> attempts{0};
  const ServerStopper server_stopper{server_};
  serve([&](ServerCall&) -> absl::StatusOr<verification::CheckReply> {
    if (++attempts < 3) return absl::UnavailableError("not yet");
    return checked_card();
  });
  ASSERT_OK(client_->call_and_wait(verification::kInit, issued_now(), options_for_order("ord_1")));
  CallOptions options = options_for_order("ord_1");
  options.idempotent = true;
  ASSERT_OK(client_->call_and_wait(verification::kCheckCard, {}, options));
  EXPECT_EQ(attempts, 3);
  int sends = 0;
  for (const auto& event : recorder_->events())
    sends += event.text == "send CheckCard (fraud)" ? 1 : 0;
  EXPECT_EQ(sends, 3);
  EXPECT_EQ(client_->counters().retries, 2u);
}

TEST_F(RpcTest, NonIdempotentCallIsNotRetried) {
  std::atomic<int> attempts{0};
  const ServerStopper server_stopper{server_};
  serve([&](ServerCall&) -> absl::StatusOr<verification::CheckReply> {
    ++attempts;
    return absl::UnavailableError("no");
  });
  EXPECT_FALSE(client_->call_and_wait(verification::kCheckCard, {}, within(2'000)).ok());
  EXPECT_EQ(attempts, 1);
}

TEST_F(RpcTest, FullServerShedsCallImmediately) {
  const telemetry::CapturedLog log;
  std::latch entered(1), release(1);
  std::atomic<bool> first_entered{false};
  const ServerStopper server_stopper{server_};
  serve(
      [&](ServerCall&) {
        if (!first_entered.exchange(true)) entered.count_down();
        release.wait();
        return checked_card();
      },
      {.listen = "127.0.0.1:0", .threads = 1, .queue_capacity = 1});
  std::latch ended(2);
  auto first = client_->call(verification::kCheckCard, {}, within(10'000),
                             [&](const auto&) { ended.count_down(); });
  entered.wait();
  // One call runs and one fits in the queue, either this one or the next. A call that times out in
  // the queue keeps its slot, so the third call at the latest is rejected.
  auto second = client_->call(verification::kCheckCard, {}, within(10'000),
                              [&](const auto&) { ended.count_down(); });
  absl::Status rejected;
  for (int i = 0; i < 3 && rejected.code() != absl::StatusCode::kResourceExhausted; ++i) {
    rejected = client_->call_and_wait(verification::kCheckCard, {}, within(300)).status();
  }
  EXPECT_EQ(rejected.code(), absl::StatusCode::kResourceExhausted) << rejected;
  EXPECT_EQ(error_detail_of(rejected)->code, "overloaded");
  EXPECT_THAT(log.lines_of("server_overloaded"),
              ElementsAre("server_overloaded method=CheckCard queued=1"));
  release.count_down();
  ended.wait();
}

TEST_F(RpcTest, UnreachablePeerOpensBreaker) {
  const telemetry::CapturedLog log;
  connect("127.0.0.1:1");  // Nothing listens on this port.
  int rejected = 0;
  for (int i = 0; i < 60 && rejected == 0; ++i) {
    const auto reply = client_->call_and_wait(verification::kCheckCard, {}, within(500));
    ASSERT_FALSE(reply.ok());
    const auto error_detail = error_detail_of(reply.status());
    rejected += error_detail && error_detail->code == "circuit_open" ? 1 : 0;
  }
  EXPECT_EQ(rejected, 1);
  const BreakerReport report = client_->breakers().front();
  EXPECT_EQ(report.snapshot.state, resilience::CircuitBreaker::State::kOpen);
  ASSERT_EQ(report.changes.size(), 1u);
  EXPECT_EQ(report.changes[0].change.failures, 5u);
  EXPECT_NE(report.changes[0].last_error, "");
  EXPECT_GE(clock_.wall_ms(), report.since_ms);
  // Five calls failed, but each event is logged only once.
  EXPECT_THAT(log.lines_of("peer_unreachable"),
              ElementsAre(HasSubstr("peer=fraud address=127.0.0.1:1 error=\"UNAVAILABLE: ")));
  EXPECT_THAT(log.lines_of("breaker_opened"),
              ElementsAre(MatchesRegex(
                  "breaker_opened peer=fraud traffic_class=checkout calls=5 failures=5 "
                  "slow=[0-9]+ last_error=\"UNAVAILABLE: .*\" probe_in_ms=[0-9]+")));
  ASSERT_GE(log.lines_of("call_failed").size(), 1u);
  EXPECT_THAT(log.lines_of("call_failed")[0], HasSubstr("peer=fraud method=CheckCard status="));
}

TEST_F(RpcTest, CallWithExpiredDeadlineIsNotSent) {
  std::atomic<int> calls{0};
  const ServerStopper server_stopper{server_};
  serve([&](ServerCall&) {
    ++calls;
    return checked_card();
  });
  const auto reply = client_->call_and_wait(verification::kCheckCard, {}, within(0));
  EXPECT_EQ(reply.status().code(), absl::StatusCode::kDeadlineExceeded);
  EXPECT_EQ(calls, 0);
  EXPECT_EQ(client_->breakers().front().snapshot.calls, 0u) << "it must not count against the peer";
}

TEST_F(RpcTest, BackgroundFailuresDoNotOpenCheckoutBreaker) {
  connect("127.0.0.1:1");
  for (int i = 0; i < 25; ++i)
    EXPECT_FALSE(client_->call_and_wait(contracts::fraud::kReport, {}, within(500)).ok());
  const auto breakers = client_->breakers();
  ASSERT_EQ(breakers.size(), 2u);
  EXPECT_EQ(breakers[0].snapshot.state, resilience::CircuitBreaker::State::kClosed);
  EXPECT_EQ(breakers[1].traffic_class, failure_policy::TrafficClass::kBackground);
  EXPECT_EQ(breakers[1].snapshot.state, resilience::CircuitBreaker::State::kOpen);
}

TEST_F(RpcTest, FailedRefundsDoNotOpenTheBreakerOfAuthorise) {
  connect("127.0.0.1:1");
  EXPECT_FALSE(client_->call_and_wait(contracts::payment::kAuthorise, {}, within(500)).ok());
  for (int i = 0; i < 25; ++i)
    EXPECT_FALSE(client_->call_and_wait(contracts::payment::kSyncRefunds, {}, within(500)).ok());
  const auto breakers = client_->breakers();
  ASSERT_EQ(breakers.size(), 3u);
  EXPECT_EQ(breakers[1].traffic_class, failure_policy::TrafficClass::kExecution);
  EXPECT_EQ(breakers[1].snapshot.state, resilience::CircuitBreaker::State::kClosed);
  EXPECT_EQ(breakers[2].snapshot.state, resilience::CircuitBreaker::State::kOpen);
}

TEST_F(RpcTest, PeerRecoveryIsLoggedWithDowntime) {
  const telemetry::CapturedLog log;
  serve([](ServerCall&) { return checked_card(); });
  const std::string address = "127.0.0.1:" + std::to_string(port_);
  failure_policy::FailurePolicy policy;
  policy.calls[{"fraud", failure_policy::TrafficClass::kCheckout}].breaker = {
      .calls_min = 2, .slow_ms = 60'000, .open_min_ms = 1};
  const failure_policy::ActivePolicy policies(policy);
  Client client({.peer = "fraud", .addresses = {address}, .policies = &policies}, clock_, random_);
  const auto call_succeeds = [&] {
    return client.call_and_wait(verification::kCheckCard, {}, within(500)).ok();
  };
  ASSERT_TRUE(call_succeeds());
  EXPECT_TRUE(log.lines_of("peer_recovered").empty()) << "the peer has not been down yet";
  client_.reset();
  server_.reset();
  while (log.lines_of("breaker_opened").empty()) ASSERT_FALSE(call_succeeds());
  serve([](ServerCall&) { return checked_card(); }, {.listen = address});
  const auto deadline = base::Deadline::after(clock_, 20'000);
  while (log.lines_of("breaker_closed").empty() && !deadline.passed(clock_)) call_succeeds();
  EXPECT_THAT(log.lines_of("peer_recovered"),
              ElementsAre(MatchesRegex("peer_recovered peer=fraud address=.* down_ms=[0-9]+")));
  EXPECT_THAT(log.lines_of("breaker_closed"),
              ElementsAre(MatchesRegex(
                  "breaker_closed peer=fraud traffic_class=checkout open_ms=.* rejected=[0-9]+")));
}

TEST_F(RpcTest, CallsCancelledAtShutdownAreLogged) {
  const telemetry::CapturedLog log;
  std::latch entered(1);
  serve([&](ServerCall& call) {
    entered.count_down();
    while (!call.cancelled()) std::this_thread::yield();
    return checked_card();
  });
  std::latch ended(1);
  const auto call = client_->call(verification::kCheckCard, {}, within(30'000),
                                  [&](const auto&) { ended.count_down(); });
  entered.wait();
  server_->shutdown(base::Deadline::after(clock_, 20));
  ended.wait();
  EXPECT_THAT(log.lines_of("calls_cancelled_at_shutdown"),
              ElementsAre("calls_cancelled_at_shutdown method=CheckCard running=1"));
}

TEST_F(RpcTest, StartReturnsAlreadyExistsForPortInUse) {
  serve([](ServerCall&) { return checked_card(); });
  Server second({.listen = "127.0.0.1:" + std::to_string(port_)}, clock_);
  const auto port = second.start();
  EXPECT_EQ(port.status().code(), absl::StatusCode::kAlreadyExists) << port.status();
}

TEST_F(RpcTest, HealthServiceReflectsServingState) {
  serve([](ServerCall&) { return checked_card(); });
  grpc::GenericStub stub(grpc::CreateChannel("127.0.0.1:" + std::to_string(port_),
                                             grpc::InsecureChannelCredentials()));
  const auto check = [&] {
    grpc::ClientContext context;
    const grpc::Slice empty("");
    const grpc::ByteBuffer request(&empty, 1);
    grpc::ByteBuffer response;
    std::promise<grpc::Status> ended;
    tsan_release_to_grpc();
    stub.UnaryCall(&context, "/grpc.health.v1.Health/Check", {}, &request, &response,
                   [&](const grpc::Status& status) {
                     const GrpcCallbackScope callback_scope;
                     ended.set_value(status);
                   });
    EXPECT_EQ(ended.get_future().get().error_code(), grpc::StatusCode::OK);
    grpc::Slice bytes;
    EXPECT_EQ(response.DumpToSingleSlice(&bytes).error_code(), grpc::StatusCode::OK);
    return std::string(reinterpret_cast<const char*>(bytes.begin()), bytes.size());
  };
  EXPECT_EQ(check(), std::string("\x08\x01", 2));  // SERVING
  server_->set_serving(false);
  EXPECT_EQ(check(), std::string("\x08\x02", 2));  // NOT_SERVING
}

TEST_F(RpcTest, ShutdownLetsRunningCallFinish) {
  std::latch entered(1), release(1);
  const ServerStopper server_stopper{server_};
  serve([&](ServerCall&) {
    entered.count_down();
    release.wait();
    return checked_card();
  });
  std::promise<absl::StatusOr<verification::CheckReply>> ended;
  auto call = client_->call(verification::kCheckCard, {}, within(10'000),
                            [&](auto reply) { ended.set_value(std::move(reply)); });
  entered.wait();
  std::thread stopping([&] { server_->shutdown(base::Deadline::after(clock_, 10'000)); });
  release.count_down();
  const auto reply = ended.get_future().get();
  EXPECT_OK(reply);
  stopping.join();
}

}  // namespace
}  // namespace bookstore::rpc
