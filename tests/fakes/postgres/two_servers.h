#pragma once

#include <array>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/random.h"
#include "platform/supervisor/subprocess.h"
#include "postgres/connection.h"

namespace bookstore::postgres {

// Test fixture with two real PostgreSQL servers in a temporary folder, on free local ports. The
// first is the primary and the second its synchronous standby, set up as in
// docs/deployment.md. Not thread-safe. The servers exit when the thread that started them
// does.
class TwoServers {
 public:
  static constexpr int kFirst = 0, kSecond = 1;  // The values of every `server` argument.

  TwoServers() = default;
  ~TwoServers();
  TwoServers(const TwoServers&) = delete;
  TwoServers& operator=(const TwoServers&) = delete;

  // Callback that receives the path of the primary's data folder before it exists, for example to
  // mount a separate disk there.
  using PrepareFolder = std::function<absl::Status(const std::filesystem::path&)>;
  // Creates and starts both servers, and waits until the standby is synchronous.
  absl::Status start(const PrepareFolder& prepare = {});

  // Returns a conninfo that lists both servers, for the role `shop`, which may create databases.
  std::string conninfo() const;
  // Returns a superuser conninfo for one server.
  std::string conninfo(int server, const std::string& database = "postgres") const;
  base::Deadline deadline() const { return base::Deadline::after(clock_, 30'000); }
  const base::Clock& clock() const { return clock_; }
  // Returns the server's data folder.
  std::filesystem::path data_folder(int server) const;

  // Runs `sql` as superuser on one server.
  absl::Status run(int server, const std::string& sql) const;
  // Changes a setting with ALTER SYSTEM and reloads the configuration.
  absl::Status set(int server, const std::string& name, const std::string& value) const;
  // Turns synchronous replication on or off (synchronous_standby_names). Turning it on waits until
  // a standby is synchronous, and returns DeadlineExceeded after 30 s.
  absl::Status set_synchronous_replication(int server, bool enabled) const;

  // Sends SIGKILL to all of the server's processes, to simulate a power failure.
  absl::Status kill(int server);
  // Promotes a standby and waits until it accepts writes.
  absl::Status promote(int server) const;
  // Restarts a stopped server in its old role, even if the other one was promoted meanwhile.
  absl::Status restart(int server);
  // Restarts a killed server as a standby of the other one, using pg_rewind.
  absl::Status rejoin(int server);
  // Suspends (SIGSTOP) all of the server's processes if `enabled`, or resumes them (SIGCONT). The
  // server must have been started and not killed.
  void freeze(int server, bool enabled) const;

 private:
  struct Server {
    int port = 0;
    platform::Subprocess process;
  };
  bool alive(int server) const;
  absl::Status init_primary() const;
  absl::Status create_role_and_extension() const;
  absl::Status copy_primary_to_standby() const;
  absl::Status run_program(const std::string& name, std::vector<std::string> arguments) const;
  absl::Status start_server(int server);
  absl::Status wait_for_exit(int server);
  absl::Status wait_for_synchronous_standby(int server) const;
  std::vector<pid_t> processes(int server) const;

  base::SystemClock clock_;
  base::SystemRandom random_;
  std::filesystem::path folder_, bin_;
  std::optional<platform::User> user_;  // PostgreSQL refuses to run as root.
  std::array<Server, 2> servers_;
};

}  // namespace bookstore::postgres
