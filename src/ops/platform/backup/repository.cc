#include "platform/backup/repository.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/status.h"

namespace bookstore::platform {
namespace {

namespace fs = std::filesystem;

constexpr char kPgBackRestConfig[] = "pgbackrest.conf";
constexpr char kS3AuthorityFile[] = "s3-ca.pem";
// pgBackRest derives its key with a fast hash, so a short passphrase could be guessed.
constexpr size_t kPassphraseBytesMin = 16;
// Longer than pgBackRest's own retries, so that its error message is the one reported.
constexpr base::DurationMs kRepositoryReadTimeoutMs = 60'000;

absl::StatusOr<std::string> find_pgbackrest() {
  if (const auto program = find_program("pgbackrest")) return program->string();
  return absl::FailedPreconditionError(
      "a backup repository needs pgBackRest, which is not on the PATH; install your system's "
      "package 'pgbackrest', or see https://pgbackrest.org");
}

// The server replaces placeholders such as %p in archive_command, and then passes it to a shell.
std::string quote_for_archive_command(const std::string& word) {
  return "'" + absl::StrReplaceAll(word, {{"'", "'\\''"}, {"%", "%%"}}) + "'";
}

absl::Status read_s3_options(const Settings& settings, RepositoryOptions& options) {
  const process::Options values = options_of_up(settings);
  if (!values.is_set("backup-s3-key-file"))
    return absl::InvalidArgumentError("a repository in S3 needs --backup-s3-key-file");
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text,
                             read_secret_file(settings, "backup-s3-key-file"));
  const std::vector<std::string> key =
      absl::StrSplit(text, absl::ByAnyChar(" \t\r\n"), absl::SkipEmpty());
  if (key.size() != 2)
    return absl::InvalidArgumentError(
        "--backup-s3-key-file: the file must have two lines, the access key ID and the secret key");
  options.s3_key_id = key[0];
  options.s3_secret = key[1];
  options.s3_region = values.text("backup-s3-region");
  const std::string url = values.text("backup-s3-endpoint");
  options.s3_endpoint =
      url.empty() ? "s3." + options.s3_region + ".amazonaws.com"
                  : std::string(absl::StripSuffix(absl::StripPrefix(url, "https://"), "/"));
  if (!values.is_set("backup-s3-ca-file")) return absl::OkStatus();
  const auto authority = base::read_file(values.text("backup-s3-ca-file"));
  options.s3_ca = authority.value_or("");
  return base::annotate(authority.status(), "--backup-s3-ca-file");
}

std::string storage_config(const RepositoryOptions& options, const fs::path& work) {
  if (!options.is_s3()) return "repo1-path=" + options.location + "\n";
  const std::pair<std::string, std::string> place =
      absl::StrSplit(absl::StripPrefix(options.location, "s3://"), absl::MaxSplits('/', 1));
  std::string text =
      absl::StrCat("repo1-type=s3\nrepo1-s3-uri-style=path\nrepo1-s3-bucket=", place.first,
                   "\nrepo1-path=/", place.second, "\nrepo1-s3-endpoint=", options.s3_endpoint,
                   "\nrepo1-s3-region=", options.s3_region, "\nrepo1-s3-key=", options.s3_key_id,
                   "\nrepo1-s3-key-secret=", options.s3_secret, "\n");
  if (!options.s3_ca.empty())
    text += "repo1-storage-ca-file=" + (work / kS3AuthorityFile).string() + "\n";
  return text;
}

std::string pgbackrest_config(const RepositoryOptions& options, const LocalServer& server,
                              const fs::path& work) {
  std::string text = "# Generated from the --backup-* options at each start.\n[global]\n" +
                     storage_config(options, work);
  const auto add = [&text](const char* name, const auto& value) {
    absl::StrAppend(&text, name, "=", value, "\n");
  };
  add("repo1-cipher-type", "aes-256-cbc");
  add("repo1-cipher-pass", options.passphrase);
  // By count, so that a wrong date cannot expire the backups.
  add("repo1-retention-full", options.keep);
  add("repo1-bundle", "y");
  add("compress-type", "zst");
  add("start-fast", "y");
  add("resume", "n");
  add("archive-timeout", 120);
  add("lock-path", work.string());
  add("spool-path", work.string());
  add("log-level-file", "off");
  add("log-timestamp", "n");
  // The default of 60 s would delay the detection of an outage.
  text += "[global:info]\nio-timeout=10\n[global:archive-push]\nio-timeout=20\n[shop]\n";
  add("pg1-path", server.data.string());
  add("pg1-port", server.port);
  add("pg1-user", "postgres");
  if (!server.socket_folder.empty()) add("pg1-socket-path", server.socket_folder.string());
  return text;
}

}  // namespace

