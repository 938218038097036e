#include "platform/backup/continuous_backup.h"

#include <sys/stat.h>

#include <utility>

#include "absl/strings/str_cat.h"
#include "base/backoff.h"
#include "base/status.h"
#include "platform/backup/setup.h"
#include "postgres/decode.h"
#include "telemetry/log.h"

namespace bookstore::platform {
namespace {

// Shorter than the minimum of `keys rotate --delay`, so that a key is saved before it is used.
constexpr base::DurationMs kWatchServerMs = 1'000;
// archive_timeout is only a fallback. The checkpointer applies it, and after a clean start that
// process can sleep until the first checkpoint, which is 15 minutes later.
constexpr base::DurationMs kSwitchWalMs = 25'000;
// Each archived segment also causes an inspection.
constexpr base::DurationMs kInspectMs = 35'000;
constexpr base::DurationMs kInspectAfterProblemMs = 10'000;
constexpr base::DurationMs kFirstInspectionTimeoutMs = 15'000;
constexpr base::DurationMs kBackupQueryTimeoutMs = 20'000;
constexpr base::DurationMs kBaseBackupTimeoutMs = base::DurationMs{12} * 3'600'000;
constexpr base::Backoff kBaseBackupBackoff{.initial_ms = 15'000, .max_ms = 900'000};
constexpr size_t kWalTimesMax = 10'000;

// At a segment boundary, pg_walfile_name() differs between versions; subtracting 1 avoids that.
constexpr postgres::Statement kArchiverState{
    "SELECT pg_walfile_name(pg_current_wal_lsn() - 1) AS written, "
    " coalesce(last_archived_wal, '') AS archived, archived_count + failed_count AS attempts, "
    " coalesce(last_failed_time > greatest(last_archived_time, pg_postmaster_start_time()), false) "
    "  AS fails "
    "FROM pg_stat_archiver"};
constexpr postgres::Statement kReportBackup{
    "SELECT operators.report_backup(to_timestamp($1::bigint / 1000.0), $2, $3)"};

struct ArchiverState {
  std::string written, archived;
  int64_t attempts = 0;
  bool fails = false;
};
BOOST_DESCRIBE_STRUCT(ArchiverState, (), (written, archived, attempts, fails))

std::string same_disk_warning(const Repository& repository) {
  struct stat folder {
  }, data{};
  const RepositoryOptions& options = repository.options();
  if (options.is_s3() || stat(options.location.c_str(), &folder) != 0 ||
      stat(repository.server().data.c_str(), &data) != 0 || folder.st_dev != data.st_dev)
    return "";
  return "the backup repository " + options.location +
         " is on the same disk as the database, so a disk failure destroys both";
}

}  // namespace

ContinuousBackup::ContinuousBackup(Repository repository, std::string shop_database,
                                   CollectFiles collect)
    : repository_(std::move(repository)),
      shop_database_(std::move(shop_database)),
      collect_(std::move(collect)) {}

// The tasks wake one another, so all must have stopped before one is destroyed.
ContinuousBackup::~ContinuousBackup() {
  for (base::PeriodicTask* task : {&base_backups_, &inspector_, &watcher_, &recycler_})
    task->stop();
  if (server_ != nullptr) save_changed_files().IgnoreError();
}

base::Deadline ContinuousBackup::deadline() const {
  return base::Deadline::after(clock_, kBackupQueryTimeoutMs);
}

absl::StatusOr<std::unique_ptr<postgres::Connection>> ContinuousBackup::connect(
    const std::string& database) const {
  const LocalServer& server = repository_.server();
  return postgres::Connection::open(
      absl::StrCat("postgresql://postgres@/", database, "?host=", server.socket_folder.string(),
                   "&port=", server.port),
      clock_, deadline());
}

absl::Status ContinuousBackup::start() {
  const auto limit = base::Deadline::after(clock_, kFirstInspectionTimeoutMs);
  auto found = inspect([&] { return limit.passed(clock_); });
  if (absl::IsCancelled(found.status())) found = absl::UnavailableError("it does not respond");
  const BackupReport report = make_report(found);
  if (!report.problem.empty() || !report.recoverable_ms) publish(report);
  if (found.ok() && found->problem == BackupProblem::kSuperseded)
    return absl::FailedPreconditionError(report.detail);
  constexpr base::DurationMs kNever = base::PeriodicTask::kNever;
  base_backups_.start({"base-backup", kNever}, [this](const std::stop_token& stop) {
    back_up_if_due(stop);
    return kNever;
  });
  inspector_.start({"backup-inspect", kInspectAfterProblemMs},
                   [this](const std::stop_token& stop) { return inspect_and_report(stop); });
  watcher_.start({"backup-watch"}, [this](const std::stop_token&) {
    const absl::Status status = watch_server();
    const std::lock_guard lock(mutex_);
    if (std::exchange(watch_status_, status) != status) inspector_.wake();
    return kWatchServerMs;
  });
  recycler_.start({"wal-recycle", kSwitchWalMs}, [this](const std::stop_token&) {
    if (const absl::Status status = recycle_wal_if_disk_is_low(); !status.ok())
      telemetry::log(telemetry::Level::kWarning, "checkpoint_failed",
                     {{"reason", base::str(status.message())}});
    return kSwitchWalMs;
  });
  return absl::OkStatus();
}

BackupReport ContinuousBackup::flush(const std::function<bool()>& give_up) {
  const base::WallMs now_ms = clock_.wall_ms();
  std::unique_lock lock(mutex_);
  switch_wal_ms_ = 0;
  watcher_.wake();
  for (bool done = false; !done && report_.problem.empty() && report_.recoverable_ms < now_ms;) {
    lock.unlock();
    done = give_up();
    lock.lock();
  }
  return report_;
}

absl::Status ContinuousBackup::save_changed_files() {
  BOOKSTORE_ASSIGN_OR_RETURN(SavedFiles files, collect_());
  if (files == saved_) return absl::OkStatus();
  BOOKSTORE_RETURN_IF_ERROR(
      store_saved_files(*server_, files, repository_.options().passphrase, deadline()));
  saved_ = std::move(files);
  const std::lock_guard lock(mutex_);
  switch_wal_ms_ = 0;
  return absl::OkStatus();
}

// The time is read before the files, so a recoverable point includes the files of its time.
absl::Status ContinuousBackup::watch_server() {
  if (server_ == nullptr || !server_->alive()) {
    BOOKSTORE_ASSIGN_OR_RETURN(server_, connect("postgres"));
  }
  const base::WallMs now_ms = clock_.wall_ms();
  absl::Status status = save_changed_files();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto state, postgres::one<ArchiverState>(
                                                   server_->query(kArchiverState, {}, deadline())));
  std::unique_lock lock(mutex_);
  if (const auto written = parse_wal_segment(state.written); written && status.ok())
    times_[written->number] = now_ms;
  if (times_.size() > kWalTimesMax) times_.erase(times_.begin());
  archiving_fails_ = state.fails;
  if (std::exchange(archive_attempts_, state.attempts) != state.attempts) inspector_.wake();
  if (clock_.steady_ms() < switch_wal_ms_) return status;
  // A requested switch has no effect on an empty segment, but its result is awaited.
  if (switch_wal_ms_ == 0) inspector_.wake(kWatchServerMs);
  switch_wal_ms_ = clock_.steady_ms() + kSwitchWalMs;
  lock.unlock();
  status.Update(server_->run("SELECT pg_switch_wal()", deadline()));
  return status;
}

