#pragma once

#include <optional>
#include <string>

#include "base/clock.h"

namespace bookstore::order_executor {

// Replicated time as a leader carries it on: it follows elapsed time. It goes on from the last
// entry, adds what passed since, and from then on only this process's steady clock moves it: a wall
// clock that is set, here or at the database, neither expires an order nor holds one
// (docs/adr/0031). A value; the node's thread owns it.
class TimeKeeper {
 public:
  static constexpr base::DurationMs kSkewMax = 5'000;

  // What a leader leaves beside its log for the next one.
  struct Mark {
    std::string boot;                        // of the machine whose steady clock it names
    base::DurationMs ahead_ms = 0;           // replicated time less that steady clock
    base::DurationMs database_ahead_ms = 0;  // the database's clock less replicated time
    friend bool operator==(const Mark&, const Mark&) = default;
  };

  // The last entry says `last_ms`. As long as the machine has not started anew since the mark, its
  // steady clock has counted what passed; otherwise the database's clock is asked. `boot` may be
  // empty: unknown.
  void lead(base::WallMs last_ms, const std::optional<Mark>& left, std::string boot,
            base::SteadyMs steady_ms);
  // Whoever leads says what replicated time is: a member that has heard it needs neither mark nor
  // database when it leads itself.
  void follow(base::WallMs time_ms, const std::string& boot, base::SteadyMs steady_ms);
  // The database said `database_ms` while our wall clock said `wall_ms`.
  void on_database_time(base::WallMs database_ms, base::WallMs wall_ms, base::SteadyMs steady_ms);

  base::WallMs now_ms(base::SteadyMs steady_ms) const { return steady_ms + ahead_ms_; }
  // What passed since the last entry is counted in: from now on others may reckon by it.
  bool settled() const { return settled_; }
  // What should be left beside the log, if that has changed; once.
  std::optional<Mark> take_mark();

  // Our wall clock and the database's differ by more than kSkewMax.
  bool skewed() const { return offset_ms_ && (*offset_ms_ > kSkewMax || *offset_ms_ < -kSkewMax); }
  // Database minus ours, when last compared.
  std::optional<base::DurationMs> offset_ms() const { return offset_ms_; }

 private:
  base::DurationMs ahead_ms_ = 0;
  base::DurationMs database_ahead_ms_ = 0;
  std::string boot_;
  bool settled_ = false;
  std::optional<Mark> marked_;
  std::optional<base::DurationMs> offset_ms_;
};

}  // namespace bookstore::order_executor
