#pragma once

#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/random.h"
#include "payment/calls.h"
#include "payment/provider.h"

namespace bookstore::payment {

// The longest time between two reads of an intent that stays open. A provider limits the reads per
// month.
inline constexpr base::DurationMs kSettlementBackoffMaxMs = 15 * 60'000;

// Runs the captures and cancellations of PaymentIntents for Payments (payments.h), each at the
// provider that its row names. Thread-safe.
class IntentSettlements {
 public:
  // `sandbox` may be the configured provider. Otherwise it only cancels the intents that a switch
  // of provider has left. All arguments must outlive this object.
  IntentSettlements(Provider& configured, Provider& sandbox, const base::Clock& clock,
                    base::Random& random)
      : configured_(configured), sandbox_(sandbox), clock_(clock), random_(random) {}

  Provider& configured() const { return configured_; }
  // Returns FAILED_PRECONDITION if this process may not run `task`.
  absl::StatusOr<Provider*> provider_for(const ProviderTask& task) const;
  // Calls run_intent_task() (intent_steps.h), and logs a capture that was made outside the shop.
  // Such an intent is read less and less often; in between, this returns no results.
  absl::StatusOr<std::vector<StepResult>> run(const std::string& order_id, const ProviderTask& task,
                                              base::Deadline deadline);

 private:
  struct ForeignCapture {
    base::SteadyMs found_ms = 0, next_read_ms = 0;
  };
  bool is_paused(const std::string& order_id);
  void record_read(const std::string& order_id, const ProviderTask& task, bool foreign_capture);

  Provider& configured_;
  Provider& sandbox_;
  const base::Clock& clock_;
  base::Random& random_;
  std::mutex mutex_;                                        // Guards foreign_captures_.
  std::map<std::string, ForeignCapture> foreign_captures_;  // By order id.
};

}  // namespace bookstore::payment
