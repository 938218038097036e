#pragma once

#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "platform/state/state_dir.h"
#include "platform/supervisor/supervisor.h"

namespace bookstore::platform {

// Finds the processes of a previous PostgreSQL server on a data folder and removes its stale lock
// files; used by EmbeddedPostgres before each start. After a power failure or container restart,
// the process ID in a lock file may belong to an unrelated process, and PostgreSQL would refuse to
// start. Processes are therefore identified by name and working directory, never by ID alone.
class StaleLocks {
 public:
  // `data` is the data folder and `socket` is the folder of the Unix socket.
  StaleLocks(std::filesystem::path data, std::filesystem::path socket);

  // Returns the server that is running on the data folder, if any. Its files must not be touched.
  std::optional<pid_t> server() const;
  // Returns the server's child processes, which can outlive it.
  std::vector<pid_t> sessions() const;
  // Removes the lock files and the socket. Call it only if there is no server and no session.
  void remove_locks() const;

 private:
  bool is_server(pid_t pid) const;
  std::optional<pid_t> listener() const;

  std::filesystem::path data_;
  std::filesystem::path socket_;
};

// Time limit of the server's start and of its shutdown. Crash recovery and shutdown both end with a
// checkpoint, which syncs each changed file separately and takes minutes on a slow disk.
inline constexpr base::DurationMs kCheckpointTimeoutMs = 600'000;

struct EmbeddedPostgresOptions {
  // If false, disables fsync. Only for disposable databases, such as those of tests.
  bool durable = true;
  // If set, runs instead of initdb and must create the folder `data` for the server's `user`.
  std::function<absl::Status(const std::filesystem::path& data, const std::optional<User>& user)>
      create_data = nullptr;
};

// The PostgreSQL server that `./bookstore up` runs itself unless --database gives a URL. It listens
// only on a Unix socket and never runs as root. Its data is in the state folder; if the user
// postgres cannot access that folder (for example a clone in root's home), the data is under
// /var/lib/bookstore and the state folder holds a symlink to it.
class EmbeddedPostgres {
 public:
  // Selects the server version and folders and runs initdb if needed. Does not start the server.
  static absl::StatusOr<EmbeddedPostgres> prepare(const StateDir& state,
                                                  const EmbeddedPostgresOptions& options);

  // Returns the supervisor's spec for the server. `clock` must outlive it.
  ServiceSpec service(const base::Clock& clock) const;
  // Returns true if the server with this process ID has finished any recovery and accepts writes.
  bool accepts_connections(pid_t postmaster) const;
  // Returns FailedPrecondition, with the process ID, if another server is running on this data
  // folder. That server is not stopped.
  absl::Status check_no_other_server() const;
  // Returns a libpq URL. The roles are `postgres` (superuser) and `bookstore` (owns its database).
  std::string url(const std::string& role, const std::string& database) const;
  // Returns the URL that the services use.
  std::string shop_url() const { return url("bookstore", "bookstore"); }
  // Creates the role and the database `bookstore` and the pgvector extension if they are missing.
  // The server must be running.
  absl::Status provision(const base::Clock& clock, base::Deadline deadline) const;
  // Removes the socket folder, which is outside the state folder.
  void remove_socket_folder() const;

  const std::filesystem::path& data() const { return data_; }
  const std::filesystem::path& socket_folder() const { return socket_; }
  // Returns a notice for the user if the data is outside the state folder, otherwise "".
  const std::string& warning() const { return warning_; }

 private:
  absl::Status choose_data_folder(const StateDir& state);
  absl::Status init_cluster() const;
  absl::Status write_access_rules(const std::filesystem::path& cluster) const;
  StaleLocks stale_locks() const;
  SubprocessSpec program(const std::string& name, std::vector<std::string> arguments) const;

  EmbeddedPostgresOptions options_;
  std::filesystem::path bin_;  // folder of the server binaries
  std::optional<User> user_;   // set only when running as root
  std::filesystem::path data_;
  std::filesystem::path socket_;  // folder of the Unix socket
  std::string warning_;
};

// Returns true if the folder has an embedded database, or a link to one.
bool has_embedded_database(const StateDir& state);

// Moves the stopped database that prepare() created for `from` to `to`, which must have none. Under
// /var/lib/bookstore its name ends in `suffix`, because an earlier database of `to` may exist
// there.
absl::Status move_embedded_database(const StateDir& from, const StateDir& to,
                                    const std::string& suffix);

// Deletes a temporary state folder and the database that prepare() created for it.
void remove_scratch_folder(const StateDir& scratch);

// Creates the pgvector extension in this database, or updates it to the installed library version
// if the role owns it.
absl::Status ensure_vector_extension(const std::string& conninfo, const base::Clock& clock,
                                     base::Deadline deadline);

// Returns true if version `a` is older than `b`, comparing dot-separated numbers.
bool is_older_version(std::string_view a, std::string_view b);

}  // namespace bookstore::platform
