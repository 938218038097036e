#pragma once

#include <sys/types.h>

#include <csignal>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "platform/os/fd.h"
#include "platform/supervisor/signals.h"

namespace bookstore::platform {

// An operating system user.
struct User {
  std::string name;
  uid_t uid = 0;
  gid_t gid = 0;
  std::vector<gid_t> groups;  // supplementary groups
};
// Returns NotFound for an unknown user. This and current_user() are not thread-safe.
absl::StatusOr<User> find_user(const std::string& name);
User current_user();

// Returns the path of the executable file `name` in the first absolute folder of PATH that has one.
std::optional<std::filesystem::path> find_program(const std::string& name);

// Returns a descriptor that becomes readable when the process exits; see pidfd_open(2). On failure
// it is not open, and errno is set.
Fd open_pidfd(pid_t pid);

// Describes how to start a child process. Used by the supervisor and for helper programs.
struct SubprocessSpec {
  std::vector<std::string> argv;         // argv[0] is the program's path
  std::vector<std::string> environment;  // NAME=value; overrides the inherited environment
  std::optional<User> user;              // user to run as (requires root); empty: inherited
  std::string directory;                 // working directory; empty: inherited
  // Signal that the kernel sends to the child when the parent dies (PR_SET_PDEATHSIG).
  int death_signal = SIGKILL;
  int niceness = 0;  // added to the parent's nice value; ignored if negative
  // Runs the child under SCHED_BATCH, so that its threads do not preempt others when they wake.
  // Otherwise, on a host with few CPUs, the receiver of every message preempts its sender (ADR 55
  // in docs/adr).
  bool batch_scheduling = false;
  // Inherits stdin, stdout and stderr instead of capturing the output in a pipe.
  bool inherit_output = false;
  bool inherit_environment = true;
  std::vector<int> inherited_descriptors;  // stay open in the child, with the same numbers
  // Sets no_new_privs and umask 077, disables core dumps, and drops all capabilities except those
  // `capabilities` (CAP_* numbers) that the parent has.
  bool confined = false;
  std::vector<int> capabilities;
};

// A started child process. The owner must reap it with waitpid().
struct Subprocess {
  pid_t pid = -1;
  Fd pidfd;   // becomes readable when the process exits
  Fd output;  // stdout and stderr, non-blocking; not open with inherit_output
};

// Starts a process. Unless inherit_output is set, it gets its own process group, so that Ctrl-C
// reaches only the parent, which stops the services in order. Returns Unavailable if the program
// cannot be executed.
// The death signal is tied to the calling *thread*, which must therefore outlive the child.
absl::StatusOr<Subprocess> spawn(const SubprocessSpec& spec);

// Formats a wait status, such as "exit code 1" or "killed by signal 9 (Killed)".
std::string describe_exit(int wait_status);

struct SubprocessResult {
  int wait_status = 0;  // as returned by waitpid()
  std::string output;   // the last 64 KiB of stdout and stderr

  bool ok() const { return wait_status == 0; }
};
// Runs a short-lived program, such as initdb, and blocks until it exits. A non-zero exit code is
// reported in the result and is not an error. `watch` receives the new output, which may be empty,
// at least ten times per second. If it returns false, the process group is killed; there is no
// other timeout.
absl::StatusOr<SubprocessResult> run_subprocess(
    const SubprocessSpec& spec, const std::function<bool(std::string_view)>& watch = {});

// Implements `up --detach`. The parent process stays in the foreground until the child, which runs
// in a new session, is ready or has failed.
class Daemon {
 public:
  // Forks, so it must be called before any thread starts. Returns only in the child. The parent
  // forwards a stop signal as SIGTERM, and exits with 0 after report_ready() or with a non-zero
  // code if the child exits first.
  static absl::StatusOr<Daemon> daemonize(StopSignal& stop);

  // Redirects stdout and stderr to `log` and lets the parent exit.
  void report_ready(const std::filesystem::path& log);

 private:
  explicit Daemon(Fd report) : report_(std::move(report)) {}
  Fd report_;
};

}  // namespace bookstore::platform
