#include "platform/fault_injection/fault_proxy.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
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

constexpr size_t kDirectionsMax = 2'000;  // a platform with eight orchestrators uses about 400
constexpr int kBacklog = 128;

// The sockaddr of a SocketEndpoint.
struct SocketAddress {
  explicit SocketAddress(const PlayNetwork::Place& place) {
    if (place.file.empty()) {
      in.sin_family = AF_INET;
      in.sin_port = htons(place.port);
      in.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
      size = sizeof in;
      return;
    }
    const std::string path = place.file.string();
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

std::string words_of(const PlayNetwork::Place& place) {
  return place.file.empty() ? absl::StrCat("port ", place.port) : place.file.string();
}

void send_at_once(int socket) {
  const int yes = 1;
  setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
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
struct PlayNetwork::Line {
  Line(PlayNetwork& of, Fd caller_in, Fd service_in, std::string from_in, std::string to_in,
       uint64_t number_in)
      : network(of),
        caller(std::move(caller_in)),
        service(std::move(service_in)),
        from(std::move(from_in)),
        to(std::move(to_in)),
        number(number_in) {}
  ~Line() {
    network.leave(caller.get());
    network.leave(service.get());
  }
  Line(const Line&) = delete;
  Line& operator=(const Line&) = delete;

  // Makes both peers see a reset once both threads have released the connection: closing a socket
  // with a linger time of zero sends RST.
  void reset() {
    is_reset = true;
    const linger at_once{.l_onoff = 1, .l_linger = 0};
    for (const int socket : {caller.get(), service.get()}) {
      setsockopt(socket, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
      shutdown(socket, SHUT_RD);  // wakes the reader without sending anything to the peer
    }
  }

  PlayNetwork& network;
  const Fd caller, service;
  const std::string from, to;
  const uint64_t number;
  std::atomic<bool> is_reset{false};
};

PlayNetwork::PlayNetwork(CallerOf caller_of, Meddler meddler)
    : caller_of_(std::move(caller_of)),
      meddler_(std::move(meddler)),
      threads_("fault-proxy", kDirectionsMax, 0) {}

PlayNetwork::~PlayNetwork() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    // wakes all threads
    for (const auto& [socket, service] : sockets_) shutdown(socket, SHUT_RDWR);
  }
  changed_.notify_all();
  threads_.stop();
}

absl::Status PlayNetwork::stand_before(const std::string& service, const Place& place,
                                       const Place& behind) {
  const SocketAddress address(place);
  auto listener = std::make_shared<const Fd>(stream_socket(address));
  const int yes = 1;
  setsockopt(listener->get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  if (bind(listener->get(), address.get(), address.size) != 0 ||
      listen(listener->get(), kBacklog) != 0) {
    return absl::UnavailableError(absl::StrCat("cannot listen for ", service, " at ",
                                               words_of(place), ": ", strerror(errno)));
  }
  const bool taken = enter(listener->get(), "") && threads_.try_submit([=, this] {
    accept_all(service, listener->get(), place, behind);
    leave(listener->get());
  });
  return taken ? absl::OkStatus() : absl::ResourceExhaustedError("no proxy thread is available for " + service);
}

void PlayNetwork::accept_all(const std::string& service, int listener, const Place& place,
                             const Place& behind) {
  for (;;) {
    const auto caller = std::make_shared<Fd>(accept4(listener, nullptr, nullptr, SOCK_CLOEXEC));
    if (caller->open()) {
      // Resolving the caller is slow on a busy host, so it must not block the accept loop.
      const bool taken =
          threads_.try_submit([=, this] { connect(std::move(*caller), service, place, behind); });
      if (!taken) caller->close();
    } else if (errno != EINTR && errno != ECONNABORTED) {
      return;  // the destructor shut the listener down
    }
  }
}

void PlayNetwork::connect(Fd caller, const std::string& service, const Place& place,
                          const Place& behind) {
  sockaddr_in peer{};
  socklen_t size = sizeof peer;
  if (place.port != 0) getpeername(caller.get(), reinterpret_cast<sockaddr*>(&peer), &size);
  const SocketAddress address(behind);
  Fd behind_it = stream_socket(address);
  // If the service is down, close the caller's connection immediately.
  if (::connect(behind_it.get(), address.get(), address.size) != 0) return;
  send_at_once(caller.get());
  send_at_once(behind_it.get());
  const std::string from = place.port == 0 ? "" : caller_of_(ntohs(peer.sin_port), place.port);
  uint64_t number = 0;
  {
    const std::lock_guard lock(mutex_);
    number = ++connections_;
  }
  const auto line =
      std::make_shared<Line>(*this, std::move(caller), std::move(behind_it), from, service, number);
  if (!enter(line->caller.get(), service) || !enter(line->service.get(), service)) return;
  if (threads_.try_submit([=, this] { carry(*line, /*is_response=*/true); }))
    carry(*line, /*is_response=*/false);
}

void PlayNetwork::carry(Line& line, bool answer) {
  const int from = answer ? line.service.get() : line.caller.get();
  const int to = answer ? line.caller.get() : line.service.get();
  const Passage passage{line.number, answer ? Way{line.to, line.from} : Way{line.from, line.to},
                        answer};
  std::array<char, 64 * 1024> bytes;
  for (;;) {
    const ssize_t size = read(from, bytes.data(), bytes.size());
    if (size < 0 && errno == EINTR) continue;
    if (!wait_for_passage(passage.way) || size <= 0) break;
    if (!pass_on(passage, {bytes.data(), static_cast<size_t>(size)}, line, to)) break;
  }
  if (line.is_reset) return;
  shutdown(to, SHUT_WR);
  shutdown(from, SHUT_RD);
}

bool PlayNetwork::pass_on(const Passage& passage, std::string_view bytes, Line& line, int to) {
  if (meddler_ == nullptr) return write_all(to, bytes.data(), bytes.size());
  std::string changed(bytes);
  const bool goes_on = meddler_(passage, changed);
  const bool written = write_all(to, changed.data(), changed.size());
  if (!goes_on) line.reset();
  return goes_on && written;
}

bool PlayNetwork::wait_for_passage(const Way& way) {
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    const base::DurationMs delay_ms = delay_of(way);
    if (delay_ms == 0 ||
        changed_.wait_for(lock, std::chrono::milliseconds(delay_ms)) == std::cv_status::timeout) {
      return true;
    }
  }
  return false;
}

base::DurationMs PlayNetwork::delay_of(const Way& way) const {
  base::DurationMs longest_ms = 0;
  for (const auto& [held, by_ms] : held_up_) {
    const bool this_way =
        (held.from.empty() || held.from == way.from) && (held.to.empty() || held.to == way.to);
    if (this_way) longest_ms = std::max(longest_ms, by_ms);
  }
  return longest_ms;
}

void PlayNetwork::hold_up(const Way& way, base::DurationMs by_ms) {
  {
    const std::lock_guard lock(mutex_);
    held_up_[way] = by_ms;
  }
  changed_.notify_all();
}

void PlayNetwork::let_through(const Way& way) {
  {
    const std::lock_guard lock(mutex_);
    held_up_.erase(way);
  }
  changed_.notify_all();
}

void PlayNetwork::hang_up(const std::string& service) {
  const std::lock_guard lock(mutex_);
  for (const auto& [socket, its] : sockets_) {
    if (its == service) shutdown(socket, SHUT_RDWR);
  }
}

bool PlayNetwork::enter(int socket, const std::string& service) {
  const std::lock_guard lock(mutex_);
  if (!stopping_) sockets_[socket] = service;
  return !stopping_;
}

void PlayNetwork::leave(int socket) {
  const std::lock_guard lock(mutex_);
  sockets_.erase(socket);
}

}  // namespace bookstore::platform
