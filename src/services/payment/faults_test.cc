#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <map>

#include "absl/strings/str_cat.h"
#include "payment/payments.h"
#include "tests/fakes/payment/flaky_intents.h"
#include "tests/fakes/payment/intent_fixture.h"
#include "tests/fakes/telemetry/captured_log.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::payment {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

// Injects each provider fault through a test card or a row of sandbox.fault, and retries like the
// coordinator until the result is final. Every test must end with at most one capture, no open
// authorisation for an aborted order, and a payment ledger that matches the provider's.
class FaultsTest : public IntentFixture {
 protected:
  void SetUp() override {
    PaymentFixture::SetUp();
    if (IsSkipped()) return;
    sql({"TRUNCATE sandbox.fault"});
    start(*sandbox_);
    restart();
  }
  void TearDown() override {
    if (payments_ == nullptr) return;
    payments_.reset();  // Waits for in-flight calls, so that their late results are written.
    const auto violations =
        sql({"SELECT name, subject, expected, found FROM payment.published_audit "
             "UNION ALL SELECT 'intent', order_id, state, status FROM payment.participant "
             "JOIN sandbox.intent USING (order_id) WHERE id <> intent_id OR (NOT unfinished AND "
             "(state, status) NOT IN (('committed', 'succeeded'), ('aborted', 'canceled')))"});
    for (const auto& row : violations.rows_or_die()) {
      ADD_FAILURE() << row.text("name") << " " << row.text("subject") << ": expected "
                    << row.text("expected") << ", found " << row.text("found");
    }
    IntentFixture::TearDown();
  }
  // Simulates a restart: only the database rows survive. By default, calls return kPending after a
  // short wait.
  void restart(base::DurationMs pending_after_ms = 40) {
    restart_payments({.pending_after_ms = pending_after_ms});
  }
  OrderCall new_call(const std::string& number = "4242424242424242") {
    const AuthoriseCall order = place(number);
    return {order.order_id, order.token, order.amount, {}};
  }
  // Returns a new order with a fault of `kind` armed for `step`.
  OrderCall new_call_with(const std::string& step, const std::string& kind, int64_t delay_ms = 0,
                          int64_t calls = 1) {
    const OrderCall call = new_call();
    arm(call, step, kind, delay_ms, calls);
    return call;
  }
  void arm(const OrderCall& call, const std::string& step, const std::string& kind,
           int64_t delay_ms = 0, int64_t calls = 1) {
    sql({"INSERT INTO sandbox.fault (authorisation, step, kind, delay_ms, calls) "
         "VALUES ($1::text || ':authorise', $2, $3, $4, $5)"},
        {call.order_id, step, kind, delay_ms, calls});
  }
  // Authorise precedes a Prepare, and its decline is returned as a no vote.
  OrderResult send_one(Phase phase, const OrderCall& call) {
    if (phase == Phase::kPrepare) {
      const Authorisation result = authorise({call.order_id, call.token, call.amount});
      if (result.status == AuthorisationStatus::kPending) return {.code = ResultCode::kPending};
      if (result.status == AuthorisationStatus::kDeclined)
        return {.code = ResultCode::kVotedNo, .reason = result.decline_code};
    }
    const auto results = payments_->call(phase, 1, {call}, deadline());
    EXPECT_OK(results);
    return results.ok() ? results->front() : OrderResult{};
  }
  // Retries while the result is kPending, as the coordinator does. Counts those results in
  // pending_count_.
  OrderResult send_until_final(Phase phase, const OrderCall& call) {
    const auto expiry = deadline();
    for (pending_count_ = 0; !expiry.passed(clock_); ++pending_count_) {
      const OrderResult result = send_one(phase, call);
      if (result.code != ResultCode::kPending) return result;
    }
    ADD_FAILURE() << name_of(phase) << " stayed pending";
    return {};
  }
  void expect_charged_once(const OrderCall& call) {
    EXPECT_EQ(send_until_final(Phase::kPrepare, call).code, ResultCode::kPrepared);
    EXPECT_EQ(send_until_final(Phase::kCommit, call).code, ResultCode::kCommitted);
    EXPECT_EQ(provider_ledger(call), "authorise approved; capture approved");
  }