absl::StatusOr<RepositoryOptions> read_repository_options(const Settings& settings) {
  const process::Options values = options_of_up(settings);
  RepositoryOptions options{.location = values.text("backup-repository"),
                            .interval_ms = values.duration_ms("backup-interval"),
                            .keep = values.integer("backup-keep"),
                            .wal_limit_bytes = values.size("backup-wal-limit-mib") << 20};
  if (options.is_s3()) {
    BOOKSTORE_RETURN_IF_ERROR(read_s3_options(settings, options));
  } else {
    options.location = fs::absolute(options.location).lexically_normal();
  }
  if (options.location.size() > 1 && options.location.ends_with('/')) options.location.pop_back();
  if (values.is_set("backup-passphrase-file")) {
    BOOKSTORE_ASSIGN_OR_RETURN(options.passphrase,
                               read_passphrase(values.text("backup-passphrase-file")));
  }
  return options;
}

absl::StatusOr<std::string> read_passphrase(const fs::path& file) {
  constexpr char kOption[] = "backup-passphrase-file";
  BOOKSTORE_ASSIGN_OR_RETURN(std::string text,
                             read_secret_file({{kOption, {file.string()}}}, kOption));
  text.resize(std::min(text.size(), text.find('\n')));
  absl::StripAsciiWhitespace(&text);  // as pgBackRest does
  if (text.size() < kPassphraseBytesMin || std::ranges::any_of(text, absl::ascii_iscntrl))
    return absl::InvalidArgumentError(
        absl::StrCat("--", kOption, ": the first line of ", file.string(),
                     " must be a passphrase of at least ", kPassphraseBytesMin, " characters"));
  return text;
}

absl::Status check_pgbackrest_installed() {
  return find_pgbackrest().status();
}

absl::Status LocalServer::take_ownership(const fs::path& path) const {
  if (!user || lchown(path.c_str(), user->uid, user->gid) == 0) return absl::OkStatus();
  return base::file_error("cannot change the owner of", path);
}

absl::StatusOr<Repository> Repository::configure(RepositoryOptions options, LocalServer server,
                                                 const fs::path& work) {
  Repository repository;
  BOOKSTORE_ASSIGN_OR_RETURN(repository.program_, find_pgbackrest());
  std::error_code ignored;
  if (mkdir(work.c_str(), 0700) != 0 && (errno != EEXIST || fs::is_symlink(work, ignored)))
    return base::file_error("cannot create", work);
  BOOKSTORE_RETURN_IF_ERROR(server.take_ownership(work));
  for (const auto& [name, text] : {std::pair{kS3AuthorityFile, options.s3_ca},
                                   {kPgBackRestConfig, pgbackrest_config(options, server, work)}}) {
    if (text.empty()) continue;
    BOOKSTORE_RETURN_IF_ERROR(base::write_file(work / name, text, {.mode = 0600}));
    BOOKSTORE_RETURN_IF_ERROR(server.take_ownership(work / name));
  }
  repository.options_ = std::move(options);
  repository.server_ = std::move(server);
  repository.work_ = work;
  return repository;
}

