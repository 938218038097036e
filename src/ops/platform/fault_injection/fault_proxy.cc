#include "platform/fault_injection/fault_proxy.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <memory>

#include "absl/strings/str_cat.h"
#include "base/check.h"

namespace bookstore::platform {
namespace {

constexpr size_t kRelayThreadsMax = 2'000;  // a platform with eight orchestrators uses about 400

// The sockaddr of a SocketEndpoint.
struct SocketAddress {
  explicit SocketAddress(const FaultProxy::SocketEndpoint& front) {
    if (front.file.empty()) {
      in.sin_family = AF_INET;
      in.sin_port = htons(front.port);
      in.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
      size = sizeof in;
      return;
    }
    const std::string path = front.file.string();
    BOOKSTORE_CHECK(path.size() < sizeof un.sun_path, path);
    un.sun_family = AF_UNIX;
    path.copy(un.sun_path, path.size());
    size = sizeof un;
  }
  const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&in); }

  union {
    sockaddr_un un{};
    sockaddr_in in;
  };
  socklen_t size = 0;
};

Fd stream_socket(const SocketAddress& address) {
  return Fd(socket(address.get()->sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
}

std::string describe_endpoint(const FaultProxy::SocketEndpoint& front) {
  return front.file.empty() ? absl::StrCat("port ", front.port) : front.file.string();
}

void set_no_delay(int socket) {
  const int yes = 1;
  setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
}

bool is_closed_by_peer(int socket) {
  pollfd event{socket, POLLRDHUP, 0};
  return poll(&event, 1, 0) > 0;
}

bool write_all(int socket, const char* bytes, size_t size) {
  while (size > 0) {
    const ssize_t written = send(socket, bytes, size, MSG_NOSIGNAL);
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return false;
    bytes += written;
    size -= static_cast<size_t>(written);
  }
  return true;
}

}  // namespace

// A proxied connection, shared by the threads of its two directions.
struct FaultProxy::Connection {
  Connection(FaultProxy& proxy, Fd caller_in, Fd service_in, std::string from_in, std::string to_in,
             uint64_t number_in)
      : owner_proxy(proxy),
        caller(std::move(caller_in)),
        service(std::move(service_in)),
        from(std::move(from_in)),
        to(std::move(to_in)),
        number(number_in) {}
  ~Connection() {
    owner_proxy.unregister_socket(caller.get());
    owner_proxy.unregister_socket(service.get());
  }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // Makes both peers see a reset once both threads have released the connection: closing a socket
  // with a linger time of zero sends RST.
  void reset() {
    is_reset = true;
    const linger no_linger{.l_onoff = 1, .l_linger = 0};
    for (const int socket : {caller.get(), service.get()}) {
      setsockopt(socket, SOL_SOCKET, SO_LINGER, &no_linger, sizeof no_linger);
      shutdown(socket, SHUT_RD);  // wakes the reader without sending anything to the peer
    }
  }

  FaultProxy& owner_proxy;
  const Fd caller, service;
  const std::string from, to;
  const uint64_t number;
  std::atomic<bool> is_reset{false};
};

FaultProxy::FaultProxy(CallerResolver resolve_caller, Interceptor interceptor)
    : resolve_caller_(std::move(resolve_caller)),
      interceptor_(std::move(interceptor)),
      threads_("fault-proxy", kRelayThreadsMax, 0) {}

FaultProxy::~FaultProxy() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    // wakes all threads
    for (const auto& [socket, service] : sockets_) shutdown(socket, SHUT_RDWR);
  }
  changed_.notify_all();
  threads_.stop();
}

