#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/clock.h"

namespace bookstore::postgres {

inline constexpr base::DurationMs kSlowMs = 500;

// Scoped timer for one database round trip. Logs `statement_slow` on destruction if it took at
// least kSlowMs, whether or not it succeeded, throttled to one line per statement every 5 s. Logs
// the start of `sql`, but never parameter values.
class StatementWatch {
 public:
  // `statements` is the number of statements in the round trip, of which `sql` is one. `clock` and
  // `sql` must outlive this object.
  StatementWatch(const base::Clock& clock, std::string_view sql, size_t statements)
      : clock_(clock), sql_(sql), statements_(statements), started_ms_(clock.steady_ms()) {}
  ~StatementWatch() {
    if (clock_.steady_ms() - started_ms_ >= kSlowMs) log_slow();
  }
  StatementWatch(const StatementWatch&) = delete;
  StatementWatch& operator=(const StatementWatch&) = delete;

 private:
  void log_slow() const;

  const base::Clock& clock_;
  const std::string_view sql_;
  const size_t statements_;
  const base::SteadyMs started_ms_;
};

// Returns the first 100 bytes of `sql` after collapsing whitespace, followed by "…" if it is
// longer.
std::string statement_prefix(std::string_view sql);

}  // namespace bookstore::postgres
