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

// Receives LISTEN/NOTIFY notifications on a dedicated connection. Notifications are lost while
// disconnected, so read the current state once after every open() and only then wait. Loss and
// recovery of the connection are logged. Not thread-safe, except for interrupt().
class Listener {
 public:
  // Connects to the primary and subscribes. Returns UNAVAILABLE if it is unreachable. CHECKs that
  // channel names contain only a-z, 0-9 and _. `clock` must outlive the listener.
  static absl::StatusOr<std::unique_ptr<Listener>> open(const std::string& conninfo,
                                                        const std::vector<std::string>& channels,
                                                        const base::Clock& clock,
                                                        base::Deadline deadline);
  ~Listener();

  // Returns the next notification, or nullopt at the deadline. Returns CANCELLED after interrupt(),
  // and UNAVAILABLE if the connection is lost; open a new Listener then. After 5 s without data it
  // pings the server, which can delay the return by about 2 s.
  absl::StatusOr<std::optional<Notification>> wait(base::Deadline deadline);
  // Like wait(), but returns only whether a notification arrived. Discards it and all that follow
  // within `gather_ms`. For callers that reread the full state anyway.
  absl::StatusOr<bool> wait_for_any(base::Deadline deadline, base::DurationMs gather_ms = 0);
  // Cancels the current wait and all later ones. Thread-safe.
  void interrupt();

 private:
  Listener(std::string channels, std::unique_ptr<Connection> connection, int wake_fd)
      : channels_(std::move(channels)),
        connection_(std::move(connection)),
        wake_fd_(wake_fd),
        last_received_ms_(connection_->clock().steady_ms()) {}

  static absl::StatusOr<std::unique_ptr<Connection>> listen(
      const std::string& conninfo, const std::vector<std::string>& channels,
      const base::Clock& clock, base::Deadline deadline);
  absl::Status ping();
  absl::Status mark_lost();

  const std::string channels_;  // Comma-separated, for the log.
  std::unique_ptr<Connection> connection_;
  int wake_fd_;                          // An eventfd.
  base::SteadyMs last_received_ms_ = 0;  // When the server last sent data.
};

}  // namespace bookstore::postgres
