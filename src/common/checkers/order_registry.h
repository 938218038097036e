#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "causality/recorder.h"
#include "checkers/order_lifecycle.h"
#include "checkers/tombstones.h"

namespace bookstore::checkers {

// OrderRegistry holds the per-order state of a checker (the verification, fraud or suggestions
// service): each order's lifecycle and event history from the Init call, which delivers the order,
// until its clean-up (Seal, then Clear; see checkers/order_lifecycle.h). A tombstone then rejects
// delayed calls for some time. An epoch is one run of an order's checks. Thread-safe.
//
// Memory is bounded. Init is rejected if there are already orders_max orders, or if there would be
// no capacity for the order's tombstone. State that is never cleaned up is replaced by a tombstone
// idle_max_ms after its Init, long after its last possible call. Expiry runs within init(), seal()
// and clear(); there is no timer.
class OrderRegistry {
 public:
  struct Config {
    // This checker's host name in vector clocks.
    std::string host;
    // An Init that was issued longer ago than this is rejected.
    base::DurationMs init_age_max_ms = 60'000;
    // How long a tombstone is kept.
    base::DurationMs tombstone_ms = 900'000;
    base::DurationMs idle_max_ms = 3'600'000;
    size_t orders_max = 100'000;
    size_t tombstones_max = 1'000'000;  // Includes one reserved for each order with state.
  };
  struct Counters {
    // Orders sealed; orders cleared; Seals and Clears of unknown orders; Seals that found running
    // calls; Clears that returned kConflict.
    uint64_t sealed = 0, cleared = 0, unknown = 0, busy = 0, conflicts = 0;
    uint64_t rejected_late = 0;   // Calls and Inits that arrived after Seal or Clear.
    uint64_t rejected_stale = 0;  // Inits that were too old or had a stale epoch.
    uint64_t full = 0;            // Inits, Seals and Clears rejected at capacity.
    uint64_t idle = 0;            // Orders that expired after idle_max_ms.
  };

  // RAII handle for a call in flight for an order. The order cannot be sealed until the handle is
  // ended or destroyed. Must not outlive the registry.
  class Call {
   public:
    Call() = default;
    Call(Call&& other) noexcept { *this = std::move(other); }
    Call& operator=(Call&& other) noexcept;
    ~Call() { end(); }
    const std::shared_ptr<causality::Recorder>& recorder() const { return recorder_; }
    void end();

   private:
    friend class OrderRegistry;
    Call(OrderRegistry* registry, std::string order_id, Epoch epoch,
         std::shared_ptr<causality::Recorder> recorder)
        : registry_(registry),
          order_id_(std::move(order_id)),
          epoch_(epoch),
          recorder_(std::move(recorder)) {}

    OrderRegistry* registry_ = nullptr;  // Null if the call has ended or never began.
    std::string order_id_;
    Epoch epoch_;
    std::shared_ptr<causality::Recorder> recorder_;
  };

  struct Sealed {
    OrderLifecycle::SealResult outcome = OrderLifecycle::SealResult::kUnknown;
    causality::VectorClock clock;  // If kSealed: the clock after the reply event.
    std::string host;              // If kSealed.
    std::string events;            // If kSealed: encoded chunks (history.h).
  };
  struct Cleared {
    OrderLifecycle::ClearResult outcome = OrderLifecycle::ClearResult::kUnknown;
    causality::VectorClock clock;  // If kConflict: the local clock.
  };

  // `clock` must outlive the registry.
  OrderRegistry(Config config, const base::Clock& clock);

  // Sets a callback that runs when an order's epoch is sealed, replaced, cleared or expired, so
  // that the service can release its own data. It may run more than once for an epoch. It runs on
  // the calling thread, without the lock held. Set it before any other call; this method is not
  // thread-safe.
  void on_dropped(std::function<void(const std::string& order_id, Epoch)> callback);

  // Creates state for `epoch`, replacing that of any earlier epoch, and begins the Init call.
  // Returns FailedPrecondition with `stale_init` (older than init_age_max_ms, or issued before this
  // process started) or `stale_epoch` (not above the highest epoch seen). Returns ResourceExhausted
  // at capacity.
  absl::StatusOr<Call> init(const std::string& order_id, Epoch epoch, base::WallMs issued_at_ms);
  // Begins a call. Returns FailedPrecondition with `unknown_order` if this epoch was not
  // initialised, or with `sealed_order` if it was superseded or its clean-up has started.
  absl::StatusOr<Call> begin(const std::string& order_id, Epoch epoch);

  // The two clean-up steps, for all epochs up to `attempt`: seal() stops new calls and returns the
  // order's events, and clear() replaces its state with a tombstone. Both are idempotent and never
  // wait for running calls. Both return ResourceExhausted if the order is unknown and there is no
  // capacity for its tombstone.
  absl::StatusOr<Sealed> seal(const std::string& order_id, uint32_t attempt,
                              const causality::VectorClock& incoming);
  absl::StatusOr<Cleared> clear(const std::string& order_id, uint32_t attempt,
                                const causality::VectorClock& final);

  // Returns the number of active and sealed orders.
  size_t size() const;
  size_t tombstones() const;
  Counters counters() const;

 private:
  struct State {
    OrderLifecycle lifecycle;
    std::shared_ptr<causality::Recorder> recorder;
    base::SteadyMs since_ms = 0;
    std::list<std::string>::iterator position;  // Position in by_age_.
  };
  using States = std::unordered_map<std::string, State>;
  struct Dropped {
    std::string order_id;
    Epoch epoch;
  };
  using DroppedList = std::vector<Dropped>;

  void end(const std::string& order_id, Epoch epoch);
  void expire_locked(DroppedList& dropped);
  OrderLifecycle lifecycle_locked(const std::string& order_id) const;
  bool full_locked() const;
  void make_tombstone_locked(const std::string& order_id, const OrderLifecycle& lifecycle,
                             DroppedList& dropped);
  void notify_dropped(const DroppedList& dropped) const;

  const Config config_;
  const base::Clock& clock_;
  const base::SteadyMs started_at_ms_;
  std::function<void(const std::string&, Epoch)> on_dropped_;
  mutable std::mutex mutex_;       // Guards the fields below.
  States states_;                  // Active and sealed orders.
  std::list<std::string> by_age_;  // Keys of states_, oldest Init first.
  Tombstones tombstones_;
  Counters counters_;
};

}  // namespace bookstore::checkers
