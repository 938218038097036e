#pragma once

#include <poll.h>
#include <sys/socket.h>

#include <functional>
#include <string>
#include <thread>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "telemetry/descriptors.h"

namespace bookstore::rpc {

// Accepts the connections of a Server. It replaces the listener of gRPC 1.51, which stops
// permanently after one failed accept(2), and it closes connections that would use the descriptor
// reserve (telemetry/descriptors.h). Internal to rpc. Not thread-safe.
class Listener {
 public:
  // Runs on the listener's thread and takes ownership of `connection`, a non-blocking socket.
  using OnConnection = std::function<void(int listening_socket, int connection)>;

  // `name` identifies the listener in the log. `clock` must outlive it.
  Listener(std::string name, const base::Clock& clock) : clock_(clock), log_(std::move(name)) {}
  // Stops accepting and closes the listening sockets. Accepted connections stay open.
  ~Listener();
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;

  // Listens on `address`, which is HOST:PORT or unix:PATH. Binds every local address of HOST, or
  // creates the folder of PATH. Returns the port (1 for a Unix socket, as gRPC does), or
  // AlreadyExists with the cause.
  absl::StatusOr<int> bind(const std::string& address);
  // Starts accepting. Call it once, after the last bind().
  void start(OnConnection on_connection);

 private:
  // These return 0 or an errno value.
  int open(const sockaddr* address, socklen_t size);
  int open_tcp(sockaddr_storage address, int& port);
  int open_unix(const std::string& address);
  // Returns false if accept(2) failed and must not be repeated at once.
  bool accept_one(int listening_socket, const OnConnection& on_connection);

  const base::Clock& clock_;
  telemetry::AcceptLog log_;
  std::vector<pollfd> sockets_;
  std::jthread thread_;
};

}  // namespace bookstore::rpc
