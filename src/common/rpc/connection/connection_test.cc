// Tests, with real sockets and gRPC's real timers, that clients and servers recover connections.
#include <arpa/inet.h>
#include <dlfcn.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netdb.h>
#include <poll.h>
#include <sys/resource.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cstdlib>
#include <future>
#include <optional>
#include <thread>

#include "contracts/methods.h"
#include "rpc/client.h"
#include "rpc/connection/channel.h"
#include "rpc/health.h"
#include "rpc/server.h"
#include "tests/fakes/telemetry/captured_log.h"

namespace {

// The loopback port to which "peer.test" resolves.
std::atomic<int> peer_port = 0;
std::atomic<int> lookups = 0;
// gRPC's default resolver does not call getaddrinfo().
[[maybe_unused]] const int kNativeResolver = setenv("GRPC_DNS_RESOLVER", "native", 1);

}  // namespace

extern "C" [[gnu::visibility("default")]] int getaddrinfo(const char* name, const char* service,
                                                          const addrinfo* hints, addrinfo** found) {
  const auto real = reinterpret_cast<decltype(&getaddrinfo)>(dlsym(RTLD_NEXT, "getaddrinfo"));
  if (std::string_view(name) != "peer.test") return real(name, service, hints, found);
  const int port = peer_port;
  ++lookups;
  return real("127.0.0.1", std::to_string(port).c_str(), hints, found);
}

namespace bookstore::rpc {
namespace {

namespace fraud = contracts::fraud;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr base::DurationMs kRecoveryTargetMs = 10'000;

// Allows "peer.test" and the wildcard address, which are not loopback addresses.
std::shared_ptr<const Transport> plaintext_everywhere() {
  return std::make_shared<Transport>(Transport::Plaintext::kEverywhere);
}

// A TCP socket on the loopback interface.
class Socket {
 public:
  explicit Socket(int descriptor = socket(AF_INET, SOCK_STREAM, 0)) : descriptor_(descriptor) {}
  ~Socket() { close(descriptor_); }
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;

