#include "postgres/listener.h"

#include <libpq-fe.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "absl/strings/str_join.h"
#include "base/check.h"
#include "base/status.h"
#include "postgres/outage_log.h"

namespace bookstore::postgres {
namespace {

// A stalled or dead server is indistinguishable from one without notifications, so the server is
// pinged after this long without data.
constexpr base::DurationMs kPingIntervalMs = 5'000;
constexpr base::DurationMs kPingTimeoutMs = 2'000;

bool is_channel_name(const std::string& name) {
  return !name.empty() && std::all_of(name.begin(), name.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
  });
}

OutageLog& listener_outages() {
  static OutageLog& log = *new OutageLog("listener_lost", "listener_recovered");
  return log;
}

}  // namespace

absl::StatusOr<std::unique_ptr<Listener>> Listener::open(const std::string& conninfo,
                                                         const std::vector<std::string>& channels,
                                                         const base::Clock& clock,
                                                         base::Deadline deadline) {
  const std::string names = absl::StrJoin(channels, ",");
  auto connection = listen(conninfo, channels, clock, deadline);
  listener_outages().record(names, connection.status(), clock.steady_ms(), names);
  if (!connection.ok()) return connection.status();
  const int wake_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
  if (wake_fd < 0) return absl::ResourceExhaustedError("no file descriptor for a listener");
  return std::unique_ptr<Listener>(new Listener(names, *std::move(connection), wake_fd));
}

absl::StatusOr<std::unique_ptr<Connection>> Listener::listen(
    const std::string& conninfo, const std::vector<std::string>& channels, const base::Clock& clock,
    base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto connection, Connection::open(conninfo, clock, deadline));
  for (const std::string& channel : channels) {
    BOOKSTORE_CHECK(is_channel_name(channel), channel);
    BOOKSTORE_RETURN_IF_ERROR(connection->run("LISTEN " + channel, deadline));
  }
  return connection;
}

Listener::~Listener() {
  close(wake_fd_);
}

void Listener::interrupt() {
  const uint64_t one = 1;
  [[maybe_unused]] const auto written =
      write(wake_fd_, &one, sizeof one);  // A failure means that the eventfd is already signalled.
}

absl::StatusOr<std::optional<Notification>> Listener::wait(base::Deadline deadline) {
  PGconn* const connection = connection_->connection_;
  while (true) {
    if (PGnotify* notify = PQnotifies(connection); notify != nullptr) {
      Notification out{notify->relname, notify->extra};
      PQfreemem(notify);
      return std::optional(std::move(out));
    }
    const base::Clock& clock = connection_->clock();
    const base::DurationMs idle_ms = clock.steady_ms() - last_received_ms_;
    if (idle_ms >= kPingIntervalMs) {
      BOOKSTORE_RETURN_IF_ERROR(ping());
      continue;
    }
    pollfd entries[] = {{.fd = PQsocket(connection), .events = POLLIN, .revents = 0},
                        {.fd = wake_fd_, .events = POLLIN, .revents = 0}};
    const auto wait_ms = std::min(deadline.remaining_ms(clock), kPingIntervalMs - idle_ms);
    const int ready = poll(entries, 2, static_cast<int>(wait_ms));
    if (ready < 0 && errno != EINTR) return absl::UnavailableError("listener: poll failed");
    if (entries[1].revents != 0) return absl::CancelledError("listener: interrupted");
    if (ready == 0 && deadline.passed(clock)) return std::optional<Notification>();
    if (ready > 0 && PQconsumeInput(connection) == 0) return mark_lost();
    if (ready > 0) last_received_ms_ = clock.steady_ms();
  }
}

absl::Status Listener::ping() {
  const base::Clock& clock = connection_->clock();
  if (!connection_->run("SELECT 1", base::Deadline::after(clock, kPingTimeoutMs)).ok())
    return mark_lost();
  last_received_ms_ = clock.steady_ms();
  return absl::OkStatus();
}

absl::Status Listener::mark_lost() {
  connection_->broken_ = true;
  absl::Status lost = absl::UnavailableError("listener: connection lost");
  listener_outages().record(channels_, lost, connection_->clock().steady_ms(), channels_);
  return lost;
}

absl::StatusOr<bool> Listener::wait_for_any(base::Deadline deadline, base::DurationMs gather_ms) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto notification, wait(deadline));
  if (!notification) return false;
  const auto gathered = base::Deadline::after(connection_->clock(), gather_ms);
  while (notification) {
    BOOKSTORE_ASSIGN_OR_RETURN(notification, wait(gathered));
  }
  return true;
}

}  // namespace bookstore::postgres
