#include "platform/supervisor/subprocess.h"

#include <fcntl.h>
#include <grp.h>
#include <linux/capability.h>
#include <poll.h>
#include <pwd.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>

#include "absl/strings/str_split.h"
#include "base/status.h"

// The headers of glibc 2.28 lack this call of Linux 5.3.
#ifndef SYS_pidfd_open
#define SYS_pidfd_open 434
#endif

extern char** environ;

namespace bookstore::platform {
namespace {

constexpr size_t kOutputMax = 64 * 1024;
constexpr int kWatchPollMs = 100;

absl::Status system_error(const std::string& what) {
  return absl::UnavailableError(what + ": " + std::strerror(errno));
}

struct Pipe {
  Fd read;
  Fd write;
};
absl::StatusOr<Pipe> make_pipe() {
  std::array<int, 2> ends;
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return system_error("pipe");
  return Pipe{Fd(ends[0]), Fd(ends[1])};
}

// The arguments of execve(), built before fork(). The child may only make async-signal-safe calls,
// because another thread may have held any lock.
struct ExecArguments {
  std::vector<char*> argv;
  std::vector<std::string> environment_text;
  std::vector<char*> environment;
};

ExecArguments prepare(const SubprocessSpec& spec) {
  ExecArguments prepared;
  for (const std::string& arg : spec.argv) prepared.argv.push_back(const_cast<char*>(arg.c_str()));
  prepared.argv.push_back(nullptr);
  const auto overridden = [&spec](std::string_view entry) {
    const std::string_view name = entry.substr(0, entry.find('=') + 1);
    for (const std::string& own : spec.environment)
      if (own.starts_with(name)) return true;
    return false;
  };
  for (char** entry = environ; *entry != nullptr; ++entry)
    if (spec.inherit_environment && !overridden(*entry))
      prepared.environment_text.emplace_back(*entry);
  prepared.environment_text.insert(prepared.environment_text.end(), spec.environment.begin(),
                                   spec.environment.end());
  for (std::string& entry : prepared.environment_text) prepared.environment.push_back(entry.data());
  prepared.environment.push_back(nullptr);
  return prepared;
}

[[noreturn]] void fail_in_child(int error_fd) {
  const int error = errno;
  [[maybe_unused]] const ssize_t written = write(error_fd, &error, sizeof error);
  _exit(127);
}

bool switch_user(const User& user) {
  return setgroups(user.groups.size(), user.groups.data()) == 0 &&
         setresgid(user.gid, user.gid, user.gid) == 0 &&
         setresuid(user.uid, user.uid, user.uid) == 0;
}

// The part of SubprocessSpec::confined that must precede the switch of user.
bool begin_confinement(const std::vector<int>& kept) {
  umask(077);
  // Dropping from the bounding set needs CAP_SETPCAP. Without it, no_new_privs has the same effect.
  for (int capability = 0; prctl(PR_CAPBSET_READ, capability, 0, 0, 0) >= 0; ++capability)
    if (std::ranges::count(kept, capability) == 0) prctl(PR_CAPBSET_DROP, capability, 0, 0, 0);
  if (!kept.empty()) prctl(PR_SET_KEEPCAPS, 1, 0, 0, 0);
  const rlimit no_core{0, 0};
  return setrlimit(RLIMIT_CORE, &no_core) == 0 && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0;
}

// Drops all other capabilities, and makes these ambient so that execve() preserves them.
bool keep_capabilities(const std::vector<int>& kept) {
  __user_cap_header_struct header{.version = _LINUX_CAPABILITY_VERSION_3, .pid = 0};
  std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> before{}, after{};
  if (syscall(SYS_capget, &header, before.data()) != 0) return false;
  for (const int capability : kept) {
    const auto word = static_cast<size_t>(CAP_TO_INDEX(capability));
    after[word].permitted |= before[word].permitted & CAP_TO_MASK(capability);
    after[word].effective = after[word].inheritable = after[word].permitted;
  }
  if (syscall(SYS_capset, &header, after.data()) != 0) return false;
  for (const int capability : kept) prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, capability, 0, 0);
  return true;
}

[[noreturn]] void run_child(const SubprocessSpec& spec, const ExecArguments& prepared, pid_t parent,
                            int output_fd, int error_fd) {
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  // A shell's background job ignores SIGINT and SIGQUIT. A child that inherited this would lose a
  // stop signal that arrives before it has installed its handlers.
  for (const int number : {SIGPIPE, SIGINT, SIGQUIT, SIGTERM}) signal(number, SIG_DFL);
  if (!spec.inherit_output) {
    setpgid(0, 0);
    const int null_fd = open("/dev/null", O_RDONLY | O_CLOEXEC);
    if (null_fd < 0 || dup2(null_fd, STDIN_FILENO) < 0 || dup2(output_fd, STDOUT_FILENO) < 0 ||
        dup2(output_fd, STDERR_FILENO) < 0)
      fail_in_child(error_fd);
  }
  if (!spec.directory.empty() && chdir(spec.directory.c_str()) != 0) fail_in_child(error_fd);
  for (const int descriptor : spec.inherited_descriptors)
    if (fcntl(descriptor, F_SETFD, 0) != 0) fail_in_child(error_fd);
  if (spec.confined && !begin_confinement(spec.capabilities)) fail_in_child(error_fd);
  if (spec.user.has_value() && !switch_user(*spec.user)) fail_in_child(error_fd);
  if (spec.confined && !keep_capabilities(spec.capabilities)) fail_in_child(error_fd);
  if (spec.niceness > 0) {
    // raising the nice value needs no privilege
    [[maybe_unused]] const int now = nice(spec.niceness);
  }
  if (spec.batch_scheduling) {
    const sched_param no_priority{};
    sched_setscheduler(0, SCHED_BATCH,
                       &no_priority);  // on failure, the default policy stays in effect
  }
  // Set after switching user, which would clear it. Then check that the parent has not already
  // exited.
  if (prctl(PR_SET_PDEATHSIG, spec.death_signal) != 0) fail_in_child(error_fd);
  if (getppid() != parent) _exit(127);
  execve(prepared.argv[0], prepared.argv.data(), prepared.environment.data());
  fail_in_child(error_fd);
}

}  // namespace