absl::StatusOr<std::string> Repository::run(
    const std::vector<std::string>& arguments, base::DurationMs timeout_ms,
    const Cancelled& cancelled, const std::function<void(std::string_view)>& on_output) const {
  // PGBACKREST_* and PG* variables would override the configuration.
  SubprocessSpec spec{
      .argv = {program_, "--config=" + (work_ / kPgBackRestConfig).string(), "--stanza=shop"},
      .user = server_.user,
      .directory = "/",
      .niceness = arguments.front() == "backup" ? 10 : 0,
      .inherit_environment = false,
      .confined = true};
  spec.argv.insert(spec.argv.end(), arguments.begin(), arguments.end());
  const base::SystemClock clock;
  const auto deadline = base::Deadline::after(clock, timeout_ms);
  std::string output;
  const auto watch = [&](std::string_view piece) {
    if (output.size() < kPgBackRestOutputBytesMax) output += piece;
    if (on_output && !piece.empty()) on_output(piece);
    return !cancelled() && !deadline.passed(clock);
  };
  BOOKSTORE_ASSIGN_OR_RETURN(const SubprocessResult result, run_subprocess(spec, watch));
  if (result.ok()) return output;
  if (cancelled()) return absl::CancelledError("interrupted");
  const std::string reason = deadline.passed(clock)
                                 ? absl::StrCat("no result within ", timeout_ms / 1'000, " s")
                                 : summarise_pgbackrest_error(result.output);
  return absl::UnavailableError("pgBackRest's " + arguments.front() + " failed: " +
                                (reason.empty() ? describe_exit(result.wait_status) : reason));
}

absl::StatusOr<RepositoryInfo> Repository::info(const Cancelled& cancelled) const {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text,
                             run({"info", "--output=json"}, kRepositoryReadTimeoutMs, cancelled));
  return parse_repository_info(text);
}

absl::StatusOr<std::vector<WalFile>> Repository::list(std::vector<std::string> arguments,
                                                      const Cancelled& cancelled) const {
  arguments.insert(arguments.begin(), {"repo-ls", "--output=json"});
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text,
                             run(arguments, kRepositoryReadTimeoutMs, cancelled));
  return parse_repository_listing(text);
}

absl::StatusOr<std::vector<WalFile>> Repository::list_wal(const RepositoryInfo& info,
                                                          const BaseBackup& backup,
                                                          const Cancelled& cancelled) const {
  const std::string archive = "archive/shop/" + info.archive_id;
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<WalFile> entries, list({archive}, cancelled));
  std::vector<WalFile> files;
  for (const WalFile& entry : entries) {
    if (entry.name.ends_with(".history")) files.push_back(entry);
    // A folder is named after the first 16 digits of its segments.
    const std::optional<WalSegment> last = parse_wal_segment(entry.name + "000000FF");
    if (!last || last->timeline < backup.first.timeline || last->number < backup.first.number)
      continue;
    BOOKSTORE_ASSIGN_OR_RETURN(const auto segments, list({archive + "/" + entry.name}, cancelled));
    files.insert(files.end(), segments.begin(), segments.end());
  }
  return files;
}

absl::StatusOr<bool> Repository::has_files(const BaseBackup& backup,
                                           const Cancelled& cancelled) const {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto files,
                             list({"--recurse", "backup/shop/" + backup.label}, cancelled));
  uint64_t manifest_bytes = 0, data_bytes = 0;
  for (const WalFile& file : files)
    (file.name.starts_with("backup.manifest") ? manifest_bytes : data_bytes) += file.bytes;
  return manifest_bytes > 0 && data_bytes >= backup.stored_bytes;
}

std::vector<std::string> Repository::archive_settings() const {
  // Queued WAL is dropped beyond the limit, and beyond four segments once disk space is low.
  // That is checked only when the command starts, so it must not hang. A server that is stopping
  // waits for up to six attempts, which therefore get less time.
  return {"archive_mode=on", "archive_timeout=30",
          absl::StrCat("archive_command=queue=", options_.wal_limit_bytes,
                       "; limit=120; [ $(df -m --output=avail pg_wal/ | tail -n 1) -lt ",
                       kLowDiskMib, " ] && limit=25 queue=", 4 * kWalSegmentBytes,
                       "; grep -q ^stopping postmaster.pid && limit=5; "
                       "exec env -i timeout --foreground --kill-after=1 $limit ",
                       quote_for_archive_command(program_),
                       " --config=", quote_for_archive_command(work_ / kPgBackRestConfig),
                       " --stanza=shop --archive-push-queue-max=$queue archive-push %p")};
}

}  // namespace bookstore::platform
