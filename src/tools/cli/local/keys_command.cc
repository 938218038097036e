#include "cli/local/keys_command.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <CLI/CLI.hpp>
#include <chrono>
#include <filesystem>
#include <functional>
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/bytes.h"
#include "base/file.h"
#include "base/status.h"
#include "cli/command_summary.h"
#include "cli/operators/record_command.h"
#include "json/json.h"
#include "keys/platform_key.h"
#include "platform/options.h"
#include "platform/os/fd.h"
#include "platform/postgres/database_checks.h"
#include "platform/state/endpoints.h"
#include "platform/state/state_dir.h"
#include "postgres/schema_version.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

// Services reload their key file twice per second (process/file_watch.h).
constexpr int kActivationDelaySeconds = 5;
constexpr base::DurationMs kResetTimeoutMs = 30'000;

constexpr char kKeysFooter[] =
    "The newest active version of the platform key signs customer tokens and console sessions.\n"
    "Older versions verify them until they are retired. Idempotency keys are not affected.\n"
    "Running services reload the files within a second. Back up platform.key after each change.\n"
    "With several hosts, choose a --delay that is long enough to copy the file to each of them.\n"
    "Exit codes: 0 success, 1 otherwise.\n\n"
    "Examples:\n"
    "  ./bookstore keys rotate\n"
    "  ./bookstore keys retire 1   # 30 days later, when its tokens have expired\n"
    "  ./bookstore keys rotate --fraud --wait && ./bookstore keys retire   # after a leak";

struct KeysOptions {
  std::filesystem::path state = platform::default_state_folder();
  std::filesystem::path key_file;  // if empty, the state folder's
  std::string database;
  bool as_json = false;
  int delay_seconds = kActivationDelaySeconds;
  bool wait = false;
  bool fraud = false;
  std::vector<uint32_t> versions;

  std::filesystem::path file() const {
    return key_file.empty() ? platform::StateDir(state).key_file() : key_file;
  }
  // `secrets` puts the fraud key into the folder of its own role.
  std::filesystem::path fraud_file() const {
    const auto of_role = absolute(file()).parent_path().parent_path() / "fraud" / "fraud.key";
    std::error_code ignored;
    return !key_file.empty() && exists(of_role, ignored) ? of_role
                                                         : platform::fraud_key_beside(file());
  }
};

// Changes the key and returns a description for the audit log.
using KeyChange = std::function<absl::StatusOr<std::string>(keys::PlatformKey&)>;

// Locks a private file in the folder. A lock on the key file would be lost when that is replaced,
// and any user could take a lock on the folder.
absl::StatusOr<platform::Fd> lock_key_folder(const std::filesystem::path& folder) {
  platform::Fd lock(
      open((folder / "keys.lock").c_str(), O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!lock.open()) return base::file_error("cannot open", folder);
  if (flock(lock.get(), LOCK_EX | LOCK_NB) == 0) return lock;
  if (errno != EWOULDBLOCK) return base::file_error("cannot lock", folder);
  return absl::AbortedError("another 'keys' command is changing the keys in " + folder.string() +
                            "; repeat this command when it has finished");
}

// Replaces `file` atomically and durably. The owner and mode are set first, so that the service
// can read the file at all times.
absl::Status replace_key_file(const std::filesystem::path& file, const crypto::Secret& text) {
  const std::filesystem::path next = file.string() + ".new";
  BOOKSTORE_RETURN_IF_ERROR(base::write_file(next, text.reveal(), {.mode = 0600}));
  struct stat old {};
  if (stat(file.c_str(), &old) == 0 && (chown(next.c_str(), old.st_uid, old.st_gid) != 0 ||
                                        chmod(next.c_str(), old.st_mode & 0777) != 0)) {
    const absl::Status status = base::file_error("cannot keep the owner and mode of", file);
    unlink(next.c_str());
    return status;
  }
  return base::rename_durably(next, file);
}

absl::StatusOr<std::string> change_key_files(const KeysOptions& options, const KeyChange& change) {
  if (options.key_file.empty() && keys::platform_key_is_in_environment()) {
    return absl::FailedPreconditionError(absl::StrCat(
        keys::kPlatformKeyVariable,
        " overrides the key file; write its value to a file and pass that with --key-file"));
  }
  std::error_code ignored;  // loading reports an inaccessible file
  const auto file = std::filesystem::weakly_canonical(absolute(options.file()), ignored);
  BOOKSTORE_ASSIGN_OR_RETURN(const platform::Fd lock, lock_key_folder(file.parent_path()));
  BOOKSTORE_ASSIGN_OR_RETURN(keys::PlatformKey key, keys::load_platform_key_file(file));
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string description, change(key));
  if (options.fraud) {
    const crypto::Secret text(base::to_hex(crypto::random_bytes(keys::kPlatformKeySize)) + "\n");
    BOOKSTORE_RETURN_IF_ERROR(replace_key_file(options.fraud_file(), text));
  }
  BOOKSTORE_RETURN_IF_ERROR(replace_key_file(file, key.to_text()));
  return description;
}

