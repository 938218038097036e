// Runs run_refund_sync() against a provider that loses, delays and repeats requests.
#include "payment/refunds/refund_steps.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "base/random.h"
#include "base/status.h"

namespace bookstore::payment {
namespace {

// One payment, its provider and an orchestrator. Other events, including other syncs, can occur
// around each provider call. The provider does not limit the refunded amount, forgets a key after a
// day, and may list a refund long after it has returned 500 for it.
class RefundModel final : public RefundProvider {
 public:
  explicit RefundModel(uint64_t seed) : random_(seed) {}

  void run() {
    for (int step = 0; step < 40; ++step) {
      if (random_.below(6) == 0) pass_time();
      if (random_.below(8) == 0) retry(AttemptStatus::kUnknown);
      move();
      check_safety();
    }
    faults_ = false;
    pass_time();
    hidden_.clear();
    sync();
    check_safety();
    check_agreement();
  }
  const RefundAttempts& stored() const { return stored_; }

  absl::StatusOr<std::vector<ProviderRefund>> list_refunds(const PaymentReference&,
                                                           IntentCall) override {
    if (fault(10)) return absl::UnavailableError("lost");
    std::vector<ProviderRefund> listed = refunds_;
    std::erase_if(listed, [&](const auto& refund) { return hidden_.contains(refund.id); });
    interleave();
    return listed;
  }
  absl::StatusOr<std::vector<ProviderDispute>> list_disputes(const PaymentReference&,
                                                             IntentCall) override {
    return std::vector<ProviderDispute>();
  }
  absl::StatusOr<RefundResponse> create_refund(const NewRefund& request, IntentCall) override {
    interleave();
    if (fault(4)) in_flight_.push_back(request);
    if (fault(4)) return absl::UnavailableError("the request is lost");
    RefundResponse response = execute(request);
    // A request can be rejected before its key is looked up.
    if (response.kind == IntentResponse::Kind::kOk && fault(8))
      response = {.kind = IntentResponse::Kind::kInvalid};
    interleave();
    if (fault(4)) return absl::UnavailableError("the response is lost");
    return response;
  }

 private:
  static constexpr int64_t kCapturedMinor = 100;
  static constexpr base::DurationMs kModelHourMs = 3'600'000;

  bool fault(uint64_t one_in) { return faults_ && random_.below(one_in) == 0; }
  std::string new_id() { return std::to_string(++ids_); }

  RefundResponse execute(const NewRefund& request) {
    const auto known = responses_.find(request.attempt_id);
    if (known != responses_.end() && now_ms_ - known->second.first < 24 * kModelHourMs)
      return known->second.second;
    RefundResponse response;
    if (fault(8)) {
      response.kind = IntentResponse::Kind::kDeclined;
    } else {
      if (fault(5)) response.kind = IntentResponse::Kind::kServerError;
      if (response.kind == IntentResponse::Kind::kOk || fault(2)) {
        response.refund = {new_id(), request.attempt_id, {"EUR", request.amount_minor}};
        refunds_.push_back(response.refund);
        if (response.kind != IntentResponse::Kind::kOk) hidden_.insert(response.refund.id);
      }
    }
    responses_[request.attempt_id] = {now_ms_, response};
    return response;
  }

  void interleave() {
    if (depth_ > 2 || !fault(2)) return;
    ++depth_;
    move();
    --depth_;
  }

  void move() {
    const uint64_t choice = random_.below(10);
    if (choice == 0) {
      requested_.push_back({new_id(), new_id(), 10 + static_cast<int64_t>(random_.below(50))});
    } else if (choice == 1) {
      retry(AttemptStatus::kFailed);
    } else if (choice == 2 && !in_flight_.empty()) {
      execute(in_flight_[random_.below(in_flight_.size())]);
    } else if (choice == 3 && !refunds_.empty()) {
      auto& status = refunds_[random_.below(refunds_.size())].status;
      status = std::max(
          status, fault(3) ? ProviderRefundStatus::kFailed : ProviderRefundStatus::kSucceeded);
    } else {
      sync();
    }
  }

  // No request or call lasts for hours.
  void pass_time() {
    in_flight_.clear();
    now_ms_ += static_cast<int64_t>(random_.below(30)) * kModelHourMs;
  }

  // By the time of an operator's retry, the provider lists every refund (docs/protocol.md B3).
  void retry(AttemptStatus status) {
    const auto old = std::ranges::find_if(requested_, [&](const RefundAttempt& attempt) {
      return !attempt.replaced && reported_[attempt.attempt_id] == status;
    });
    if (old == requested_.end()) return;
    if (status == AttemptStatus::kUnknown) hidden_.clear();
    old->replaced = true;
    requested_.push_back({new_id(), old->refund_id, old->amount_minor});
  }

  void sync() {
    const auto transact = [&](const ChangeAttempts& change) -> absl::Status {
      RefundAttempts changed = stored_;
      BOOKSTORE_RETURN_IF_ERROR(change(now_ms_, changed));
      if (fault(12)) return absl::UnavailableError("not committed");
      for (size_t i = 0; i < stored_.size(); ++i) EXPECT_GE(changed[i].status, stored_[i].status);
      stored_ = changed;
      return fault(12) ? absl::UnavailableError("committed") : absl::OkStatus();
    };
    const auto state =
        run_refund_sync(this, {{}, kCapturedMinor, requested_}, transact, {base::Deadline::at(0)});
    if (!state.ok()) return;
    unmatched_ = state->unmatched.size();
    for (const RefundAttempt& attempt : state->attempts)
      reported_[attempt.attempt_id] = attempt.status;
  }

