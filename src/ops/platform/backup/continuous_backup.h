#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "base/concurrency/periodic_task.h"
#include "platform/backup/repository.h"
#include "platform/backup/saved_files.h"

namespace bookstore::platform {

// The arguments of operators.report_backup().
struct BackupReport {
  std::optional<base::WallMs> recoverable_ms;
  std::string problem;  // empty, "unreachable", "wal_gap" or "failing"
  std::string detail;   // without a problem: a warning, or empty
};

// Runs beside a server that archives to `repository` (docs/adr/0119). It saves the keys and
// settings when they change, takes base backups, and reports the newest recoverable point to the
// shop's database. The destructor kills a running pgBackRest. Call the methods from one thread.
class ContinuousBackup {
 public:
  using CollectFiles = std::function<absl::StatusOr<SavedFiles>()>;

  // This process must be able to connect as the superuser `postgres` without a password.
  ContinuousBackup(Repository repository, std::string shop_database, CollectFiles collect);
  ~ContinuousBackup();

  // Inspects the repository for a few seconds and starts the threads. Returns FailedPrecondition
  // if another server has replaced this one. An unreachable repository is not an error.
  absl::Status start();
  // Blocks until the present data and files are recoverable, a problem is reported, or `give_up`,
  // which should wait briefly, returns true. Returns the latest report.
  BackupReport flush(const std::function<bool()>& give_up);

 private:
  absl::StatusOr<std::unique_ptr<postgres::Connection>> connect(const std::string& database) const;
  base::Deadline deadline() const;
  absl::Status watch_server();
  absl::Status save_changed_files();
  absl::Status recycle_wal_if_disk_is_low() const;
  absl::StatusOr<BackupAssessment> inspect(const Repository::Cancelled& cancelled);
  BackupReport make_report(const absl::StatusOr<BackupAssessment>& found) const;
  void publish(const BackupReport& report);
  base::DurationMs inspect_and_report(const std::stop_token& stop);
  void back_up_if_due(const std::stop_token& stop);

  const Repository repository_;
  const std::string shop_database_;
  const CollectFiles collect_;
  const base::SystemClock clock_;

  // Only `watcher_` uses these.
  std::unique_ptr<postgres::Connection> server_;
  SavedFiles saved_;
  int64_t archive_attempts_ = 0;

  mutable std::mutex mutex_;  // Guards the fields of this block.
  WalTimes times_;
  base::SteadyMs switch_wal_ms_ = 0;  // when the current segment must be completed
  bool archiving_fails_ = false;
  absl::Status watch_status_, base_backup_status_;
  int base_backup_failures_ = 0;
  base::SteadyMs retry_base_backup_ms_ = 0;
  BackupReport report_;

  // Separate threads, so that neither a slow repository nor a long backup delays the others.
  base::PeriodicTask watcher_, inspector_, base_backups_, recycler_;
};

// Removes the last report from the shop's database at `url`, for a start without a repository.
absl::Status clear_backup_report(const std::string& url, const base::Clock& clock,
                                 base::Deadline deadline);

}  // namespace bookstore::platform
