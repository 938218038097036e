// `keys list`, `rotate` and `retire` change only key files, which running services reload, so they
// work whether the shop is running or stopped.

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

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
#include "cli/commands.h"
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
constexpr base::DurationMs kActivationDelayMs = 5'000;
constexpr base::DurationMs kResetTimeoutMs = 30'000;

constexpr char kKeysFooter[] =
    "The newest active version of the platform key signs customer tokens and console sessions.\n"
    "Older versions verify them until they are retired. Idempotency keys are not affected.\n"
    "Running services reload the files within a second. Back up platform.key after each change.\n"
    "With several hosts, choose a --delay that is long enough to copy the file to each of them.\n\n"
    "Examples:\n"
    "  ./bookstore keys rotate\n"
    "  ./bookstore keys retire 1   # 30 days later, when its tokens have expired\n"
    "  ./bookstore keys rotate --fraud --wait && ./bookstore keys retire   # after a leak";

struct KeysOptions {
  const Shop* shop = nullptr;
  std::filesystem::path key_file;  // if empty, the state folder's
  base::DurationMs delay_ms = kActivationDelayMs;
  bool wait = false;
  bool fraud = false;
  std::vector<uint32_t> versions;

  std::filesystem::path file() const {
    return key_file.empty() ? platform::StateDir(shop->state).key_file() : key_file;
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
  BOOKSTORE_ASSIGN_OR_RETURN(std::string description, change(key));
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
  std::string database = options.shop->database;
  if (database.empty() && options.key_file.empty()) {
    const auto endpoints =
        platform::read_endpoints(platform::StateDir(options.shop->state).endpoints());
    if (endpoints.ok()) database = endpoints->database;
  }
  if (!database.empty()) record_command(database, action, changed.value_or(""), changed.ok());
  return changed.status();
}

// Without a state folder, the keys are not known.
absl::Status check_key_source(const KeysOptions& options) {
  std::error_code error;
  if (!options.key_file.empty() || keys::platform_key_is_in_environment() ||
      exists(options.shop->state, error) || error)
    return absl::OkStatus();
  return absl::NotFoundError(options.shop->state.string() +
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
  if (options.shop->as_json) {
    console.line(json::write(json::Object{{"versions", std::move(versions)}}));
  } else {
    console.table({"version", "state", "signs from"}, rows);
  }
  return 0;
}

int rotate_keys(const KeysOptions& options) {
  const base::WallMs signs_from_ms = base::SystemClock().wall_ms() + options.delay_ms;
  const absl::Status status = change_keys(
      options, "keys.rotate", [&](keys::PlatformKey& key) -> absl::StatusOr<std::string> {
        BOOKSTORE_RETURN_IF_ERROR(key.add_version(
            crypto::Secret(crypto::random_bytes(keys::kPlatformKeySize)), signs_from_ms));
        return absl::StrCat("version ", key.versions().back().number,
                            options.fraud ? " and the fraud key" : "");
      });
  if (!status.ok()) return terminal::fail(status);
  if (options.wait) std::this_thread::sleep_for(std::chrono::milliseconds(options.delay_ms));
  terminal::Console(options.shop->as_json ? stderr : stdout)
      .line(absl::StrCat(
          "Added a version to ", options.file().string(),
          "; back up that file now, unless the continuous backup is running.",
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
  auto opened = postgres::Connection::open(options.shop->database, clock, deadline);
  if (!opened.ok()) return mark_unavailable(opened.status());
  const auto connection = *std::move(opened);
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
  record_command(options.shop->database, "keys.reset", "", status.ok());
  return status;
}

void add_keys_reset(CommandLine& line, CLI::App* keys, KeysOptions& options) {
  CLI::App* const reset =
      line.add(keys, "reset", "Bind the database to a new key after the key was lost", kDatabase,
               [&](Shop& shop) {
                 options.shop = &shop;
                 return reset_key(options);
               });
  reset->add_option("--key-file", options.key_file, "the new key; created if it is missing")
      ->required()
      ->type_name("FILE");
  reset->get_option("--database")->required();
  reset->footer(
      "Stop all services first. Earlier idempotency keys and customer tokens stop working, so a\n"
      "repeated checkout is charged again. With a state folder, use 'up --reset-key' instead.");
}

}  // namespace

void add_keys(CommandLine& line) {
  auto& options = line.make<KeysOptions>();
  CLI::App* const keys = line.add("keys")->footer(kKeysFooter);
  const auto add = [&](const char* name, const char* summary, unsigned shared,
                       int (*run)(const KeysOptions&)) {
    CLI::App* const command =
        line.add(keys, name, summary, shared, [&line, &options, run](Shop& shop) -> Outcome {
          options.shop = &shop;
          BOOKSTORE_RETURN_IF_ERROR(check_key_source(options));
          if (!keys::platform_key_is_in_environment())
            BOOKSTORE_RETURN_IF_ERROR(line.check_local_fallback("--key-file"));
          return run(options);
        });
    command
        ->add_option("--key-file", options.key_file,
                     "platform key of a shop without a state folder")
        ->excludes("--state")
        ->type_name("FILE");
    return command;
  };
  add("list", "Show the versions of the platform key", kState | kJson, list_keys);
  CLI::App* const rotate =
      add("rotate", "Add a version, which signs after a delay", kUsesDatabase, rotate_keys);
  add_duration(*rotate, "--delay", options.delay_ms,
               "time until the new version signs (default: 5s)", {.min = "2s", .max = "7d"});
  rotate->add_flag("--wait", options.wait, "return only when the new version signs");
  rotate->add_flag("--fraud", options.fraud,
                   "also replace fraud.key, which restarts the fraud counters");
  CLI::App* const retire = add("retire", "Delete old versions, which invalidates their tokens",
                               kUsesDatabase, retire_keys);
  retire->add_option("version", options.versions, "versions (default: all but the newest)")
      ->type_name("N");
  add_keys_reset(line, keys, options);
}

}  // namespace bookstore::cli
