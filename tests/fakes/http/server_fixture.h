#pragma once

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <condition_variable>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "base/status.h"
#include "http/client.h"
#include "http/server.h"

namespace bookstore::http {

// Upper bound on any wait in the HTTP server tests.
inline constexpr base::DurationMs kTestTimeoutMs = 10'000;

// A loopback TCP connection for sending arbitrary bytes, including malformed requests that Client
// cannot produce.
class RawConnection {
 public:
  // `source` is the loopback address to connect from.
  explicit RawConnection(int port, const char* source = nullptr)
      : fd_(socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    if (source != nullptr) {
      inet_pton(AF_INET, source, &address.sin_addr);
      EXPECT_EQ(bind(fd_, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
    }
    address.sin_port = htons(static_cast<uint16_t>(port));
    inet_pton(AF_INET, "127.0.0.1", &address.sin_addr);
    connected_ = connect(fd_, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0;
  }
  ~RawConnection() { close(fd_); }

  bool connected() const { return connected_; }
  void send(std::string_view bytes) {
    while (!bytes.empty()) {
      const ssize_t sent = ::send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
      if (sent <= 0) return;  // The server closed the connection. Its response is still readable.
      bytes.remove_prefix(static_cast<size_t>(sent));
    }
  }
  void finish_sending() { shutdown(fd_, SHUT_WR); }
  // Closes the connection with RST instead of FIN.
  void reset() {
    const linger now{1, 0};
    setsockopt(fd_, SOL_SOCKET, SO_LINGER, &now, sizeof now);
    close(fd_);
    fd_ = -1;
  }
  // Returns the bytes received until the server closes the connection or `terminator` appears.
  // Appends "<timeout>" if nothing arrives for kTestTimeoutMs.
  std::string read(std::string_view terminator = "") {
    std::string text;
    char chunk[4096];
    for (;;) {
      if (!terminator.empty() && text.find(terminator) != std::string::npos) return text;
      pollfd waiting{fd_, POLLIN, 0};
      if (poll(&waiting, 1, kTestTimeoutMs) <= 0) return text + "<timeout>";
      const ssize_t bytes_read = recv(fd_, chunk, sizeof chunk, 0);
      if (bytes_read <= 0) return text;
      text.append(chunk, static_cast<size_t>(bytes_read));
    }
  }

 private:
  int fd_;
  bool connected_ = false;
};

// Passes exchanges (requests that await a response) from a handler to the test, which responds to
// them later. Thread-safe.
class ExchangeQueue {
 public:
  void put(std::shared_ptr<Exchange> exchange) {
    const std::lock_guard lock(mutex_);
    exchanges_.push_back(std::move(exchange));
    changed_.notify_all();
  }
  // Removes and returns the oldest exchange. Returns null if none arrives within kTestTimeoutMs.
  std::shared_ptr<Exchange> take() {
    std::unique_lock lock(mutex_);
    if (!changed_.wait_for(lock, std::chrono::milliseconds(kTestTimeoutMs),
                           [this] { return !exchanges_.empty(); })) {
      return nullptr;
    }
    auto exchange = std::move(exchanges_.front());
    exchanges_.erase(exchanges_.begin());
    return exchange;
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<std::shared_ptr<Exchange>> exchanges_;
};

// Fixture for tests of Server over real sockets. Adjust config_ and router_, then call start().
class ServerTest : public ::testing::Test {
 protected:
  ServerTest() {
    router_.add("GET", "/hello", [](const std::shared_ptr<Exchange>& exchange) {
      exchange->respond(text_response(200, "hello"));
    });
    router_.add("POST", "/echo/{name}", [](const std::shared_ptr<Exchange>& exchange) {
      const std::string name = exchange->request().path_param("name");
      exchange->respond(text_response(200, name + ":" + exchange->take_body()));
    });
    router_.add("GET", "/later", [this](std::shared_ptr<Exchange> exchange) {
      pending_exchanges_.put(std::move(exchange));
    });
    router_.add("GET", "/dropped", [](const std::shared_ptr<Exchange>&) {});
    router_.add("GET", "/throws",
                [](const std::shared_ptr<Exchange>&) { throw std::runtime_error("a bug"); });
    config_.listen = "127.0.0.1:0";
  }

  void start() {
    server_ = std::make_unique<Server>(config_, router_, clock_, random_, &metrics_);
    const auto port = server_->start();
    ASSERT_TRUE(port.ok()) << base::describe(port.status());
    port_ = *port;
  }
  base::Deadline test_deadline() { return base::Deadline::after(clock_, kTestTimeoutMs); }
  Response get(const std::string& target, const std::string& method = "GET") {
    Client client("127.0.0.1", port_, clock_);
    const auto response = client.request(method, target, {}, "", test_deadline());
    EXPECT_TRUE(response.ok()) << base::describe(response.status());
    return response.ok() ? *response : Response{.status = 0};
  }
  // Sends `bytes` on a new connection and returns the result of RawConnection::read().
  std::string exchange_raw(std::string_view bytes) {
    RawConnection connection(port_);
    connection.send(bytes);
    return connection.read();
  }

  base::SystemClock clock_;
  base::SystemRandom random_;
  telemetry::Registry metrics_;
  ExchangeQueue pending_exchanges_;
  Router router_;
  Server::Config config_;
  std::unique_ptr<Server> server_;
  int port_ = 0;
};

}  // namespace bookstore::http
