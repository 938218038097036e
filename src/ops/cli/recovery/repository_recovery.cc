#include "cli/recovery/repository_recovery.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "base/file.h"
#include "base/status.h"
#include "platform/postgres/temporary_database.h"
#include "postgres/decode.h"

namespace bookstore::cli {
namespace {

namespace fs = std::filesystem;

constexpr base::DurationMs kBaseRestoreTimeoutMs = 24 * 3'600'000;
// A running shop archives WAL at least every 30 s, even if it is idle.
constexpr base::DurationMs kOriginalQuietMs = 40'000;
constexpr base::DurationMs kOriginalPollMs = 2'000;

// With these, the server keeps the new timeline's history and WAL for the archiver of a take-over,
// and sends nothing itself, whatever the original's settings were.
constexpr char kHoldArchive[] = "\narchive_mode = 'on'\narchive_command = ''\n";
// Left in place, these would be part of later base backups and apply to their recovery.
constexpr const char* kRecoverySettings[] = {"archive_mode",           "archive_command",
                                             "restore_command",        "recovery_target_time",
                                             "recovery_target_action", "recovery_target_timeline"};

constexpr postgres::Statement kRecoveryEnd{
    "SELECT (pg_last_wal_replay_lsn() - '0/0')::bigint AS lsn, "
    " date_trunc('milliseconds', pg_last_xact_replay_timestamp()) AS time"};

struct RecoveryEnd {
  uint64_t lsn = 0;
  std::optional<base::WallMs> time_ms;
};
BOOST_DESCRIBE_STRUCT(RecoveryEnd, (), (lsn, time_ms))

class RepositoryRecovery {
 public:
  RepositoryRecovery(const RecoveryRequest& request, const BackupContext& context)
      : request_(request), context_(context) {}

  absl::Status run(const platform::StateDir& scratch,
                   const std::function<absl::Status(RecoveredShop)>& work) {
    bool recovered = false;
    absl::Status status = platform::with_embedded_postgres(
        scratch, {.create_data = std::bind_front(&RepositoryRecovery::create_data, this)},
        context_.stop,
        [&](const platform::EmbeddedPostgres& server) -> absl::Status {
          recovered = true;
          BOOKSTORE_ASSIGN_OR_RETURN(RecoveredShop shop, finish(server));
          return work(std::move(shop));
        },
        &context_.console);
    if (recovered || absl::IsCancelled(status)) return status;
    const std::string reason =
        explain_recovery_failure(base::read_file(scratch.logs() / "postgres.log").value_or(""));
    if (reason.empty()) return status;
    // PostgreSQL treats a repository that has become unreachable as the end of the WAL.
    BOOKSTORE_RETURN_IF_ERROR(repository_->info(cancelled_).status());
    return unusable_backup(reason);
  }

 private:
  // A copy of a folder, or a disk from another machine, usually has another owner.
  absl::Status unreadable_repository(const absl::Status& error) const {
    const std::string& location = request_.repository.location;
    if (request_.repository.is_s3() || !absl::StrContains(error.message(), "Permission denied"))
      return base::annotate(error, location);
    const std::string user = repository_->server().user.value_or(platform::current_user()).name;
    return absl::FailedPreconditionError(
        absl::StrCat("the user ", user, " cannot read ", location, "; run chown -R ", user, " '",
                     location, "', and check that this user may enter its parent folders"));
  }

  absl::Status unusable_backup(const std::string& reason) const {
    std::string advice;
    for (const platform::BaseBackup& other : info_.backups)
      if (other.finished_ms < backup_.finished_ms && other.first.timeline == backup_.first.timeline)
        advice = ". If it is damaged, '--base-backup " + other.label + "' uses the one before";
    return absl::DataLossError(absl::StrCat("cannot recover from base backup ", backup_.label,
                                            " in ", request_.repository.location, ": ", reason,
                                            advice));
  }

