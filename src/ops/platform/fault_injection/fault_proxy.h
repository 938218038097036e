#pragma once

#include <condition_variable>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/concurrency/worker_pool.h"
#include "platform/os/fd.h"

namespace bookstore::platform {

// A user-space proxy that relays every connection to a service when fault injection is enabled, so
// that partitions work without packet filter privileges. A blocked link behaves like a failed
// switch: neither data nor the end of a connection is delivered, and pending data arrives once the
// link is restored. Thread-safe.
class FaultProxy {
 public:
  // Returns the service that opened the connection from port `from` to port `to`, or "" if unknown.
  // Called concurrently on the proxy's threads, without its lock.
  using CallerResolver = std::function<std::string(uint16_t from, uint16_t to)>;

  // One direction of traffic between two services. In a delay rule, "" matches any service.
  struct Link {
    std::string from, to;
    friend auto operator<=>(const Link&, const Link&) = default;
  };
  // Identifies the connection and direction of a relayed chunk of bytes.
  struct ChunkInfo {
    uint64_t connection = 0;
    Link link;
    bool is_response = false;  // true: from the service to its caller
  };
  // Lets tests corrupt traffic. Called for each chunk before it is forwarded, and may modify
  // `bytes`. If it returns false, the chunk is forwarded and the connection is then reset at both
  // ends. Called concurrently on the proxy's threads, without its lock.
  using Interceptor = std::function<bool(const ChunkInfo& chunk, std::string& bytes)>;

  explicit FaultProxy(CallerResolver resolve_caller, Interceptor interceptor = nullptr);
  // Closes all connections and joins the threads.
  ~FaultProxy();
  FaultProxy(const FaultProxy&) = delete;
  FaultProxy& operator=(const FaultProxy&) = delete;

  // A loopback TCP port or a Unix socket path.
  struct SocketEndpoint {
    SocketEndpoint(uint16_t port_in) : port(port_in) {}
    SocketEndpoint(std::filesystem::path file_in) : file(std::move(file_in)) {}
    uint16_t port = 0;
    std::filesystem::path file = {};
  };
  // Listens on `front` and relays connections to `service`, which listens on `backend`. Returns
  // Unavailable if `front` cannot be bound, or ResourceExhausted if no thread is available.
  absl::Status add_route(const std::string& service, const SocketEndpoint& front,
                         const SocketEndpoint& backend);
  // Closes all current connections to `service`.
  void close_connections(const std::string& service);

  // One day: a delay longer than any timeout, which in effect blocks the link.
  static constexpr base::DurationMs kBlockedDelayMs = 86'400'000;
  // Delays each chunk on the links that match `link`. The longest matching delay applies.
  void delay_link(const Link& link, base::DurationMs link_delay_ms = kBlockedDelayMs);
  // Removes the rule that delay_link() added for exactly this `link`.
  void restore_link(const Link& link);

 private:
  struct Connection;

  void accept_loop(const std::string& service, int listener, const SocketEndpoint& front,
                   const SocketEndpoint& backend);
  // Connects to the backend and relays data until the connection ends.
  void serve_connection(Fd caller, const std::string& service, const SocketEndpoint& front,
                        const SocketEndpoint& backend);
  void relay(Connection& connection, bool is_response);
  // Writes one chunk to the socket `to`. Returns false if the connection has ended.
  bool forward(const ChunkInfo& chunk, std::string_view bytes, Connection& connection, int to);
  // Blocks for the link's delay. Returns false if the proxy is shutting down.
  bool wait_for_link(const Link& link);
  // Requires `mutex_`.
  base::DurationMs delay_of(const Link& link) const;
  // Registers a socket for shutdown by the destructor. `service` is the connection's target, or ""
  // for a listening socket. Returns false if the proxy is already shutting down.
  bool register_socket(int socket, const std::string& service);
  void unregister_socket(int socket);

  const CallerResolver resolve_caller_;
  const Interceptor interceptor_;  // may be null
  std::mutex mutex_;               // guards the fields below except threads_
  std::condition_variable changed_;
  std::map<Link, base::DurationMs> link_delays_ms_;
  std::map<int, std::string> sockets_;  // descriptor to service; see register_socket()
  uint64_t connections_ = 0;            // total accepted; used as connection ID
  bool stopping_ = false;
  base::WorkerPool threads_;  // one thread per listener and per connection direction
};

}  // namespace bookstore::platform
