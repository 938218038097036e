#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace bookstore::failure_policy {

// The purpose of a call. Each traffic class has its own circuit breaker per target, so that slow
// searches, for example, cannot block the checks of an order.
enum class TrafficClass : uint8_t {
  kCheckout,    // A shopper is waiting for the checkout response.
  kExecution,   // An accepted order is being executed.
  kBrowse,      // A shopper is waiting for a page.
  kBackground,  // Maintenance and operator calls.
  kConsensus,   // Raft traffic between executors, which has its own failure detection.
};
inline constexpr std::array kTrafficClasses = {TrafficClass::kCheckout, TrafficClass::kExecution,
                                               TrafficClass::kBrowse, TrafficClass::kBackground,
                                               TrafficClass::kConsensus};
std::string_view to_text(TrafficClass traffic_class);

}  // namespace bookstore::failure_policy