absl::StatusOr<User> find_user(const std::string& name) {
  const passwd* entry = getpwnam(name.c_str());
  if (entry == nullptr) return absl::NotFoundError("unknown user " + name);
  return User{name, entry->pw_uid, entry->pw_gid};
}

User current_user() {
  const passwd* entry = getpwuid(geteuid());
  return {entry != nullptr ? entry->pw_name : std::to_string(geteuid()), geteuid(), getegid()};
}

std::optional<std::filesystem::path> find_program(const std::string& name) {
  const char* const path = std::getenv("PATH");
  for (const absl::string_view folder : absl::StrSplit(path != nullptr ? path : "/usr/bin", ':')) {
    std::filesystem::path file = std::filesystem::path(base::str(folder)) / name;
    if (std::error_code ignored; file.is_absolute() &&
                                 std::filesystem::is_regular_file(file, ignored) &&
                                 access(file.c_str(), X_OK) == 0)
      return file;
  }
  return std::nullopt;
}

Fd open_pidfd(pid_t pid) {
  return Fd(static_cast<int>(syscall(SYS_pidfd_open, pid, 0)));
}

absl::StatusOr<Subprocess> spawn(const SubprocessSpec& spec) {
  const ExecArguments prepared = prepare(spec);
  BOOKSTORE_ASSIGN_OR_RETURN(Pipe error, make_pipe());
  Pipe output;
  if (!spec.inherit_output) {
    BOOKSTORE_ASSIGN_OR_RETURN(output, make_pipe());
  }
  const pid_t parent = getpid();
  const pid_t pid = fork();
  if (pid < 0) return system_error("fork");
  if (pid == 0) run_child(spec, prepared, parent, output.write.get(), error.write.get());

  error.write.close();
  int child_errno = 0;
  // A successful exec closes the write end, so the read returns 0.
  if (read(error.read.get(), &child_errno, sizeof child_errno) == sizeof child_errno) {
    waitpid(pid, nullptr, 0);
    errno = child_errno;
    return system_error("cannot start " + spec.argv[0]);
  }
  Subprocess child{.pid = pid, .pidfd = open_pidfd(pid), .output = std::move(output.read)};
  if (!child.pidfd.open()) {
    absl::Status status = system_error("pidfd_open (Linux 5.3 or later)");
    kill(pid, SIGKILL);
    waitpid(pid, nullptr, 0);
    return status;
  }
  if (child.output.open()) fcntl(child.output.get(), F_SETFL, O_NONBLOCK);
  return child;
}

std::string describe_exit(int wait_status) {
  if (WIFSIGNALED(wait_status)) {
    const int signal = WTERMSIG(wait_status);
    return "killed by signal " + std::to_string(signal) + " (" + strsignal(signal) + ")";
  }
  return "exit code " + std::to_string(WEXITSTATUS(wait_status));
}

absl::StatusOr<SubprocessResult> run_subprocess(
    const SubprocessSpec& spec, const std::function<bool(std::string_view)>& watch) {
  BOOKSTORE_ASSIGN_OR_RETURN(const Subprocess child, spawn(spec));
  SubprocessResult finished;
  std::array<char, 4096> buffer;
  while (child.output.open()) {
    pollfd ready{child.output.get(), POLLIN, 0};
    if (poll(&ready, 1, kWatchPollMs) < 0 && errno != EINTR) return system_error("poll");
    const ssize_t size = read(child.output.get(), buffer.data(), buffer.size());
    if (size == 0) break;
    const std::string_view piece(buffer.data(), static_cast<size_t>(std::max<ssize_t>(size, 0)));
    if (watch && !watch(piece)) kill(-child.pid, SIGKILL);
    finished.output += piece;
    if (finished.output.size() > kOutputMax)
      finished.output.erase(0, finished.output.size() - kOutputMax);
  }
  while (waitpid(child.pid, &finished.wait_status, 0) < 0)
    if (errno != EINTR) return system_error("waitpid");
  return finished;
}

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
  if (null.get() >= 0) dup2(null.get(), STDIN_FILENO);
  if (file.get() >= 0) {
    dup2(file.get(), STDOUT_FILENO);
    dup2(file.get(), STDERR_FILENO);
  }
  [[maybe_unused]] const ssize_t written = write(report_.get(), "r", 1);
  report_.close();
}

}  // namespace bookstore::platform
