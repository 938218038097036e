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

// Stands between the processes of a platform that was started to be broken: every connection to a
// service passes through here, so that a process can be cut off where no packet filter is allowed.
// What is held up does not arrive, the end of a connection neither, as behind a broken switch; what
// was on its way arrives afterwards. Any thread.
class PlayNetwork {
 public:
  // Which service the connection from port `from` to port `to` belongs to; "": none of ours.
  using CallerOf = std::function<std::string(uint16_t from, uint16_t to)>;

  // What one service says to another; "" stands for anybody.
  struct Way {
    std::string from, to;
    friend auto operator<=>(const Way&, const Way&) = default;
  };
  // For tests that spoil what is said. Sees each piece of bytes before it goes on and may change
  // it. False: what it leaves of the piece is the last that this connection carries, both ends then
  // find it reset. Any thread.
  struct Passage {
    uint64_t connection = 0;
    Way way;
    bool answer = false;  // from the one that was called
  };
  using Meddler = std::function<bool(const Passage& passage, std::string& bytes)>;

  explicit PlayNetwork(CallerOf caller_of, Meddler meddler = nullptr);
  // Ends every connection.
  ~PlayNetwork();
  PlayNetwork(const PlayNetwork&) = delete;
  PlayNetwork& operator=(const PlayNetwork&) = delete;

  // A port of the loopback address, or a socket in the file system.
  struct Place {
    Place(uint16_t port_in) : port(port_in) {}
    Place(std::filesystem::path file_in) : file(std::move(file_in)) {}
    uint16_t port = 0;
    std::filesystem::path file = {};
  };
  // Takes the connections to `service` at one place and carries them to `behind`, where it listens.
  absl::Status stand_before(const std::string& service, const Place& place, const Place& behind);
  // Ends the connections to `service` that there are.
  void hang_up(const std::string& service);

  // Longer than anybody waits: whoever is held up for so long is cut off.
  static constexpr base::DurationMs kForEver = 86'400'000;
  void hold_up(const Way& way, base::DurationMs by_ms = kForEver);
  void let_through(const Way& way);

 private:
  struct Line;

  void accept_all(const std::string& service, int listener, const Place& place,
                  const Place& behind);
  // Until the connection ends.
  void connect(Fd caller, const std::string& service, const Place& place, const Place& behind);
  void carry(Line& line, bool answer);
  // False: the connection is over.
  bool pass_on(const Passage& passage, std::string_view bytes, Line& line, int to);
  // False: there is nobody left to wait for.
  bool wait_for_passage(const Way& way);
  base::DurationMs delay_of(const Way& way) const;
  // Registers a socket to be shut at the end; false when that has come. `service`: whose line it is
  // part of; "": it listens.
  bool enter(int socket, const std::string& service);
  void leave(int socket);

  const CallerOf caller_of_;
  const Meddler meddler_;  // may be null
  std::mutex mutex_;       // guards what follows
  std::condition_variable changed_;
  std::map<Way, base::DurationMs> held_up_;
  std::map<int, std::string> sockets_;
  uint64_t connections_ = 0;  // so far
  bool stopping_ = false;
  base::WorkerPool threads_;  // one for each direction of a connection
};

}  // namespace bookstore::platform
