#include "platform/postgres/stale_locks.h"

#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <charconv>
#include <cstring>

#include "base/file.h"
#include "platform/os/fd.h"
#include "platform/os/procfs.h"
#include "platform/state/state_dir.h"

namespace bookstore::platform {
namespace {

namespace fs = std::filesystem;

constexpr char kProgram[] = "postgres";
// Prefix of the process title of the server's children. The server keeps its original command line.
constexpr std::string_view kSessionTitle = "postgres: ";
constexpr char kSocket[] = ".s.PGSQL.5432";

// Returns the process ID in the first line of postmaster.pid.
std::optional<pid_t> read_pid_file(const fs::path& file) {
  const auto text = base::read_file(file);
  pid_t pid = 0;
  if (!text.ok() ||
      std::from_chars(text->data(), text->data() + text->size(), pid).ec != std::errc() || pid <= 0)
    return std::nullopt;
  return pid;
}

}  // namespace

StaleLocks::StaleLocks(fs::path data, fs::path socket)
    : data_(std::move(data)), socket_(std::move(socket)) {}

// In a container, even root may be unable to read the working directory of another user's process.
// The command line is always readable, and a server's contains the data folder.
bool StaleLocks::is_server(pid_t pid) const {
  if (name_of_process(pid) != kProgram) return false;
  const std::vector<std::string> arguments = arguments_of(pid);
  if (arguments.empty() || arguments[0].starts_with(kSessionTitle)) return false;
  return working_directory_of(pid) == data_ ||
         std::find(arguments.begin(), arguments.end(), data_.string()) != arguments.end();
}

std::optional<pid_t> StaleLocks::server() const {
  const std::optional<pid_t> named = read_pid_file(data_ / "postmaster.pid");
  if (named.has_value() && is_server(*named)) return named;
  if (const std::optional<pid_t> listening_pid = listener()) return listening_pid;
  for (const pid_t pid : all_processes())
    if (is_server(pid)) return pid;
  return std::nullopt;
}

std::vector<pid_t> StaleLocks::sessions() const {
  std::vector<pid_t> found;
  for (const pid_t pid : all_processes())
    if (name_of_process(pid) == kProgram && working_directory_of(pid) == data_ && !is_server(pid))
      found.push_back(pid);
  return found;
}

// Returns the process that listens on the socket, regardless of the lock files.
std::optional<pid_t> StaleLocks::listener() const {
  const std::string path = socket_ / kSocket;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path) return std::nullopt;
  std::memcpy(address.sun_path, path.c_str(), path.size() + 1);
  const Fd connection(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (connect(connection.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    return std::nullopt;
  ucred peer{};
  socklen_t size = sizeof peer;
  getsockopt(connection.get(), SOL_SOCKET, SO_PEERCRED, &peer, &size);
  return peer.pid;
}

void StaleLocks::remove_locks() const {
  std::error_code ignored;
  fs::remove(data_ / "postmaster.pid", ignored);
  fs::remove(socket_ / kSocket, ignored);
  fs::remove(socket_ / (std::string(kSocket) + ".lock"), ignored);
}

}  // namespace bookstore::platform
