// Tests that a client can connect to a server that is slow to complete the handshake.
#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <thread>

#include "contracts/methods.h"
#include "rpc/client.h"
#include "rpc/server.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::rpc {
namespace {

namespace fraud = contracts::fraud;

// TCP proxy to `backend_port` that serves one connection at a time, each after a delay of 500 ms.
class SlowProxy {
 public:
  explicit SlowProxy(int backend_port)
      : backend_port_(backend_port), listener_(socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in address = loopback(0);
    EXPECT_EQ(bind(listener_, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
    EXPECT_EQ(listen(listener_, 64), 0);
    socklen_t size = sizeof address;
    getsockname(listener_, reinterpret_cast<sockaddr*>(&address), &size);
    port_ = ntohs(address.sin_port);
    thread_ = std::thread([this] { serve(); });
  }
  ~SlowProxy() {
    shutdown(listener_, SHUT_RDWR);
    shutdown(caller_, SHUT_RDWR);  // gRPC keeps its first connection open.
    thread_.join();
    close(listener_);
  }
  int port() const { return port_; }

 private:
  static sockaddr_in loopback(int port) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(static_cast<uint16_t>(port));
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    return address;
  }

  void serve() {
    for (int caller = accept(listener_, nullptr, nullptr); caller >= 0;
         caller = accept(listener_, nullptr, nullptr)) {
      caller_ = caller;
      poll(nullptr, 0, 500);
      const int service = socket(AF_INET, SOCK_STREAM, 0);
      const sockaddr_in address = loopback(backend_port_);
      EXPECT_EQ(connect(service, reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
      while (forward(caller, service)) {
      }
      close(service);
      close(caller);
    }
  }

  // Forwards pending bytes in both directions. Returns false once either side has closed.
  static bool forward(int one, int other) {
    std::array<pollfd, 2> ends = {pollfd{one, POLLIN, 0}, pollfd{other, POLLIN, 0}};
    poll(ends.data(), ends.size(), -1);
    std::array<char, 4096> bytes;
    for (size_t i = 0; i < ends.size(); ++i) {
      if (ends[i].revents == 0) continue;
      const ssize_t size = read(ends[i].fd, bytes.data(), bytes.size());
      if (size <= 0) return false;
      send(ends[1 - i].fd, bytes.data(), static_cast<size_t>(size), MSG_NOSIGNAL);
    }
    return true;
  }

  const int backend_port_, listener_;
  int port_ = 0;
  std::atomic<int> caller_ = -1;
  std::thread thread_;
};

// A client that abandoned each attempt after 200 ms would never connect: the proxy would only ever
// serve connections that are already closed.
TEST(Connect, SucceedsWhenHandshakeOutlastsReconnectBackoff) {
  const base::SystemClock clock;
  base::SystemRandom random;
  checkers::OrderRegistry registry({.host = "fraud"}, clock);
  Server server({.listen = "127.0.0.1:0"}, clock, &registry);
  server.handle(fraud::kReport, [](ServerCall&, const fraud::ReportRequest&) {
    return absl::StatusOr<fraud::ReportReply>(fraud::ReportReply());
  });
  server.handle(fraud::kInit, [](ServerCall&, const fraud::InitRequest&) {
    return absl::StatusOr<fraud::InitReply>(fraud::InitReply());
  });
  const auto port = server.start();
  ASSERT_OK(port);
  const SlowProxy proxy(*port);
  Client client({.peer = "fraud",
                 .addresses = {"127.0.0.1:" + std::to_string(proxy.port())},
                 .reconnect_max_ms = 200},
                clock, random);
  absl::Status status = absl::UnavailableError("no call made yet");
  for (const auto deadline = base::Deadline::after(clock, 10'000);
       !status.ok() && !deadline.passed(clock);) {
    status =
        client.call_and_wait(fraud::kReport, {}, {.deadline = base::Deadline::after(clock, 2'000)})
            .status();
  }
  EXPECT_OK(status);
}

}  // namespace
}  // namespace bookstore::rpc
