#include "cli/recovery/recovery_target.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/time/time.h"

namespace bookstore::cli {
namespace {

// A segment that was archived because it was full ends with the start of a record, which cannot be
// replayed without the next segment. A record has at most 33 pages.
constexpr uint64_t kWalRecordBytesMax = 512 * 1024;

// The repository rounds the end of a base backup down to a second.
base::WallMs earliest_target_ms(const platform::BaseBackup& backup) {
  return backup.finished_ms + 1'000;
}

// Returns the text between the first `prefix` and the end of its line, or "".
std::string rest_of_log_line(std::string_view log, std::string_view prefix) {
  const size_t start = log.find(prefix);
  if (start == std::string_view::npos) return "";
  log.remove_prefix(start + prefix.size());
  return std::string(log.substr(0, log.find('\n')));
}

}  // namespace

std::optional<base::WallMs> parse_recovery_time(std::string text) {
  absl::StrReplaceAll({{"UTC", "Z"}, {"T", " "}}, &text);
  for (const char* format : {"%E4Y-%m-%d %H:%M:%E*S %Ez", "%E4Y-%m-%d %H:%M %Ez"}) {
    absl::Time time;
    if (absl::ParseTime(format, text, &time, nullptr) && time != absl::InfinitePast() &&
        time != absl::InfiniteFuture())
      return absl::ToUnixMillis(time);
  }
  return std::nullopt;
}

absl::StatusOr<platform::BaseBackup> choose_base_backup(
    const std::vector<platform::BaseBackup>& backups, const RecoveryTarget& target) {
  if (backups.empty()) return absl::NotFoundError("the repository has no complete base backup");
  const auto chosen = std::find_if(backups.rbegin(), backups.rend(), [&](const auto& backup) {
    return (target.base_backup.empty() || backup.label == target.base_backup) &&
           (!target.time_ms || earliest_target_ms(backup) <= *target.time_ms);
  });
  if (chosen != backups.rend()) return *chosen;
  std::string message = target.base_backup.empty()
                            ? "--time is before the oldest base backup"
                            : "--base-backup is unknown or is later than --time";
  message += "; the repository has:";
  for (const platform::BaseBackup& backup : backups)
    absl::StrAppend(&message, "\n  ", backup.label, ", for times from ",
                    base::format_rfc3339(earliest_target_ms(backup)));
  return absl::OutOfRangeError(message);
}

bool has_replayed_segment(uint64_t end_lsn, uint64_t segment) {
  return end_lsn + kWalRecordBytesMax >= (segment + 1) * platform::kWalSegmentBytes;
}

std::string explain_recovery_failure(std::string_view log) {
  std::string fatal = rest_of_log_line(log, "FATAL:  ");
  if (!fatal.starts_with("recovery ended before configured recovery target")) return fatal;
  const auto last_ms =
      parse_recovery_time(rest_of_log_line(log, "last completed transaction was at log time "));
  // PostgreSQL stops only at a commit that is later than the target.
  return absl::StrCat("the readable WAL ends before --time; pass ",
                      last_ms ? "--time " + base::format_rfc3339(*last_ms - 1) + " or " : "",
                      "an earlier time, or omit the option to restore the newest point");
}

}  // namespace bookstore::cli
