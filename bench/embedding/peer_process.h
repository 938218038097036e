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

// A program that another implementation is asked through: a child process whose stdin and stdout
// are one socket. The end of its input ends it. One thread.
class PeerProcess {
 public:
  struct Config {
    std::vector<std::string> command;  // the first is the program's path
    std::string name;                  // for error messages: "the reference tokenizer"
    int silence_max_s = 120;
  };
  static absl::StatusOr<PeerProcess> start(Config config);
  PeerProcess(PeerProcess&& other) noexcept
      : name_(std::move(other.name_)),
        pid_(std::exchange(other.pid_, -1)),
        socket_(std::move(other.socket_)) {}
  ~PeerProcess();

  // Unavailable when the process has ended, DeadlineExceeded when it is silent for too long.
  absl::Status send(std::string_view bytes);
  // At least one byte and at most `size`; how many.
  absl::StatusOr<size_t> receive(char* to, size_t size);

 private:
  PeerProcess(std::string name, pid_t pid, platform::Fd socket)
      : name_(std::move(name)), pid_(pid), socket_(std::move(socket)) {}

  absl::Status lost(int error) const;

  std::string name_;
  pid_t pid_;
  platform::Fd socket_;
};

}  // namespace bookstore::bench
