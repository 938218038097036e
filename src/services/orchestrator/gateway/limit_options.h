#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "absl/status/status.h"
#include "api/route.h"
#include "process/options.h"
#include "resilience/token_buckets.h"

namespace bookstore::orchestrator {

using resilience::Rate;

// The number of token buckets per client.
inline constexpr size_t kRequestKinds = static_cast<size_t>(api::Limit::kNone);

// By api::Limit. In the options --NAME-rate and --NAME-burst, in metrics and in logs.
inline constexpr std::array<std::string_view, kRequestKinds> kRateLimitNames = {
    "checkout", "search", "browse", "order", "key-lookup", "order-link", "failed-auth", "static"};

// The command-line options of the request limits (request_limits.h). A client limit of 0 is
// disabled. "Streams" are event streams and long polls.
struct LimitOptions {
  LimitOptions();  // With the defaults.
  explicit LimitOptions(const process::Options& values);

  std::array<Rate, kRequestKinds> rates;  // By api::Limit.
  Rate request_time;           // A token is a millisecond of a running request of one kind.
  int64_t client_concurrency;  // Running requests of one kind.
  int64_t client_connections;  // Enforced by the HTTP server.
  int64_t client_streams;
  int64_t order_streams;
  int64_t streams;      // Of all clients. 0 selects the default.
  int64_t connections;  // Maximum HTTP connections.
  bool client_limits;

  // Derives the dependent values. Returns InvalidArgument if the options contradict each other.
  absl::Status finalize();

  int64_t streams_max() const { return streams > 0 ? streams : connections / 2; }
  // Returns how many connections the public API may occupy. The rest is reserved for operators,
  // probes and static files.
  int64_t public_connections() const { return connections - connections / 8; }
};

}  // namespace bookstore::orchestrator