  absl::Status create_data(const fs::path& data, const std::optional<platform::User>& user) {
    BOOKSTORE_ASSIGN_OR_RETURN(repository_, platform::Repository::configure(
                                                request_.repository, {.data = data, .user = user},
                                                data.parent_path() / "recovery"));
    const auto info = repository_->info(cancelled_);
    if (!info.ok()) return unreadable_repository(info.status());
    info_ = *info;
    BOOKSTORE_ASSIGN_OR_RETURN(backup_, choose_base_backup(info_.backups, request_.target));
    BOOKSTORE_ASSIGN_OR_RETURN(const auto wal, repository_->list_wal(info_, backup_, cancelled_));
    chain_ = platform::follow_wal(backup_, wal);
    if (!chain_.consistent) return unusable_backup("its WAL is missing");
    if (request_.take_over) {
      BOOKSTORE_ASSIGN_OR_RETURN(last_archived_ms_, read_last_archived_ms());
      listed_ms_ = context_.clock.wall_ms();
    }
    BOOKSTORE_RETURN_IF_ERROR(copy_base_backup());
    // Debian keeps a server's postgresql.conf outside its data folder.
    for (const auto& [name, added] :
         {std::pair{"postgresql.conf", ""}, std::pair{"postgresql.auto.conf", kHoldArchive}}) {
      const fs::path file = data / name;
      BOOKSTORE_RETURN_IF_ERROR(
          base::write_file(file, base::read_file(file).value_or("") + added, {.mode = 0600}));
      BOOKSTORE_RETURN_IF_ERROR(repository_->server().take_ownership(file));
    }
    context_.console.line(
        absl::StrCat("replaying up to ", chain_.end - backup_.first.number, " WAL files"));
    return absl::OkStatus();
  }

  absl::Status copy_base_backup() const {
    context_.console.line(absl::StrCat("restoring base backup ", backup_.label, " of ",
                                       base::format_rfc3339(backup_.finished_ms), " (",
                                       terminal::format_bytes(backup_.database_bytes), ")"));
    // Each take-over starts its timeline with a base backup, so the backup's own timeline is the
    // one on which the shop ran at the target time.
    std::vector<std::string> arguments = {"restore", "--set=" + backup_.label,
                                          "--target-timeline=current",
                                          "--log-level-console=detail"};
    if (const auto time_ms = request_.target.time_ms) {
      const std::string time =
          absl::StrReplaceAll(base::format_rfc3339(*time_ms), {{"T", " "}, {"Z", "+00"}});
      arguments.insert(arguments.end(),
                       {"--type=time", "--target=" + time, "--target-action=promote"});
    }
    const base::SteadyMs started_ms = context_.clock.steady_ms();
    const auto show = [&](double percent) {
      context_.console.progress({"base backup", static_cast<uint64_t>(percent), 100,
                                 context_.clock.steady_ms() - started_ms});
    };
    // A line has the form "restore file PATH (8KB, 88.85%) checksum HASH".
    const auto copied =
        repository_->run(arguments, kBaseRestoreTimeoutMs, cancelled_, [&](std::string_view text) {
          const size_t end = text.rfind("%)"), start = text.rfind(' ', end);
          if (double percent = 0;
              end != std::string_view::npos && start < end &&
              absl::SimpleAtod(std::string(text.substr(start, end - start)), &percent))
            show(std::clamp(percent, 0.0, 99.0));
        });
    if (copied.ok()) show(100);
    context_.console.end_progress();
    if (copied.ok() || absl::IsCancelled(copied.status())) return copied.status();
    return unusable_backup(base::str(copied.status().message()));
  }

  absl::StatusOr<RecoveredShop> finish(const platform::EmbeddedPostgres& server) const {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto admin,
                               context_.connect(server.url("postgres", "postgres")));
    const base::Deadline deadline = context_.deadline();
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto end, postgres::one<RecoveryEnd>(admin->query(kRecoveryEnd, {}, deadline)));
    RecoveredShop shop{.url = server.shop_url(),
                       .time_ms = end.time_ms.value_or(backup_.started_ms)};
    if (!request_.target.time_ms)
      BOOKSTORE_RETURN_IF_ERROR(check_newest_point(end.lsn, shop.time_ms));
    if (request_.take_over) BOOKSTORE_RETURN_IF_ERROR(check_original_is_stopped());
    for (const char* setting : kRecoverySettings)
      BOOKSTORE_RETURN_IF_ERROR(admin->run(absl::StrCat("ALTER SYSTEM RESET ", setting), deadline));
    std::error_code ignored;
    fs::remove_all(repository_->work(), ignored);
    BOOKSTORE_ASSIGN_OR_RETURN(
        shop.files, platform::load_saved_files(*admin, request_.repository.passphrase, deadline));
    BOOKSTORE_RETURN_IF_ERROR(server.provision(context_.clock, deadline));
    return shop;
  }

