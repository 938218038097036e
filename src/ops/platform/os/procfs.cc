#include "platform/os/procfs.h"

#include <dirent.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <ctime>
#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <string>

namespace bookstore::platform {
namespace {

namespace fs = std::filesystem;

fs::path proc(pid_t pid) {
  return fs::path("/proc") / std::to_string(pid);
}

// Returns the numeric fields of /proc/PID/stat, starting at the fourth. The second field, the name
// in parentheses, may contain any character.
std::vector<uint64_t> read_stat_fields(pid_t pid) {
  std::string text;
  std::getline(std::ifstream(proc(pid) / "stat"), text);
  const size_t name_end = text.rfind(") ");
  std::vector<uint64_t> numbers;
  if (name_end == std::string::npos || name_end + 4 >= text.size()) return numbers;
  std::istringstream rest(text.substr(name_end + 4));
  for (int64_t number = 0; rest >> number;) numbers.push_back(static_cast<uint64_t>(number));
  return numbers;
}

std::optional<pid_t> parent_of(pid_t pid) {
  const std::vector<uint64_t> numbers = read_stat_fields(pid);
  if (numbers.empty()) return std::nullopt;
  return static_cast<pid_t>(numbers[0]);
}

// Sums utime, stime, cutime and cstime (fields 14 to 17).
uint64_t own_cpu_ms(pid_t pid) {
  const std::vector<uint64_t> numbers = read_stat_fields(pid);
  if (numbers.size() < 14) return 0;
  uint64_t ticks = 0;
  for (size_t i = 10; i < 14; ++i) ticks += numbers[i];
  return ticks * 1'000 / static_cast<uint64_t>(sysconf(_SC_CLK_TCK));
}

// Reads a line such as "Pss: 12 kB". Returns 0 if there is none.
uint64_t read_size_bytes(const fs::path& path, std::string_view label) {
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) {
    if (!line.starts_with(label)) continue;
    const size_t digits = line.find_first_of("0123456789");
    return digits == std::string::npos ? 0 : std::stoull(line.substr(digits)) * 1024;
  }
  return 0;
}

// Parses the hexadecimal port of an address such as "0100007F:1C21".
uint16_t port_in(const std::string& address) {
  const std::string text = address.substr(std::min(address.rfind(':') + 1, address.size()));
  return static_cast<uint16_t>(std::strtoul(text.c_str(), nullptr, 16));
}

// Returns the inodes of the sockets that listen on `port`. Column 2 is the local address, column 4
// is the state and column 10 is the inode.
std::set<uint64_t> listening_sockets(uint16_t port) {
  constexpr char kListening[] = "0A";
  std::set<uint64_t> inodes;
  for (const char* table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream file(table);
    for (std::string line; std::getline(file, line);) {
      std::istringstream columns(line);
      std::vector<std::string> fields(10);
      for (std::string& field : fields) columns >> field;
      if (fields[3] == kListening && port_in(fields[1]) == port)
        inodes.insert(std::strtoull(fields[9].c_str(), nullptr, 10));
    }
  }
  return inodes;
}

}  // namespace

std::vector<pid_t> with_descendants(pid_t pid) {
  std::multimap<pid_t, pid_t> children;
  for (const pid_t process : all_processes())
    if (const auto parent = parent_of(process)) children.emplace(*parent, process);
  std::vector<pid_t> all = {pid};
  for (size_t next = 0; next < all.size(); ++next)
    for (auto [child, end] = children.equal_range(all[next]); child != end; ++child)
      all.push_back(child->second);
  return all;
}

std::vector<pid_t> all_processes() {
  std::vector<pid_t> processes;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator("/proc", error)) {
    const std::string name = entry.path().filename();
    pid_t pid = 0;
    if (std::from_chars(name.data(), name.data() + name.size(), pid).ptr ==
        name.data() + name.size())
      processes.push_back(pid);
  }
  return processes;
}

std::string name_of_process(pid_t pid) {
  std::string name;
  std::getline(std::ifstream(proc(pid) / "comm"), name);
  return name;
}

std::vector<std::string> arguments_of(pid_t pid) {
  std::vector<std::string> arguments;
  std::ifstream file(proc(pid) / "cmdline");
  for (std::string argument; std::getline(file, argument, '\0');) arguments.push_back(argument);
  return arguments;
}

fs::path working_directory_of(pid_t pid) {
  std::error_code error;
  return fs::read_symlink(proc(pid) / "cwd", error);
}

std::string user_of_process(pid_t pid) {
  struct stat status {};
  if (stat(proc(pid).c_str(), &status) != 0) return "";
  passwd entry{}, *found = nullptr;
  std::array<char, 4096> buffer;
  getpwuid_r(status.st_uid, &entry, buffer.data(), buffer.size(), &found);
  return found != nullptr ? found->pw_name : std::to_string(status.st_uid);
}

std::string describe_listener(uint16_t port) {
  const std::set<uint64_t> sockets = listening_sockets(port);
  if (sockets.empty()) return "";
  for (const pid_t pid : all_processes()) {
    if (std::ranges::any_of(socket_inodes_of(pid),
                            [&](uint64_t inode) { return sockets.contains(inode); }))
      return name_of_process(pid) + " (process " + std::to_string(pid) + ")";
  }
  return "";
}

std::vector<uint64_t> socket_inodes_of(pid_t pid) {
  constexpr std::string_view kPrefix = "socket:[";
  std::vector<uint64_t> inodes;
  DIR* const folder = opendir((proc(pid) / "fd").c_str());
  if (folder == nullptr) return inodes;
  while (const dirent* entry = readdir(folder)) {
    std::array<char, 32> target{};
    // NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): dirfd() cannot fail on Linux.
    if (readlinkat(dirfd(folder), entry->d_name, target.data(), target.size() - 1) > 0 &&
        std::string_view(target.data()).starts_with(kPrefix))
      inodes.push_back(std::strtoull(target.data() + kPrefix.size(), nullptr, 10));
  }
  closedir(folder);
  return inodes;
}

MemoryUse memory_use(pid_t pid) {
  MemoryUse use;
  for (const pid_t process : with_descendants(pid)) {
    uint64_t bytes = read_size_bytes(proc(process) / "smaps_rollup", "Pss:");
    if (bytes == 0) {
      bytes = read_size_bytes(proc(process) / "status", "VmRSS:");
      if (bytes > 0) use.proportional = false;
    }
    use.bytes += bytes;
  }
  return use;
}

uint64_t cpu_time_ms(pid_t pid) {
  uint64_t time_ms = 0;
  for (const pid_t process : with_descendants(pid)) time_ms += own_cpu_ms(process);
  return time_ms;
}

uint64_t own_cpu_time_ms() {
  timespec used{};
  clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used);
  return static_cast<uint64_t>(used.tv_sec) * 1'000 +
         static_cast<uint64_t>(used.tv_nsec) / 1'000'000;
}

uint64_t own_memory_bytes() {
  return read_size_bytes(proc(getpid()) / "smaps_rollup", "Pss:");
}

}  // namespace bookstore::platform
