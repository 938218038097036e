#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"

namespace bookstore::rpc {

// Returns true if `address` is dns:///NAME:PORT, which stands for all addresses of NAME.
bool is_dns_name(std::string_view address);
// Returns UNAVAILABLE if `address` is a DNS name, which Discovery reports only while it has found
// no address.
absl::Status check_resolved(std::string_view address);

// Returns IP:PORT for each IPv4 and IPv6 address of NAME:PORT. Blocks in getaddrinfo(3).
absl::StatusOr<std::vector<std::string>> resolve(const std::string& name_and_port);

// Expands the DNS names in a list of addresses, and repeats the lookups on its own thread. A failed
// or empty lookup keeps the name's previous addresses.
class Discovery {
 public:
  // Further addresses of a name are ignored, with a warning.
  static constexpr size_t kAddressesMax = 64;

  struct Config {
    // Must own everything that it uses, because a lookup can outlive the Discovery object. If
    // null, names have no addresses.
    std::function<absl::StatusOr<std::vector<std::string>>(const std::string&)> resolver = resolve;
    base::DurationMs interval_ms = 2'000;
    base::DurationMs first_lookup_wait_ms = 2'000;
  };
  // Receives the list with each name replaced by its sorted addresses, or the unchanged list if
  // that would be empty. Calls never overlap.
  using Listener = std::function<void(const std::vector<std::string>&)>;

  // Calls `listener` at least once before it returns, and then after every round of lookups. Waits
  // at most `first_lookup_wait_ms` for the first round. Without a DNS name, it starts no thread.
  Discovery(std::vector<std::string> addresses, Config config, Listener listener);
  // Waits for a running `listener`, but not for a lookup.
  ~Discovery();
  Discovery(const Discovery&) = delete;
  Discovery& operator=(const Discovery&) = delete;

 private:
  class State;
  const std::shared_ptr<State> state_;  // Shared with the thread.
};

}  // namespace bookstore::rpc
