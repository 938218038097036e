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

// Two real PostgreSQL servers in a temporary folder, on free ports of this machine: the first
// sells, the second streams from it and confirms every commit. As docs/database-standby.md sets
// them up. For tests only; one thread, which lives as long.
class TwoServers {
 public:
  static constexpr int kFirst = 0, kSecond = 1;

  TwoServers() = default;
  ~TwoServers();
  TwoServers(const TwoServers&) = delete;
  TwoServers& operator=(const TwoServers&) = delete;

  // From nothing to a standby that confirms. `prepare` is given the folder of the first's data,
  // which is not there yet: for a disk of its own.
  using PrepareFolder = std::function<absl::Status(const std::filesystem::path&)>;
  absl::Status start(const PrepareFolder& prepare = {});

  // Of both, for the role `shop`, which may make databases.
  std::string conninfo() const;
  // Of one alone, for the administrator.
  std::string conninfo(int server, const std::string& database = "postgres") const;
  base::Deadline deadline() const { return base::Deadline::after(clock_, 30'000); }
  const base::Clock& clock() const { return clock_; }
  std::filesystem::path data(int server) const;

  // What an administrator says to this server alone.
  absl::Status run(int server, const std::string& sql) const;
  // A setting of its configuration, in force from now on.
  absl::Status set(int server, const std::string& name, const std::string& value) const;
  // Whether the primary's commits wait for a standby: synchronous_standby_names.
  absl::Status wait_for_standby(int server, bool yes) const;

  // kill -9 of all its processes, as when its machine loses power.
  absl::Status kill(int server);
  // Waits until it takes writes.
  absl::Status promote(int server) const;
  // What has ended starts again by itself, and knows nothing of what happened meanwhile.
  absl::Status start_again(int server);
  // What was killed follows the other one from now on (pg_rewind).
  absl::Status rejoin(int server);
  // Its processes stand still, or go on.
  void freeze(int server, bool yes) const;

 private:
  struct Server {
    int port = 0;
    platform::Child process;
  };
  bool alive(int server) const;
  absl::Status make_first() const;
  absl::Status provide_role() const;
  absl::Status copy_first() const;
  absl::Status run_program(const std::string& name, std::vector<std::string> arguments) const;
  absl::Status start_server(int server);
  absl::Status wait_for_end(int server);
  absl::Status wait_until_confirmed(int server) const;
  std::vector<pid_t> processes(int server) const;

  base::SystemClock clock_;
  base::SystemRandom random_;
  std::filesystem::path folder_, bin_;
  std::optional<platform::User> user_;  // PostgreSQL refuses to run as root
  std::array<Server, 2> servers_;
};

}  // namespace bookstore::postgres