// Changes the key files, and records the result in the audit log if the database is known.
absl::Status change_keys(const KeysOptions& options, const std::string& action,
                         const KeyChange& change) {
  const absl::StatusOr<std::string> changed = change_key_files(options, change);
  std::string database = options.database;
  if (database.empty() && options.key_file.empty()) {
    const auto endpoints = platform::read_endpoints(platform::StateDir(options.state).endpoints());
    if (endpoints.ok()) database = endpoints->database;
  }
  if (!database.empty()) record_command(database, action, changed.value_or(""), changed.ok());
  return changed.status();
}

// Without a state folder, the keys are not known.
absl::Status check_key_source(const KeysOptions& options) {
  std::error_code error;
  if (!options.key_file.empty() || keys::platform_key_is_in_environment() ||
      exists(options.state, error) || error)
    return absl::OkStatus();
  return absl::NotFoundError(options.state.string() +
                             " does not exist; pass --state DIR, or --key-file with "
                             "orchestrator/platform.key in the folder that 'secrets' wrote");
}

int list_keys(const KeysOptions& options) {
  const auto key = options.key_file.empty()
                       ? keys::load_platform_key(options.file(), keys::IfMissing::kFail)
                       : keys::load_platform_key_file(options.file());
  if (!key.ok()) return terminal::fail(key.status());
  const uint32_t signing = key->signing_version(base::SystemClock().wall_ms()).number;
  json::Array versions;
  std::vector<std::vector<terminal::Cell>> rows;
  for (const keys::PlatformKey::Version& version : key->versions()) {
    const char* const state = version.number < signing    ? "verifying"
                              : version.number == signing ? "signing"
                                                          : "pending";
    const bool is_first = version.signs_from_ms == 0;
    const std::string from = is_first ? "-" : base::format_rfc3339(version.signs_from_ms);
    versions.push_back(json::Object{{"version", version.number},
                                    {"state", state},
                                    {"signs_from", is_first ? json::Value() : json::Value(from)}});
    rows.push_back({{std::to_string(version.number)}, {state}, {from}});
  }
  terminal::Console console(stdout);
  if (options.as_json) {
    console.line(json::write(json::Object{{"versions", std::move(versions)}}));
  } else {
    console.table({"version", "state", "signs from"}, rows);
  }
  return 0;
}

int rotate_keys(const KeysOptions& options) {
  const base::WallMs signs_from_ms =
      base::SystemClock().wall_ms() + base::DurationMs{options.delay_seconds} * 1'000;
  const absl::Status status = change_keys(
      options, "keys.rotate", [&](keys::PlatformKey& key) -> absl::StatusOr<std::string> {
        BOOKSTORE_RETURN_IF_ERROR(key.add_version(
            crypto::Secret(crypto::random_bytes(keys::kPlatformKeySize)), signs_from_ms));
        return absl::StrCat("version ", key.versions().back().number,
                            options.fraud ? " and the fraud key" : "");
      });
  if (!status.ok()) return terminal::fail(status);
  if (options.wait) std::this_thread::sleep_for(std::chrono::seconds(options.delay_seconds));
  terminal::Console(options.as_json ? stderr : stdout)
      .line(absl::StrCat(
          "Added a version to ", options.file().string(), "; back up that file now.",
          options.fraud ? " Replaced the fraud key; the fraud counters restart, and existing fraud "
                          "labels and list entries no longer match."
                        : " Existing fraud labels and list entries no longer match a card."));
  return list_keys(options);
}

