#include "bench/cluster/member_processes.h"

#include <poll.h>
#include <sys/wait.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fstream>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "platform/os/procfs.h"

namespace bookstore::bench {
namespace {

std::string last_line(const std::filesystem::path& file) {
  std::ifstream in(file);
  std::string line, last;
  while (std::getline(in, line)) last = line;
  return last;
}

}  // namespace

absl::StatusOr<std::unique_ptr<MemberProcesses>> MemberProcesses::make(const std::string& parent) {
  std::string folder = std::filesystem::absolute(parent) / "bench-cluster-XXXXXX";
  if (::mkdtemp(folder.data()) == nullptr) {
    return absl::UnavailableError(absl::StrCat("cannot create a folder in ", parent, ": ",
                                               std::strerror(errno),
                                               "; choose another with --folder"));
  }
  return std::unique_ptr<MemberProcesses>(new MemberProcesses(folder));
}

MemberProcesses::~MemberProcesses() {
  for (const Member& member : members_) ::kill(member.process.pid, SIGKILL);
  for (const Member& member : members_) ::waitpid(member.process.pid, nullptr, 0);
  std::error_code ignored;
  std::filesystem::remove_all(folder_, ignored);
}

absl::Status MemberProcesses::start(const std::string& name, const std::vector<std::string>& argv) {
  // Output goes to a file, because an unread pipe would fill up and block the process.
  platform::SubprocessSpec spec{
      .argv = {"/bin/sh", "-c", "exec \"$@\" >\"$0\" 2>&1", (folder_ / (name + ".log")).string()}};
  spec.argv.insert(spec.argv.end(), argv.begin(), argv.end());
  BOOKSTORE_ASSIGN_OR_RETURN(platform::Subprocess process, platform::spawn(spec));
  members_.push_back({name, std::move(process)});
  return absl::OkStatus();
}

uint64_t MemberProcesses::cpu_ms() const {
  uint64_t all_ms = 0;
  for (const Member& member : members_) all_ms += platform::cpu_time_ms(member.process.pid);
  return all_ms;
}

absl::Status MemberProcesses::startup_error(const std::string& message) const {
  for (const Member& member : members_) {
    pollfd exited{member.process.pidfd.get(), POLLIN, 0};
    if (::poll(&exited, 1, 0) != 1) continue;
    return absl::UnavailableError(
        absl::StrCat(member.name, " exited: ", last_line(folder_ / (member.name + ".log"))));
  }
  return absl::UnavailableError(message);
}

}  // namespace bookstore::bench
