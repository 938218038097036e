#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "base/concurrency/periodic_task.h"
#include "base/deadline.h"
#include "failure_policy/failure_policy.h"
#include "postgres/pool.h"

namespace bookstore::orders {

// Circuit breaker overrides, with which operators force the breaker for a service and traffic class
// to reject or to admit all calls. They are stored in the database and polled, so they apply to
// every process, including ones started later, until they are released (docs/adr/0054). While the
// database is unavailable, the overrides last read stay active. Thread-safe.
class ForcedBreakers {
 public:
  struct Override {
    failure_policy::ActivePolicy::Mode mode =
        failure_policy::ActivePolicy::Mode::kAutomatic;  // kAutomatic releases the override.
    // The operator's name and explanation.
    std::string by, reason;
  };
  using OverrideMap = std::map<failure_policy::ActivePolicy::Target, Override>;
  static constexpr base::DurationMs kPollIntervalMs = 500;

  // `policies` is this process's breaker configuration, to which the overrides are applied. It and
  // `pool` must outlive this object.
  ForcedBreakers(postgres::Pool& pool, failure_policy::ActivePolicy& policies)
      : pool_(pool), policies_(policies) {}

  // Attempts one read, for up to 1 s, before returning, then polls every kPollIntervalMs on a
  // background thread. Call once.
  void start_polling();
  // Stores or releases an override. On OK it is durable and active in this process. After an error
  // it may or may not have been stored.
  absl::Status set(const failure_policy::ActivePolicy::Target& target, const Override& entry,
                   base::Deadline deadline);

  // Returns true once the overrides have been read successfully.
  bool loaded() const;
  OverrideMap overrides() const;

 private:
  absl::Status read(base::Deadline deadline);
  void read_if_possible();
  void activate(OverrideMap entries);

  postgres::Pool& pool_;
  failure_policy::ActivePolicy& policies_;
  // Serialises reads, so that an old result cannot overwrite a newer one. Acquired before mutex_.
  std::mutex read_mutex_;
  mutable std::mutex mutex_;  // Guards overrides_.
  std::optional<OverrideMap> overrides_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::orders
