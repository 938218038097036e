#include "platform/os/ports.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cstring>
#include <set>
#include <thread>

#include "platform/os/fd.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::platform {
namespace {

// A listener on a kernel-assigned port.
struct Listener {
  Listener() : fd(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    EXPECT_EQ(bind(fd.get(), reinterpret_cast<sockaddr*>(&address), size), 0);
    EXPECT_EQ(listen(fd.get(), 1), 0);
    EXPECT_EQ(getsockname(fd.get(), reinterpret_cast<sockaddr*>(&address), &size), 0);
    port = ntohs(address.sin_port);
  }
  Fd fd;
  uint16_t port = 0;
};

TEST(Ports, PortIsInUseOnlyWhileListenerExists) {
  uint16_t port = 0;
  {
    const Listener listener;
    port = listener.port;
    const absl::Status status = check_port(port);
    EXPECT_EQ(status.code(), absl::StatusCode::kAlreadyExists);
    // The listener is this process.
    EXPECT_NE(status.message().find("(process " + std::to_string(getpid()) + ")"),
              absl::string_view::npos)
        << status;
  }
  EXPECT_TRUE(port_is_free(port));
}

// A socket in transit over a Unix socket has no owning process, like the socket of a killed process
// that is still exiting.
TEST(Ports, WaitsForPortWithoutVisibleOwner) {
  const base::SystemClock clock;
  int pair[2];
  ASSERT_EQ(socketpair(AF_UNIX, SOCK_STREAM, 0, pair), 0);
  uint16_t port = 0;
  {
    const Listener listener;
    port = listener.port;
    char byte = 0;
    iovec data{&byte, 1};
    alignas(cmsghdr) char control[CMSG_SPACE(sizeof(int))] = {};
    msghdr message{};
    message.msg_iov = &data;
    message.msg_iovlen = 1;
    message.msg_control = control;
    message.msg_controllen = sizeof control;
    cmsghdr* header = CMSG_FIRSTHDR(&message);
    header->cmsg_level = SOL_SOCKET;
    header->cmsg_type = SCM_RIGHTS;
    header->cmsg_len = CMSG_LEN(sizeof(int));
    const int socket = listener.fd.get();
    memcpy(CMSG_DATA(header), &socket, sizeof socket);
    ASSERT_EQ(sendmsg(pair[0], &message, 0), 1);
  }
  EXPECT_EQ(wait_for_port(port, clock, base::Deadline::after(clock, 0)).code(),
            absl::StatusCode::kUnavailable);
  std::thread closer([&] {
    close(pair[0]);
    close(pair[1]);
  });
  EXPECT_OK(wait_for_port(port, clock, base::Deadline::after(clock, 10'000)));
  closer.join();
}

// A process that has received SIGKILL still shows as the owner until it is scheduled to exit.
TEST(Ports, WaitsForPortWithVisibleOwner) {
  const base::SystemClock clock;
  const Listener listener;
  const auto deadline = base::Deadline::after(clock, 500);
  EXPECT_EQ(wait_for_port(listener.port, clock, deadline).code(), absl::StatusCode::kAlreadyExists);
  EXPECT_TRUE(deadline.passed(clock));
}

TEST(Ports, Ipv6OnlyListenerMakesPortBusy) {
  const Fd fd(socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_in6 address{};
  address.sin6_family = AF_INET6;
  address.sin6_addr = in6addr_loopback;
  socklen_t size = sizeof address;
  if (!fd.open() || bind(fd.get(), reinterpret_cast<sockaddr*>(&address), size) != 0)
    GTEST_SKIP() << "this machine has no IPv6";
  ASSERT_EQ(listen(fd.get(), 1), 0);
  ASSERT_EQ(getsockname(fd.get(), reinterpret_cast<sockaddr*>(&address), &size), 0);
  EXPECT_FALSE(port_is_free(ntohs(address.sin6_port)));
}

TEST(Ports, OneBusyDefaultReassignsAllPortsWithDistinctMetricsPorts) {
  const Listener listener;
  base::SeededRandom random(7);
  const auto chosen = choose_ports({{"inventory", listener.port}, {"payment", 1}}, random);
  ASSERT_OK(chosen);
  std::set<int> ports;
  for (const auto& [name, port] : *chosen) {
    EXPECT_GE(port, 10'000);
    EXPECT_LT(port + kMetricsPortOffset, 32'768);
    ports.insert(port);
    ports.insert(port + kMetricsPortOffset);
  }
  EXPECT_EQ(ports.size(), 4u);
}

TEST(Ports, BusyOrTooHighMetricsPortIsReplaced) {
  const Listener busy;
  base::SystemRandom random;
  const auto http_port = static_cast<uint16_t>(busy.port - kMetricsPortOffset);
  EXPECT_NE(choose_metrics_ports(http_port, 1, random, {}).value().at(0), busy.port);
  EXPECT_GE(choose_metrics_ports(65'000, 1, random, {}).value().at(0), 10'000);
}

TEST(Ports, AddressOfAnotherMachineIsRejected) {
  EXPECT_OK(check_listen_address("0.0.0.0", 0));
  EXPECT_EQ(check_listen_address("203.0.113.77", 0).code(), absl::StatusCode::kFailedPrecondition);
}

// Equal seeds stand for platforms that start at the same time and draw the same port.
TEST(Ports, ChosenPortIsFreeForServersButIsNotChosenAgain) {
  std::set<int> chosen;
  for (int round = 0; round < 3; ++round) {
    base::SeededRandom grpc_random(11), http_random(11);
    const int grpc_port = choose_free_ports({{"payment", 0}}, grpc_random).value().at("payment");
    const int http_port = choose_consecutive_ports(2, http_random).value();
    for (const int port : {grpc_port, http_port, http_port + 1})
      chosen.insert({port, port + kMetricsPortOffset});
  }
  EXPECT_EQ(chosen.size(), 18u);
  for (const int port : chosen) EXPECT_TRUE(port_is_free(static_cast<uint16_t>(port))) << port;
}

TEST(Ports, ReservedPortIsNotChosen) {
  base::SeededRandom random(7);
  const auto first = choose_free_ports({{"inventory", 0}}, random);
  ASSERT_OK(first);
  const uint16_t port = first->at("inventory");
  for (const uint16_t reserved : {port, static_cast<uint16_t>(port + kMetricsPortOffset)}) {
    base::SeededRandom again(7);
    const auto other = choose_ports({{"inventory", port}}, again, {reserved});
    ASSERT_OK(other);
    EXPECT_NE(other->at("inventory"), port);
    EXPECT_NE(other->at("inventory"), reserved);
  }
}

}  // namespace
}  // namespace bookstore::platform
