#include "tests/fakes/postgres/two_servers.h"

#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include <fstream>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "platform/isolation/isolation.h"
#include "platform/os/ports.h"
#include "platform/postgres/postgres_versions.h"

namespace bookstore::postgres {
namespace {

namespace fs = std::filesystem;

constexpr char kHost[] = "127.0.0.1";
constexpr int kPollIntervalMs = 20;  // A starting server gives no signal, so it is polled.

constexpr Statement kConfirmed{
    "SELECT count(*) AS standbys FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum')"};

bool is_child_of(const fs::path& process, pid_t parent) {
  std::ifstream file(process / "stat");
  std::string line;
  std::getline(file, line);
  const size_t name_ends = line.rfind(')');  // The state and the parent PID follow.
  return name_ends != std::string::npos && std::stoi(line.substr(name_ends + 4)) == parent;
}

}  // namespace

TwoServers::~TwoServers() {
  for (const int server : {kFirst, kSecond}) {
    if (servers_[server].process.pid <= 0) continue;
    freeze(server, false);
    ::kill(servers_[server].process.pid, SIGQUIT);
    wait_for_exit(server).IgnoreError();
  }
  std::error_code ignored;
  if (!folder_.empty()) fs::remove_all(folder_, ignored);
}

fs::path TwoServers::data_folder(int server) const {
  return folder_ / (server == kFirst ? "first" : "second");
}

std::string TwoServers::conninfo() const {
  return absl::StrCat("postgresql://shop@", kHost, ":", servers_[kFirst].port, ",", kHost, ":",
                      servers_[kSecond].port, "/postgres");
}

std::string TwoServers::conninfo(int server, const std::string& database) const {
  return absl::StrCat("postgresql://postgres@", kHost, ":", servers_[server].port, "/", database,
                      "?target_session_attrs=any");
}

absl::Status TwoServers::start(const PrepareFolder& prepare) {
  std::string folder = "/tmp/bookstore-two-servers-XXXXXX";
  if (mkdtemp(folder.data()) == nullptr) return absl::UnavailableError("no temporary folder");
  folder_ = folder;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto installed, platform::installed_postgres());
  BOOKSTORE_ASSIGN_OR_RETURN(bin_, platform::choose_postgres(installed, data_folder(kFirst)));
  if (geteuid() == 0) {
    BOOKSTORE_ASSIGN_OR_RETURN(user_, platform::ensure_database_user());
    if (chown(folder.c_str(), user_->uid, user_->gid) != 0)
      return absl::PermissionDeniedError(folder);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto ports,
                             platform::choose_free_ports({{"first", 0}, {"second", 0}}, random_));
  servers_[kFirst].port = ports.at("first");
  servers_[kSecond].port = ports.at("second");
  if (prepare) {
    BOOKSTORE_RETURN_IF_ERROR(prepare(data_folder(kFirst)));
    if (user_ && chown(data_folder(kFirst).c_str(), user_->uid, user_->gid) != 0)
      return absl::PermissionDeniedError(data_folder(kFirst).string());
  }
  BOOKSTORE_RETURN_IF_ERROR(init_primary());
  BOOKSTORE_RETURN_IF_ERROR(start_server(kFirst));
  BOOKSTORE_RETURN_IF_ERROR(create_role_and_extension());
  BOOKSTORE_RETURN_IF_ERROR(copy_primary_to_standby());
  BOOKSTORE_RETURN_IF_ERROR(start_server(kSecond));
  return set_synchronous_replication(kFirst, true);
}

absl::Status TwoServers::init_primary() const {
  BOOKSTORE_RETURN_IF_ERROR(
      run_program("initdb", {"-D", data_folder(kFirst), "-U", "postgres", "--auth=trust", "-E",
                             "UTF8", "--locale=C.UTF-8", "--data-checksums", "--no-sync"}));
  // Settings go into this file because the standby copies it and pg_rewind reads only this file.
  std::ofstream settings(data_folder(kFirst) / "postgresql.conf", std::ios::app);
  settings << "listen_addresses = '127.0.0.1'\nunix_socket_directories = ''\nfsync = off\n"
              "bookstore.accept_fsync_off = on\n"
              "shared_buffers = 64MB\nmax_connections = 120\nwal_sender_timeout = 5s\n"
              "wal_keep_size = 64MB\nmin_wal_size = 32MB\nmax_wal_size = 64MB\n"
              "wal_retrieve_retry_interval = 500ms\n";
  return settings.flush() ? absl::OkStatus() : absl::UnavailableError("no configuration written");
}

// Installs the extension in template1, because only a superuser may create it.
absl::Status TwoServers::create_role_and_extension() const {
  BOOKSTORE_RETURN_IF_ERROR(run(kFirst,
                                "CREATE ROLE shop LOGIN CREATEDB CREATEROLE; "
                                "GRANT pg_read_all_stats TO shop"));
  BOOKSTORE_ASSIGN_OR_RETURN(auto connection,
                             Connection::open(conninfo(kFirst, "template1"), clock_, deadline()));
  return connection->run("CREATE EXTENSION vector", deadline());
}

absl::Status TwoServers::copy_primary_to_standby() const {
  return run_program("pg_basebackup", {"-D", data_folder(kSecond), "-d", conninfo(kFirst), "-R",
                                       "--checkpoint=fast", "--no-sync"});
}

