#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "postgres/connection.h"

namespace bookstore::postgres {

struct Notification {
  std::string channel;
  std::string payload;
};

// A session of its own that LISTENs. NOTIFY may be lost while the session is away: after every
// open() read what you care about once, then wait. The log says when a process no longer hears its
// channels, and when it does again. interrupt() from any thread, the rest from one.
class Listener {
 public:
  // Channel names are constants of ours: lower case letters, digits and _ (CHECKed).
  static absl::StatusOr<std::unique_ptr<Listener>> open(const std::string& conninfo,
                                                        const std::vector<std::string>& channels,
                                                        const base::Clock& clock,
                                                        base::Deadline deadline);
  ~Listener();

  // The next notification; empty at the deadline; CANCELLED after interrupt(); UNAVAILABLE when
  // the session is lost (open another).
  absl::StatusOr<std::optional<Notification>> wait(base::Deadline deadline);
  // True when there was one: it and all others that arrive within `gather_ms` of it are forgotten,
  // for those who look at everything anyway. Otherwise as wait().
  absl::StatusOr<bool> wait_for_any(base::Deadline deadline, base::DurationMs gather_ms = 0);
  // Ends the running wait and every later one. Any thread.
  void interrupt();

 private:
  Listener(std::string channels, std::unique_ptr<Connection> connection, int wake_fd)
      : channels_(std::move(channels)),
        connection_(std::move(connection)),
        wake_fd_(wake_fd),
        heard_ms_(connection_->clock().steady_ms()) {}

  static absl::StatusOr<std::unique_ptr<Connection>> listen(
      const std::string& conninfo, const std::vector<std::string>& channels,
      const base::Clock& clock, base::Deadline deadline);
  absl::Status ask();
  absl::Status lost();

  const std::string channels_;  // for the log
  std::unique_ptr<Connection> connection_;
  int wake_fd_;                  // an eventfd
  base::SteadyMs heard_ms_ = 0;  // of the server
};

}  // namespace bookstore::postgres
