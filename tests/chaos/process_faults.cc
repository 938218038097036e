// LD_PRELOAD library that impairs one service while a file STATE/NAME.SUFFIX exists:
//
//   .stuck        "Raft", "gRPC" or "HTTP": blocks a system call of that event loop
//   .cut          TCP ports or "PGSQL", one per line: discards all that is sent to these peers
//   .environment  NAME=VALUE lines: replaces these variables at the next start
#include <dirent.h>
#include <dlfcn.h>
#include <netinet/in.h>
#include <pthread.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <string>
#include <vector>

namespace {

std::vector<std::string> lines_of(const char* suffix) {
  std::vector<std::string> lines;
  const char* const data = std::getenv("BOOKSTORE_DATA");
  if (data == nullptr) return lines;
  std::ifstream file(std::string(data) + suffix);
  for (std::string line; std::getline(file, line);) lines.push_back(line);
  return lines;
}

[[gnu::constructor]] void replace_environment() {
  for (const std::string& line : lines_of(".environment")) {
    const size_t equals = line.find('=');
    setenv(line.substr(0, equals).c_str(), line.substr(equals + 1).c_str(), 1);
  }
}

void wait_while_stuck(const std::string& loop) {
  while (std::ranges::count(lines_of(".stuck"), loop) > 0) usleep(100'000);
}

bool is_http_thread() {
  char name[16] = {};
  pthread_getname_np(pthread_self(), name, sizeof name);
  return std::strcmp(name, "http") == 0;
}

std::string peer_of(int socket) {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  if (getpeername(socket, reinterpret_cast<sockaddr*>(&address), &size) != 0) return "unknown";
  if (address.ss_family != AF_UNIX) {
    sockaddr_in inet;  // IPv6 has its port at the same offset.
    std::memcpy(&inet, &address, sizeof inet);
    return std::to_string(ntohs(inet.sin_port));
  }
  return memmem(&address, size, "PGSQL", 5) != nullptr ? "PGSQL" : "local";
}

// A stream with a gap must not continue, so its first use after the fault closes it.
bool discards(int socket) {
  static std::atomic<ino_t> inodes_with_gap[4'096];
  std::atomic<ino_t>& inode_with_gap = inodes_with_gap[socket % std::ssize(inodes_with_gap)];
  struct stat status {};
  if (fstat(socket, &status) != 0) return false;
  if (std::ranges::count(lines_of(".cut"), peer_of(socket)) > 0) {
    inode_with_gap = status.st_ino;
    return true;
  }
  if (inode_with_gap == status.st_ino) shutdown(socket, SHUT_RDWR);
  return false;
}

template <class Function>
Function* original(Function*, const char* name) {
  return reinterpret_cast<Function*>(dlsym(RTLD_NEXT, name));
}

}  // namespace

extern "C" [[gnu::visibility("default")]] DIR* opendir(const char* path) {
  if (std::strncmp(path, "/proc", 5) != 0) wait_while_stuck("Raft");
  return original(opendir, "opendir")(path);
}

extern "C" [[gnu::visibility("default")]] int epoll_wait(int epoll, epoll_event* events, int count,
                                                         int timeout_ms) {
  wait_while_stuck(is_http_thread() ? "HTTP" : "gRPC");
  return original(epoll_wait, "epoll_wait")(epoll, events, count, timeout_ms);
}

extern "C" [[gnu::visibility("default")]] ssize_t send(int socket, const void* bytes, size_t size,
                                                       int flags) {
  if (discards(socket)) return static_cast<ssize_t>(size);
  return original(send, "send")(socket, bytes, size, flags);
}

extern "C" [[gnu::visibility("default")]] ssize_t sendmsg(int socket, const msghdr* message,
                                                          int flags) {
  if (!discards(socket)) return original(sendmsg, "sendmsg")(socket, message, flags);
  size_t size = 0;
  for (size_t i = 0; i < message->msg_iovlen; ++i) size += message->msg_iov[i].iov_len;
  return static_cast<ssize_t>(size);
}
