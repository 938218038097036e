#include "checkers/required_order.h"

#include <gtest/gtest.h>

namespace bookstore::checkers {
namespace {

// Simulates a small checkout with the same events that the real services record.
class RequiredOrder : public ::testing::Test {
 protected:
  void call(causality::History& service, const std::string& name, const std::string& check = "") {
    service.receive("recv " + name, orchestrator_.send("send " + name));
    if (!check.empty()) service.local(check);
    orchestrator_.receive("recv " + name + " reply", service.send("send " + name + " reply"));
  }
  std::vector<std::string> violations() const {
    std::vector<causality::Event> events;
    for (const causality::History* host :
         {&orchestrator_, &verification_, &fraud_, &payment_, &executor_}) {
      for (causality::Event& event : host->events()) {
        events.push_back(std::move(event));
      }
    }
    return find_order_violations(events);
  }

  causality::History orchestrator_{"orchestrator-1"}, verification_{"verification"},
      fraud_{"fraud"}, payment_{"payment"}, executor_{"executor-1.4"};
};

TEST_F(RequiredOrder, AcceptsValidCheckout) {
  call(verification_, "Init", "billing checked");
  call(verification_, "CheckCard");
  call(fraud_, "Init", "scored");
  call(payment_, "Tokenise");
  orchestrator_.local("submitting");
  executor_.receive("recv Submit", orchestrator_.send("send Submit"));
  executor_.local("decide COMMIT");
  payment_.receive("recv Commit", executor_.send("send Commit"));
  call(verification_, "Seal");
  EXPECT_EQ(violations(), std::vector<std::string>());
}

TEST_F(RequiredOrder, AwaitingPaymentIsTheOutcomeThatCleanUpFollows) {
  call(payment_, "RegisterPaymentMethod");
  call(verification_, "Init");
  orchestrator_.local("awaiting_payment");
  call(verification_, "Seal");
  orchestrator_.local("submitting");
  EXPECT_EQ(violations(), std::vector<std::string>());
}

TEST_F(RequiredOrder, DetectsCheckBeforeCardFacts) {
  call(fraud_, "Init");
  call(payment_, "RegisterPaymentMethod");
  EXPECT_EQ(violations(),
            std::vector<std::string>{
                "orchestrator-1: 'send Init' is not after 'recv RegisterPaymentMethod reply'"});
}

TEST_F(RequiredOrder, DetectsCardCheckWithoutBillingCheck) {
  call(verification_, "Init");
  const causality::VectorClock early = orchestrator_.send("send CheckCard");
  causality::History other("verification", verification_.clock());
  verification_.receive("recv CheckCard", early);
  EXPECT_EQ(violations(), std::vector<std::string>{
                              "verification: 'recv CheckCard' is not after 'billing checked'"});
}

TEST_F(RequiredOrder, DetectsTokenisationWithoutFraudScore) {
  call(verification_, "Init", "billing checked");
  call(verification_, "CheckCard");
  call(payment_, "Tokenise");
  EXPECT_EQ(violations(),
            std::vector<std::string>{"payment: 'recv Tokenise' is not after 'scored'"});
}

TEST_F(RequiredOrder, DetectsCommitWithoutDecision) {
  payment_.receive("recv Commit", executor_.send("send Commit"));
  EXPECT_EQ(violations(),
            std::vector<std::string>{"payment: 'recv Commit' is not after 'decide COMMIT'"});
}

TEST_F(RequiredOrder, DetectsCheckReplyAfterOutcome) {
  call(verification_, "Init");
  orchestrator_.local("submitting");
  call(fraud_, "Init");
  EXPECT_EQ(violations(), std::vector<std::string>{
                              "orchestrator-1: 'submitting' is not after 'recv Init reply'"});
}

TEST_F(RequiredOrder, DetectsAuthorisationWithoutOutcome) {
  call(payment_, "Authorise");
  EXPECT_EQ(violations(),
            std::vector<std::string>{"payment: 'recv Authorise' is not after 'awaiting_payment'"});
}

TEST_F(RequiredOrder, RulesApplyToEventsThatNameTheirPeer) {
  orchestrator_.send("send Submit (executor)");
  EXPECT_EQ(violations().size(), 1u);
}

TEST_F(RequiredOrder, DetectsSubmitWithoutOutcome) {
  orchestrator_.send("send Submit");
  EXPECT_EQ(violations().size(), 1u);
}

}  // namespace
}  // namespace bookstore::checkers
