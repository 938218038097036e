// End-to-end checkout tests, from the request to the response and the database row.
#include <algorithm>
#include <latch>
#include <set>

#include "base/bytes.h"
#include "gmock/gmock.h"
#include "rpc/call_context.h"
#include "tests/fakes/checkout/runner_fixture.h"
#include "tests/fakes/telemetry/captured_log.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::checkout {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

TEST_F(RunnerTest, ValidOrderIsAcceptedAndSubmitted) {
  const Response response = checkout();
  EXPECT_EQ(response.status, 202) << response.body;
  const json::Object body = parse(response);
  EXPECT_EQ(text(body, "status"), "accepted");
  EXPECT_EQ(header(response, "Location"), "/v1/orders/" + text(body, "id"));
  EXPECT_THAT(response.body, HasSubstr("A near book"));

  const orders::Order order = only_order();
  // The executor's projection sets the row to `accepted` later. The checkout does not wait for it.
  EXPECT_EQ(order.state, State::kSubmitting);
  EXPECT_EQ(order.revision, 3);
  EXPECT_EQ(order.card_last4, "4242");
  EXPECT_EQ(order.total, (money::Money{"EUR", 2'598}));
  const auto submitted = services().submitted();
  ASSERT_EQ(submitted.size(), 1u);
  const auto& request = submitted.at(order.id.value);
  EXPECT_EQ(request.amount().minor(), 2'598);
  EXPECT_EQ(request.card_token(), "tok_" + order.id.value);
  EXPECT_GT(request.accept_before_ms(), platform_->clock.wall_ms() + 60'000);
}

TEST_F(RunnerTest, DeclinedCardIsReportedToFraudDetection) {
  std::promise<std::string> received;
  services().set([&received](FakeServices::Handlers& handlers) {
    handlers.tokenise = [](rpc::ServerCall&, const contracts::payment::TokeniseRequest&) {
      contracts::payment::TokeniseReply reply;
      reply.set_decline_code("expired_card");
      return reply;
    };
    handlers.report = [&received](rpc::ServerCall&,
                                  const contracts::fraud::ReportRequest& request) {
      received.set_value(request.declined_order_ids(0));
      return contracts::fraud::ReportReply();
    };
  });
  EXPECT_EQ(checkout().status, 422);
  auto reported = received.get_future();
  ASSERT_EQ(reported.wait_for(std::chrono::seconds(20)), std::future_status::ready);
  EXPECT_EQ(reported.get(), only_order().id.value);
}

TEST_F(RunnerTest, SubmitClockCoversEveryCheck) {
  ASSERT_EQ(checkout().status, 202);
  const auto request = services().submitted().begin()->second;
  const auto clock = causality::VectorClock::decode(request.clock());
  ASSERT_TRUE(clock.has_value());
  EXPECT_GE(clock->at("verification"), 5u) << "two calls and the billing check";
  EXPECT_GE(clock->at("fraud"), 3u);
  EXPECT_GE(clock->at("suggestions"), 4u);
  EXPECT_GE(clock->at("orchestrator-1"), 14u) << clock->to_json();
  const auto later = causality::VectorClock::decode(only_order().clock);
  ASSERT_TRUE(later.has_value());
  EXPECT_EQ(clock->compare(*later), causality::Order::kEqual) << "must match the stored outcome";
}

TEST_F(RunnerTest, OutOfStockIsRejectedBeforeTokenisation) {
  sql("INSERT INTO inventory.stock (book_id, listed, initial) VALUES ('dune', 1, 1) "
      "ON CONFLICT (book_id) DO UPDATE SET listed = 1, initial = 1, held = 0, sold = 0");
  const Response response = checkout(cart(2));
  EXPECT_EQ(response.status, 409);
  EXPECT_EQ(code(response), "out_of_stock");
  EXPECT_THAT(response.body, HasSubstr("Title of dune”: only 1 left"));
  EXPECT_EQ(services().tokenise_count(), 0u);
  EXPECT_EQ(count("orders.orders"), 0);
  EXPECT_EQ(checkout(cart(1)).status, 202) << "the same key, one copy fewer";
  sql("DELETE FROM inventory.stock WHERE book_id = 'dune'");
}

TEST_F(RunnerTest, InvalidRequestCreatesNoOrder) {
  EXPECT_EQ(code(checkout(cart(), "")), "idempotency_key_missing");
  EXPECT_EQ(code(checkout(cart(), "a key with blanks in it")), "idempotency_key_invalid");
  EXPECT_EQ(code(checkout(cart(), "order-1")), "idempotency_key_invalid")
      << "a short key could collide with another shopper's";
  CheckoutRequest unknown = cart();
  unknown.items.push_back({"nope", 1});
  const Response response = checkout(unknown);
  EXPECT_EQ(response.status, 422);
  EXPECT_THAT(response.body, HasSubstr("/items/1/book_id"));
  CheckoutRequest wrong = cart();
  wrong.expected_total = money::Money{"EUR", 1};
  EXPECT_EQ(checkout(wrong).status, 409);
  EXPECT_EQ(count("orders.orders"), 0);
  EXPECT_EQ(checkout().status, 202) << "the key is still free";
}

TEST_F(RunnerTest, FraudRejectionCancelsCallsInFlight) {
  std::latch billing_runs(1);
  std::promise<bool> billing_cancelled;
  set([&](FakeServices::Handlers& handlers) {
    handlers.billing = [&](rpc::ServerCall& call, const auto&) {
      billing_runs.count_down();
      while (!call.cancelled() && !call.deadline().passed(platform_->clock)) {
        std::this_thread::yield();
      }
      billing_cancelled.set_value(call.cancelled() && !call.deadline().passed(platform_->clock));
      return contracts::verification::CheckReply();
    };
    handlers.score = [&](rpc::ServerCall&, const auto&) {
      billing_runs.wait();
      contracts::fraud::OrderScore reply;
      reply.set_verdict(contracts::fraud::VERDICT_REJECT);
      reply.set_score(0.98);
      reply.add_reasons("velocity_card");
      return reply;
    };
  });
  const Response response = checkout();
  EXPECT_EQ(response.status, 422);
  EXPECT_EQ(code(response), "order_declined");
  EXPECT_THAT(response.body, testing::Not(HasSubstr("velocity"))) << "reasons are for operators";
  EXPECT_TRUE(billing_cancelled.get_future().get()) << "the billing call was not cancelled";
  EXPECT_EQ(services().tokenise_count(), 0u);
  EXPECT_EQ(services().submit_count(), 0u);
  EXPECT_EQ(only_order().reason, "order_declined");

  const Response again = checkout();
  EXPECT_EQ(again.body, response.body) << "a double click gets the same response";
  EXPECT_EQ(header(again, "Idempotency-Replayed"), "true");
}

TEST_F(RunnerTest, ResponseListsAllRejectedFields) {
  set([](FakeServices::Handlers& handlers) {
    handlers.card = [](rpc::ServerCall&, const auto&) {
      contracts::verification::CheckReply reply;
      for (const char* pointer : {"/card/number", "/card/expiry_month"}) {
        auto* error = reply.add_errors();
        error->set_pointer(pointer);
        error->set_code("wrong");
      }
      return reply;
    };
  });
  const Response response = checkout();
  EXPECT_EQ(response.status, 422);
  EXPECT_EQ(code(response), "card_invalid");
  EXPECT_THAT(response.body, HasSubstr("/card/number"));
  EXPECT_THAT(response.body, HasSubstr("/card/expiry_month"));
  EXPECT_EQ(services().tokenise_count(), 0u);
}

TEST_F(RunnerTest, TokenisationDeclineReturnsCardDeclined) {
  set([](FakeServices::Handlers& handlers) {
    handlers.tokenise = [](rpc::ServerCall&, const auto&) {
      contracts::payment::TokeniseReply reply;
      reply.set_decline_code("incorrect_cvc");
      return reply;
    };
  });
  const Response response = checkout();
  EXPECT_EQ(response.status, 422);
  EXPECT_EQ(code(response), "card_declined");
  EXPECT_THAT(response.body, HasSubstr("/card/cvc"));
}

TEST_F(RunnerTest, VerificationOutageReturns503AndKeyCanBeRetried) {
  set([](FakeServices::Handlers& handlers) {
    handlers.billing = [](rpc::ServerCall&, const auto&) { return unavailable_error(); };
  });
  const Response response = checkout();
  EXPECT_EQ(response.status, 503);
  EXPECT_EQ(code(response), "verification_unavailable");
  EXPECT_NE(header(response, "Retry-After"), "");
  EXPECT_EQ(only_order().reason, "unavailable");
  EXPECT_EQ(services().submit_count(), 0u);

  set([](FakeServices::Handlers& handlers) { handlers.billing = nullptr; });
  const Response again = checkout();
  EXPECT_EQ(again.status, 202) << again.body;
  EXPECT_EQ(header(again, "Idempotency-Replayed"), "");
}

TEST_F(RunnerTest, PaymentOutageFailsCheckoutAndKeyCanBeRetried) {
  const auto good = [this] {
    FakeServices::Handler<FakeServices::Tokenise> tokenise;
    set([&](FakeServices::Handlers& handlers) { tokenise = handlers.tokenise; });
    return tokenise;
  }();
  set([](FakeServices::Handlers& handlers) {
    handlers.tokenise = [](rpc::ServerCall&, const auto&) { return unavailable_error(); };
  });
  EXPECT_EQ(code(checkout()), "payment_unavailable");
  set([&](FakeServices::Handlers& handlers) { handlers.tokenise = good; });
  EXPECT_EQ(checkout().status, 202);
}

TEST_F(RunnerTest, FraudOutageAcceptsSmallOrdersAndReviewsLargeOnes) {
  const telemetry::CapturedLog log;
  set([](FakeServices::Handlers& handlers) {
    // This error is not retried. A repeated Init would fail with stale_epoch instead.
    handlers.score = [](rpc::ServerCall&, const auto&) { return absl::InternalError("down"); };
  });
  const Response small = checkout(cart(1), "a-small-order-0001");
  EXPECT_EQ(small.status, 202);
  EXPECT_EQ(text(parse(small), "status"), "accepted");
  EXPECT_THAT(log.lines_of("policy_applied"),
              ElementsAre(HasSubstr("order_id=" + text(parse(small), "id") + " reason=")));
  EXPECT_THAT(small.body, HasSubstr(R"("degraded":[])"));
  EXPECT_EQ(only_order().degraded, (std::vector<std::string>{"fraud"}));

  const Response large = checkout(cart(20), "a-large-order-0001");
  EXPECT_EQ(large.status, 202);
  EXPECT_EQ(text(parse(large), "status"), "in_review");
  EXPECT_EQ(services().submit_count(), 1u) << "an order in review is not submitted";
  EXPECT_EQ(sql("SELECT policies FROM orders.orders WHERE state = 'in_review'")
                .row_or_die()
                .texts("policies"),
            (std::vector<std::string>{"fraud_unavailable_in_review"}));
  EXPECT_EQ(sql("SELECT policy_reason FROM orders.orders").row_or_die().text("policy_reason"),
            "fraud_init: INTERNAL: down; by the policy 'none'")
      << "the cause is stored too";
  EXPECT_EQ(replayed_part(checkout(cart(20), "a-large-order-0001")), replayed_part(large));
}

TEST_F(RunnerTest, SuggestionsOutageDoesNotBlockOrder) {
  set([](FakeServices::Handlers& handlers) {
    handlers.suggest = [](rpc::ServerCall&, const auto&) { return unavailable_error(); };
  });
  const Response response = checkout();
  EXPECT_EQ(response.status, 202);
  EXPECT_THAT(response.body, HasSubstr(R"("degraded":["suggestions"])"));
  EXPECT_EQ(only_order().degraded, (std::vector<std::string>{"suggestions"}));
}

TEST_F(RunnerTest, StepsRestartWhenCheckerLosesOrderState) {
  std::atomic<int> calls{0};
  set([&](FakeServices::Handlers& handlers) {
    handlers.billing =
        [&](rpc::ServerCall& call,
            const auto& request) -> absl::StatusOr<contracts::verification::CheckReply> {
      if (++calls == 1) {
        return rpc::make_error(absl::StatusCode::kFailedPrecondition, "unknown_order", "who?");
      }
      EXPECT_EQ(request.order().restart(), 1u);
      EXPECT_EQ(call.order().epoch, (checkers::Epoch{1, 1}));
      return contracts::verification::CheckReply();
    };
    handlers.score = [](rpc::ServerCall&, const auto&) {
      contracts::fraud::OrderScore reply;
      reply.set_verdict(contracts::fraud::VERDICT_APPROVE);
      reply.set_counters_degraded(true);
      return absl::StatusOr<contracts::fraud::OrderScore>(reply);
    };
  });
  EXPECT_EQ(checkout().status, 202);
  EXPECT_EQ(calls, 2);
  EXPECT_EQ(sql("SELECT coalesce(policy_reason, '') AS cause FROM orders.orders")
                .row_or_die()
                .text("cause"),
            "")
      << "the restart is not the cause of the degraded fraud counters";
}

// The executor accepts the order but its response is lost. A retry with the same key finds the
// order.
TEST_F(RunnerTest, RetryFindsOrderAfterLostSubmitResponse) {
  set([this](FakeServices::Handlers& handlers) {
    handlers.submit = [this](const contracts::executor::SubmitRequest& request)
        -> absl::StatusOr<contracts::executor::SubmitReply> {
      services().mark_accepted(request);
      return unavailable_error();
    };
  });
  const Response first = checkout();
  const Response second = checkout();
  EXPECT_EQ(status_of(second), "accepted") << second.body;
  EXPECT_EQ(status_of(first), "accepted") << first.body;
  EXPECT_EQ(services().submit_count(), 1u) << "a started Submit is never sent again";
  EXPECT_EQ(count("orders.orders"), 1);
}

// The result of the Submit is unknown and the executor does not have the order. Lease recovery
// resubmits it without a client retry.
TEST_F(RunnerTest, LeaseRecoveryResubmitsAfterUnknownSubmitResult) {
  // The request must reach its Submit within half of its timeout, or it responds before that.
  start_platform(4 * kShortRequestMs);
  const auto good = [this] {
    decltype(FakeServices::Handlers::submit) submit;
    set([&](FakeServices::Handlers& handlers) { submit = handlers.submit; });
    return submit;
  }();
  set([](FakeServices::Handlers& handlers) {
    handlers.submit = [](const auto&) { return unavailable_error(); };
  });
  const Response first = checkout();
  ASSERT_EQ(status_of(first), "submitting") << first.body;
  EXPECT_NE(header(first, "Location"), "");
  EXPECT_EQ(only_order().state, State::kSubmitting);
  EXPECT_EQ(status_of(checkout()), "submitting") << "the lease has not expired";

  std::latch submitted(1);
  set([&](FakeServices::Handlers& handlers) {
    handlers.submit = [&, good](const contracts::executor::SubmitRequest& request) {
      submitted.count_down();
      return good(request);
    };
  });
  expire_leases();
  platform_->runner.start_workers();
  submitted.wait();
  Response later = checkout();
  while (status_of(later) == "submitting") later = checkout();
  EXPECT_EQ(status_of(later), "accepted") << later.body;
  EXPECT_EQ(services().submitted().size(), 1u);
  EXPECT_EQ(platform_->runner.counters().taken_over.value(), 1u);
}

// The orchestrator crashed between the claim and the outcome. The shopper's retry completes the
// order.
TEST_F(RunnerTest, RetryResumesOrphanedOrderAtOriginalPrice) {
  set([](FakeServices::Handlers& handlers) {
    handlers.billing = [](rpc::ServerCall&, const auto&) { return unavailable_error(); };
  });
  const Response failed = checkout();
  ASSERT_EQ(failed.status, 503);
  const std::string id = only_order().id.value;
  // Simulate the crash: state `received` with an expired lease.
  sql("UPDATE orders.orders SET state = 'received', reason = NULL, response_status = NULL, "
      "response_body = NULL, lease_until = now() - interval '1 second'");
  sql("UPDATE catalogue.book SET price_minor = 9900");
  set([](FakeServices::Handlers& handlers) { handlers.billing = nullptr; });

  const Response response = checkout();
  EXPECT_EQ(response.status, 202) << response.body;
  EXPECT_EQ(text(parse(response), "id"), id);
  EXPECT_EQ(only_order().total.minor, 2'598) << "the price of the first claim stays";
  EXPECT_EQ(sql("SELECT attempt FROM orders.orders").row_or_die().int64("attempt"), 3)
      << "claim, retake, Submit";
}

TEST_F(RunnerTest, CardNumberAndCvcAreNeverStoredOrReturned) {
  const Response response = checkout();
  ASSERT_EQ(response.status, 202);
  EXPECT_THAT(response.body, testing::Not(HasSubstr(kCardNumber)));
  for (const char* table : {"orders.orders", "orders.order_line", "orders.idempotency_key"}) {
    for (const std::string& secret :
         {std::string(kCardNumber), std::string("cvc"), base::to_hex(kCardNumber)}) {
      EXPECT_EQ(sql(std::string("SELECT count(*) AS n FROM ") + table + " t WHERE t::text LIKE '%" +
                    secret + "%'")
                    .row_or_die()
                    .int64("n"),
                0)
          << secret << " in " << table;
    }
  }
}

TEST_F(RunnerTest, CheckoutAboveLimitIsShedWithoutSideEffects) {
  start_platform(/*request_ms=*/15'000, /*checkouts_max=*/1);
  std::latch checking(1), resume(1);
  set([&](auto& handlers) {
    handlers.billing = [&](auto&, const auto&) -> absl::StatusOr<FakeServices::Billing::Reply> {
      checking.count_down();
      resume.wait();
      return FakeServices::Billing::Reply();
    };
  });
  auto first = begin(cart(), kKey);
  checking.wait();
  EXPECT_EQ(platform_->runner.overload_warning(), "");
  const Response second = checkout(cart(), "a-shopper-s-key-2");
  EXPECT_THAT(platform_->runner.overload_warning(), HasSubstr("overloaded"));
  EXPECT_EQ(second.status, 503);
  EXPECT_EQ(code(second), "overloaded");
  EXPECT_EQ(header(second, "Retry-After"), "1");
  EXPECT_EQ(count("orders.orders"), 1);
  resume.count_down();
  EXPECT_EQ(first.get().status, 202);
  set([](auto& handlers) { handlers.billing = nullptr; });
  Response again = checkout(cart(), "a-shopper-s-key-2");
  while (code(again) == "overloaded")
    again = checkout(cart(), "a-shopper-s-key-2");  // Until the first frees its slot.
  EXPECT_EQ(again.status, 202) << "shedding must not use up the key";
}

TEST_F(RunnerTest, CheckoutThatCannotFinishIsShedBeforeItsFirstWrite) {
  start_platform(/*request_ms=*/3'000);
  auto blocker = TestDatabase::shared().pool().acquire(deadline()).value();
  ASSERT_OK(blocker->run(
      "BEGIN; SET LOCAL idle_in_transaction_session_timeout = 0; LOCK catalogue.book", deadline()));
  auto response = begin(cart(), kKey);
  ASSERT_EQ(response.wait_for(std::chrono::milliseconds(1'510)), std::future_status::timeout);
  ASSERT_OK(blocker->run("COMMIT", deadline()));
  EXPECT_EQ(code(response.get()), "overloaded");
  EXPECT_EQ(count("orders.orders"), 0);
  EXPECT_EQ(platform_->runner.counters().shed.value(), 1u);
}

TEST_F(RunnerTest, FullThreadPoolReturnsOverloaded) {
  const telemetry::CapturedLog log;
  // Occupy every thread and fill the pool's queue.
  std::latch release(1), busy(kThreads);
  for (int thread = 0; thread < kThreads; ++thread) {
    ASSERT_TRUE(platform_->threads.try_submit([&] {
      busy.count_down();
      release.wait();
    }));
  }
  busy.wait();
  while (platform_->threads.try_submit([] {})) {
  }
  const Response response = checkout();
  EXPECT_EQ(response.status, 503);
  EXPECT_EQ(code(response), "overloaded");
  EXPECT_THAT(log.lines_of("checkouts_shed"),
              ElementsAre("checkouts_shed max=" + std::to_string(kThreads)));
  release.count_down();
  platform_->threads.stop();  // The latches must outlive the tasks.
}

TEST_F(RunnerTest, CleanupClearsOrderAtCheckersAfterOutcome) {
  platform_->runner.start_workers();
  ASSERT_EQ(checkout().status, 202);
  const auto wait_deadline = deadline();
  while (platform_->runner.counters().cleaned_up.value() == 0)
    ASSERT_FALSE(wait_deadline.passed(platform_->clock));
  EXPECT_EQ(count("orders.cleanup_pending"), 0);
  EXPECT_EQ(count("orders.event WHERE host = 'fraud'"), 1) << "one row for all three";
  EXPECT_LE(platform_->runner.counters().cleanup_calls.value(), 6u)
      << "one Seal and one Clear per checker";
  EXPECT_EQ(platform_->runner.counters().cleanup_conflicts.value(), 0u);
}

// Verification is still processing an order that fraud detection rejected, so it cannot seal the
// order.
TEST_F(RunnerTest, LogsCheckerThatDelaysCleanup) {
  const telemetry::CapturedLog log;
  std::latch billing_runs(1), release(1);
  set([&](FakeServices::Handlers& handlers) {
    handlers.billing = [&](rpc::ServerCall&, const auto&) {
      billing_runs.count_down();
      release.wait();
      return contracts::verification::CheckReply();
    };
    handlers.score = [&](rpc::ServerCall&, const auto&) {
      billing_runs.wait();
      contracts::fraud::OrderScore reply;
      reply.set_verdict(contracts::fraud::VERDICT_REJECT);
      return reply;
    };
  });
  EXPECT_EQ(code(checkout()), "order_declined");
  sql("UPDATE orders.cleanup_pending SET tries = 20");  // About a minute of retries.
  platform_->runner.start_workers();
  const auto wait_deadline = deadline();
  while (log.lines_of("cleanup_delayed").empty() && !wait_deadline.passed(platform_->clock)) {
    std::this_thread::yield();
  }
  EXPECT_THAT(log.lines_of("cleanup_delayed"),
              ElementsAre(HasSubstr("orders=1 checker=\"verification=127.0.0.1:")));
  release.count_down();
  platform_.reset();  // The latches must outlive the handlers.
}

}  // namespace
}  // namespace bookstore::checkout
