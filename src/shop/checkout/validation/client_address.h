#pragma once

#include <atomic>
#include <optional>
#include <string_view>

#include "base/clock.h"
#include "base/health_issue.h"
#include "base/ip_address.h"

namespace bookstore::checkout {

// Returns what counts as one client: an IPv4 address, or the /64 of an IPv6 address. Returns
// nullopt for a loopback, private or malformed address, which is usually that of a proxy.
std::optional<base::IpAddress> client_network(std::string_view client_ip);

// Warns operators about checkouts without a usable client address, to which neither the card budget
// nor the fraud rules for networks apply. Thread-safe.
class MissingAddressWarning {
 public:
  static constexpr base::DurationMs kDurationMs = 600'000;

  // `clock` must outlive this object. With `is_trial`, clients on loopback cause no warning.
  MissingAddressWarning(const base::Clock& clock, bool is_trial)
      : clock_(clock), is_trial_(is_trial) {}

  // Records such a checkout. Logs at most once per kDurationMs.
  void record(std::string_view client_ip);
  // Returns the issue `no_client_address` for kDurationMs after the last record().
  base::HealthIssue issue() const;

 private:
  const base::Clock& clock_;
  const bool is_trial_;
  std::atomic<base::SteadyMs> until_ms_{0};
};

}  // namespace bookstore::checkout
