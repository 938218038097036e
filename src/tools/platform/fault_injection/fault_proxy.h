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
class PlayNetwork {
 public:
  // Returns the service that opened the connection from port `from` to port `to`, or "" if unknown.
  using CallerOf = std::function<std::string(uint16_t from, uint16_t to)>;

  // One direction of traffic between two services. In a delay rule, "" matches any service.
  struct Way {
    std::string from, to;
    friend auto operator<=>(const Way&, const Way&) = default;
  };
  // Identifies the connection and direction of a relayed chunk of bytes.
  struct Passage {
    uint64_t connection = 0;
    Way way;
    bool answer = false;  // true: from the service to its caller
  };
  // Lets tests corrupt traffic. Called for each chunk before it is forwarded, and may modify
  // `bytes`. If it returns false, the chunk is forwarded and the connection is then reset at both
  // ends. Must be thread-safe.
  using Meddler = std::function<bool(const Passage& passage, std::string& bytes)>;

  explicit PlayNetwork(CallerOf caller_of, Meddler meddler = nullptr);
  // Closes all connections.
  ~PlayNetwork();
  PlayNetwork(const PlayNetwork&) = delete;
  PlayNetwork& operator=(const PlayNetwork&) = delete;

  // A loopback TCP port or a Unix socket path.
  struct Place {
    Place(uint16_t port_in) : port(port_in) {}
    Place(std::filesystem::path file_in) : file(std::move(file_in)) {}
    uint16_t port = 0;
    std::filesystem::path file = {};
  };
  // Listens on `front` and relays connections to `service`, which listens on `backend`. Returns
  // Unavailable if `front` cannot be bound, or ResourceExhausted if no thread is available.
  absl::Status stand_before(const std::string& service, const Place& place, const Place& behind);
  // Closes all current connections to `service`.
  void hang_up(const std::string& service);

  // A delay longer than any timeout, which in effect blocks the link.
  static constexpr base::DurationMs kForEver = 86'400'000;
  // Delays each chunk on the links that match `link`. The longest matching delay applies.
  void hold_up(const Way& way, base::DurationMs by_ms = kForEver);
  // Removes the rule that delay_link() added for exactly this `link`.
  void let_through(const Way& way);

 private:
  struct Line;

  void accept_all(const std::string& service, int listener, const Place& place,
                  const Place& behind);
  // Connects to the backend and relays data until the connection ends.
  void connect(Fd caller, const std::string& service, const Place& place, const Place& behind);
  void carry(Line& line, bool answer);
  // Writes one chunk to the socket `to`. Returns false if the connection has ended.
  bool pass_on(const Passage& passage, std::string_view bytes, Line& line, int to);
  // Blocks for the link's delay. Returns false if the proxy is shutting down.
  bool wait_for_passage(const Way& way);
  base::DurationMs delay_of(const Way& way) const;
  // Registers a socket for shutdown by the destructor. `service` is the connection's target, or ""
  // for a listening socket. Returns false if the proxy is already shutting down.
  bool enter(int socket, const std::string& service);
  void leave(int socket);

  const CallerOf caller_of_;
  const Meddler meddler_;  // may be null
  std::mutex mutex_;  // guards the fields below
  std::condition_variable changed_;
  std::map<Way, base::DurationMs> held_up_;
  std::map<int, std::string> sockets_;
  uint64_t connections_ = 0;  // total accepted; used as connection ID
  bool stopping_ = false;
  base::WorkerPool threads_;  // one thread per listener and per connection direction
};

}  // namespace bookstore::platform