  int pending_count_ = 0;
};

TEST_F(FaultsTest, LostRequestIsRetried) {
  for (const char* step : {"create", "authorise", "capture"}) {
    expect_charged_once(new_call_with(step, "lost_before", 0, 3));
  }
}

TEST_F(FaultsTest, LogsTimeoutAndLaterResponseWithOrderId) {
  restart(/*pending_after_ms=*/10'000);  // Only lost calls are retried, even on a slow host.
  const telemetry::CapturedLog log;
  const OrderCall call = new_call_with("capture", "lost_before");
  expect_charged_once(call);
  EXPECT_THAT(log.lines_of("provider_timed_out"),
              ElementsAre(HasSubstr("order_id=" + call.order_id + " step=capture duration_ms=")));
  EXPECT_THAT(log.lines_of("provider_responded"),
              ElementsAre(HasSubstr("order_id=" + call.order_id + " step=capture duration_ms=")));
}

TEST_F(FaultsTest, LostVoidIsLoggedAndCountedAsUnknown) {
  restart(/*pending_after_ms=*/10'000);  // Only lost calls are pending, even on a slow host.
  const OrderCall call = new_call_with("cancel", "lost_before", 0, 2);
  ASSERT_EQ(send_until_final(Phase::kPrepare, call).code, ResultCode::kPrepared);
  const telemetry::CapturedLog log;
  const auto of_order = HasSubstr("order_id=" + call.order_id);
  for (int i = 0; i < 2; ++i) EXPECT_EQ(send_one(Phase::kAbort, call).code, ResultCode::kPending);
  EXPECT_THAT(log.lines_of("provider_timed_out"), ElementsAre(of_order, of_order));
  EXPECT_THAT(log.lines_of("provider_responded"), ElementsAre());
  EXPECT_EQ(send_one(Phase::kAbort, call).code, ResultCode::kAborted);
  EXPECT_THAT(log.lines_of("provider_responded"), ElementsAre(of_order));
  EXPECT_EQ(payments_->provider_counters().unknown, 2u);
}

TEST_F(FaultsTest, LostResponseIsRecoveredByLookup) {
  for (const char* step : {"authorise", "capture"}) {
    expect_charged_once(new_call_with(step, "lost_after", 0, 1));
  }
}

TEST_F(FaultsTest, LostLookupIsRetried) {
  restart(/*pending_after_ms=*/10'000);  // Only lost calls are pending, even on a slow host.
  const OrderCall call = new_call_with("authorise", "lost_after");
  arm(call, "lookup", "lost_before", 0, 3);
  EXPECT_EQ(send_until_final(Phase::kPrepare, call).code, ResultCode::kPrepared);
  EXPECT_EQ(pending_count_, 4);
  expect_charged_once(call);
}

TEST_F(FaultsTest, LateResponseIsRecordedOnArrival) {
  restart(/*pending_after_ms=*/10'000);  // A capture without a fault is on time on a slow host.
  expect_charged_once(new_call_with("authorise", "late", 1'000));
  EXPECT_EQ(payments_->provider_counters().late, 0u);
  restart(/*pending_after_ms=*/400);
  expect_charged_once(new_call_with("capture", "late", 1'000));
  EXPECT_EQ(payments_->provider_counters().late, 1u);
}

TEST_F(FaultsTest, DelayedRequestTakesEffectOnce) {
  for (const char* step : {"authorise", "capture"}) {
    expect_charged_once(new_call_with(step, "slow", 200));
  }
}

TEST_F(FaultsTest, RestartDuringSlowProviderCallChargesOnce) {
  std::promise<void> entered, release;
  FlakyIntents slow(*sandbox_);
  slow.fault = [&](std::string_view request, const std::string&) {
    if (request == "capture") {
      entered.set_value();
      release.get_future().wait();
    }
    return FlakyIntents::Fault::kNone;
  };
  start(slow);
  restart();
  const OrderCall call = new_call();
  EXPECT_EQ(send_until_final(Phase::kPrepare, call).code, ResultCode::kPrepared);
  EXPECT_EQ(send_one(Phase::kCommit, call).code, ResultCode::kPending);
  EXPECT_EQ(entered.get_future().wait_for(std::chrono::seconds(20)), std::future_status::ready);
  release.set_value();
  start(*sandbox_);
  restart();
  EXPECT_EQ(send_until_final(Phase::kCommit, call).code, ResultCode::kCommitted);
  EXPECT_EQ(provider_ledger(call), "authorise approved; capture approved");
}

TEST_F(FaultsTest, DuplicateRequestTakesEffectOnce) {
  const OrderCall call = new_call_with("authorise", "twice");
  arm(call, "capture", "twice");
  expect_charged_once(call);
}

TEST_F(FaultsTest, ChargesOnceAfterUnresponsiveProviderRecovers) {
  restart(/*pending_after_ms=*/20);
  expect_charged_once(new_call_with("any", "silent", 300));
}

TEST_F(FaultsTest, AbortIsPendingWhileProviderIsUnresponsive) {
  restart(/*pending_after_ms=*/20);
  const OrderCall call = new_call();
  EXPECT_EQ(send_one(Phase::kPrepare, call).code, ResultCode::kPrepared);
  arm(call, "any", "silent", 300);
  EXPECT_EQ(send_one(Phase::kAbort, call).code, ResultCode::kPending);
  EXPECT_EQ(send_until_final(Phase::kAbort, call).code, ResultCode::kAborted);
  EXPECT_GT(pending_count_, 0);
  EXPECT_EQ(send_until_final(Phase::kPrepare, call).code, ResultCode::kAborted);
}

TEST_F(FaultsTest, AbortDuringDelayedConfirmationLeavesNoHold) {
  const OrderCall call = new_call_with("authorise", "slow", 300);
  std::jthread confirmation([&] { send_one(Phase::kPrepare, call); });
  while (intent_id({call.order_id}).empty()) continue;
  EXPECT_EQ(send_until_final(Phase::kAbort, call).code, ResultCode::kAborted);
  confirmation.join();
  EXPECT_EQ(provider_ledger(call), "authorise closed");
}

TEST_F(FaultsTest, AbortVoidsOnceDespiteFaults) {
  for (const char* kind : {"lost_before", "lost_after", "twice", "late", "slow", "refused"}) {
    const OrderCall call = new_call_with("cancel", kind, 60);
    EXPECT_EQ(send_until_final(Phase::kPrepare, call).code, ResultCode::kPrepared);
    EXPECT_EQ(send_until_final(Phase::kAbort, call).code, ResultCode::kAborted) << kind;
    EXPECT_EQ(provider_ledger(call), "authorise closed") << kind;
  }
}

TEST_F(FaultsTest, DeclinedAuthorisationIsFinal) {
  const OrderCall call = new_call_with("authorise", "refused");
  const auto refused = send_until_final(Phase::kPrepare, call);
  EXPECT_EQ(refused.code, ResultCode::kVotedNo);
  EXPECT_EQ(refused.reason, "do_not_honor");
  EXPECT_EQ(send_until_final(Phase::kPrepare, call).reason, "do_not_honor");
  EXPECT_EQ(send_until_final(Phase::kAbort, call).code, ResultCode::kAborted);
  EXPECT_EQ(provider_ledger(call), "authorise closed");
}

TEST_F(FaultsTest, AbortVoidsAfterDeclinedCapture) {
  const OrderCall call = new_call_with("capture", "refused");
  EXPECT_EQ(send_until_final(Phase::kPrepare, call).code, ResultCode::kPrepared);
  for (int i = 0; i < 2; ++i)
    EXPECT_EQ(send_until_final(Phase::kCommit, call).reason, "capture_declined");
  EXPECT_EQ(send_until_final(Phase::kAbort, call).code, ResultCode::kAborted);
  EXPECT_EQ(provider_ledger(call), "authorise closed");
}

TEST_F(FaultsTest, WrongAuthorisedAmountBlocksCaptureButAllowsAbort) {
  const OrderCall call = new_call_with("authorise", "other_amount");
  for (int i = 0; i < 2; ++i) {
    const auto differs = send_until_final(Phase::kPrepare, call);
    EXPECT_EQ(differs.reason, kHoldDiffers);
  }
  EXPECT_EQ(send_until_final(Phase::kCommit, call).reason, "not_prepared");
  EXPECT_EQ(send_until_final(Phase::kAbort, call).code, ResultCode::kAborted);
  EXPECT_EQ(provider_ledger(call), "authorise closed");
}

TEST_F(FaultsTest, WrongCapturedAmountIsProtocolViolation) {
  const OrderCall call = new_call_with("capture", "excess");
  EXPECT_EQ(send_until_final(Phase::kPrepare, call).code, ResultCode::kPrepared);
  for (int i = 0; i < 2; ++i)
    EXPECT_EQ(send_until_final(Phase::kCommit, call).reason, "capture_differs");
  EXPECT_EQ(send_until_final(Phase::kAbort, call).code, ResultCode::kProtocolViolation);
  const auto ledger = sql({"SELECT outcome, reason FROM payment.ledger WHERE step = 'capture'"});
  EXPECT_EQ(ledger.row_or_die().text("outcome"), "differs");
  EXPECT_EQ(ledger.row_or_die().text("reason"), "approved 2600 EUR instead");
}

TEST_F(FaultsTest, RetriesDoNotStarveFirstAttempts) {
  restart_payments({.pending_after_ms = 20, .provider_timeout_ms = 1'000, .provider_threads = 2});
  std::vector<OrderCall> unresponsive;
  unresponsive.reserve(2);
  for (int i = 0; i < 2; ++i) unresponsive.push_back(new_call());
  for (const OrderCall& call : unresponsive) {
    send_one(Phase::kPrepare, call);
    arm(call, "any", "silent", 60'000);
  }
  ASSERT_OK(payments_->call(Phase::kCommit, 1, unresponsive, deadline()));
  const auto expiry = deadline();
  while (payments_->provider_counters().unknown < 2) ASSERT_FALSE(expiry.passed(clock_));
  // The retries run in the retry pool, which leaves the first-attempt pool free.
  ASSERT_OK(payments_->call(Phase::kCommit, 1, unresponsive, deadline()));
  expect_charged_once(new_call());
  EXPECT_EQ(payments_->provider_counters().unknown, 2u);
}

// Checks the provider's final ledger for the scenario cards in README.md. The cards' delays are
// real time, so only the fast scenarios run here.
TEST_F(FaultsTest, ScenarioCardsBehaveAsDocumented) {
  restart(/*pending_after_ms=*/10'000);
  const std::map<std::string, std::string> quick = {
      {"4000009901000003", "authorise approved; capture approved"},
      {"4000009902000002", "authorise approved; capture approved"},
      {"4000009905000009", "authorise approved; capture approved"},
      {"4000009907000007", "authorise approved; capture approved"},
      {"4000009908000006", "authorise approved; capture approved"},
      {"4000009910000002", "authorise closed"},
      {"4000009911000001", "authorise closed"},
      {"4000009912000000", "authorise closed"},
      {"4000009914000008", "authorise closed"},
      {"4000009915000007", "authorise approved; capture approved"}};
  for (const auto& [number, end] : quick) {
    const OrderCall call = new_call(number);
    bool must_abort = send_until_final(Phase::kPrepare, call).code != ResultCode::kPrepared;
    if (!must_abort)
      must_abort = send_until_final(Phase::kCommit, call).code != ResultCode::kCommitted;
    if (must_abort) {
      EXPECT_EQ(send_until_final(Phase::kAbort, call).code, ResultCode::kAborted) << number;
    }
    EXPECT_EQ(provider_ledger(call), end) << number;
  }
}

}  // namespace
}  // namespace bookstore::payment
