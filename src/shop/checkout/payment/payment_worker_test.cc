#include "checkout/payment/payment_worker.h"

#include <gmock/gmock.h>

#include <thread>

#include "base/concurrency/mailbox.h"
#include "resilience/admission.h"
#include "tests/fakes/checkout/runner_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::checkout {
namespace {

using contracts::payment::AuthoriseReply;
using contracts::payment::AuthoriseRequest;

class AwaitingPayment : public RunnerTest {
 protected:
  static CheckoutRequest paid_cart(const std::string& method = "pm_1") {
    CheckoutRequest request = cart();
    request.card = {};
    request.payment_method = request.canonical_body = method;
    return request;
  }
  void authorise_with(contracts::payment::AuthorisationStatus status,
                      const std::string& code = "") {
    set([&](auto& handlers) { handlers.authorise = FakeServices::authorise_with(status, code); });
  }
  void score_with(contracts::fraud::Verdict verdict) {
    set([&](auto& handlers) {
      handlers.score = [verdict](rpc::ServerCall&, const auto&) {
        contracts::fraud::OrderScore reply;
        reply.set_verdict(verdict);
        return reply;
      };
    });
  }
  static ids::OrderId id_of(const Response& response) { return {text(parse(response), "id")}; }
  // Waits, without a timeout, until the order is no longer awaiting its payment.
  orders::Order settled(const ids::OrderId& id) {
    for (;; std::this_thread::yield()) {
      orders::Order order = platform_->orders.read(id, deadline()).value();
      if (order.state != State::kAwaitingPayment) return order;
    }
  }
};

TEST_F(AwaitingPayment, RequestAuthorisesAfterTheDurableOutcomeAndSubmitsWithoutWorker) {
  set([](auto& handlers) {
    handlers.authorise = [approve = handlers.authorise](rpc::ServerCall& call,
                                                        const auto& request) {
      EXPECT_EQ(count("orders.orders WHERE state = 'awaiting_payment' AND lease_until > now()"), 1);
      return approve(call, request);
    };
  });
  const Response first = checkout(paid_cart());
  EXPECT_EQ(status_of(first), "accepted");
  EXPECT_EQ(services().submitted().size(), 1u);
  EXPECT_EQ(replayed_part(checkout(paid_cart())), replayed_part(first));
}

TEST_F(AwaitingPayment, SlowAuthorisationsOccupyNoCheckoutSlots) {
  start_platform(15'000, /*checkouts_max=*/4);
  std::promise<void> release;
  const auto events = std::make_shared<base::Mailbox<std::string>>();
  set([&](auto& handlers) {
    handlers.authorise = [events, released = release.get_future().share()](auto&, const auto&) {
      events->put("authorise");
      released.wait();
      return AuthoriseReply();
    };
  });
  constexpr int kOrders = 8;
  for (int i = 0; i < kOrders; ++i) {
    platform_->runner.run(paid_cart(), {kKey + std::to_string(i), "", "203.0.113.9"},
                          [events](const Response& response) { events->put(status_of(response)); });
    ASSERT_EQ(events->take(), "authorise");
  }
  release.set_value();
  for (int i = 0; i < kOrders; ++i) EXPECT_EQ(events->take(), "awaiting_payment");
}

TEST_F(AwaitingPayment, SlowReadsOfPaymentMethodsOccupyNoCheckoutSlots) {
  const int64_t orders = resilience::LatencyLimit::Config().min + 8;
  start_platform(15'000, /*checkouts_max=*/64);
  std::promise<void> release;
  const auto events = std::make_shared<base::Mailbox<std::string>>();
  set([&](auto& handlers) {
    handlers.register_payment_method = [events, released = release.get_future().share(),
                                        read = handlers.register_payment_method](
                                           rpc::ServerCall& call, const auto& request) {
      events->put("read");
      released.wait();
      return read(call, request);
    };
  });
  for (int i = 0; i < orders; ++i) {
    platform_->runner.run(
        paid_cart(), {kKey + std::to_string(i), "", "203.0.113." + std::to_string(i)},
        [events](const Response& response) { events->put(std::to_string(response.status)); });
    ASSERT_EQ(events->take(), "read") << i;
  }
  release.set_value();
  for (int i = 0; i < orders; ++i) EXPECT_EQ(events->take(), "202");
}

TEST_F(AwaitingPayment, TimelineHasOnlyTheAuthoriseThatEndedTheWait) {
  authorise_with(contracts::payment::AUTHORISATION_STATUS_ACTION_REQUIRED);
  const ids::OrderId id = id_of(checkout(paid_cart()));
  authorise_with(contracts::payment::AUTHORISATION_STATUS_AUTHORISED);
  platform_->runner.start_workers();
  const auto wait_deadline = base::Deadline::after(platform_->clock, 60'000);
  std::vector<std::string> texts;
  while (texts.empty() || texts.back() != "accepted") {
    const auto stored =
        orders::read_timeline(postgres::TestDatabase::shared().pool(), id, wait_deadline);
    ASSERT_OK(stored);
    texts.clear();
    for (const causality::Event& event : stored->timeline.events) {
      if (event.host.ends_with("#pay")) texts.push_back(event.text);
    }
  }
  EXPECT_THAT(texts, ::testing::ElementsAre("send Authorise (payment)",
                                            ::testing::HasSubstr("Authorise reply"), "submitting",
                                            "send Submit (executor)",
                                            ::testing::HasSubstr("Submit reply"), "accepted"));
}

TEST_F(AwaitingPayment, WorkerContinuesAfterChallengeAndReplayShowsCurrentState) {
  authorise_with(contracts::payment::AUTHORISATION_STATUS_ACTION_REQUIRED);
  const Response first = checkout(paid_cart());
  ASSERT_EQ(first.status, 202) << first.body;
  EXPECT_EQ(text(parse(first), "status"), "awaiting_payment");
  EXPECT_EQ(checkout(paid_cart()).body, first.body);
  EXPECT_EQ(code(checkout(paid_cart("pm_2"))), "payment_in_progress");
  EXPECT_EQ(services().submit_count() + services().tokenise_count(), 0u);

  authorise_with(contracts::payment::AUTHORISATION_STATUS_AUTHORISED);
  platform_->runner.start_workers();
  const orders::Order order = settled(id_of(first));
  while (services().submitted().empty()) std::this_thread::yield();
  EXPECT_EQ(order.card_brand + order.card_last4, "mastercard4444");
  EXPECT_EQ(services().submitted().at(order.id.value).card_token(), "tok_" + order.id.value);
  const json::Object replayed = parse(checkout(paid_cart()));
  EXPECT_EQ(text(replayed, "status"), "accepted");
  EXPECT_EQ(text(replayed.at("payment").as_object(), "status"), "authorised");
  EXPECT_EQ(code(checkout(paid_cart("pm_2"))), "key_reused");
}

TEST_F(AwaitingPayment, FraudReceivesCardFactsAndItsRejectionPreventsAuthorisation) {
  const auto inits = std::make_shared<base::Mailbox<contracts::fraud::InitRequest>>();
  set([&](auto& handlers) {
    handlers.fraud_init = [inits](rpc::ServerCall&, const auto& request) {
      inits->put(request);
      return contracts::fraud::InitReply();
    };
  });
  score_with(contracts::fraud::VERDICT_REJECT);
  EXPECT_EQ(code(checkout(paid_cart())), "order_declined");
  const auto init = inits->take();
  EXPECT_EQ(init.card_country(), "US");
  EXPECT_EQ(init.card_bin(), "");
  EXPECT_EQ(init.card_fingerprint(), HmacKeys(platform_->key).card("fingerprint of pm_1"));
  EXPECT_FALSE(only_order().pay_until_ms);
  EXPECT_EQ(count("orders.card_attempt"), 0);
}

TEST_F(AwaitingPayment, UnknownMethodIsInvalidAndUnreachablePaymentIsUnavailable) {
  set([](auto& handlers) { handlers.register_payment_method = nullptr; });
  EXPECT_EQ(code(checkout(paid_cart())), "card_invalid");
  set([](auto& handlers) {
    handlers.register_payment_method = [](rpc::ServerCall&, const auto&) {
      return absl::FailedPreconditionError("other provider");
    };
  });
  EXPECT_EQ(code(checkout(paid_cart("pm_2"))), "payment_unavailable");
}

TEST_F(AwaitingPayment, ReviewFollowsTheAuthorisation) {
  score_with(contracts::fraud::VERDICT_REVIEW);
  EXPECT_EQ(status_of(checkout(paid_cart())), "in_review");
  EXPECT_EQ(only_order().state, State::kInReview);
  EXPECT_EQ(services().submit_count(), 0u);
}

TEST_F(AwaitingPayment, DeclineIsReportedAndFreesTheKeyAsOneRefusal) {
  const auto reports = std::make_shared<base::Mailbox<std::string>>();
  set([&](auto& handlers) {
    handlers.report = [reports](rpc::ServerCall&, const auto& request) {
      reports->put(request.declined_order_ids(0));
      return contracts::fraud::ReportReply();
    };
  });
  authorise_with(contracts::payment::AUTHORISATION_STATUS_DECLINED, "stolen_card");
  const Response response = checkout(paid_cart());
  EXPECT_EQ(status_of(response), "rejected");
  EXPECT_EQ(text(parse(response), "reason"), "card_declined");
  const orders::Order order = only_order();
  EXPECT_EQ(order.reason, "stolen_card");
  EXPECT_EQ(reports->take(), order.id.value);
  EXPECT_NE(id_of(checkout(paid_cart("pm_2"))), order.id);
  EXPECT_EQ(count("orders.idempotency_key WHERE rejections = 1"), 1);
}

TEST_F(AwaitingPayment, ExpiredOrderIsAbandonedAlthoughPaymentFails) {
  set([](auto& handlers) {
    handlers.authorise = [](rpc::ServerCall&, const auto&) {
      return absl::InternalError("broken");
    };
  });
  const ids::OrderId id = id_of(checkout(paid_cart()));
  sql("UPDATE orders.orders SET pay_until = now()");
  platform_->runner.start_workers();
  EXPECT_EQ(settled(id).reason, orders::kReasonPaymentAbandoned);
}

TEST_F(AwaitingPayment, OpenChallengesUseUpTheClientsCardBudget) {
  unconfirmed_cards_max_ = 2;
  start_platform(15'000);
  authorise_with(contracts::payment::AUTHORISATION_STATUS_ACTION_REQUIRED);
  EXPECT_EQ(checkout(paid_cart("pm_1"), "the-first-long-key").status, 202);
  EXPECT_EQ(checkout(paid_cart("pm_2"), "the-second-long-key").status, 202);
  sql("UPDATE orders.card_attempt SET at_ms = at_ms - 60000");
  EXPECT_EQ(code(checkout(paid_cart("pm_3"))), "too_many_cards");
}

TEST_F(AwaitingPayment, NewOrderProceedsWhileEveryPollHangs) {
  authorise_with(contracts::payment::AUTHORISATION_STATUS_ACTION_REQUIRED);
  for (size_t i = 0; i <= PaymentWorker::kPollThreads; ++i)
    checkout(paid_cart(), "an-abandoned-key-" + std::to_string(i));
  authorise_with(contracts::payment::AUTHORISATION_STATUS_AUTHORISED);
  std::promise<void> release;
  const auto polls = std::make_shared<base::Mailbox<bool>>();
  set([&](auto& handlers) {
    handlers.authorise = [polls, released = release.get_future().share(),
                          approve = handlers.authorise](
                             rpc::ServerCall& call,
                             const AuthoriseRequest& request) -> absl::StatusOr<AuthoriseReply> {
      if (!request.background()) return approve(call, request);
      polls->put(true);
      released.wait();
      return AuthoriseReply();
    };
  });
  platform_->runner.start_workers();
  for (size_t i = 0; i < PaymentWorker::kPollThreads; ++i) polls->take();
  EXPECT_EQ(status_of(checkout(paid_cart())), "accepted");
  release.set_value();
}

TEST_F(AwaitingPayment, CardNumberIsRejectedBeforeAnyWriteIfProviderIsStripe) {
  payment_provider_ = selling::PaymentProvider::kStripeTest;
  start_platform(15'000);
  EXPECT_THAT(checkout().body, testing::HasSubstr("card_not_accepted"));
  EXPECT_EQ(count("orders.orders"), 0);
}

}  // namespace
}  // namespace bookstore::checkout
