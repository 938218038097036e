#include "platform/postgres/embedded_postgres.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdlib>
#include <cstring>
#include <memory>

#include "base/file.h"
#include "base/status.h"
#include "platform/isolation/isolation.h"
#include "platform/os/fd.h"
#include "platform/os/procfs.h"
#include "platform/postgres/postgres_versions.h"
#include "platform/state/state_dir.h"
#include "postgres/connection.h"
#include "postgres/decode.h"

namespace bookstore::platform {
namespace {

namespace fs = std::filesystem;

constexpr char kProgram[] = "postgres";
// Prefix of the process title of the server's children. The server keeps its original command line.
constexpr std::string_view kSessionTitle = "postgres: ";
constexpr char kSocket[] = ".s.PGSQL.5432";

// Returns the process ID in the first line of postmaster.pid.
std::optional<pid_t> read_pid_file(const fs::path& file) {
  const auto text = base::read_file(file);
  pid_t pid = 0;
  if (!text.ok() ||
      std::from_chars(text->data(), text->data() + text->size(), pid).ec != std::errc() || pid <= 0)
    return std::nullopt;
  return pid;
}

}  // namespace

StaleLocks::StaleLocks(fs::path data, fs::path socket)
    : data_(std::move(data)), socket_(std::move(socket)) {}

// In a container, even root may be unable to read the working directory of another user's process.
// The command line is always readable, and a server's contains the data folder.
bool StaleLocks::is_server(pid_t pid) const {
  if (name_of_process(pid) != kProgram) return false;
  const std::vector<std::string> arguments = arguments_of(pid);
  if (arguments.empty() || arguments[0].starts_with(kSessionTitle)) return false;
  return working_directory_of(pid) == data_ ||
         std::find(arguments.begin(), arguments.end(), data_.string()) != arguments.end();
}

std::optional<pid_t> StaleLocks::server() const {
  const std::optional<pid_t> named = read_pid_file(data_ / "postmaster.pid");
  if (named.has_value() && is_server(*named)) return named;
  if (const std::optional<pid_t> listening_pid = listener()) return listening_pid;
  for (const pid_t pid : all_processes())
    if (is_server(pid)) return pid;
  return std::nullopt;
}

std::vector<pid_t> StaleLocks::sessions() const {
  std::vector<pid_t> found;
  for (const pid_t pid : all_processes())
    if (name_of_process(pid) == kProgram && working_directory_of(pid) == data_ && !is_server(pid))
      found.push_back(pid);
  return found;
}

// Returns the process that listens on the socket, regardless of the lock files.
std::optional<pid_t> StaleLocks::listener() const {
  const std::string path = socket_ / kSocket;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path) return std::nullopt;
  std::memcpy(address.sun_path, path.c_str(), path.size() + 1);
  const Fd connection(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (connection.get() < 0 ||
      connect(connection.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    return std::nullopt;
  ucred peer{};
  socklen_t size = sizeof peer;
  getsockopt(connection.get(), SOL_SOCKET, SO_PEERCRED, &peer, &size);
  return peer.pid;
}

void StaleLocks::remove_locks() const {
  std::error_code ignored;
  fs::remove(data_ / "postmaster.pid", ignored);
  fs::remove(socket_ / kSocket, ignored);
  fs::remove(socket_ / (std::string(kSocket) + ".lock"), ignored);
}

namespace {

constexpr char kRole[] = "bookstore";
constexpr char kDatabase[] = "bookstore";
// Backends exit soon after their postmaster dies. One that is still in a long query after this time
// is killed, which is safe when there is no postmaster.
constexpr base::DurationMs kOrphanGraceMs = 10'000;

constexpr postgres::Statement kRoleExists{"SELECT 1 FROM pg_roles WHERE rolname = $1"};
constexpr postgres::Statement kDatabaseExists{"SELECT 1 FROM pg_database WHERE datname = $1"};
constexpr postgres::Statement kVectorIsUpdatable{
    "SELECT FROM pg_extension JOIN pg_available_extensions ON name = extname WHERE name = 'vector' "
    "AND pg_has_role(extowner, 'USAGE') AND EXISTS (SELECT FROM pg_extension_update_paths(name) "
    " WHERE source = extversion AND target = default_version AND path IS NOT NULL)"};

fs::path socket_folder_of(const StateDir& state) {
  return fs::path(geteuid() == 0 ? "/run" : "/tmp") / ("bookstore-" + state.short_name());
}

// Returns where the database is stored if the server's user cannot access the state folder.
fs::path system_folder(const StateDir& state) {
  return fs::path("/var/lib/bookstore") / state.short_name();
}

// Returns a predicate that is true once no process of a previous server remains. It then removes
// the stale lock files.
std::function<bool()> make_start_condition(const StaleLocks& stale_locks,
                                           const base::Clock& clock) {
  const auto since_ms = std::make_shared<base::SteadyMs>(0);
  return [stale_locks, &clock, since_ms] {
    if (stale_locks.server().has_value()) return false;
    const std::vector<pid_t> sessions = stale_locks.sessions();
    if (sessions.empty()) {
      *since_ms = 0;
      stale_locks.remove_locks();
      return true;
    }
    if (*since_ms == 0) *since_ms = clock.steady_ms();
    if (clock.steady_ms() - *since_ms > kOrphanGraceMs)
      for (pid_t pid : sessions) kill(pid, SIGKILL);
    return false;
  };
}

// The group may have search permission, which the services need for the socket folder.
absl::Status ensure_private_folder(const fs::path& path, const std::optional<User>& user) {
  const uid_t owner = user.has_value() ? user->uid : geteuid();
  if (mkdir(path.c_str(), 0700) != 0 && errno != EEXIST)
    return absl::PermissionDeniedError("cannot create " + path.string() + ": " +
                                       std::strerror(errno));
  struct stat status {};
  if (lstat(path.c_str(), &status) != 0 || !S_ISDIR(status.st_mode))
    return absl::FailedPreconditionError(path.string() + " is not a folder");
  if (user.has_value() && status.st_uid == geteuid() &&
      lchown(path.c_str(), user->uid, user->gid) == 0)
    status.st_uid = owner;
  if (status.st_uid != owner || (status.st_mode & 067) != 0)
    return absl::PermissionDeniedError(path.string() +
                                       " is owned by or accessible to another user; remove it");
  return absl::OkStatus();
}

bool reachable_by(const User& user, const fs::path& folder) {
  const auto finished =
      run_subprocess({.argv = {"/bin/sh", "-c", R"(test -x "$0")", folder.string()},
                      .user = user,
                      .directory = "/"});
  return finished.ok() && finished->ok();
}

std::string last_lines(const std::string& output) {
  std::string text = output.substr(output.size() - std::min<size_t>(output.size(), 600));
  std::replace(text.begin(), text.end(), '\n', ' ');
  return text;
}

}  // namespace

bool is_older_version(std::string_view a, std::string_view b) {
  const auto numbers = [](std::string_view text) {
    std::vector<int> parts;
    for (const char* at = text.data(); at < text.data() + text.size();) {
      int number = 0;
      const auto end = std::from_chars(at, text.data() + text.size(), number).ptr;
      parts.push_back(number);
      at = end + 1;
    }
    return parts;
  };
  return numbers(a) < numbers(b);
}

absl::StatusOr<EmbeddedPostgres> EmbeddedPostgres::prepare(const StateDir& state,
                                                           const EmbeddedPostgresOptions& options) {
  EmbeddedPostgres database;
  database.options_ = options;
  BOOKSTORE_ASSIGN_OR_RETURN(const PostgresVersions installed, installed_postgres());
  if (geteuid() == 0) {
    BOOKSTORE_ASSIGN_OR_RETURN(database.user_, ensure_database_user());
  }
  BOOKSTORE_RETURN_IF_ERROR(database.choose_data_folder(state));
  if (options.create_data)
    BOOKSTORE_RETURN_IF_ERROR(options.create_data(database.data_, database.user_));
  BOOKSTORE_ASSIGN_OR_RETURN(database.bin_, choose_postgres(installed, database.data_));
  database.socket_ = socket_folder_of(state);
  BOOKSTORE_RETURN_IF_ERROR(ensure_private_folder(database.socket_, database.user_));
  if (!fs::exists(database.data_ / "PG_VERSION")) {
    BOOKSTORE_RETURN_IF_ERROR(database.init_cluster());
  }
  BOOKSTORE_RETURN_IF_ERROR(database.write_access_rules(database.data_));
  return database;
}

absl::Status EmbeddedPostgres::choose_data_folder(const StateDir& state) {
  const fs::path link = state.database();
  std::error_code error;
  fs::path home = link;
  if (fs::is_symlink(link, error)) {
    // Fail on a dangling link: an empty database in place of an unmounted folder would look like
    // data loss.
    home = fs::canonical(link, error);
    if (error)
      return absl::FailedPreconditionError(
          "the database folder " + fs::read_symlink(link, error).string() + " (the target of " +
          link.string() +
          ") is missing; mount it, run './bookstore restore --take-over', or remove " +
          link.string() + " to start with an empty database");
  } else if (user_.has_value() && !reachable_by(*user_, state.path())) {
    home = system_folder(state);
    if (fs::exists(home / "data", error))
      return absl::FailedPreconditionError(
          home.string() +
          " holds the database of an earlier state folder at this path. If that folder was moved, "
          "it still uses the database: choose another --state. If it was deleted, run "
          "'./bookstore restore --take-over', or move " +
          home.string() + " away to start with an empty database");
    if (fs::create_directories(home.parent_path(), error))
      fs::permissions(home.parent_path(), fs::perms(0755), error);  // whatever the umask
    BOOKSTORE_RETURN_IF_ERROR(ensure_private_folder(home, user_));
    fs::create_directory_symlink(home, link, error);
    if (error)
      return absl::PermissionDeniedError("cannot link " + link.string() + " to " + home.string());
  }
  if (home != link)
    warning_ =
        "the database is stored in " + home.string() + " so that PostgreSQL's user can access it";
  BOOKSTORE_RETURN_IF_ERROR(ensure_private_folder(home, user_));
  data_ = home / "data";
  return absl::OkStatus();
}

SubprocessSpec EmbeddedPostgres::program(const std::string& name,
                                         std::vector<std::string> arguments) const {
  SubprocessSpec spec{.argv = {(bin_ / name).string()}, .user = user_, .directory = "/"};
  spec.argv.insert(spec.argv.end(), arguments.begin(), arguments.end());
  // These variables could redirect libpq or the server to another database.
  for (const char* variable : {"PGDATA", "PGHOST", "PGPORT", "PGOPTIONS", "PGUSER", "PGDATABASE"})
    if (std::getenv(variable) != nullptr) unsetenv(variable);
  return spec;
}

// Runs initdb in a temporary folder and renames it, so that an interruption leaves no partial
// cluster.
absl::Status EmbeddedPostgres::init_cluster() const {
  const fs::path part = data_.parent_path() / "data.part";
  std::error_code ignored;
  fs::remove_all(part, ignored);
  const std::vector<std::string> arguments = {"-D",
                                              part.string(),
                                              "-U",
                                              "postgres",
                                              "--auth-local=peer",
                                              "--auth-host=reject",
                                              "-E",
                                              "UTF8",
                                              "--locale=C.UTF-8",
                                              "--data-checksums",
                                              "--no-instructions",
                                              "--no-sync"};
  BOOKSTORE_ASSIGN_OR_RETURN(const SubprocessResult finished,
                             run_subprocess(program("initdb", arguments)));
  if (!finished.ok())
    return absl::UnavailableError("PostgreSQL's initdb failed: " + last_lines(finished.output));
  if (options_.durable) {
    // One sync instead of initdb's, which are one for each of about 1,000 files.
    const Fd folder(open(part.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (!folder.open() || syncfs(folder.get()) != 0) return base::file_error("cannot sync", part);
  }
  return base::rename_durably(part, data_);
}

// Only the user that runs the platform can connect as the superuser or the owner. The services'
// roles need their passwords.
absl::Status EmbeddedPostgres::write_access_rules(const fs::path& cluster) const {
  const auto allow = [](const User& user, const char* role) {
    return "platform \"" + user.name + "\" " + role + "\n";
  };
  const User self = current_user();
  BOOKSTORE_RETURN_IF_ERROR(base::write_file(cluster / "pg_hba.conf",
                                             "local all postgres,bookstore peer map=platform\n"
                                             "local replication postgres peer map=platform\n"
                                             "local all all scram-sha-256\n"));
  BOOKSTORE_RETURN_IF_ERROR(base::write_file(
      cluster / "pg_ident.conf",
      allow(self, "postgres") + allow(self, kRole) + (user_ ? allow(*user_, "postgres") : "")));
  if (!user_.has_value()) return absl::OkStatus();
  for (const char* name : {"pg_hba.conf", "pg_ident.conf"})
    if (lchown((cluster / name).c_str(), user_->uid, user_->gid) != 0)
      return absl::PermissionDeniedError("cannot change the owner of " + (cluster / name).string() +
                                         " to " + user_->name);
  return absl::OkStatus();
}

ServiceSpec EmbeddedPostgres::service(const base::Clock& clock) const {
  const std::string durable = options_.durable ? "on" : "off";
  ServiceSpec spec{.name = "postgres"};
  std::vector<std::string> arguments = {"-D", data_.string()};
  // A server that was built without LZ4 rejects the setting. `-C` only prints its value.
  const auto lz4 = run_subprocess(program(
      "postgres", {"-C", "wal_compression", "-D", data_.string(), "-c", "wal_compression=lz4"}));
  const std::string compression = lz4.ok() && lz4->ok() ? "lz4" : "on";
  // The permissions of the socket folder decide who can connect.
  for (const std::string& setting : std::vector<std::string>{
           "listen_addresses=", "unix_socket_directories=" + socket_.string(),
           "unix_socket_permissions=0777", "fsync=" + durable, "full_page_writes=" + durable,
           "synchronous_commit=" + durable,
           options_.durable ? "bookstore.accept_fsync_off=off" : "bookstore.accept_fsync_off=on",
           "max_connections=200",
           // Large enough for the vector index of 100,000 books (112 MB) and the other working
           // data. Pages that a small shop never touches use no memory.
           "shared_buffers=512MB", "work_mem=4MB", "maintenance_work_mem=32MB",
           "max_wal_size=512MB", "jit=off", "max_parallel_workers_per_gather=0",
           "max_parallel_maintenance_workers=0", "log_checkpoints=off",
           // The first change of a page after each checkpoint writes the whole page to the WAL.
           "checkpoint_timeout=15min", "wal_compression=" + compression,
           // By default, crash recovery begins with one sync for each of over 1,500 files.
           "recovery_init_sync_method=syncfs",
           // Otherwise the server reports "ready" while it still replays archived WAL.
           "hot_standby=off",
           // The defaults take 13 MB more memory.
           "wal_buffers=4MB", "max_logical_replication_workers=0",
           // With the default delay, a vacuum takes a whole CPU away from requests for about a
           // second.
           "autovacuum_vacuum_cost_delay=10ms",
           // Error details quote the row, which may contain data that must not be logged.
           "log_error_verbosity=terse", "log_line_prefix=%q%u: ", "cluster_name=bookstore"}) {
    arguments.push_back("-c");
    arguments.push_back(setting);
  }
  spec.child = program("postgres", arguments);
  spec.child.batch_scheduling = true;
  // SIGINT requests a fast shutdown, which ends sessions and flushes all data.
  spec.child.death_signal = SIGINT;
  spec.stop_signal = SIGINT;
  spec.stop_grace_ms = kCheckpointTimeoutMs;
  spec.escalation_signal = SIGQUIT;
  spec.can_start = make_start_condition(stale_locks(), clock);
  return spec;
}

// Reads the process ID and the "ready" status from postmaster.pid, as pg_ctl does.
bool EmbeddedPostgres::accepts_connections(pid_t postmaster) const {
  const auto text = base::read_file(data_ / "postmaster.pid");
  return text.ok() && text->starts_with(std::to_string(postmaster) + "\n") &&
         text->find("\nready") != std::string::npos;
}

StaleLocks EmbeddedPostgres::stale_locks() const {
  return {data_, socket_};
}

absl::Status EmbeddedPostgres::check_no_other_server() const {
  const auto text = base::read_file(data_ / "postmaster.pid");
  // A server left by the previous run has the status "stopping" and exits by itself.
  if (!text.ok() || text->find("\nready") == std::string::npos) return absl::OkStatus();
  const std::optional<pid_t> other = stale_locks().server();
  if (!other.has_value()) return absl::OkStatus();
  const std::string pid = std::to_string(*other);
  return absl::FailedPreconditionError("another PostgreSQL server is running on " + data_.string() +
                                       " (process " + pid + "); 'kill -INT " + pid +
                                       "' stops it cleanly");
}

std::string EmbeddedPostgres::url(const std::string& role, const std::string& database) const {
  // The port is part of the socket's name. Without it, libpq would use the caller's PGPORT.
  return "postgresql://" + role + "@/" + database + "?port=5432&host=" + socket_.string();
}

absl::Status EmbeddedPostgres::provision(const base::Clock& clock, base::Deadline deadline) const {
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto server, postgres::Connection::open(url("postgres", "postgres"), clock, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto role, server->query(kRoleExists, {kRole}, deadline));
  if (role.empty()) {
    BOOKSTORE_RETURN_IF_ERROR(server->run("CREATE ROLE bookstore LOGIN", deadline));
  }
  // The executor reads `data_directory` to monitor the free space on the database's disk.
  BOOKSTORE_RETURN_IF_ERROR(server->run("GRANT pg_read_all_settings TO bookstore", deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto database,
                             server->query(kDatabaseExists, {kDatabase}, deadline));
  if (database.empty()) {
    BOOKSTORE_RETURN_IF_ERROR(server->run("CREATE DATABASE bookstore OWNER bookstore", deadline));
  }
  return ensure_vector_extension(url("postgres", kDatabase), clock, deadline);
}

bool has_embedded_database(const StateDir& state) {
  std::error_code ignored;
  return fs::exists(state.database() / "data", ignored);
}

absl::Status move_embedded_database(const StateDir& from, const StateDir& to,
                                    const std::string& suffix) {
  std::error_code error;
  if (!fs::is_symlink(from.database(), error))
    return base::rename_durably(from.database(), to.database());
  const fs::path home = system_folder(to).string() + suffix;
  BOOKSTORE_RETURN_IF_ERROR(base::rename_durably(system_folder(from), home));
  if (symlink(home.c_str(), to.database().c_str()) != 0)
    return base::file_error("cannot create", to.database());
  return base::sync_parent_directory(to.database());
}

void remove_scratch_folder(const StateDir& scratch) {
  std::error_code ignored;
  // Derived from the path and not from the link, which may have been copied from another folder.
  fs::remove_all(system_folder(scratch), ignored);
  fs::remove_all(socket_folder_of(scratch), ignored);
  fs::remove_all(scratch.path(), ignored);
}

absl::Status ensure_vector_extension(const std::string& conninfo, const base::Clock& clock,
                                     base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto server, postgres::Connection::open(conninfo, clock, deadline));
  BOOKSTORE_RETURN_IF_ERROR(
      base::annotate(server->run("CREATE EXTENSION IF NOT EXISTS vector", deadline),
                     "the database needs pgvector: install it on the server"));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto updatable, server->query(kVectorIsUpdatable, {}, deadline));
  if (updatable.empty()) return absl::OkStatus();
  return server->run("ALTER EXTENSION vector UPDATE", deadline);
}

void EmbeddedPostgres::remove_socket_folder() const {
  std::error_code ignored;
  fs::remove_all(socket_, ignored);
}

}  // namespace bookstore::platform
