#include "platform/os/ports.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <thread>

#include "base/status.h"
#include "platform/os/fd.h"
#include "platform/os/procfs.h"

namespace bookstore::platform {
namespace {

constexpr base::DurationMs kPortRetryMs = 50;
constexpr int kClaimTimeoutMs = 100;
constexpr uint16_t kFirstPort = 10'000;
constexpr uint16_t kLastPort = 31'000;  // + kMetricsPortOffset stays below 32768
constexpr int kTriesMax = 2'000;

bool usable(uint16_t port, const std::set<uint16_t>& reserved) {
  const auto metrics = static_cast<uint16_t>(port + kMetricsPortOffset);
  return !reserved.contains(port) && !reserved.contains(metrics) && port_is_free(port) &&
         port_is_free(metrics);
}

// Returns 0 if the address can be listened on, otherwise errno.
int try_to_listen(const sockaddr* address, socklen_t size) {
  const Fd listener(socket(address->sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!listener.open()) return errno;
  const int yes = 1;
  // Set SO_REUSEADDR as servers do, so that connections in TIME_WAIT do not make the port look
  // busy. With it, only listen() reliably detects another listener.
  setsockopt(listener.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  return bind(listener.get(), address, size) == 0 && listen(listener.get(), 1) == 0 ? 0 : errno;
}

sockaddr_in ipv4_loopback(uint16_t port) {
  return {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

// Leaves a connection to `port` in TIME_WAIT. While it lasts, only a socket with SO_REUSEADDR can
// bind the port: a server can, and this function cannot. Returns false if the port is not free.
bool claim_port(uint16_t port) {
  const sockaddr_in ipv4 = ipv4_loopback(port);
  const auto* address = reinterpret_cast<const sockaddr*>(&ipv4);
  Fd listener(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!listener.open() || bind(listener.get(), address, sizeof ipv4) != 0) return false;
  const int yes = 1;  // The connection inherits the option, which both sockets must have.
  setsockopt(listener.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  const Fd client(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!client.open() || listen(listener.get(), 1) != 0) return false;
  // If a packet filter prevents the connection, the port is used without a claim.
  if (connect(client.get(), address, sizeof ipv4) == 0 || errno == EINPROGRESS) {
    pollfd pending{.fd = listener.get(), .events = POLLIN};
    poll(&pending, 1, kClaimTimeoutMs);
    // The end that closes first enters TIME_WAIT.
    Fd(accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC)).close();
  }
  listener.close();
  return port_is_free(port);
}

bool claim_with_metrics_port(uint16_t port) {
  return claim_port(port) && claim_port(static_cast<uint16_t>(port + kMetricsPortOffset));
}

}  // namespace

absl::Status check_port(uint16_t port) {
  const sockaddr_in ipv4 = ipv4_loopback(port);
  sockaddr_in6 ipv6{};
  ipv6.sin6_family = AF_INET6;
  ipv6.sin6_port = htons(port);
  ipv6.sin6_addr = in6addr_loopback;
  int error = try_to_listen(reinterpret_cast<const sockaddr*>(&ipv4), sizeof ipv4);
  if (error == 0) error = try_to_listen(reinterpret_cast<const sockaddr*>(&ipv6), sizeof ipv6);
  // The two errors occur on hosts without IPv6.
  if (error == 0 || error == EAFNOSUPPORT || error == EADDRNOTAVAIL) return absl::OkStatus();
  if (error == EACCES)
    return absl::PermissionDeniedError("port " + std::to_string(port) +
                                       " requires root privileges");
  const std::string owner = describe_listener(port);
  const std::string in_use = "port " + std::to_string(port) + " is in use by ";
  return owner.empty() ? absl::UnavailableError(in_use + "another program")
                       : absl::AlreadyExistsError(in_use + owner);
}

absl::Status wait_for_port(uint16_t port, const base::Clock& clock, base::Deadline deadline) {
  absl::Status status = check_port(port);
  while ((absl::IsUnavailable(status) || absl::IsAlreadyExists(status)) &&
         !deadline.passed(clock)) {
    std::this_thread::sleep_for(std::chrono::milliseconds(kPortRetryMs));
    status = check_port(port);
  }
  return status;
}

bool port_is_free(uint16_t port) {
  return check_port(port).ok();
}

absl::Status check_listen_address(const std::string& host, uint16_t port) {
  const addrinfo hints{.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV, .ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  int error = EINVAL;
  if (getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &found) == 0) {
    error = try_to_listen(found->ai_addr, found->ai_addrlen);
    freeaddrinfo(found);
  }
  if (error == 0) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "cannot listen on " + host + ", port " + std::to_string(port) + ": " +
      (error == EADDRNOTAVAIL ? "this machine does not have that address" : std::strerror(error)));
}

absl::StatusOr<std::vector<uint16_t>> choose_metrics_ports(uint16_t http_port, int count,
                                                           base::Random& random,
                                                           std::set<uint16_t> reserved) {
  std::vector<uint16_t> ports;
  for (int index = 0; index < count; ++index) {
    const int usual = http_port + index + kMetricsPortOffset;
    auto port = static_cast<uint16_t>(usual);
    if (usual > UINT16_MAX || reserved.contains(port) || !port_is_free(port)) {
      BOOKSTORE_ASSIGN_OR_RETURN(const auto other, choose_free_ports({{"", 0}}, random, reserved));
      port = other.begin()->second;
    }
    reserved.insert(port);
    ports.push_back(port);
  }
  return ports;
}

absl::StatusOr<std::map<std::string, uint16_t>> choose_ports(
    const std::map<std::string, uint16_t>& wanted, base::Random& random,
    const std::set<uint16_t>& reserved) {
  for (const auto& [name, port] : wanted)
    if (!usable(port, reserved)) return choose_free_ports(wanted, random, reserved);
  return wanted;
}

absl::StatusOr<std::map<std::string, uint16_t>> choose_free_ports(
    const std::map<std::string, uint16_t>& names, base::Random& random,
    const std::set<uint16_t>& reserved) {
  std::map<std::string, uint16_t> chosen;
  std::set<uint16_t> taken = reserved;
  auto next = names.begin();
  for (int tries = 0; tries < kTriesMax && next != names.end(); ++tries) {
    const auto port = static_cast<uint16_t>(kFirstPort + random.below(kLastPort - kFirstPort));
    const auto metrics = static_cast<uint16_t>(port + kMetricsPortOffset);
    if (taken.contains(port) || taken.contains(metrics) || !claim_with_metrics_port(port)) continue;
    taken.insert({port, metrics});
    chosen[next->first] = port;
    ++next;
  }
  if (next != names.end()) return absl::ResourceExhaustedError("no free ports on this machine");
  return chosen;
}

absl::StatusOr<uint16_t> choose_consecutive_ports(int count, base::Random& random) {
  for (int tries = 0; tries < kTriesMax; ++tries) {
    const auto first = static_cast<uint16_t>(kFirstPort + random.below(kLastPort - kFirstPort));
    int free = 0;
    while (free < count && claim_with_metrics_port(static_cast<uint16_t>(first + free))) ++free;
    if (free == count) return first;
  }
  return absl::ResourceExhaustedError("no free ports on this machine");
}

}  // namespace bookstore::platform