int retire_keys(const KeysOptions& options) {
  const absl::Status status = change_keys(
      options, "keys.retire", [&](keys::PlatformKey& key) -> absl::StatusOr<std::string> {
        std::vector<uint32_t> numbers = options.versions;
        if (numbers.empty()) {
          for (const auto& version : key.versions()) numbers.push_back(version.number);
          if (numbers.size() > 1) numbers.pop_back();  // a single version fails below, with advice
        }
        for (const uint32_t number : numbers)
          BOOKSTORE_RETURN_IF_ERROR(key.retire(number, base::SystemClock().wall_ms()));
        return "version " + absl::StrJoin(numbers, ", ");
      });
  return status.ok() ? list_keys(options) : terminal::fail(status);
}

absl::Status reset_key(const KeysOptions& options) {
  const base::SystemClock clock;
  const auto deadline = base::Deadline::after(clock, kResetTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection,
                             postgres::Connection::open(options.database, clock, deadline));
  BOOKSTORE_RETURN_IF_ERROR(postgres::check_schema_files(*connection, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string stored,
                             platform::stored_key_check(*connection, deadline));
  terminal::Console console(stdout);
  const auto key = keys::load_platform_key(options.key_file, keys::IfMissing::kFail);
  if (stored.empty() || (key.ok() && stored == keys::key_check_value(*key))) {
    console.line("the database is not bound to another key; nothing was reset");
    return absl::OkStatus();
  }
  platform::StopSignal stop;
  const absl::Status status =
      platform::reset_platform_key(*connection, options.key_file, console, stop);
  record_command(options.database, "keys.reset", "", status.ok());
  return status;
}

void add_keys_reset(CLI::App& keys, const std::shared_ptr<KeysOptions>& options,
                    const std::shared_ptr<int>& exit_code) {
  CLI::App* const reset =
      keys.add_subcommand("reset", "Bind the database to a new key after the key was lost");
  reset->add_option("--key-file", options->key_file, "the new key; created if it is missing")
      ->required()
      ->type_name("FILE");
  reset->add_option("--database", options->database, "the shop's database (libpq URL)")
      ->required()
      ->type_name("URL");
  reset->callback([=] {
    const absl::Status status = reset_key(*options);
    *exit_code = status.ok() ? 0 : terminal::fail(status);
  });
  reset->footer(
      "Stop all services first. Earlier idempotency keys and customer tokens stop working, so a\n"
      "repeated checkout is charged again. With a state folder, use 'up --reset-key' instead.");
}

}  // namespace

void add_keys(CLI::App& app, const std::shared_ptr<int>& exit_code) {
  auto options = std::make_shared<KeysOptions>();
  CLI::App* const keys = app.add_subcommand("keys", command_summary("keys"));
  keys->require_subcommand(1)->footer(kKeysFooter);
  const auto add = [&](const char* name, const char* summary, int (*run)(const KeysOptions&)) {
    CLI::App* const command = keys->add_subcommand(name, summary);
    command->add_option("--state", options->state, "state folder of the platform")
        ->capture_default_str()
        ->type_name("DIR");
    command
        ->add_option("--key-file", options->key_file,
                     "platform key of a shop without a state folder")
        ->excludes("--state")
        ->type_name("FILE");
    command->add_flag("--json", options->as_json, "print the versions as JSON");
    return command->callback([=] {
      const absl::Status source = check_key_source(*options);
      *exit_code = source.ok() ? run(*options) : terminal::fail(source);
    });
  };
  add("list", "Show the versions of the platform key", list_keys);
  CLI::App* const rotate = add("rotate", "Add a version, which signs after a delay", rotate_keys);
  rotate->add_option("--delay", options->delay_seconds, "time until the new version signs")
      ->capture_default_str()
      ->check(CLI::Range(2, 7 * 86'400))
      ->type_name("SECONDS");
  rotate->add_flag("--wait", options->wait, "return only when the new version signs");
  rotate->add_flag("--fraud", options->fraud,
                   "also replace fraud.key, which restarts the fraud counters");
  CLI::App* const retire =
      add("retire", "Delete old versions, which invalidates their tokens", retire_keys);
  retire->add_option("version", options->versions, "versions (default: all but the newest)")
      ->type_name("N");
  add_keys_reset(*keys, options, exit_code);
  for (CLI::App* const command : {rotate, retire}) {
    command->add_option("--database", options->database, "database of the audit log (libpq URL)")
        ->type_name("URL");
  }
}

}  // namespace bookstore::cli
