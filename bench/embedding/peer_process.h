#pragma once

#include <sys/types.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "platform/os/fd.h"

namespace bookstore::bench {

// A subprocess that runs another implementation for comparison, with one socket as its stdin and
// stdout. Used by `bench embedding` and the tokenizer conformance test. The destructor closes the
// socket and waits, so the program must exit at the end of its input. Not thread-safe.
class PeerProcess {
 public:
  struct Config {
    std::vector<std::string> command;  // argv; the first element is the program's path.
    std::string name;                  // For error messages, e.g. "the reference tokenizer".
    int timeout_s = 120;
  };
  static absl::StatusOr<PeerProcess> start(Config config);
  PeerProcess(PeerProcess&& other) noexcept
      : name_(std::move(other.name_)),
        pid_(std::exchange(other.pid_, -1)),
        socket_(std::move(other.socket_)) {}
  ~PeerProcess();

  // Sends all of `bytes`. Returns Unavailable if the process exited, and DeadlineExceeded if the
  // socket blocks for `timeout_s`.
  absl::Status send(std::string_view bytes);
  // Reads between 1 and `size` bytes into `to` and returns their number. Fails like send().
  absl::StatusOr<size_t> receive(char* to, size_t size);

 private:
  PeerProcess(std::string name, pid_t pid, platform::Fd socket)
      : name_(std::move(name)), pid_(pid), socket_(std::move(socket)) {}

  absl::Status io_error(int error) const;

  std::string name_;
  pid_t pid_;
  platform::Fd socket_;
};

}  // namespace bookstore::bench