// Each switch takes a whole segment, and only a checkpoint frees it. With the server's own schedule
// of checkpoints, even an idle shop would therefore reach max_wal_size.
absl::Status ContinuousBackup::recycle_wal_if_disk_is_low() const {
  std::error_code unknown;  // The result is then the largest value.
  const auto space = std::filesystem::space(repository_.server().data / "pg_wal", unknown);
  if (space.available >> 20 >= kLowDiskMib) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto server, connect("postgres"));
  return server->run("CHECKPOINT", deadline());
}

absl::StatusOr<BackupAssessment> ContinuousBackup::inspect(const Repository::Cancelled& cancelled) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto server, connect("postgres"));
  const auto archiver = [&] {
    return postgres::one<ArchiverState>(server->query(kArchiverState, {}, deadline()));
  };
  BOOKSTORE_ASSIGN_OR_RETURN(const ArchiverState before, archiver());
  BOOKSTORE_ASSIGN_OR_RETURN(const RepositoryInfo info,
                             own_repository_info(repository_, cancelled));
  BackupObservation seen{.archived = parse_wal_segment(before.archived),
                         .now_ms = clock_.wall_ms()};
  if (!info.backups.empty()) {
    const BaseBackup& backup = seen.backup.emplace(info.backups.back());
    BOOKSTORE_ASSIGN_OR_RETURN(seen.has_files, repository_.has_files(backup, cancelled));
    BOOKSTORE_ASSIGN_OR_RETURN(const auto wal, repository_.list_wal(info, backup, cancelled));
    seen.chain = follow_wal(backup, wal);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const ArchiverState after, archiver());
  seen.written = parse_wal_segment(after.written).value_or(WalSegment{});
  const std::lock_guard lock(mutex_);
  return assess_backup(seen, times_, repository_.options().interval_ms);
}

