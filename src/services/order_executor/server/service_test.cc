// Tests the executor's gRPC service over a real socket.
#include "order_executor/server/service.h"

#include <gtest/gtest.h>

#include <future>

#include "rpc/breaker_wire.h"
#include "rpc/call_context.h"
#include "rpc/client.h"
#include "tests/fakes/order_executor/bootstrapped_disk.h"
#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

namespace wire = contracts::executor;

// Never responds, so accepted orders make no progress.
class UnresponsiveParticipants final : public Participants {
 public:
  void call(const OutgoingCall&, Done) override {}
};

class ServiceTest : public testing::Test {
 protected:
  void SetUp() override {
    std::vector<std::string> notes;
    ASSERT_OK(node_.start([](const auto&) {}, [](const auto&) {}, notes));
    node_.on_database({clock_.wall_ms(), clock_.wall_ms()});
    add_service(server_, node_, guarded_);
    const auto port = server_.start();
    ASSERT_OK(port);
    client_ = std::make_unique<rpc::Client>(
        rpc::Client::Config{.peer = "executor",
                            .addresses = {"127.0.0.1:" + std::to_string(*port)}},
        clock_, random_);
  }
  void TearDown() override {
    node_.stop();
    server_.shutdown(base::Deadline::after(clock_, 5'000));
  }

  wire::SubmitRequest request() {
    wire::SubmitRequest request;
    request.set_order_id(ids::make_order_id(clock_, random_).value);
    auto& line = *request.add_lines();
    line.set_book_id("bk-001");
    line.set_quantity(2);
    request.mutable_amount()->set_currency("EUR");
    request.mutable_amount()->set_minor(2'599);
    request.set_card_token("tok");
    request.set_shipping_class(contracts::common::SHIPPING_CLASS_STANDARD);
    request.set_clock(causality::VectorClock().encode());
    request.set_accept_before_ms(clock_.wall_ms() + 120'000);
    return request;
  }
  rpc::CallOptions within(base::DurationMs duration_ms) {
    return {.deadline = base::Deadline::after(clock_, duration_ms)};
  }

  base::SystemClock clock_;
  base::SystemRandom random_;
  UnresponsiveParticipants participants_;
  failure_policy::ActivePolicy policies_;
  RpcParticipants guarded_{
      {.inventory = {"127.0.0.1:1"}, .payment = {"127.0.0.1:1"}, .policies = &policies_},
      clock_,
      random_};
  Node node_{{}, bootstrapped(std::make_unique<SimulatedDisk>(1)), participants_, clock_};
  rpc::Server server_{{.listen = "127.0.0.1:0"}, clock_};
  std::unique_ptr<rpc::Client> client_;
};

TEST_F(ServiceTest, SubmitIsIdempotentAndOrderIsReadable) {
  const auto submit = request();
  const auto first = client_->call_and_wait(wire::kSubmit, submit, within(10'000));
  ASSERT_OK(first);
  EXPECT_EQ(first->outcome(), wire::SUBMIT_OUTCOME_ACCEPTED);
  EXPECT_EQ(first->state(), wire::ORDER_STATE_ACCEPTED);
  EXPECT_TRUE(causality::VectorClock::decode(first->clock()).has_value());
  const auto again = client_->call_and_wait(wire::kSubmit, submit, within(10'000));
  EXPECT_EQ(again->outcome(), wire::SUBMIT_OUTCOME_KNOWN);

  wire::GetOrderRequest get;
  get.set_order_id(submit.order_id());
  const auto found = client_->call_and_wait(wire::kGetOrder, get, within(10'000));
  EXPECT_NE(found->state(), wire::ORDER_STATE_UNSPECIFIED);
  get.set_order_id(ids::make_order_id(clock_, random_).value);
  const auto unknown = client_->call_and_wait(wire::kGetOrder, get, within(10'000));
  EXPECT_EQ(unknown->state(), wire::ORDER_STATE_UNSPECIFIED);
}

TEST_F(ServiceTest, SubmitMergesCallersVectorClock) {
  const auto recorder = std::make_shared<causality::Recorder>("orchestrator-1");
  const auto submit = request();
  auto options = within(10'000);
  options.order = {submit.order_id(), {1, 0}, recorder};
  const auto reply = client_->call_and_wait(wire::kSubmit, submit, options);
  ASSERT_OK(reply);
  const auto clock = causality::VectorClock::decode(reply->clock());
  ASSERT_TRUE(clock.has_value());
  EXPECT_EQ(clock->at("orchestrator-1"), 1u);  // send Submit
  EXPECT_EQ(clock->at("executor-1.1"), 3u);
  EXPECT_TRUE(clock->covered_by(recorder->clock())) << "the caller must merge the reply's clock";
}

TEST_F(ServiceTest, LateSubmitIsExpired) {
  auto late = request();
  late.set_accept_before_ms(clock_.wall_ms() - 1'000);
  const auto reply = client_->call_and_wait(wire::kSubmit, late, within(10'000));
  EXPECT_EQ(reply->outcome(), wire::SUBMIT_OUTCOME_EXPIRED);
}

TEST_F(ServiceTest, InvalidSubmitIsRejectedBeforeLogAppend) {
  const uint64_t before = node_.status().last_index;
  std::vector<wire::SubmitRequest> invalid(9, request());
  invalid[0].set_order_id("1");
  invalid[1].clear_lines();
  invalid[2].mutable_lines(0)->set_quantity(100);
  invalid[3].mutable_lines(0)->set_book_id("../");
  invalid[4].mutable_amount()->set_minor(0);
  invalid[5].clear_card_token();
  invalid[6].clear_shipping_class();
  invalid[7].set_clock("x");
  invalid[8].mutable_amount()->set_currency("EURO");
  for (const auto& request : invalid) {
    const auto reply = client_->call_and_wait(wire::kSubmit, request, within(10'000));
    EXPECT_EQ(reply.status().code(), absl::StatusCode::kInvalidArgument)
        << request.ShortDebugString();
  }
  const auto status = client_->call_and_wait(wire::kStatus, {}, within(10'000));
  EXPECT_EQ(status->last_index(), before);
}

TEST_F(ServiceTest, OperatorDescribesAndAbortsOrderOnce) {
  const auto submit = request();
  ASSERT_OK(client_->call_and_wait(wire::kSubmit, submit, within(10'000)));
  wire::GetOrderRequest get;
  get.set_order_id(submit.order_id());
  auto shown = client_->call_and_wait(wire::kDescribeOrder, get, within(10'000));
  ASSERT_OK(shown);
  EXPECT_TRUE(shown->leader());
  EXPECT_EQ(shown->decision(), wire::ORDER_DECISION_NONE);
  EXPECT_EQ(shown->amount().minor(), 2'599);
  EXPECT_EQ(shown->abort_rejection(), "");
  EXPECT_NE(shown->retry_rejection(), "");
  wire::AdminRequest admin;
  admin.set_order_id(submit.order_id());
  const auto retried = client_->call_and_wait(wire::kRetryOrder, admin, within(10'000));
  EXPECT_EQ(retried->outcome(), wire::ADMIN_OUTCOME_REJECTED);
  EXPECT_EQ(retried->rejection_code(), "no_attention_needed");
  const auto aborted = client_->call_and_wait(wire::kAbortOrder, admin, within(10'000));
  EXPECT_EQ(aborted->outcome(), wire::ADMIN_OUTCOME_DONE);
  const auto again = client_->call_and_wait(wire::kAbortOrder, admin, within(10'000));
  EXPECT_EQ(again->outcome(), wire::ADMIN_OUTCOME_REJECTED);
  admin.set_order_id("missing");
  const auto unknown = client_->call_and_wait(wire::kAbortOrder, admin, within(10'000));
  EXPECT_EQ(unknown->outcome(), wire::ADMIN_OUTCOME_UNKNOWN_ORDER);
}

TEST_F(ServiceTest, CustomerCancelsWaitingOrder) {
  const auto submit = request();
  ASSERT_OK(client_->call_and_wait(wire::kSubmit, submit, within(10'000)));
  wire::AdminRequest cancel;
  cancel.set_order_id(submit.order_id());
  const auto reply = client_->call_and_wait(wire::kCancelOrder, cancel, within(10'000));
  ASSERT_OK(reply);
  // The order may have started executing before the call arrived.
  if (reply->outcome() == wire::ADMIN_OUTCOME_DONE) {
    EXPECT_EQ(reply->state(), wire::ORDER_STATE_CANCELED);
    EXPECT_EQ(reply->reason(), "canceled_by_customer");
  } else {
    EXPECT_EQ(reply->rejection_code(), "begun");
  }
}

TEST_F(ServiceTest, StatusReportsReadyLeader) {
  auto status = client_->call_and_wait(wire::kStatus, {}, within(10'000));
  ASSERT_OK(status);
  EXPECT_TRUE(status->leader());
  EXPECT_EQ(status->term(), 1u);
  EXPECT_EQ(status->not_ready_reason(), "");
  EXPECT_FALSE(status->disk_full());
}

TEST_F(ServiceTest, RepliesCarryReplicatedTime) {
  // A new leader reports no time until its clock is synchronised.
  const auto soon = within(10'000);
  absl::StatusOr<wire::StatusReply> known;
  do {
    known = client_->call_and_wait(wire::kStatus, {}, soon);
    ASSERT_OK(known);
  } while (known->time_ms() == 0);
  const auto submitted = client_->call_and_wait(wire::kSubmit, request(), within(10'000));
  ASSERT_OK(submitted);
  wire::GetOrderRequest get;
  get.set_order_id("missing");
  const auto got = client_->call_and_wait(wire::kGetOrder, get, within(10'000));
  const auto status = client_->call_and_wait(wire::kStatus, {}, within(10'000));
  EXPECT_GT(submitted->time_ms(), clock_.wall_ms() - 60'000);
  EXPECT_GE(got->time_ms(), submitted->time_ms());
  EXPECT_GE(status->time_ms(), got->time_ms());
}

TEST_F(ServiceTest, StatusReportsTermsOfLastEntries) {
  const auto submitted = client_->call_and_wait(wire::kSubmit, request(), within(10'000));
  ASSERT_OK(submitted);
  const auto soon = within(30'000);
  wire::LogTail tail;
  while (tail.committed_index() < submitted->index()) {
    const auto status = client_->call_and_wait(wire::kStatus, {}, soon);
    ASSERT_OK(status);
    tail = status->log_tail();
  }
  const int position = static_cast<int>(submitted->index() - tail.first_index());
  ASSERT_LT(position, tail.terms_size());
  EXPECT_EQ(tail.terms(position), 1u);
}

TEST_F(ServiceTest, StatusIncludesBreakersOnRequest) {
  using State = resilience::CircuitBreaker::State;
  const auto breaker_states = [&] {
    wire::StatusRequest status_request;
    status_request.set_with_breakers(true);
    const auto status = client_->call_and_wait(wire::kStatus, status_request, within(10'000));
    std::map<std::string, State> by_target;
    for (const auto& breaker : status.value().breakers())
      by_target[breaker.target()] = rpc::read_breaker(breaker).value().snapshot.state;
    return by_target;
  };
  EXPECT_EQ(breaker_states().size(), 2u) << "breakers must be listed before the first order";
  policies_.set_override({"payment", failure_policy::TrafficClass::kExecution},
                         resilience::CircuitBreaker::Mode::kForcedOpen);
  EXPECT_EQ(breaker_states().at("payment"), State::kForcedOpen);
  EXPECT_EQ(breaker_states().at("inventory"), State::kClosed);
}

TEST_F(ServiceTest, ParticipantsAreNotCalledUntilOverridesAreLoaded) {
  RpcParticipants unloaded({.inventory = {"127.0.0.1:1"},
                            .payment = {"127.0.0.1:1"},
                            .calls_allowed = [] { return false; }},
                           clock_, random_);
  std::promise<absl::Status> ended;
  unloaded.call({}, [&](const auto& results) { ended.set_value(results.status()); });
  EXPECT_TRUE(absl::IsUnavailable(ended.get_future().get()));
  EXPECT_EQ(unloaded.inventory().counters().calls + unloaded.payment().counters().calls, 0u);
}

}  // namespace
}  // namespace bookstore::order_executor