absl::Status TwoServers::run_program(const std::string& name,
                                     std::vector<std::string> arguments) const {
  platform::SubprocessSpec spec{.argv = {bin_ / name}, .user = user_, .directory = "/"};
  spec.argv.insert(spec.argv.end(), arguments.begin(), arguments.end());
  BOOKSTORE_ASSIGN_OR_RETURN(const auto finished, platform::run_subprocess(spec));
  if (finished.ok()) return absl::OkStatus();
  return absl::InternalError(name + ": " + finished.output);
}

absl::Status TwoServers::start_server(int server) {
  platform::SubprocessSpec spec{
      .argv = {"/bin/sh", "-c", "log=$0; exec \"$@\" >>\"$log\" 2>&1",
               data_folder(server).string() + ".log", bin_ / "postgres", "-D", data_folder(server),
               "-p", std::to_string(servers_[server].port)},
      .user = user_,
      .directory = "/",
      .death_signal = SIGQUIT};
  BOOKSTORE_ASSIGN_OR_RETURN(servers_[server].process, platform::spawn(spec));
  const base::Deadline by = deadline();
  for (absl::Status last; !by.passed(clock_); poll(nullptr, 0, kPollIntervalMs)) {
    last = Connection::open(conninfo(server), clock_, by).status();
    if (last.ok()) return last;
    if (!alive(server)) return base::annotate(last, "the server exited");
  }
  return absl::DeadlineExceededError("timed out waiting for the server to start");
}

bool TwoServers::alive(int server) const {
  pollfd ended{.fd = servers_[server].process.pidfd.get(), .events = POLLIN, .revents = 0};
  return servers_[server].process.pid > 0 && poll(&ended, 1, 0) == 0;
}

absl::Status TwoServers::run(int server, const std::string& sql) const {
  BOOKSTORE_ASSIGN_OR_RETURN(auto connection,
                             Connection::open(conninfo(server), clock_, deadline()));
  return connection->run(sql, deadline());
}

absl::Status TwoServers::set(int server, const std::string& name, const std::string& value) const {
  BOOKSTORE_RETURN_IF_ERROR(
      run(server, absl::StrCat("ALTER SYSTEM SET ", name, " = '", value, "'")));
  return run(server, "SELECT pg_reload_conf()");
}

absl::Status TwoServers::set_synchronous_replication(int server, bool enabled) const {
  BOOKSTORE_RETURN_IF_ERROR(set(server, "synchronous_standby_names", enabled ? "*" : ""));
  return enabled ? wait_for_synchronous_standby(server) : absl::OkStatus();
}

absl::Status TwoServers::wait_for_synchronous_standby(int server) const {
  BOOKSTORE_ASSIGN_OR_RETURN(auto connection,
                             Connection::open(conninfo(server), clock_, deadline()));
  for (const base::Deadline by = deadline(); !by.passed(clock_);
       poll(nullptr, 0, kPollIntervalMs)) {
    BOOKSTORE_ASSIGN_OR_RETURN(const Result rows, connection->query(kConfirmed, {}, by));
    if (rows.row_or_die().int64("standbys") > 0) return absl::OkStatus();
  }
  return absl::DeadlineExceededError("no synchronous standby");
}

// Returns the server's PIDs, the postmaster first.
std::vector<pid_t> TwoServers::processes(int server) const {
  const pid_t postmaster = servers_[server].process.pid;
  std::vector<pid_t> all = {postmaster};
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator("/proc", ignored)) {
    pid_t pid = 0;
    if (absl::SimpleAtoi(entry.path().filename().string(), &pid) &&
        is_child_of(entry.path(), postmaster))
      all.push_back(pid);
  }
  return all;
}

absl::Status TwoServers::kill(int server) {
  if (servers_[server].process.pid <= 0) return absl::OkStatus();
  ::kill(servers_[server].process.pid, SIGSTOP);  // Keeps it from forking more children.
  for (const pid_t pid : processes(server)) ::kill(pid, SIGKILL);
  return wait_for_exit(server);
}

absl::Status TwoServers::wait_for_exit(int server) {
  const platform::Subprocess process = std::exchange(servers_[server].process, {});
  pollfd ended{.fd = process.pidfd.get(), .events = POLLIN, .revents = 0};
  if (poll(&ended, 1, 10'000) <= 0)
    return absl::DeadlineExceededError("timed out waiting for a server to exit");
  waitpid(process.pid, nullptr, 0);
  return absl::OkStatus();
}

void TwoServers::freeze(int server, bool enabled) const {
  BOOKSTORE_CHECK(servers_[server].process.pid > 0, "kill(-1) would signal every process");
  for (const pid_t pid : processes(server)) ::kill(pid, enabled ? SIGSTOP : SIGCONT);
}

absl::Status TwoServers::promote(int server) const {
  return run_program("pg_ctl", {"promote", "-w", "-t", "30", "-D", data_folder(server)});
}

absl::Status TwoServers::restart(int server) {
  if (alive(server)) return absl::OkStatus();
  return start_server(server);
}

absl::Status TwoServers::rejoin(int server) {
  const int primary = server == kFirst ? kSecond : kFirst;
  BOOKSTORE_RETURN_IF_ERROR(run(primary, "CHECKPOINT"));
  BOOKSTORE_RETURN_IF_ERROR(run_program(
      "pg_rewind",
      {"-D", data_folder(server), "--source-server=" + conninfo(primary), "-R", "--no-sync"}));
  return start_server(server);
}

}  // namespace bookstore::postgres