  void check_safety() {
    std::set<std::string> sent_attempts, paid_refunds;
    int64_t refunded_minor = 0;
    for (const ProviderRefund& refund : refunds_) {
      EXPECT_TRUE(sent_attempts.insert(refund.attempt_id).second) << "an attempt was doubled";
      if (refund.status == ProviderRefundStatus::kFailed) continue;
      const auto attempt =
          std::ranges::find(stored_, refund.attempt_id, &RefundAttempt::attempt_id);
      ASSERT_NE(attempt, stored_.end());
      EXPECT_NE(attempt->status, AttemptStatus::kFailed);
      EXPECT_TRUE(paid_refunds.insert(attempt->refund_id).second) << "a refund was doubled";
      refunded_minor += refund.amount.minor;
    }
    EXPECT_LE(refunded_minor, kCapturedMinor);
  }

  // Only an unmatched refund or a stored 500 keeps an attempt from reaching the provider.
  void check_agreement() {
    for (const RefundAttempt& attempt : stored_) {
      if (attempt.replaced) continue;
      const auto refund =
          std::ranges::find(refunds_, attempt.attempt_id, &ProviderRefund::attempt_id);
      if (refund != refunds_.end()) {
        EXPECT_EQ(static_cast<int>(attempt.status),
                  static_cast<int>(AttemptStatus::kPending) + static_cast<int>(refund->status));
      } else if (attempt.status == AttemptStatus::kRequested && unmatched_ == 0) {
        EXPECT_EQ(responses_[attempt.attempt_id].second.kind, IntentResponse::Kind::kServerError);
      }
    }
  }

  base::SeededRandom random_;
  bool faults_ = true;
  int depth_ = 0;
  int ids_ = 0;
  base::WallMs now_ms_ = 0;
  // The provider.
  std::vector<ProviderRefund> refunds_;
  std::set<std::string> hidden_;
  std::vector<NewRefund> in_flight_;
  std::map<std::string, std::pair<base::WallMs, RefundResponse>> responses_;
  // The orchestrator.
  RefundAttempts requested_;
  std::map<std::string, AttemptStatus> reported_;
  size_t unmatched_ = 0;
  // The payment service's table.
  RefundAttempts stored_;
};

TEST(RefundSteps, UnreliableProviderNeverDoublesARefundOrExceedsTheCapture) {
  std::set<AttemptStatus> statuses;
  std::set<std::string> failures;
  for (uint64_t seed = 0; seed < 400 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    RefundModel model(seed);
    model.run();
    for (const RefundAttempt& attempt : model.stored()) {
      statuses.insert(attempt.status);
      failures.insert(attempt.failure);
    }
  }
  EXPECT_EQ(statuses.size(), 5u);
  EXPECT_EQ(failures, (std::set<std::string>{"", "exceeds_capture", "rejected"}));
}

TEST(RefundRules, AttemptThatIsNewerThanTheListIsNotSent) {
  RefundAttempts attempts = {{"a", "r", 50, /*replaced=*/true}, {"b", "r", 50}};
  EXPECT_TRUE(choose_attempts_to_send({{}, 100, {{"a", "r", 50}}}, {}, 0, attempts).empty());
}

ProviderRefunds with_lost_dispute(int64_t amount_minor) {
  return {.disputes = {{"dp", DisputeStatus::kLost, "", {"EUR", amount_minor}}}};
}

TEST(RefundRules, AttemptsAndLostDisputesMustFitTheCapture) {
  RefundAttempts attempts = {{"a", "r", 90}, {"b", "s", 1}};
  const RefundTask task{.captured_minor = 100, .requested = attempts, .charged_back_minor = 10};
  const RefundAttempts chosen = choose_attempts_to_send(task, with_lost_dispute(10), 0, attempts);
  ASSERT_EQ(chosen.size(), 1u);
  EXPECT_EQ(chosen[0].attempt_id, "a");
  EXPECT_EQ(attempts[1].failure, "exceeds_capture");
}

TEST(RefundRules, AttemptFromBeforeALostDisputeIsNeitherSentNorRepeated) {
  RefundAttempts attempts = {{"a", "r", 10}, {"b", "s", 10}};
  attempts[1].first_sent_ms = 0;
  for (const int64_t counted_minor : {0, 10}) {
    const RefundTask task{{}, 100, attempts, counted_minor};
    EXPECT_TRUE(choose_attempts_to_send(task, with_lost_dispute(10), 0, attempts).empty());
  }
  EXPECT_EQ(attempts[0].failure, "disputed");
  EXPECT_EQ(attempts[1].status, AttemptStatus::kUnknown);
}

TEST(RefundRules, OutdatedListNeitherRevivesAFailedAttemptNorUnmatchesItsRefund) {
  RefundAttempts attempts = {{"a", "r", 50, true, "", AttemptStatus::kFailed, "declined", "re_1"}};
  const ProviderRefunds listed{{{"re_1", "a", {"EUR", 50}, ProviderRefundStatus::kSucceeded}}};
  apply_provider_refunds(listed, 0, attempts);
  EXPECT_EQ(attempts[0].status, AttemptStatus::kFailed);
  EXPECT_TRUE(unmatched_refunds(listed, attempts).empty());
}

TEST(RefundRules, CorrectionIsNotUnmatched) {
  EXPECT_TRUE(unmatched_refunds({{{"re_1", "ord_1:correction:0:1", {"EUR", 1}}}}, {}).empty());
}

}  // namespace
}  // namespace bookstore::payment
