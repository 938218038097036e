#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "resilience/token_buckets.h"

namespace bookstore::process {
class Process;
}

namespace bookstore::orchestrator {

using resilience::Rate;

// The kinds of request for which each client has a token bucket. Indexes kRateLimits.
enum RequestKind : size_t {
  kCheckoutRequest,
  kSearchRequest,
  kBrowseRequest,
  kOrderRequest,
  kKeyLookupRequest,
  kOrderLinkRequest,
  kFailedAuthentication,
  kRequestKinds
};

struct RateLimit {
  std::string_view name;  // In the options --NAME-rate and --NAME-burst, in metrics and in logs.
  std::string_view counted;
  Rate default_rate;
};

// The defaults suffice for a class of 30 pupils behind one address.
inline constexpr std::array<RateLimit, kRequestKinds> kRateLimits = {{
    {"checkout", "Checkouts", {60, 60}},
    {"search", "Searches, book lists and recommendations", {1'800, 900}},
    {"browse", "Requests for a book or a cover", {12'000, 3'000}},
    {"order", "Requests for orders", {1'200, 300}},
    {"key-lookup", "Lookups of an idempotency key", {300, 120}},
    {"order-link", "Requests for an order link by e-mail", {2, 30}},
    {"failed-auth", "Requests with an invalid credential", {10, 30}},
}};

// The command-line options of the request limits (request_limits.h). A client limit of 0 is
// disabled. "Streams" are event streams and long polls.
struct LimitOptions {
  LimitOptions();

  std::array<Rate, kRequestKinds> rates;
  int64_t client_concurrency = 4;    // Running requests of one kind.
  int64_t client_connections = 256;  // Enforced by the HTTP server.
  int64_t client_streams = 64;
  int64_t order_streams = 16;
  int64_t streams = 0;          // Of all clients. 0 selects the default.
  int64_t connections = 1'024;  // Maximum HTTP connections.
  std::string client_limits = "on";

  void declare(process::Process& process);
  // Derives the dependent values. Returns InvalidArgument if the options contradict each other.
  absl::Status finalize();

  int64_t streams_max() const { return streams > 0 ? streams : connections / 2; }
  // Returns how many connections the public API may occupy. The rest is reserved for operators,
  // probes and static files.
  int64_t public_connections() const { return connections - connections / 8; }
};

}  // namespace bookstore::orchestrator
