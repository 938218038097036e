#pragma once

#include <string_view>

#include "resilience/failure_policy.h"

namespace bookstore::rpc {

// Returns the traffic class (the purpose) of a method, which selects its deadline, retries, circuit
// breaker and load-shedding priority. `service` is the full proto name. Services outside
// "bookstore." are kBackground. CHECK-fails for a bookstore service without a rule in
// traffic_class.cc.
resilience::TrafficClass traffic_class_of(std::string_view service, std::string_view method);

}  // namespace bookstore::rpc
