#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "payment/provider.h"

namespace bookstore::payment {

// Wraps a Provider, records its calls and makes them fail. Thread-safe, but set `fault` only
// while no call is in flight.
class FlakyIntents final : public Provider {
 public:
  // The last four are responses, which are replayed for the same key as Stripe's are. A read only
  // fails. Only kReplyLost and kServerErrorAfter reach the provider.
  enum class Fault {
    kNone,
    kRequestLost,
    kReplyLost,
    kServerError,
    kServerErrorAfter,
    kInvalid,
    kDeclined
  };
  // `provider` must outlive this object.
  explicit FlakyIntents(Provider& provider) : provider_(provider) {}

  // Selects the fault of a call: "create", "read", "confirm", "capture" or "cancel". `subject` is
  // the order's id for "create", and otherwise the intent's. Runs without a lock, so it may block
  // or make other calls.
  std::function<Fault(std::string_view call, const std::string& subject)> fault =
      [](std::string_view, const std::string&) { return Fault::kNone; };

  // Returns the names of the calls since the last take_calls().
  std::vector<std::string> take_calls() {
    const std::lock_guard lock(mutex_);
    return std::exchange(calls_, {});
  }

  selling::PaymentProvider name() const override { return provider_.name(); }
  absl::StatusOr<std::optional<PaymentMethod>> read_payment_method(const std::string& id,
                                                                   IntentCall call) override {
    return provider_.read_payment_method(id, call);
  }
  absl::StatusOr<IntentResponse> create_intent(const NewPaymentIntent& intent,
                                               const std::string& key, IntentCall call) override {
    return change("create", intent.order_id, key,
                  [&] { return provider_.create_intent(intent, key, call); });
  }
  absl::StatusOr<PaymentIntent> read_intent(const std::string& id, IntentCall call) override {
    if (select("read", id) != Fault::kNone) return absl::UnavailableError("read failed");
    return provider_.read_intent(id, call);
  }
  absl::StatusOr<IntentResponse> confirm_intent(const std::string& id, const std::string& key,
                                                IntentCall call) override {
    return change("confirm", id, key, [&] { return provider_.confirm_intent(id, key, call); });
  }
  absl::StatusOr<IntentResponse> capture_intent(const std::string& id, const std::string& key,
                                                IntentCall call) override {
    return change("capture", id, key, [&] { return provider_.capture_intent(id, key, call); });
  }
  absl::StatusOr<IntentResponse> cancel_intent(const std::string& id, const std::string& key,
                                               IntentCall call) override {
    return change("cancel", id, key, [&] { return provider_.cancel_intent(id, key, call); });
  }
  absl::Status complete_challenge(const std::string& id, bool passed, IntentCall call) override {
    return provider_.complete_challenge(id, passed, call);
  }

 private:
  Fault select(std::string_view call, const std::string& subject) {
    {
      const std::lock_guard lock(mutex_);
      calls_.emplace_back(call);
    }
    return fault(call, subject);
  }

  template <class Send>
  absl::StatusOr<IntentResponse> change(std::string_view call, const std::string& subject,
                                        const std::string& key, Send send) {
    using Kind = IntentResponse::Kind;
    const Fault selected = select(call, subject);
    if (selected == Fault::kRequestLost) return absl::UnavailableError("request lost");
    {
      const std::lock_guard lock(mutex_);
      if (failures_.contains(key)) return IntentResponse{.kind = failures_[key]};
    }
    if (selected == Fault::kNone) return send();
    if (selected == Fault::kReplyLost || selected == Fault::kServerErrorAfter) send().IgnoreError();
    if (selected == Fault::kReplyLost) return absl::DeadlineExceededError("reply lost");
    Kind kind = Kind::kServerError;
    if (selected == Fault::kInvalid) kind = Kind::kInvalid;
    if (selected == Fault::kDeclined) kind = Kind::kDeclined;
    const std::lock_guard lock(mutex_);
    return IntentResponse{.kind = failures_[key] = kind};
  }

  Provider& provider_;
  std::mutex mutex_;  // Guards the members below.
  std::vector<std::string> calls_;
  std::map<std::string, IntentResponse::Kind> failures_;  // By idempotency key.
};

}  // namespace bookstore::payment
