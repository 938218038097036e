#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tests/fakes/payment/intent_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::payment {

// Test fixture that takes orders through random sequences of the calls and state changes that the
// protocol allows: Authorise at any time, challenges, cancellations, stock refusals, Prepare,
// Commit, Abort, sweeps and restarts.
class IntentSequences : public IntentFixture {
 protected:
  struct Options {
    uint64_t orders = 0;
    uint64_t seed = 1;
    // Each order uses one of these. Reading one from the provider must not fail.
    std::vector<std::string> payment_methods = {
        "pm_card_visa", "pm_card_visa", "pm_card_chargeDeclined", "pm_card_threeDSecure2Required"};
    // Called once, before the orders are settled. No call may fail afterwards.
    std::function<void()> end_faults = [] {};
  };

  // Runs the sequences, and expects that exactly the completed orders are captured, that no hold
  // stays open, and that payment.ledger agrees with `ledger`. Returns the number of orders by the
  // final state of their payment rows.
  std::map<std::string, int> run_sequences(Provider& provider, ProviderLedger& ledger,
                                           const Options& options) {
    base::SeededRandom random(options.seed);
    start(provider);
    std::vector<Order> orders;
    while (orders.size() < options.orders) {
      const size_t first = orders.size();
      const size_t count = std::min<size_t>(kActiveOrders, options.orders - first);
      for (size_t i = 0; i < count; ++i)
        orders.push_back(
            {place(options.payment_methods[random.below(options.payment_methods.size())])});
      for (size_t step = 0; step < count * kStepsPerOrder; ++step)
        random_step(orders[first + random.below(count)], random);
      start(provider);
    }
    options.end_faults();
    for (Order& order : orders) settle(order);
    sweep();
    return expect_settled(orders, ledger);
  }

 private:
  static constexpr size_t kActiveOrders = 10;
  static constexpr size_t kStepsPerOrder = 7;
  enum class Stage { kAwaiting, kAccepted, kCommit, kAbort, kCompleted, kUnsold };
  struct Order {
    AuthoriseCall call;
    Stage stage = Stage::kAwaiting;
  };

  void move_to(Order& order, Stage stage, const std::string& state) {
    order.stage = stage;
    set_order_state(order.call, state);
  }

  void random_step(Order& order, base::Random& random) {
    const uint64_t roll = random.below(16);
    const bool can_end = order.stage == Stage::kAwaiting || order.stage == Stage::kAccepted;
    if (roll == 0 && can_end) {
      move_to(order, Stage::kUnsold, order.stage == Stage::kAwaiting ? "rejected" : "canceled");
    } else if (roll == 1 && order.stage == Stage::kAccepted) {
      order.stage = Stage::kAbort;
    } else if (roll == 2) {
      authorise(order.call);  // A delayed call, whose reply is lost.
    } else if (roll == 3) {
      sweep();
    } else if (roll < 7 && provider_->name() == selling::PaymentProvider::kSandbox) {
      authorise(order.call, {.challenge_passed = roll != 4});
    } else {
      advance(order);
    }
  }

  // Makes the call that the orchestrator or the executor would make next.
  void advance(Order& order) {
    if (order.stage == Stage::kAwaiting) {
      const AuthorisationStatus status = authorise(order.call).status;
      if (status == AuthorisationStatus::kAuthorised) move_to(order, Stage::kAccepted, "accepted");
      if (status == AuthorisationStatus::kDeclined || status == AuthorisationStatus::kUnavailable)
        move_to(order, Stage::kUnsold, "rejected");
    } else if (order.stage == Stage::kAccepted) {
      EXPECT_EQ(call(Phase::kPrepare, order.call).code, ResultCode::kPrepared);
      move_to(order, Stage::kCommit, "executing");
    } else if (order.stage == Stage::kCommit) {
      const OrderResult result = call(Phase::kCommit, order.call);
      if (result.code == ResultCode::kCommitted) move_to(order, Stage::kCompleted, "completed");
      if (result.code != ResultCode::kProtocolViolation) return;
      EXPECT_EQ(result.reason, "capture_declined");
      order.stage = Stage::kAbort;
    } else if (order.stage == Stage::kAbort) {
      const OrderResult result = call(Phase::kAbort, order.call);
      EXPECT_NE(result.code, ResultCode::kProtocolViolation) << result.reason;
      if (result.code == ResultCode::kAborted) move_to(order, Stage::kUnsold, "failed");
    }
  }

  void settle(Order& order) {
    for (int step = 0; step < 4; ++step) {
      advance(order);
      if (order.stage == Stage::kAwaiting) move_to(order, Stage::kUnsold, "rejected");
    }
    EXPECT_TRUE(order.stage == Stage::kCompleted || order.stage == Stage::kUnsold);
  }

  // Returns the outcome of each key, and the amount too for a capture.
  std::map<std::string, std::string> provider_outcomes(ProviderLedger& ledger) {
    std::map<std::string, std::string> outcomes;
    std::string page_token;
    do {
      const auto page = ledger.list_operations(page_token, 100, deadline());
      EXPECT_OK(page);
      if (!page.ok()) break;
      for (const ProviderOperation& operation : page->operations) {
        outcomes[operation.key] += operation.outcome;
        if (operation.kind == "capture")
          outcomes[operation.key] += " " + std::to_string(operation.amount.minor);
      }
      page_token = page->next_page_token;
    } while (!page_token.empty());
    return outcomes;
  }

  std::map<std::string, int> expect_settled(const std::vector<Order>& orders,
                                            ProviderLedger& ledger) {
    for (int round = 0; round < 100 && sweeper_->backlog().unreleased > 0; ++round) sweep();
    std::map<std::string, std::string> outcomes = provider_outcomes(ledger);
    std::map<std::string, int> final_states;
    for (const auto& [order, stage] : orders) {
      const std::string state = row_state(order);
      const std::string ours = ledger_of(order);
      const std::string theirs =
          outcomes[order.order_id + ":authorise"] + "/" + outcomes[order.order_id + ":capture"];
      SCOPED_TRACE(absl::StrCat(order.order_id, " ", state, ": ", ours));
      ++final_states[state];
      if (stage == Stage::kCompleted) {
        EXPECT_EQ(state, "committed");
        EXPECT_EQ(ours, "authorise approved, capture approved");
        EXPECT_EQ(theirs, "approved/approved 2599");
      } else {
        EXPECT_TRUE(state == "aborted" || state.empty());
        EXPECT_EQ(ours.find("unknown"), std::string::npos);
        EXPECT_EQ(ours.find("capture approved"), std::string::npos);
        EXPECT_EQ(theirs, intent_id(order).empty() ? "/" : "closed/");
      }
    }
    EXPECT_EQ(sweeper_->backlog().open_holds, 0);
    return final_states;
  }
};

}  // namespace bookstore::payment
