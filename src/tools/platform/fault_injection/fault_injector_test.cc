#include "platform/fault_injection/fault_injector.h"

#include <arpa/inet.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <thread>

#include "base/clock.h"
#include "platform/os/ports.h"
#include "platform/os/procfs.h"

namespace bookstore::platform {
namespace {

// Echoes all received bytes. Serves one connection at a time.
class EchoServer {
 public:
  explicit EchoServer(uint16_t port) : listener_(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    const int yes = 1;
    setsockopt(listener_.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    const sockaddr_in address = loopback_at(port);
    EXPECT_EQ(bind(listener_.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address),
              0);
    EXPECT_EQ(listen(listener_.get(), 8), 0);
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
    for (;;) {
      const Fd caller(accept(listener_.get(), nullptr, nullptr));
      if (!caller.open()) return;
      char byte = 0;
      while (read(caller.get(), &byte, 1) == 1 && write(caller.get(), &byte, 1) == 1) {
      }
    }
  }

  Fd listener_;
  std::thread thread_;
};

Fd call_at(uint16_t port) {
  Fd caller(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const sockaddr_in address = EchoServer::loopback_at(port);
  EXPECT_EQ(connect(caller.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
  return caller;
}

// Returns the next byte received within `wait_ms`, or 0 if none arrives.
char heard(const Fd& caller, int wait_ms) {
  const timeval wait{wait_ms / 1000, (wait_ms % 1000) * 1000};
  setsockopt(caller.get(), SOL_SOCKET, SO_RCVTIMEO, &wait, sizeof wait);
  char byte = 0;
  return read(caller.get(), &byte, 1) == 1 ? byte : '\0';
}

class PlayNetworkTest : public testing::Test {
 protected:
  PlayNetworkTest() {
    base::SystemRandom random;
    const auto ports = *choose_free_ports({{"front", 0}, {"behind", 0}}, random);
    front_ = ports.at("front");
    echo_ = std::make_unique<EchoServer>(ports.at("behind"));
    EXPECT_TRUE(network_.stand_before("inventory", front_, ports.at("behind")).ok());
  }
  Fd call() const { return call_at(front_); }

  std::string caller_ = "executor";
  uint16_t front_ = 0;
  std::unique_ptr<EchoServer> echo_;
  PlayNetwork network_{[this](uint16_t from, uint16_t to) {
    EXPECT_EQ(who_connects(from, to, {getpid()}), getpid());
    return caller_;
  }};
};

TEST_F(PlayNetworkTest, RelaysRequestAndResponse) {
  const Fd caller = call();
  ASSERT_EQ(write(caller.get(), "a", 1), 1);
  EXPECT_EQ(heard(caller, 10'000), 'a');
}

TEST_F(PlayNetworkTest, BlockedDataArrivesAfterLinkIsRestored) {
  const Fd caller = call();
  const std::vector<PlayNetwork::Way> ways = {
      {"", "inventory"}, {"executor", ""}, {"inventory", "executor"}};
  for (const PlayNetwork::Way& way : ways) {
    network_.hold_up(way);
    ASSERT_EQ(write(caller.get(), "b", 1), 1);
    EXPECT_EQ(heard(caller, 100), '\0') << way.from << " to " << way.to;
    network_.let_through(way);
    EXPECT_EQ(heard(caller, 10'000), 'b') << way.from << " to " << way.to;
  }
  network_.hold_up({"payment", "inventory"});
  network_.hold_up({"executor", "payment"});
  ASSERT_EQ(write(caller.get(), "c", 1), 1);
  EXPECT_EQ(heard(caller, 10'000), 'c') << "other links are unaffected";
}

TEST_F(PlayNetworkTest, DelayedLinkDeliversLate) {
  const Fd caller = call();
  network_.hold_up({"inventory", "executor"}, 200);
  ASSERT_EQ(write(caller.get(), "d", 1), 1);
  EXPECT_EQ(heard(caller, 50), '\0');
  EXPECT_EQ(heard(caller, 10'000), 'd');
}

// Returns the errno of the next read, or 0 if it succeeds or reaches end of file.
int error_of(const Fd& caller) {
  char byte = 0;
  return read(caller.get(), &byte, 1) < 0 ? errno : 0;
}

TEST(FaultProxyRoutes, InterceptorModifiesDataAndResetsConnection) {
  base::SystemRandom random;
  const auto ports = *choose_free_ports({{"front", 0}, {"behind", 0}}, random);
  const EchoServer echo(ports.at("behind"));
  PlayNetwork network([](uint16_t, uint16_t) { return std::string("executor"); },
                      [](const PlayNetwork::Passage& passage, std::string& bytes) {
                        if (!passage.answer) return true;
                        EXPECT_EQ(passage.way, (PlayNetwork::Way{"payment", "executor"}));
                        ++bytes[0];
                        return bytes != "y";
                      });
  ASSERT_TRUE(network.stand_before("payment", ports.at("front"), ports.at("behind")).ok());
  const Fd caller = call_at(ports.at("front"));
  ASSERT_EQ(write(caller.get(), "a", 1), 1);
  EXPECT_EQ(heard(caller, 10'000), 'b');
  ASSERT_EQ(write(caller.get(), "x", 1), 1);
  EXPECT_EQ(heard(caller, 10'000), 'y');
  EXPECT_EQ(error_of(caller), ECONNRESET);
}

TEST_F(PlayNetworkTest, CloseConnectionsAffectsOneServiceAndAllowsReconnect) {
  const Fd first = call();
  ASSERT_EQ(write(first.get(), "a", 1), 1);
  EXPECT_EQ(heard(first, 10'000), 'a');
  network_.hang_up("payment");
  ASSERT_EQ(write(first.get(), "b", 1), 1);
  EXPECT_EQ(heard(first, 10'000), 'b');
  network_.hang_up("inventory");
  EXPECT_EQ(error_of(first), 0) << "expected end of file";
  const Fd second = call();
  ASSERT_EQ(write(second.get(), "c", 1), 1);
  EXPECT_EQ(heard(second, 10'000), 'c');
}

// PostgreSQL is reached through a Unix socket.
TEST(FaultProxyRoutes, RelaysThroughUnixSockets) {
  const std::filesystem::path folder =
      std::filesystem::temp_directory_path() / ("fault_proxy_test." + std::to_string(getpid()));
  std::filesystem::create_directories(folder);
  base::SystemRandom random;
  const auto ports = *choose_free_ports({{"front", 0}, {"behind", 0}}, random);
  const EchoServer echo(ports.at("behind"));
  PlayNetwork network([](uint16_t, uint16_t) { return std::string(); });
  ASSERT_TRUE(network.stand_before("postgres", folder / "inner", ports.at("behind")).ok());
  ASSERT_TRUE(network.stand_before("postgres", ports.at("front"), folder / "inner").ok());
  const Fd caller = call_at(ports.at("front"));
  ASSERT_EQ(write(caller.get(), "a", 1), 1);
  EXPECT_EQ(heard(caller, 10'000), 'a');
  std::filesystem::remove_all(folder);
}

class PlaygroundTest : public testing::Test {
 protected:
  PlaygroundTest()
      : folder_(std::filesystem::temp_directory_path() /
                ("fault_injector_test." + std::to_string(getpid()))) {
    std::filesystem::create_directories(folder_);
    for (const char* name : {"payment", "postgres"}) {
      supervisor_.start({.name = name, .child = {.argv = {"/usr/bin/tail", "-f", "/dev/null"}}});
      EXPECT_TRUE(supervisor_.wait(name, runs, soon()));
    }
  }
  ~PlaygroundTest() override { std::filesystem::remove_all(folder_); }

  static bool runs(const ServiceView& view) { return view.state == ServiceState::kRunning; }
  base::Deadline soon() const { return base::Deadline::after(clock_, 20'000); }
  // Returns the state field of /proc/PID/stat: T is stopped, S is sleeping.
  char state_of(const std::string& process) const {
    std::ifstream file("/proc/" + std::to_string(supervisor_.service(process).pid) + "/stat");
    std::string number, name;
    char state = 0;
    file >> number >> name >> state;
    return state;
  }
  bool becomes(const std::string& process, char state) const {
    const base::Deadline deadline = soon();
    while (state_of(process) != state && !deadline.passed(clock_)) std::this_thread::yield();
    return state_of(process) == state;
  }

  const std::filesystem::path folder_;
  const base::SystemClock clock_;
  base::SeededRandom random_{1};
  LogBook logs_{folder_};
  Supervisor supervisor_{logs_, clock_, random_};
  PlayNetwork network_{[](uint16_t, uint16_t) { return std::string(); }};
};

TEST_F(PlaygroundTest, FrozenProcessResumesOnHealAndOnDestruction) {
  {
    Playground playground(supervisor_, network_, clock_);
    ASSERT_TRUE(playground.do_to("payment", Fault::kFreeze).ok());
    EXPECT_TRUE(becomes("payment", 'T'));
    EXPECT_EQ(playground.processes()[0].fault, Fault::kFreeze);
    EXPECT_GT(playground.processes()[0].left_ms, 0);
    EXPECT_TRUE(absl::IsFailedPrecondition(playground.do_to("payment", Fault::kSlow)));
    playground.mend("payment");
    EXPECT_TRUE(becomes("payment", 'S'));
    EXPECT_EQ(playground.processes()[0].fault, std::nullopt);
    ASSERT_TRUE(playground.do_to("payment", Fault::kFreeze).ok());
  }
  EXPECT_TRUE(becomes("payment", 'S'));
}

TEST_F(PlaygroundTest, SlowProcessIsPausedRepeatedly) {
  Playground playground(supervisor_, network_, clock_);
  ASSERT_TRUE(playground.do_to("postgres", Fault::kSlow).ok());
  for (int times = 0; times < 2; ++times) {
    EXPECT_TRUE(becomes("postgres", 'T'));
    EXPECT_TRUE(becomes("postgres", 'S'));
  }
}

TEST_F(PlaygroundTest, KilledProcessIsRestarted) {
  Playground playground(supervisor_, network_, clock_);
  const pid_t first = supervisor_.service("payment").pid;
  ASSERT_TRUE(playground.do_to("payment", Fault::kKill).ok());
  EXPECT_TRUE(supervisor_.wait(
      "payment", [&](const ServiceView& view) { return runs(view) && view.pid != first; }, soon()));
}

TEST_F(PlaygroundTest, PartitionBlocksOnlyListedPeers) {
  base::SystemRandom random;
  const auto ports = *choose_free_ports({{"front", 0}, {"behind", 0}}, random);
  const EchoServer echo(ports.at("behind"));
  PlayNetwork network([](uint16_t, uint16_t) { return std::string("executor"); });
  ASSERT_TRUE(network.stand_before("payment", ports.at("front"), ports.at("behind")).ok());
  Playground playground(supervisor_, network, clock_);
  const Fd caller = call_at(ports.at("front"));
  for (const Cut& cut : {Cut{.others = {"executor"}}, Cut{.others = {"executor"}, .hears = true},
                         Cut{.others = {"executor"}, .speaks = true}, Cut{}}) {
    ASSERT_TRUE(playground.do_to("payment", Fault::kCutOff, cut).ok());
    ASSERT_EQ(write(caller.get(), "e", 1), 1);
    EXPECT_EQ(heard(caller, 100), '\0');
    playground.mend("payment");
    EXPECT_EQ(heard(caller, 10'000), 'e');
  }
  ASSERT_TRUE(playground.do_to("payment", Fault::kCutOff, {.others = {"inventory"}}).ok());
  ASSERT_EQ(write(caller.get(), "f", 1), 1);
  EXPECT_EQ(heard(caller, 10'000), 'f');
}

TEST_F(PlaygroundTest, RejectsUnknownProcessAndUnsupportedFault) {
  Playground playground(supervisor_, network_, clock_);
  EXPECT_TRUE(absl::IsNotFound(playground.do_to("unknown", Fault::kKill)));
  EXPECT_TRUE(absl::IsFailedPrecondition(playground.do_to("postgres", Fault::kCutOff)));
}

}  // namespace
}  // namespace bookstore::platform
