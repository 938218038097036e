#include "platform/postgres/timeline_watch.h"

#include <cstdio>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/file.h"
#include "base/status.h"
#include "postgres/decode.h"

namespace bookstore::platform {
namespace {

constexpr base::DurationMs kTimelinePollMs = 1'000;

// A primary and its standbys share the system identifier. The timeline has eight hexadecimal
// digits, so it can be compared as text.
constexpr postgres::Statement kTimelineOfSystem{
    "SELECT system_identifier::text AS system, "
    " left(pg_walfile_name(pg_current_wal_insert_lsn()), 8) AS timeline FROM pg_control_system()"};

struct SystemTimeline {
  std::string system, timeline;
};
BOOST_DESCRIBE_STRUCT(SystemTimeline, (), (system, timeline))

bool is_timeline_unavailable(const absl::Status& status) {
  const std::string state = postgres::sqlstate(status);
  // SQLSTATE class 42: access denied or undefined function. Class 0A: not supported.
  return state.starts_with("42") || state.starts_with("0A");
}

}  // namespace

TimelineWatch::TimelineWatch(std::string conninfo, std::filesystem::path folder,
                             const base::Clock& clock)
    : conninfo_(std::move(conninfo)), folder_(std::move(folder)), clock_(clock) {}

absl::StatusOr<std::unique_ptr<TimelineWatch>> TimelineWatch::start(std::string conninfo,
                                                                    std::filesystem::path folder,
                                                                    const base::Clock& clock,
                                                                    base::Deadline deadline) {
  std::unique_ptr<TimelineWatch> watch(
      new TimelineWatch(std::move(conninfo), std::move(folder), clock));
  const absl::Status first = watch->check_timeline(deadline);
  if (is_timeline_unavailable(first)) return watch;
  BOOKSTORE_RETURN_IF_ERROR(first);
  watch->started_ = true;
  watch->task_.start({.initial_delay_ms = kTimelinePollMs}, [self = watch.get()](std::stop_token) {
    self->poll();
    return kTimelinePollMs;
  });
  return watch;
}

absl::Status TimelineWatch::reset(const std::filesystem::path& folder) {
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(folder, ignored)) {
    if (entry.path().extension() == ".timeline" && std::remove(entry.path().c_str()) != 0)
      return base::file_error("cannot remove", entry.path());
  }
  return absl::OkStatus();
}

TimelineWatch::~TimelineWatch() {
  task_.stop();
  if (started_) poll();
}

absl::Status TimelineWatch::check_timeline(base::Deadline deadline) {
  auto connection = std::move(connection_);  // restored only on success
  if (connection == nullptr || !connection->alive()) {
    BOOKSTORE_ASSIGN_OR_RETURN(connection, postgres::Connection::open(conninfo_, clock_, deadline));
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto server, postgres::one<SystemTimeline>(connection->query(
                                                    kTimelineOfSystem, {}, deadline)));
  const std::filesystem::path file = folder_ / ("database-" + server.system + ".timeline");
  const std::string& now = server.timeline;
  const std::string newest = base::read_file(file).value_or("");
  if (now < newest) {
    return absl::FailedPreconditionError(absl::StrCat(
        connection->server(),
        " is a former primary: another server has been promoted and holds the later orders. Start "
        "that server and pass it in --database (docs/deployment.md). Only if it is "
        "permanently lost, or if this server was restored to a point in time, run './bookstore "
        "restore --database URL --state ",
        folder_.string(), "'"));
  }
  if (now > newest) BOOKSTORE_RETURN_IF_ERROR(base::write_file(file, now));
  connection_ = std::move(connection);
  return absl::OkStatus();
}

// Ignores errors: /readyz reports an unavailable database, and the next poll retries.
void TimelineWatch::poll() {
  check_timeline(base::Deadline::after(clock_, kTimelinePollMs)).IgnoreError();
}

}  // namespace bookstore::platform
