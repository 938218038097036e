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
#include "causality/order_lifecycle.h"
#include "causality/recorder.h"
#include "causality/tombstones.h"

namespace bookstore::causality {

// What a checker remembers of the orders it works on: each order's life (order_lifecycle.h) and
// history, until its clean-up, and a tombstone for some time after that. Any thread.
//
// Bounded: an order more than orders_max is refused at its Init; so is one whose tombstone would
// have no place. A state that nobody cleans up is buried after idle_max_ms, when its epoch has been
// unable to take any work for a long time, and counted.
class Ledger {
 public:
  struct Config {
    std::string host;
    base::DurationMs init_age_max_ms = 60'000;
    base::DurationMs tombstone_ms = 900'000;
    base::DurationMs idle_max_ms = 3'600'000;
    size_t orders_max = 100'000;
    size_t tombstones_max = 1'000'000;  // with a place for each order that has a state
  };
  struct Counters {
    uint64_t sealed = 0, cleared = 0, unknown = 0, busy = 0, conflicts = 0;
    uint64_t refused_late = 0;   // work and Inits that met a tombstone or a seal
    uint64_t refused_stale = 0;  // Inits too old or of an old epoch
    uint64_t full = 0, idle = 0;
  };

  // A call about an order, until it is answered. Ends when it is destroyed.
  class Work {
   public:
    Work() = default;
    Work(Work&& other) noexcept { *this = std::move(other); }
    Work& operator=(Work&& other) noexcept;
    ~Work() { end(); }
    const std::shared_ptr<Recorder>& recorder() const { return recorder_; }
    void end();

   private:
    friend class Ledger;
    Work(Ledger* ledger, std::string order_id, Epoch epoch, std::shared_ptr<Recorder> recorder)
        : ledger_(ledger),
          order_id_(std::move(order_id)),
          epoch_(epoch),
          recorder_(std::move(recorder)) {}

    Ledger* ledger_ = nullptr;  // null: ended, or never begun
    std::string order_id_;
    Epoch epoch_;
    std::shared_ptr<Recorder> recorder_;
  };

  struct Sealed {
    OrderLife::Seal verdict = OrderLife::Seal::kUnknown;
    VectorClock clock;   // kSealed: after its reply event
    std::string host;    // kSealed
    std::string events;  // kSealed: chunks of history.h
  };
  struct Cleared {
    OrderLife::Clear verdict = OrderLife::Clear::kUnknown;
    VectorClock clock;  // kConflict: what is known here
  };

  Ledger(Config config, const base::Clock& clock);

  // Told of each state whose work is over (sealed, replaced, cleared, idle), so that the service
  // drops what it keeps of it. Before the first call; runs on the caller's thread, without a lock.
  void on_dropped(std::function<void(const std::string& order_id, Epoch)> told);

  // FailedPrecondition: `stale_init` (older than init_age_max, or issued before this process
  // started), `stale_epoch` (not above what was seen). ResourceExhausted at the capacity.
  absl::StatusOr<Work> init(const std::string& order_id, Epoch epoch, base::WallMs issued_at_ms);
  // FailedPrecondition: `unknown_order` when there is no state of exactly this epoch,
  // `sealed_order` when its clean-up has begun or is over.
  absl::StatusOr<Work> begin(const std::string& order_id, Epoch epoch);

  // Of clean-up (docs/adr/0023). ResourceExhausted when an unknown order's tombstone has no place.
  absl::StatusOr<Sealed> seal(const std::string& order_id, uint32_t attempt,
                              const VectorClock& incoming);
  absl::StatusOr<Cleared> clear(const std::string& order_id, uint32_t attempt,
                                const VectorClock& final);

  size_t size() const;
  size_t tombstones() const;
  Counters counters() const;

 private:
  struct State {
    OrderLife life;
    std::shared_ptr<Recorder> recorder;
    base::SteadyMs since_ms = 0;
    std::list<std::string>::iterator place;  // in by_age_
  };
  using States = std::unordered_map<std::string, State>;
  struct Dropped {
    std::string order_id;
    Epoch epoch;
  };
  using DroppedList = std::vector<Dropped>;

  void end(const std::string& order_id, Epoch epoch);
  void expire_locked(DroppedList& dropped);
  OrderLife life_locked(const std::string& order_id) const;
  bool full_locked() const;
  void bury_locked(const std::string& order_id, const OrderLife& life, DroppedList& dropped);
  void tell(const DroppedList& dropped) const;

  const Config config_;
  const base::Clock& clock_;
  const base::SteadyMs started_at_ms_;
  std::function<void(const std::string&, Epoch)> told_;
  mutable std::mutex mutex_;       // guards what follows
  States states_;                  // active and sealed
  std::list<std::string> by_age_;  // the keys of states_, oldest Init first
  Tombstones tombstones_;
  Counters counters_;
};

}  // namespace bookstore::causality