BackupReport ContinuousBackup::make_report(const absl::StatusOr<BackupAssessment>& found) const {
  const std::string name = "the backup repository " + repository_.options().location;
  if (!found.ok()) {
    std::string detail = "cannot read " + name + ": " + base::str(found.status().message());
    if (absl::IsNotFound(found.status()))
      detail += "; mount its disk, or to create a new one there, delete " +
                first_use_record(repository_.server()).string() + " and restart the shop";
    return {std::nullopt, "unreachable", detail};
  }
  const auto report = [&](const char* problem, const auto&... detail) {
    return BackupReport{found->recoverable_ms, problem, absl::StrCat(detail...)};
  };
  if (found->problem == BackupProblem::kSuperseded)
    return report("failing", name,
                  " has newer data than this database: a restored copy has taken over, or this is "
                  "an old copy. Keep this shop stopped; 'restore' recovers the newest data "
                  "(docs/backups.md)");
  const std::string warning = same_disk_warning(repository_);
  const std::lock_guard lock(mutex_);
  if (found->problem == BackupProblem::kGap)
    return report("wal_gap", name, " lacks WAL or a part of its newest base backup; ",
                  base_backup_status_.ok() ? "a new base backup starts automatically"
                                           : base_backup_status_.message());
  if (!watch_status_.ok())
    return report("failing", "cannot save the keys and settings: ", watch_status_.message());
  if (found->base_backup_due && !base_backup_status_.ok())
    return report("failing", base_backup_status_.message());
  if (archiving_fails_)
    return report("failing", "cannot write WAL to ", name, "; PostgreSQL's log has the reason");
  return report("", warning);
}

// If the report cannot be written, its readers see the previous point become stale.
void ContinuousBackup::publish(const BackupReport& report) {
  const auto shop = connect(shop_database_);
  const std::vector<postgres::Param> values = {report.recoverable_ms, report.problem,
                                               report.detail};
  const absl::Status written =
      shop.ok() ? (*shop)->query(kReportBackup, values, deadline()).status() : shop.status();
  if (!written.ok())
    telemetry::log(telemetry::Level::kWarning, "backup_report_failed",
                   {{"reason", base::str(written.message())}});
  const std::lock_guard lock(mutex_);
  if (std::exchange(report_, report).problem == report.problem) return;
  if (report.problem.empty()) return telemetry::log(telemetry::Level::kInfo, "backup_recovered");
  telemetry::log(telemetry::Level::kWarning, "backup_degraded",
                 {{"problem", report.problem}, {"reason", report.detail}});
}

base::DurationMs ContinuousBackup::inspect_and_report(const std::stop_token& stop) {
  const auto found = inspect([&stop] { return stop.stop_requested(); });
  if (stop.stop_requested()) return base::PeriodicTask::kNever;
  const BackupReport report = make_report(found);
  publish(report);
  const std::lock_guard lock(mutex_);
  if (!found.ok()) retry_base_backup_ms_ = 0;  // Retry as soon as the repository is back.
  if (found.ok() && found->base_backup_due) base_backups_.wake();
  return report.problem.empty() ? kInspectMs : kInspectAfterProblemMs;
}

void ContinuousBackup::back_up_if_due(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  // `times_` is empty until the keys are saved, without which the backup would be useless.
  if (times_.empty() || clock_.steady_ms() < retry_base_backup_ms_) return;
  lock.unlock();
  const auto cancelled = [&stop] { return stop.stop_requested(); };
  // The inspection that woke this task may precede the end of the previous backup.
  if (!inspect(cancelled).value_or(BackupAssessment{}).base_backup_due) return;
  const auto result = repository_.run({"backup", "--type=full"}, kBaseBackupTimeoutMs, cancelled);
  if (cancelled()) return;
  lock.lock();
  base_backup_status_ = result.status();
  base_backup_failures_ = result.ok() ? 0 : base_backup_failures_ + 1;
  if (!result.ok())
    retry_base_backup_ms_ =
        clock_.steady_ms() + kBaseBackupBackoff.delay_ms(base_backup_failures_ - 1);
  inspector_.wake();
}

absl::Status clear_backup_report(const std::string& url, const base::Clock& clock,
                                 base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto shop, postgres::Connection::open(url, clock, deadline));
  return shop->run("DELETE FROM operators.backup_state", deadline);
}

}  // namespace bookstore::platform
