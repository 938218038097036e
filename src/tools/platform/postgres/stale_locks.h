#pragma once

#include <sys/types.h>

#include <filesystem>
#include <optional>
#include <vector>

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

}  // namespace bookstore::platform
