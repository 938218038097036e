#pragma once

#include <sys/types.h>

#include <filesystem>
#include <optional>
#include <vector>

namespace bookstore::platform {

// What an earlier server of one database has left: perhaps itself, perhaps sessions that outlived
// it, and lock files. After a power cut, or in a container that was started again, the process that
// a lock file names is somebody else's, and PostgreSQL would refuse to start because of it. So we
// judge by what a process is and where it works, never by its number alone.
class PostgresRemains {
 public:
  // `data`: the folder of the database; `socket`: the folder of its socket.
  PostgresRemains(std::filesystem::path data, std::filesystem::path socket);

  // The server that runs on the data. Nothing of it may be touched.
  std::optional<pid_t> server() const;
  // Its sessions, where it has ended before them.
  std::vector<pid_t> sessions() const;
  // Only when neither is there.
  void remove_locks() const;

 private:
  bool is_server(pid_t pid) const;
  std::optional<pid_t> listener() const;

  std::filesystem::path data_;
  std::filesystem::path socket_;
};

}  // namespace bookstore::platform
