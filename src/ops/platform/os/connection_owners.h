#pragma once

#include <sys/types.h>

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <unordered_map>
#include <vector>

namespace bookstore::platform {

// Returns the inode of the TCP socket from port `from` to port `to` of 127.0.0.1, or 0 if no
// process has it open. `to` is 0 for a listener. This is one hash lookup in the kernel; see
// sock_diag(7).
uint64_t loopback_socket_inode(uint16_t from, uint16_t to);

// Finds the process that opened a loopback TCP connection, in a time that does not depend on the
// host's other sockets. Linux does not record a socket's process, so this keeps an index of the
// candidates' sockets. One lookup runs at a time, and those that wait share one refresh of the
// index. Thread-safe.
class ConnectionOwners {
 public:
  struct Process {
    pid_t pid = -1;
    std::string name;
  };
  // `candidates` is called once per refresh.
  explicit ConnectionOwners(std::function<std::vector<Process>()> candidates);

  // Returns the name of the candidate that has the connection from port `from` to port `to` open,
  // or "" if there is none.
  std::string find(uint16_t from, uint16_t to);

 private:
  const std::function<std::vector<Process>()> candidates_;
  std::atomic<uint64_t> refreshes_started_ = 0;
  std::mutex mutex_;  // guards names_by_inode_
  std::unordered_map<uint64_t, std::string> names_by_inode_;
};

}  // namespace bookstore::platform
