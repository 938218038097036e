#include "platform/fault_injection/fault_injector.h"

#include <arpa/inet.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <thread>

#include "base/clock.h"
#include "platform/os/connection_owners.h"
#include "platform/os/ports.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::platform {
namespace {

// Echoes all received bytes. Its callers must disconnect before it is destroyed.
class EchoServer {
 public:
  explicit EchoServer(uint16_t port) : listener_(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    const int yes = 1;
    setsockopt(listener_.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    const sockaddr_in address = loopback_at(port);
    EXPECT_EQ(bind(listener_.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address),
              0);
    EXPECT_EQ(listen(listener_.get(), SOMAXCONN), 0);
    thread_ = std::thread([this] { serve(); });
  }
  ~EchoServer() {
    shutdown(listener_.get(), SHUT_RDWR);
    thread_.join();
  }

  static sockaddr_in loopback_at(uint16_t port) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    return address;
  }

 private:
  void serve() {
    std::vector<std::jthread> connections;
    for (;;) {
      Fd accepted(accept(listener_.get(), nullptr, nullptr));
      if (!accepted.open()) return;
      connections.emplace_back([caller = std::move(accepted)] {
        char byte = 0;
        while (read(caller.get(), &byte, 1) == 1 && write(caller.get(), &byte, 1) == 1) {
        }
      });
    }
  }