absl::Status FaultProxy::add_route(const std::string& service, const SocketEndpoint& front,
                                   const SocketEndpoint& backend) {
  const SocketAddress address(front);
  auto listener = std::make_shared<const Fd>(stream_socket(address));
  const int yes = 1;
  setsockopt(listener->get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  if (bind(listener->get(), address.get(), address.size) != 0 ||
      listen(listener->get(), SOMAXCONN) != 0) {
    return absl::UnavailableError(absl::StrCat("cannot listen for ", service, " at ",
                                               describe_endpoint(front), ": ", strerror(errno)));
  }
  const bool submitted = register_socket(listener->get(), "") && threads_.try_submit([=, this] {
    accept_loop(service, listener->get(), front, backend);
    unregister_socket(listener->get());
  });
  return submitted ? absl::OkStatus()
                   : absl::ResourceExhaustedError("no proxy thread is available for " + service);
}

void FaultProxy::accept_loop(const std::string& service, int listener, const SocketEndpoint& front,
                             const SocketEndpoint& backend) {
  for (;;) {
    const auto caller = std::make_shared<Fd>(accept4(listener, nullptr, nullptr, SOCK_CLOEXEC));
    if (caller->open()) {
      // Connecting to a frozen service can block, so it must not run in the accept loop.
      const bool submitted = threads_.try_submit(
          [=, this] { serve_connection(std::move(*caller), service, front, backend); });
      if (!submitted) caller->close();
    } else if (errno != EINTR && errno != ECONNABORTED) {
      return;  // the destructor shut the listener down
    }
  }
}

void FaultProxy::serve_connection(Fd caller, const std::string& service,
                                  const SocketEndpoint& front, const SocketEndpoint& backend) {
  sockaddr_in peer{};
  socklen_t size = sizeof peer;
  if (front.port != 0) getpeername(caller.get(), reinterpret_cast<sockaddr*>(&peer), &size);
  const SocketAddress address(backend);
  Fd backend_socket = stream_socket(address);
  // If the service is down, close the caller's connection immediately.
  if (backend_socket.get() < 0 || ::connect(backend_socket.get(), address.get(), address.size) != 0)
    return;
  set_no_delay(caller.get());
  set_no_delay(backend_socket.get());
  const std::string from = front.port == 0 ? "" : resolve_caller_(ntohs(peer.sin_port), front.port);
  // A closed socket has no owner, so its data would pass through a partition of its caller.
  if (front.port != 0 && is_closed_by_peer(caller.get())) return;
  uint64_t number = 0;
  {
    const std::lock_guard lock(mutex_);
    number = ++connections_;
  }
  const auto connection = std::make_shared<Connection>(
      *this, std::move(caller), std::move(backend_socket), from, service, number);
  if (!register_socket(connection->caller.get(), service) ||
      !register_socket(connection->service.get(), service))
    return;
  if (threads_.try_submit([=, this] { relay(*connection, /*is_response=*/true); }))
    relay(*connection, /*is_response=*/false);
}

void FaultProxy::relay(Connection& connection, bool is_response) {
  const int from = is_response ? connection.service.get() : connection.caller.get();
  const int to = is_response ? connection.caller.get() : connection.service.get();
  const ChunkInfo chunk{
      connection.number,
      is_response ? Link{connection.to, connection.from} : Link{connection.from, connection.to},
      is_response};
  std::array<char, 64 * 1024> bytes;
  for (;;) {
    const ssize_t size = read(from, bytes.data(), bytes.size());
    if (size < 0 && errno == EINTR) continue;
    if (!wait_for_link(chunk.link) || size <= 0) break;
    if (!forward(chunk, {bytes.data(), static_cast<size_t>(size)}, connection, to)) break;
  }
  if (connection.is_reset) return;
  shutdown(to, SHUT_WR);
  shutdown(from, SHUT_RD);
}

bool FaultProxy::forward(const ChunkInfo& chunk, std::string_view bytes, Connection& connection,
                         int to) {
  if (interceptor_ == nullptr) return write_all(to, bytes.data(), bytes.size());
  std::string changed(bytes);
  const bool keep_open = interceptor_(chunk, changed);
  const bool written = write_all(to, changed.data(), changed.size());
  if (!keep_open) connection.reset();
  return keep_open && written;
}

bool FaultProxy::wait_for_link(const Link& link) {
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    const base::DurationMs delay_ms = delay_of(link);
    if (delay_ms == 0 ||
        changed_.wait_for(lock, std::chrono::milliseconds(delay_ms)) == std::cv_status::timeout) {
      return true;
    }
  }
  return false;
}

base::DurationMs FaultProxy::delay_of(const Link& link) const {
  base::DurationMs longest_ms = 0;
  for (const auto& [rule, link_delay_ms] : link_delays_ms_) {
    const bool matches =
        (rule.from.empty() || rule.from == link.from) && (rule.to.empty() || rule.to == link.to);
    if (matches) longest_ms = std::max(longest_ms, link_delay_ms);
  }
  return longest_ms;
}

void FaultProxy::delay_link(const Link& link, base::DurationMs link_delay_ms) {
  {
    const std::lock_guard lock(mutex_);
    link_delays_ms_[link] = link_delay_ms;
  }
  changed_.notify_all();
}

void FaultProxy::restore_link(const Link& link) {
  {
    const std::lock_guard lock(mutex_);
    link_delays_ms_.erase(link);
  }
  changed_.notify_all();
}

void FaultProxy::close_connections(const std::string& service) {
  const std::lock_guard lock(mutex_);
  for (const auto& [socket, owner] : sockets_) {
    if (owner == service) shutdown(socket, SHUT_RDWR);
  }
}

bool FaultProxy::register_socket(int socket, const std::string& service) {
  const std::lock_guard lock(mutex_);
  if (!stopping_) sockets_[socket] = service;
  return !stopping_;
}

void FaultProxy::unregister_socket(int socket) {
  const std::lock_guard lock(mutex_);
  sockets_.erase(socket);
}

}  // namespace bookstore::platform
