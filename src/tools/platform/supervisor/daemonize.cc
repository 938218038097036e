#include "platform/supervisor/daemonize.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>

#include <array>
#include <csignal>

namespace bookstore::platform {
namespace {

constexpr int kStopSignalPollMs = 200;

[[noreturn]] void wait_for(pid_t child, const Fd& report, StopSignal& stop) {
  pollfd event{report.get(), POLLIN, 0};
  bool signal_forwarded = false;
  while (poll(&event, 1, kStopSignalPollMs) <= 0) {
    if (!signal_forwarded && stop.requested()) signal_forwarded = kill(child, SIGTERM) == 0;
  }
  char byte = 0;
  if (read(report.get(), &byte, 1) == 1) _exit(0);
  int wait_status = 0;
  waitpid(child, &wait_status, 0);
  _exit(WIFEXITED(wait_status) && WEXITSTATUS(wait_status) != 0 ? WEXITSTATUS(wait_status) : 1);
}

}  // namespace

absl::StatusOr<Daemon> Daemon::daemonize(StopSignal& stop) {
  std::array<int, 2> ends;
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return absl::UnavailableError("cannot create a pipe");
  Fd read_end(ends[0]);
  Fd write_end(ends[1]);
  const pid_t child = fork();
  if (child < 0) return absl::UnavailableError("cannot fork");
  if (child > 0) {
    write_end.close();
    wait_for(child, read_end, stop);
  }
  setsid();
  return Daemon(std::move(write_end));
}

void Daemon::report_ready(const std::filesystem::path& log) {
  const Fd null(open("/dev/null", O_RDONLY | O_CLOEXEC));
  const Fd file(open(log.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0640));
  dup2(null.get(), STDIN_FILENO);
  dup2(file.get(), STDOUT_FILENO);
  dup2(file.get(), STDERR_FILENO);
  [[maybe_unused]] const ssize_t written = write(report_.get(), "r", 1);
  report_.close();
}

}  // namespace bookstore::platform
