#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "orchestrator/gateway/limit_options.h"

namespace bookstore::orchestrator {

// Counts the public API requests that occupy a connection, and applies the limits on them. A client
// is a keyed hash of its address, or nullopt if it is exempt from the limits per client. The number
// of entries is bounded by the number of connections. Not thread-safe.
class RequestSlots {
 public:
  using Client = std::optional<uint64_t>;
  // Starts a request that has waited. It then holds a slot.
  using Start = std::function<void()>;
  static constexpr size_t kQueuedPerClientMax = 128;  // Per kind of request.

  explicit RequestSlots(LimitOptions options) : options_(options) {}

  // Takes a slot for an event stream or a long poll. Returns false if the shared budget or the
  // share of the client or of the order is used up.
  bool acquire_stream(Client client, const std::string& order_id);
  void release_stream(Client client, const std::string& order_id);

  // kQueued: the client has its maximum of running requests of this kind, and release() will return
  // `start`. kQueueFull: the request cannot wait either. kOverloaded: only the reserved connections
  // are left.
  enum class Verdict { kRun, kQueued, kQueueFull, kOverloaded };
  // Takes a slot for any other request.
  Verdict acquire(Client client, api::Limit kind, Start start);
  // Frees a slot, or passes it to the client's oldest queued request and returns that.
  [[nodiscard]] Start release(Client client, api::Limit kind);

  int64_t streams() const { return streams_; }

 private:
  struct ClientRequests {
    int64_t running = 0;
    std::deque<Start> queued;
  };
  bool is_full() const { return streams_ + running_ + queued_ >= options_.public_connections(); }

  const LimitOptions options_;
  int64_t streams_ = 0, running_ = 0, queued_ = 0;
  std::map<uint64_t, int64_t> streams_by_client_;
  std::map<std::string, int64_t> streams_by_order_;
  std::map<std::pair<uint64_t, api::Limit>, ClientRequests> requests_by_client_;
};

}  // namespace bookstore::orchestrator