  Fd listener_;
  std::thread thread_;
};

Fd connect_to(uint16_t port) {
  Fd caller(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const sockaddr_in address = EchoServer::loopback_at(port);
  EXPECT_EQ(connect(caller.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
  return caller;
}

// Returns the next byte received within `wait_ms`, or 0 if none arrives.
char read_byte(const Fd& caller, int wait_ms) {
  const timeval wait{wait_ms / 1000, (wait_ms % 1000) * 1000L};
  setsockopt(caller.get(), SOL_SOCKET, SO_RCVTIMEO, &wait, sizeof wait);
  char byte = 0;
  return read(caller.get(), &byte, 1) == 1 ? byte : '\0';
}

class FaultProxyTest : public testing::Test {
 protected:
  FaultProxyTest() {
    base::SystemRandom random;
    const auto ports = *choose_free_ports({{"front", 0}, {"behind", 0}}, random);
    front_ = ports.at("front");
    echo_ = std::make_unique<EchoServer>(ports.at("behind"));
    EXPECT_OK(proxy_.add_route("inventory", front_, ports.at("behind")));
  }
  Fd connect_to_proxy() const { return connect_to(front_); }

  std::atomic<int> refreshes_ = 0;
  ConnectionOwners owners_{[this] {
    ++refreshes_;
    return std::vector<ConnectionOwners::Process>{{getpid(), "executor"}};
  }};
  std::mutex lookup_gate_;  // a test holds it to delay the lookups
  uint16_t front_ = 0;
  std::unique_ptr<EchoServer> echo_;
  FaultProxy proxy_{[this](uint16_t from, uint16_t to) {
    { const std::lock_guard wait(lookup_gate_); }
    return owners_.find(from, to);
  }};
};

TEST_F(FaultProxyTest, RelaysRequestAndResponse) {
  const Fd caller = connect_to_proxy();
  ASSERT_EQ(write(caller.get(), "a", 1), 1);
  EXPECT_EQ(read_byte(caller, 10'000), 'a');
}

TEST_F(FaultProxyTest, BlockedDataArrivesAfterLinkIsRestored) {
  const Fd caller = connect_to_proxy();
  const std::vector<FaultProxy::Link> links = {
      {"", "inventory"}, {"executor", ""}, {"inventory", "executor"}};
  for (const FaultProxy::Link& link : links) {
    proxy_.delay_link(link);
    ASSERT_EQ(write(caller.get(), "b", 1), 1);
    EXPECT_EQ(read_byte(caller, 100), '\0') << link.from << " to " << link.to;
    proxy_.restore_link(link);
    EXPECT_EQ(read_byte(caller, 10'000), 'b') << link.from << " to " << link.to;
  }
  proxy_.delay_link({"payment", "inventory"});
  proxy_.delay_link({"executor", "payment"});
  ASSERT_EQ(write(caller.get(), "c", 1), 1);
  EXPECT_EQ(read_byte(caller, 10'000), 'c') << "other links are unaffected";
}

TEST_F(FaultProxyTest, DelayedLinkDeliversLate) {
  const Fd caller = connect_to_proxy();
  proxy_.delay_link({"inventory", "executor"}, 200);
  ASSERT_EQ(write(caller.get(), "d", 1), 1);
  EXPECT_EQ(read_byte(caller, 50), '\0');
  EXPECT_EQ(read_byte(caller, 10'000), 'd');
}

TEST_F(FaultProxyTest, HundredSimultaneousReconnectionsShareOneRefresh) {
  std::vector<Fd> callers(100);
  for (int round = 1; round <= 3; ++round) {
    proxy_.close_connections("inventory");
    {
      const std::lock_guard simultaneous(lookup_gate_);
      for (Fd& caller : callers) caller = connect_to_proxy();
    }
    for (const Fd& caller : callers) ASSERT_EQ(write(caller.get(), "a", 1), 1);
    for (const Fd& caller : callers) ASSERT_EQ(read_byte(caller, 10'000), 'a');
    EXPECT_EQ(refreshes_, round);
  }
  proxy_.delay_link({"executor", ""});
  for (const Fd& caller : callers) ASSERT_EQ(write(caller.get(), "b", 1), 1);
  for (const Fd& caller : callers) EXPECT_EQ(read_byte(caller, 1), '\0') << "not identified";
}

TEST_F(FaultProxyTest, ConnectionThatIsClosedBeforeItsLookupIsNotRelayed) {
  std::unique_lock delayed(lookup_gate_);
  const Fd caller = connect_to_proxy();
  ASSERT_EQ(write(caller.get(), "a", 1), 1);
  shutdown(caller.get(), SHUT_WR);
  delayed.unlock();
  EXPECT_EQ(read_byte(caller, 10'000), '\0');
}

TEST_F(FaultProxyTest, IdentifiesIpv6SocketWithMappedAddressUntilItIsClosed) {
  Fd caller(socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!caller.open()) GTEST_SKIP() << "requires IPv6";
  sockaddr_in6 address{};
  address.sin6_family = AF_INET6;
  address.sin6_port = htons(front_);
  inet_pton(AF_INET6, "::ffff:127.0.0.1", &address.sin6_addr);
  socklen_t size = sizeof address;
  ASSERT_EQ(connect(caller.get(), reinterpret_cast<sockaddr*>(&address), size), 0);
  getsockname(caller.get(), reinterpret_cast<sockaddr*>(&address), &size);
  EXPECT_EQ(owners_.find(ntohs(address.sin6_port), front_), "executor");
  caller.close();
  EXPECT_EQ(owners_.find(ntohs(address.sin6_port), front_), "");
  EXPECT_EQ(refreshes_, 1);
}

// Returns the errno of the next read, or 0 if it succeeds or reaches end of file.
int read_errno(const Fd& caller) {
  char byte = 0;
  return read(caller.get(), &byte, 1) < 0 ? errno : 0;
}

TEST(FaultProxyRoutes, InterceptorModifiesDataAndResetsConnection) {
  base::SystemRandom random;
  const auto ports = *choose_free_ports({{"front", 0}, {"behind", 0}}, random);
  const EchoServer echo(ports.at("behind"));
  FaultProxy proxy([](uint16_t, uint16_t) { return std::string("executor"); },
                   [](const FaultProxy::ChunkInfo& chunk, std::string& bytes) {
                     if (!chunk.is_response) return true;
                     EXPECT_EQ(chunk.link, (FaultProxy::Link{"payment", "executor"}));
                     ++bytes[0];
                     return bytes != "y";
                   });
  ASSERT_OK(proxy.add_route("payment", ports.at("front"), ports.at("behind")));
  const Fd caller = connect_to(ports.at("front"));
  ASSERT_EQ(write(caller.get(), "a", 1), 1);
  EXPECT_EQ(read_byte(caller, 10'000), 'b');
  ASSERT_EQ(write(caller.get(), "x", 1), 1);
  EXPECT_EQ(read_byte(caller, 10'000), 'y');
  EXPECT_EQ(read_errno(caller), ECONNRESET);
}

TEST_F(FaultProxyTest, CloseConnectionsAffectsOneServiceAndAllowsReconnect) {
  const Fd first = connect_to_proxy();
  ASSERT_EQ(write(first.get(), "a", 1), 1);
  EXPECT_EQ(read_byte(first, 10'000), 'a');
  proxy_.close_connections("payment");
  ASSERT_EQ(write(first.get(), "b", 1), 1);
  EXPECT_EQ(read_byte(first, 10'000), 'b');
  proxy_.close_connections("inventory");
  EXPECT_EQ(read_errno(first), 0) << "expected end of file";
  const Fd second = connect_to_proxy();
  ASSERT_EQ(write(second.get(), "c", 1), 1);
  EXPECT_EQ(read_byte(second, 10'000), 'c');
}

// PostgreSQL is reached through a Unix socket.
TEST(FaultProxyRoutes, RelaysThroughUnixSockets) {
  const std::filesystem::path folder =
      std::filesystem::temp_directory_path() / ("fault_proxy_test." + std::to_string(getpid()));
  std::filesystem::create_directories(folder);
  base::SystemRandom random;
  const auto ports = *choose_free_ports({{"front", 0}, {"behind", 0}}, random);
  const EchoServer echo(ports.at("behind"));
  FaultProxy proxy([](uint16_t, uint16_t) { return std::string(); });
  ASSERT_OK(proxy.add_route("postgres", folder / "inner", ports.at("behind")));
  ASSERT_OK(proxy.add_route("postgres", ports.at("front"), folder / "inner"));
  const Fd caller = connect_to(ports.at("front"));
  ASSERT_EQ(write(caller.get(), "a", 1), 1);
  EXPECT_EQ(read_byte(caller, 10'000), 'a');
  std::filesystem::remove_all(folder);
}

class FaultInjectorTest : public testing::Test {
 protected:
  FaultInjectorTest()
      : folder_(std::filesystem::temp_directory_path() /
                ("fault_injector_test." + std::to_string(getpid()))) {
    std::filesystem::create_directories(folder_);
    for (const char* name : {"payment", "postgres"}) {
      supervisor_.start({.name = name, .child = {.argv = {"/usr/bin/tail", "-f", "/dev/null"}}});
      EXPECT_TRUE(supervisor_.wait(name, is_running, test_deadline()));
    }
  }
  ~FaultInjectorTest() override { std::filesystem::remove_all(folder_); }

  static bool is_running(const ServiceView& view) { return view.state == ServiceState::kRunning; }
  base::Deadline test_deadline() const { return base::Deadline::after(clock_, 20'000); }
  // Returns the state field of /proc/PID/stat: T is stopped, S is sleeping.
  char state_of(const std::string& process) const {
    std::ifstream file("/proc/" + std::to_string(supervisor_.service(process).pid) + "/stat");
    std::string number, name;
    char state = 0;
    file >> number >> name >> state;
    return state;
  }
  bool wait_for_state(const std::string& process, char state) const {
    const base::Deadline deadline = test_deadline();
    while (state_of(process) != state && !deadline.passed(clock_)) std::this_thread::yield();
    return state_of(process) == state;
  }

  const std::filesystem::path folder_;
  const base::SystemClock clock_;
  base::SeededRandom random_{1};
  LogCollector logs_{folder_};
  Supervisor supervisor_{logs_, clock_, random_};
  FaultProxy proxy_{[](uint16_t, uint16_t) { return std::string(); }};
};

TEST_F(FaultInjectorTest, FrozenProcessResumesOnHealAndOnDestruction) {
  {
    FaultInjector injector(supervisor_, proxy_, clock_);
    ASSERT_OK(injector.inject("payment", Fault::kFreeze));
    EXPECT_TRUE(wait_for_state("payment", 'T'));
    EXPECT_EQ(injector.processes()[0].fault, Fault::kFreeze);
    EXPECT_GT(injector.processes()[0].remaining_ms, 0);
    EXPECT_TRUE(absl::IsFailedPrecondition(injector.inject("payment", Fault::kSlow)));
    injector.heal("payment");
    EXPECT_TRUE(wait_for_state("payment", 'S'));
    EXPECT_EQ(injector.processes()[0].fault, std::nullopt);
    ASSERT_OK(injector.inject("payment", Fault::kFreeze));
  }
  EXPECT_TRUE(wait_for_state("payment", 'S'));
}

TEST_F(FaultInjectorTest, SlowProcessIsPausedRepeatedly) {
  FaultInjector injector(supervisor_, proxy_, clock_);
  ASSERT_OK(injector.inject("postgres", Fault::kSlow));
  for (int times = 0; times < 2; ++times) {
    EXPECT_TRUE(wait_for_state("postgres", 'T'));
    EXPECT_TRUE(wait_for_state("postgres", 'S'));
  }
}

TEST_F(FaultInjectorTest, KilledProcessIsRestarted) {
  FaultInjector injector(supervisor_, proxy_, clock_);
  const pid_t first = supervisor_.service("payment").pid;
  ASSERT_OK(injector.inject("payment", Fault::kKill));
  EXPECT_TRUE(supervisor_.wait(
      "payment", [&](const ServiceView& view) { return is_running(view) && view.pid != first; },
      test_deadline()));
}

TEST_F(FaultInjectorTest, PartitionBlocksOnlyListedPeers) {
  base::SystemRandom random;
  const auto ports = *choose_free_ports({{"front", 0}, {"behind", 0}}, random);
  const EchoServer echo(ports.at("behind"));
  FaultProxy proxy([](uint16_t, uint16_t) { return std::string("executor"); });
  ASSERT_OK(proxy.add_route("payment", ports.at("front"), ports.at("behind")));
  FaultInjector injector(supervisor_, proxy, clock_);
  const Fd caller = connect_to(ports.at("front"));
  for (const Partition& partition :
       {Partition{.peers = {"executor"}}, Partition{.peers = {"executor"}, .allow_inbound = true},
        Partition{.peers = {"executor"}, .allow_outbound = true}, Partition{}}) {
    ASSERT_OK(injector.inject("payment", Fault::kCutOff, partition));
    ASSERT_EQ(write(caller.get(), "e", 1), 1);
    EXPECT_EQ(read_byte(caller, 100), '\0');
    injector.heal("payment");
    EXPECT_EQ(read_byte(caller, 10'000), 'e');
  }
  ASSERT_OK(injector.inject("payment", Fault::kCutOff, {.peers = {"inventory"}}));
  ASSERT_EQ(write(caller.get(), "f", 1), 1);
  EXPECT_EQ(read_byte(caller, 10'000), 'f');
}

TEST_F(FaultInjectorTest, RejectsUnknownProcessAndUnsupportedFault) {
  FaultInjector injector(supervisor_, proxy_, clock_);
  EXPECT_TRUE(absl::IsNotFound(injector.inject("unknown", Fault::kKill)));
  EXPECT_TRUE(absl::IsFailedPrecondition(injector.inject("postgres", Fault::kCutOff)));
}

}  // namespace
}  // namespace bookstore::platform
