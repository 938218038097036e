#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>

#include "payment/provider.h"

namespace bookstore::payment {

// FlakyProvider wraps a payment Provider for tests and simulates an unreliable network: it can drop
// requests, drop responses and block calls until resume(). tokenise() is unaffected. Thread-safe,
// but set the public fields only while no call is in flight.
class FlakyProvider final : public Provider {
 public:
  // `provider` must outlive this object.
  explicit FlakyProvider(Provider& provider) : provider_(provider) {}

  // kRequestLost returns Unavailable without calling the provider. kReplyLost calls it and then
  // returns DeadlineExceeded.
  enum class Fault { kNone, kRequestLost, kReplyLost };
  // Selects the fault for each call other than tokenise(). Runs under the lock, so it must not call
  // this object.
  std::function<Fault()> fault = [] { return Fault::kNone; };

  // Blocks subsequent calls, regardless of their deadlines, until resume() is called.
  void pause() {
    const std::lock_guard lock(mutex_);
    paused_ = true;
  }
  void resume() {
    {
      const std::lock_guard lock(mutex_);
      paused_ = false;
    }
    resumed_.notify_all();
  }

  absl::StatusOr<TokeniseResponse> tokenise(const Card& card, std::string_view cvc,
                                            base::Deadline deadline) override {
    return provider_.tokenise(card, cvc, deadline);
  }
  absl::StatusOr<ProviderResponse> authorise(const std::string& token, const base::Money& amount,
                                             const std::string& key, const std::string& key_hash,
                                             base::Deadline deadline) override {
    return forward_call(
        [&] { return provider_.authorise(token, amount, key, key_hash, deadline); });
  }
  absl::StatusOr<ProviderResponse> capture(const std::string& authorisation,
                                           const base::Money& amount, const std::string& key,
                                           base::Deadline deadline) override {
    if (decline_captures) return ProviderResponse{Outcome::kDeclined, "expired_authorisation", {}};
    return forward_call([&] { return provider_.capture(authorisation, amount, key, deadline); });
  }
  absl::StatusOr<ProviderResponse> void_authorisation(const std::string& authorisation,
                                                      const std::string& key,
                                                      base::Deadline deadline) override {
    return forward_call([&] { return provider_.void_authorisation(authorisation, key, deadline); });
  }
  absl::StatusOr<ProviderResponse> lookup(const std::string& key,
                                          base::Deadline deadline) override {
    return forward_call([&] { return provider_.lookup(key, deadline); });
  }
  absl::StatusOr<ProviderResponse> cancel(const std::string& key,
                                          base::Deadline deadline) override {
    return forward_call([&] { return provider_.cancel(key, deadline); });
  }

  // If true, every capture is declined without reaching the wrapped provider.
  bool decline_captures = false;

 private:
  template <class Call>
  absl::StatusOr<ProviderResponse> forward_call(Call call) {
    Fault selected;
    {
      std::unique_lock lock(mutex_);
      resumed_.wait(lock, [&] { return !paused_; });
      selected = fault();
    }
    if (selected == Fault::kRequestLost) return absl::UnavailableError("request lost");
    auto response = call();
    if (selected == Fault::kReplyLost) return absl::DeadlineExceededError("reply lost");
    return response;
  }

  Provider& provider_;
  std::mutex mutex_;  // Guards paused_ and serialises calls of fault().
  std::condition_variable resumed_;
  bool paused_ = false;
};

}  // namespace bookstore::payment
