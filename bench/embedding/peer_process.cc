#include "bench/embedding/peer_process.h"

#include <spawn.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>

#include "absl/strings/str_cat.h"
#include "base/check.h"

namespace bookstore::bench {

absl::StatusOr<PeerProcess> PeerProcess::start(Config config) {
  BOOKSTORE_CHECK(!config.command.empty(), "the command is empty");
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
    return absl::ErrnoToStatus(errno, "cannot create a socket pair");
  }
  platform::Fd parent_end(ends[0]), child_end(ends[1]);
  const timeval timeout{config.timeout_s, 0};
  ::setsockopt(parent_end.get(), SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  ::setsockopt(parent_end.get(), SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, child_end.get(), STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&actions, child_end.get(), STDOUT_FILENO);
  std::vector<char*> argv;
  argv.reserve(config.command.size());
  for (std::string& argument : config.command) argv.push_back(argument.data());
  argv.push_back(nullptr);
  pid_t pid = -1;
  const int error = ::posix_spawn(&pid, argv[0], &actions, nullptr, argv.data(), environ);
  posix_spawn_file_actions_destroy(&actions);
  if (error != 0) return absl::ErrnoToStatus(error, absl::StrCat("cannot run ", argv[0]));
  return PeerProcess(std::move(config.name), pid, std::move(parent_end));
}

PeerProcess::~PeerProcess() {
  socket_.close();
  if (pid_ > 0) ::waitpid(pid_, nullptr, 0);
}

absl::Status PeerProcess::send(std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t sent = ::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno == EINTR) continue;
    if (sent < 0) return io_error(errno);
    bytes.remove_prefix(static_cast<size_t>(sent));
  }
  return absl::OkStatus();
}

absl::StatusOr<size_t> PeerProcess::receive(char* to, size_t size) {
  while (true) {
    const ssize_t got = ::recv(socket_.get(), to, size, 0);
    if (got > 0) return static_cast<size_t>(got);
    if (got < 0 && errno == EINTR) continue;
    return io_error(got < 0 ? errno : EPIPE);
  }
}

absl::Status PeerProcess::io_error(int error) const {
  if (error == EAGAIN || error == EWOULDBLOCK) {
    return absl::DeadlineExceededError(absl::StrCat(name_, " timed out"));
  }
  return absl::UnavailableError(absl::StrCat(name_, " exited; see its output above"));
}

}  // namespace bookstore::bench
