#include "rpc/connection/listener.h"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <memory>
#include <set>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "rpc/connection/channel.h"

namespace bookstore::rpc {
namespace {

constexpr int kAcceptRetryMs = 100;

void set_socket_option(int socket, int level, int option, int value) {
  setsockopt(socket, level, option, &value, sizeof value);
}

absl::Status listen_error(const std::string& address, const std::string& cause) {
  return absl::AlreadyExistsError(absl::StrCat("cannot listen on ", address, ": ", cause));
}

// Returns the distinct socket addresses of `address`, which is HOST:PORT.
absl::StatusOr<std::vector<sockaddr_storage>> resolve_listen_address(const std::string& address) {
  const size_t colon = address.rfind(':');
  if (colon == std::string::npos) return listen_error(address, "it is not HOST:PORT");
  std::string host = address.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  const addrinfo hints{.ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  if (const int error = getaddrinfo(host.c_str(), &address[colon + 1], &hints, &found); error != 0)
    return listen_error(address, gai_strerror(error));
  std::vector<sockaddr_storage> addresses;
  std::set<std::string> seen;
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    if (seen.emplace(reinterpret_cast<const char*>(each->ai_addr), each->ai_addrlen).second)
      std::memcpy(&addresses.emplace_back(), each->ai_addr, each->ai_addrlen);
  }
  freeaddrinfo(found);
  return addresses;
}

in_port_t& port_field(sockaddr_storage& address) {
  return address.ss_family == AF_INET ? reinterpret_cast<sockaddr_in&>(address).sin_port
                                      : reinterpret_cast<sockaddr_in6&>(address).sin6_port;
}

}  // namespace

Listener::~Listener() {
  thread_.request_stop();
  for (const pollfd& socket : sockets_) shutdown(socket.fd, SHUT_RDWR);  // Interrupts poll().
  if (thread_.joinable()) thread_.join();
  for (const pollfd& socket : sockets_) close(socket.fd);
}

absl::StatusOr<int> Listener::bind(const std::string& address) {
  if (address.starts_with("unix:")) {
    const int error = open_unix(address);
    if (error == 0) return 1;
    return listen_error(address, std::generic_category().message(error));
  }
  // Like gRPC, treats the IPv4 wildcard as both address families if the host has IPv6.
  if (address.starts_with("0.0.0.0:")) {
    if (const auto port = bind("[::]" + address.substr(address.find(':'))); port.ok()) return port;
  }
  const auto resolved = resolve_listen_address(address);
  if (!resolved.ok()) return resolved.status();
  int port = 0;
  for (const sockaddr_storage& each : *resolved) {
    const int error = open_tcp(each, port);
    if (error == EADDRINUSE) return listen_error(address, "the port is in use");
    if (error != 0 && error != EADDRNOTAVAIL && error != EAFNOSUPPORT)
      return listen_error(address, std::generic_category().message(error));
  }
  if (port == 0) return listen_error(address, "the address is not local");
  return port;
}

int Listener::open(const sockaddr* address, socklen_t size) {
  const int opened = socket(address->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (opened < 0) return errno;
  if (address->sa_family == AF_INET6) set_socket_option(opened, IPPROTO_IPV6, IPV6_V6ONLY, 0);
  if (address->sa_family != AF_UNIX) {
    set_socket_option(opened, SOL_SOCKET, SO_REUSEADDR, 1);
    // Accepted connections inherit these options.
    set_socket_option(opened, IPPROTO_TCP, TCP_NODELAY, 1);
    set_socket_option(opened, IPPROTO_TCP, TCP_USER_TIMEOUT, kServerKeepaliveTimeoutMs);
  }
  if (::bind(opened, address, size) != 0 || listen(opened, SOMAXCONN) != 0) {
    const int error = errno;
    close(opened);
    return error;
  }
  sockets_.push_back({.fd = opened, .events = POLLIN, .revents = 0});
  return 0;
}

// Binds `port` unless it is 0, and sets it to the bound port, so that all addresses share one.
int Listener::open_tcp(sockaddr_storage address, int& port) {
  if (port != 0) port_field(address) = htons(static_cast<uint16_t>(port));
  auto* const generic = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof address;
  if (const int error = open(generic, size); error != 0) return error;
  if (getsockname(sockets_.back().fd, generic, &size) != 0) return errno;
  port = ntohs(port_field(address));
  return 0;
}

int Listener::open_unix(const std::string& address) {
  const std::filesystem::path path = address.substr(address.find(':') + 1);
  sockaddr_un local{.sun_family = AF_UNIX};
  if (path.native().size() >= sizeof local.sun_path) return ENAMETOOLONG;
  path.native().copy(local.sun_path, path.native().size());
  const auto* const generic = reinterpret_cast<const sockaddr*>(&local);
  if (std::error_code ignored; std::filesystem::is_socket(path, ignored)) {
    const int probe = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (probe < 0) return errno;
    if (connect(probe, generic, sizeof local) != 0 && errno == ECONNREFUSED)
      unlink(path.c_str());  // Left by an earlier server.
    close(probe);
  }
  // The permissions of the folders above decide who can connect, whatever the umask.
  if (mkdir(path.parent_path().c_str(), 0711) == 0) chmod(path.parent_path().c_str(), 0711);
  if (const int error = open(generic, sizeof local); error != 0) return error;
  return chmod(path.c_str(), 0666) == 0 ? 0 : errno;
}

void Listener::start(OnConnection on_connection) {
  thread_ = std::jthread([this, hand_off = std::move(on_connection)](const std::stop_token& stop) {
    pthread_setname_np(pthread_self(), "rpc-accept");
    std::vector<pollfd> polled = sockets_;
    while (!stop.stop_requested()) {
      bool failed = poll(polled.data(), polled.size(), -1) < 0;
      for (const pollfd& socket : polled) {
        if (stop.stop_requested()) return;
        if (socket.revents != 0 && !accept_one(socket.fd, hand_off)) failed = true;
      }
      if (failed) poll(nullptr, 0, kAcceptRetryMs);
    }
  });
}

bool Listener::accept_one(int listening_socket, const OnConnection& on_connection) {
  const int connection = accept4(listening_socket, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (connection < 0) {
    const int error = errno;
    // EINVAL means that the destructor has shut the socket down.
    if (error == EAGAIN || error == ECONNABORTED || error == EINVAL) return true;
    log_.failed(std::generic_category().message(error), clock_.steady_ms());
    return false;
  }
  if (telemetry::is_reserved_descriptor(connection)) {
    log_.failed("Too many open files: only the reserve is free", clock_.steady_ms());
    close(connection);
    return true;
  }
  log_.accepted(clock_.steady_ms());
  on_connection(listening_socket, connection);
  return true;
}

}  // namespace bookstore::rpc
