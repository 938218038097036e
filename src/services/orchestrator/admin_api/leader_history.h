#pragma once

#include <cstdint>
#include <deque>
#include <mutex>
#include <vector>

#include "base/clock.h"
#include "executor_client/client.h"

namespace bookstore::orchestrator {

// Who has led the order executor in the last hour, as this process heard it: it asks each second,
// and more often while a console is open. Any thread.
class LeaderLog {
 public:
  explicit LeaderLog(const base::Clock& clock) : clock_(clock), steady_ms_(clock.steady_ms()) {}

  static constexpr base::DurationMs kKeptMs = 3'600'000;

  struct Change {
    base::WallMs at_ms = 0;  // when the new leader was first seen
    uint64_t leader = 0, term = 0;
    uint64_t after = 0;  // who led before; 0: nobody knows
    // At most so long nobody led: from the last look that saw the old one.
    base::DurationMs vacant_ms = 0;
  };

  void note(const std::vector<executor_client::MemberStatus>& members);
  // Oldest first.
  std::vector<Change> last_hour() const;
  // Since one was last seen, or since this process began to look.
  base::DurationMs unseen_ms() const;

 private:
  static constexpr size_t kChangesMax = 200;

  const base::Clock& clock_;
  mutable std::mutex mutex_;  // guards what follows
  uint64_t leader_ = 0, term_ = 0;
  base::WallMs seen_ms_ = 0;
  base::SteadyMs steady_ms_;  // the same moment
  std::deque<Change> changes_;
};

}  // namespace bookstore::orchestrator
