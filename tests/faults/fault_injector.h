#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "frames.h"
#include "platform/fault_injection/fault_proxy.h"

namespace bookstore::faults {

// Drops or corrupts the traffic of one service, or of PostgreSQL, for the fault matrix tests. It is
// installed as the interceptor of the platform's fault proxy, and can trigger on the request or
// response for one particular order. Thread-safe.
class FaultInjector {
 public:
  enum class Mode {
    kNone,
    kDown,               // Resets every connection as soon as it carries data.
    kErrors,             // Fails every RPC with INTERNAL; PostgreSQL returns a FATAL error.
    kGarbage,            // Overwrites responses with invalid bytes.
    kTruncateResponse,   // Cuts the order's first response in half and resets the connection.
    kTriggerOnRequest,   // Drops the order's request and runs `trigger`.
    kTriggerOnResponse,  // Drops the order's response and runs `trigger`.
  };
  struct Target {
    std::string service;
    std::string caller;  // Prefix of the caller's name. Empty matches all callers.
  };

  explicit FaultInjector(const base::Clock& clock) : clock_(clock) {}

  // Tracks the next order of the shopper with this e-mail address.
  void track_shopper(const std::string& email);
  // Starts injecting the fault. In the two trigger modes, `trigger` is called at most once, on the
  // proxy thread that forwards the bytes.
  void begin(Target target, Mode mode, std::function<void()> trigger = nullptr);
  // Switches the current target to Mode::kDown for `duration_ms`.
  void begin_outage(base::DurationMs duration_ms);
  // Stops injecting faults.
  void end();

  // Inspects and possibly modifies `bytes`. Returns false if the proxy must reset the connection
  // after forwarding them.
  bool intercept(const platform::FaultProxy::ChunkInfo& chunk, std::string& bytes);

 private:
  struct ConnectionState {
    FrameParser requests{/*from_client=*/true}, responses{/*from_client=*/false};
    bool matches_order = false;
    uint32_t stream = 0;  // HTTP/2 stream of the call for the tracked order.
  };
  void extract_order_id(std::string_view bytes);
  bool is_targeted(const platform::FaultProxy::ChunkInfo& chunk) const;
  // Tracks calls for the order. Returns true if `bytes` belong to such a request or to its
  // response.
  bool track_call(const platform::FaultProxy::ChunkInfo& chunk, ConnectionState& state,
                  std::string_view bytes, const std::vector<Frame>& frames) const;
  bool apply_fault(const platform::FaultProxy::ChunkInfo& chunk, bool matches_order,
                   const std::vector<Frame>& frames, std::string& bytes,
                   std::function<void()>& trigger);

  const base::Clock& clock_;
  std::mutex mutex_;  // Guards the members below.
  std::string email_, order_id_;
  Target target_;
  Mode mode_ = Mode::kNone;
  std::function<void()> trigger_;
  base::SteadyMs outage_end_ms_ = 0;
  std::map<uint64_t, ConnectionState> connections_;  // By connection id.
};

}  // namespace bookstore::faults