  int get() const { return descriptor_; }
  void connect_to(int port) const {
    const sockaddr_in address{
        AF_INET, htons(static_cast<uint16_t>(port)), {htonl(INADDR_LOOPBACK)}};
    EXPECT_EQ(connect(descriptor_, reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
  }
  int listen_on_free_port() const {
    sockaddr_in address{AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof address;
    EXPECT_EQ(bind(descriptor_, reinterpret_cast<sockaddr*>(&address), size), 0);
    EXPECT_EQ(listen(descriptor_, 64), 0);
    getsockname(descriptor_, reinterpret_cast<sockaddr*>(&address), &size);
    return ntohs(address.sin_port);
  }
  // Discards incoming bytes. Returns true if the other end closes the connection in time.
  bool wait_until_closed() const {
    std::array<char, 4096> bytes;
    for (pollfd entry{descriptor_, POLLIN, 0}; poll(&entry, 1, kRecoveryTargetMs) == 1;) {
      if (read(descriptor_, bytes.data(), bytes.size()) <= 0) return true;
    }
    return false;
  }

 private:
  const int descriptor_;
};

// Relays one connection until freeze(). It then behaves like a stopped process: the kernel still
// acknowledges data and completes new connections, but nothing responds.
class FreezingProxy {
 public:
  explicit FreezingProxy(int backend_port)
      : port_(listener_.listen_on_free_port()),
        thread_([this, backend_port](const std::stop_token& stop) {
          client_.emplace(accept(listener_.get(), nullptr, nullptr));
          backend_.connect_to(backend_port);
          relay(stop);
        }) {}
  ~FreezingProxy() { shutdown(listener_.get(), SHUT_RDWR); }

  int port() const { return port_; }
  void freeze() { thread_ = {}; }
  const Socket& client() const { return *client_; }  // Valid after freeze().

 private:
  void relay(const std::stop_token& stop) const {
    std::array<pollfd, 2> ends = {{{client_->get(), POLLIN, 0}, {backend_.get(), POLLIN, 0}}};
    std::array<char, 4096> bytes;
    while (!stop.stop_requested()) {
      if (poll(ends.data(), ends.size(), 20) <= 0) continue;
      const size_t from = ends[0].revents != 0 ? 0 : 1;
      const ssize_t size = read(ends[from].fd, bytes.data(), bytes.size());
      if (size <= 0) return;
      send(ends[1 - from].fd, bytes.data(), static_cast<size_t>(size), MSG_NOSIGNAL);
    }
  }

  const Socket listener_, backend_;
  std::optional<Socket> client_;
  const int port_;
  std::jthread thread_;
};

// A fraud service whose Init calls block between hang() and resume().
class Peer {
 public:
  explicit Peer(const base::Clock& clock, std::string listen = "127.0.0.1:0")
      : server_({.listen = std::move(listen), .transport = plaintext_everywhere()}, clock) {
    add(fraud::kReport, false);
    add(fraud::kInit, true);
    port_ = server_.start().value();
  }
  ~Peer() { resume(); }

  int port() const { return port_; }
  std::string address() const { return "127.0.0.1:" + std::to_string(port_); }
  void hang() { hanging_ = true; }
  void resume() {
    hanging_ = false;
    hanging_.notify_all();
  }

 private:
  template <class M>
  void add(const M& method, bool may_hang) {
    server_.handle(method, [this, may_hang](ServerCall&, const typename M::Request&) {
      if (may_hang) hanging_.wait(true);
      return absl::StatusOr<typename M::Reply>(typename M::Reply());
    });
  }

  std::atomic<bool> hanging_ = false;
  Server server_;
  int port_ = 0;
};

class ConnectionTest : public ::testing::Test {
 protected:
  base::Deadline within(base::DurationMs ms) const { return base::Deadline::after(clock_, ms); }
  absl::Status score() {
    return client_.call_and_wait(fraud::kInit, {}, {.deadline = within(2'000)}).status();
  }
  // Calls until a call succeeds, within the recovery target. The pause only limits the call rate.
  bool recovers() {
    for (const auto deadline = within(kRecoveryTargetMs); !deadline.passed(clock_);) {
      if (score().ok()) return true;
      poll(nullptr, 0, 10);
    }
    return false;
  }

  const telemetry::CapturedLog log_;
  const base::SystemClock clock_;
  base::SystemRandom random_;
  Peer old_{clock_}, new_{clock_};
  Client client_{
      {.peer = "fraud", .addresses = {"peer.test:1"}, .transport = plaintext_everywhere()},
      clock_,
      random_};
};

TEST_F(ConnectionTest, IdleConnectionToStoppedPeerIsClosedAndNextCallUsesNewAddress) {
  FreezingProxy proxy(old_.port());
  lookups = 0;
  peer_port = proxy.port();
  ASSERT_TRUE(recovers());
  proxy.freeze();
  ASSERT_TRUE(proxy.client().wait_until_closed());
  // gRPC repeats the lookup at the disconnect, and the name moves only after that.
  for (const auto deadline = within(kRecoveryTargetMs); lookups < 2 && !deadline.passed(clock_);)
    std::this_thread::yield();
  peer_port = new_.port();
  // The channel reports the disconnect later than it starts the lookup.
  for (const auto deadline = within(kRecoveryTargetMs); lookups < 3 && !deadline.passed(clock_);) {
    poll(nullptr, 0, 10);
    if (client_.available_peers() == 0) break;
  }
  // The deadline is shorter than a connection attempt to the old address.
  const CallOptions options{.deadline = within(kClientHandshakeMs - 200), .long_poll = true};
  EXPECT_EQ(client_.call_and_wait(fraud::kInit, {}, options).status(), absl::OkStatus());
}

TEST_F(ConnectionTest, CallIgnoresProxyVariables) {
  peer_port = old_.port();
  setenv("grpc_proxy", "http://127.0.0.1:1", /*overwrite=*/1);  // Takes priority over https_proxy.
  Client client(
      {.peer = "fraud", .addresses = {"peer.test:1"}, .transport = plaintext_everywhere()}, clock_,
      random_);
  const CallOptions options{.deadline = within(kRecoveryTargetMs), .long_poll = true};
  EXPECT_EQ(client.call_and_wait(fraud::kInit, {}, options).status(), absl::OkStatus());
  unsetenv("grpc_proxy");
}

TEST_F(ConnectionTest, HangingPeerIsReplacedWithoutCancellingItsCalls) {
  peer_port = old_.port();
  ASSERT_TRUE(recovers());
  old_.hang();
  std::promise<absl::Status> slow_call;
  client_.call(
      fraud::kInit, {}, {.deadline = within(30'000), .long_poll = true},
      [&](const absl::StatusOr<fraud::InitReply>& reply) { slow_call.set_value(reply.status()); });
  peer_port = new_.port();
  EXPECT_TRUE(recovers());
  old_.resume();
  EXPECT_EQ(slow_call.get_future().get(), absl::OkStatus());
}

// With gRPC's default policy, the server would close the connection at the fourth ping.
TEST_F(ConnectionTest, ServerAcceptsKeepalivePingsDuringSlowCall) {
  peer_port = old_.port();
  old_.hang();
  const auto reply = client_.call_and_wait(
      fraud::kInit, {},
      {.deadline = within(4 * kClientKeepaliveIntervalMs + 500), .long_poll = true});
  EXPECT_EQ(reply.status().code(), absl::StatusCode::kDeadlineExceeded) << reply.status();
}

TEST_F(ConnectionTest, ServerClosesConnectionWithoutHandshake) {
  const Socket silent;
  silent.connect_to(old_.port());
  EXPECT_TRUE(silent.wait_until_closed());
}

#ifdef __SANITIZE_ADDRESS__
constexpr bool kSanitizerNeedsDescriptors = true;
#else
constexpr bool kSanitizerNeedsDescriptors = false;
#endif

TEST_F(ConnectionTest, ServerAcceptsAgainAfterDescriptorExhaustion) {
  if (kSanitizerNeedsDescriptors) GTEST_SKIP() << "UBSan opens a pipe to check a vptr";
  const Socket waiting;
  rlimit original{};
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &original), 0);
  const rlimit exhausted{static_cast<rlim_t>(waiting.get()) + 1, original.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &exhausted), 0);
  waiting.connect_to(old_.port());
  const auto deadline = within(kRecoveryTargetMs);
  while (log_.lines_of("accept_failed").empty() && !deadline.passed(clock_))
    std::this_thread::yield();
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &original), 0);
  EXPECT_EQ(HealthCheck("fraud", old_.address(), clock_).check(within(5'000)), absl::OkStatus());
  EXPECT_THAT(log_.lines_of("accept_failed"), ElementsAre(HasSubstr("Too many open files")));
}

TEST_F(ConnectionTest, ServerRejectsConnectionThatWouldUseDescriptorReserve) {
  if (kSanitizerNeedsDescriptors) GTEST_SKIP() << "UBSan opens a pipe to check a vptr";
  const Socket rejected;
  rlimit original{};
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &original), 0);
  const rlimit one_free{static_cast<rlim_t>(Socket().get()) + 1, original.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &one_free), 0);
  rejected.connect_to(old_.port());
  const bool closed = rejected.wait_until_closed();
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &original), 0);
  EXPECT_TRUE(closed);
  EXPECT_THAT(log_.lines_of("accept_failed"), ElementsAre(HasSubstr("only the reserve is free")));
}

TEST_F(ConnectionTest, ServerListensOnNameAndWildcard) {
  for (const char* listen : {"localhost:0", "0.0.0.0:0"}) {
    const Peer peer(clock_, listen);
    EXPECT_EQ(HealthCheck("fraud", peer.address(), clock_).check(within(5'000)), absl::OkStatus());
  }
}

}  // namespace
}  // namespace bookstore::rpc