  // Without a target time, PostgreSQL takes the first missing file or invalid record for the end of
  // the WAL and reports success. pgBackRest does not verify the WAL that it returns.
  absl::Status check_newest_point(uint64_t end_lsn, base::WallMs end_ms) const {
    const bool complete = has_replayed_segment(end_lsn, chain_.newest);
    if (complete && chain_.newest_timeline <= backup_.first.timeline) return absl::OkStatus();
    BOOKSTORE_RETURN_IF_ERROR(repository_->info(cancelled_).status());
    const std::string problem =
        absl::StrCat("the recovery ended at ", base::format_rfc3339(end_ms),
                     ", because the later WAL in ", request_.repository.location,
                     complete ? " is of a take-over, which needs a base backup of its own"
                              : " is missing or damaged");
    if (!request_.target.accept_wal_gap)
      return absl::DataLossError(problem +
                                 "; use another copy of the repository, or pass --accept-wal-gap "
                                 "to lose all later changes");
    context_.console.line("WARNING: " + problem + ".");
    return absl::OkStatus();
  }

  absl::StatusOr<base::WallMs> read_last_archived_ms() const {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto wal,
                               repository_->list_wal(info_, info_.backups.back(), cancelled_));
    base::WallMs last_ms = 0;
    for (const platform::WalFile& file : wal) last_ms = std::max(last_ms, file.stored_ms);
    return last_ms;
  }

  // This cannot detect an original that runs but does not reach the repository.
  absl::Status check_original_is_stopped() const {
    const base::DurationMs wait_ms =
        std::min(last_archived_ms_, listed_ms_) + kOriginalQuietMs - context_.clock.wall_ms();
    const auto quiet = base::Deadline::after(
        context_.clock, std::clamp<base::DurationMs>(wait_ms, 0, kOriginalQuietMs));
    if (wait_ms > 0)
      context_.console.line("checking for " + terminal::format_duration(wait_ms) +
                            " that the original no longer archives");
    for (;;) {
      BOOKSTORE_ASSIGN_OR_RETURN(const base::WallMs last_ms, read_last_archived_ms());
      if (last_ms > last_archived_ms_)
        return absl::FailedPreconditionError(
            "the original shop is still running: it archived WAL at " +
            base::format_rfc3339(last_ms) + ". Stop it, or omit --take-over for a drill");
      if (quiet.passed(context_.clock)) return absl::OkStatus();
      if (context_.stop.wait_ms(kOriginalPollMs)) return absl::CancelledError("interrupted");
    }
  }

  const RecoveryRequest& request_;
  const BackupContext& context_;
  const platform::Repository::Cancelled cancelled_ = [this] { return context_.stop.requested(); };
  std::optional<platform::Repository> repository_;
  platform::RepositoryInfo info_;
  platform::BaseBackup backup_;
  platform::WalChain chain_;           // as listed before the recovery
  base::WallMs last_archived_ms_ = 0;  // by the repository's clock
  base::WallMs listed_ms_ = 0;         // when that was read, by this machine's clock
};

}  // namespace

absl::Status with_recovered_shop(const RecoveryRequest& request, const platform::StateDir& scratch,
                                 const BackupContext& context,
                                 const std::function<absl::Status(RecoveredShop)>& work) {
  return RepositoryRecovery(request, context).run(scratch, work);
}

bool is_packaged_shop(const platform::SavedFiles& files) {
  return files.contains("etc/bookstore.env");
}

platform::SettingChanges packaged_shop_options(const platform::SavedFiles& files,
                                               const fs::path& folder) {
  platform::SettingChanges options;
  for (const char* file : {"etc/bookstore.env", "etc/orchestrator.env", "etc/payment.env"}) {
    if (!files.contains(file)) continue;
    for (absl::string_view line : absl::StrSplit(files.at(file), '\n')) {
      line = absl::StripAsciiWhitespace(line);
      if (!absl::ConsumePrefix(&line, "BOOKSTORE_")) continue;
      std::pair<std::string, std::string> assignment =
          absl::StrSplit(line, absl::MaxSplits('=', 1));
      auto& [name, value] = assignment;
      name = absl::StrReplaceAll(absl::AsciiStrToLower(name), {{"_", "-"}});
      if (name == "sandbox-database") name = "payment.sandbox-database";
      if (value.starts_with('\'') || value.starts_with('"'))
        value = value.substr(1, value.size() - 2);
      absl::StrReplaceAll({{"/etc/bookstore", (folder / "etc").string()}}, &value);
      if ((name.starts_with("payment") || name.starts_with("stripe-") ||
           name.starts_with("shop-")) &&
          platform::setting_error(name, {value}).empty())
        options[name] = std::vector{value};
    }
  }
  return options;
}

}  // namespace bookstore::cli
