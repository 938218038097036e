#include "http/user_agent.h"

#include <arpa/inet.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdlib>
#include <thread>
#include <vector>

namespace bookstore::http {
namespace {

using Failure = Transfer::Failure;

constexpr base::DurationMs kTransferTimeoutMs = 10'000;
constexpr char kEmptyResponse[] = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";

// Responds to requests without a body with the given bytes, in order. An empty response closes the
// connection, and requests after the last response get none.
class ScriptedServer {
 public:
  explicit ScriptedServer(std::vector<std::string> responses) : responses_(std::move(responses)) {
    sockaddr_in address{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof address;
    EXPECT_EQ(bind(listener_, reinterpret_cast<sockaddr*>(&address), size), 0);
    EXPECT_EQ(listen(listener_, 8), 0);
    getsockname(listener_, reinterpret_cast<sockaddr*>(&address), &size);
    url_ = "http://127.0.0.1:" + std::to_string(ntohs(address.sin_port));
    thread_ = std::thread([this] {
      for (int peer = 0; (peer = accept(listener_, nullptr, nullptr)) >= 0; close(peer))
        serve(peer);
    });
  }
  ~ScriptedServer() {
    stop();
    close(listener_);
  }
  const std::string& url() const { return url_; }
  // Waits until the client has closed its connection, and returns the requests.
  std::vector<std::string> stop() {
    shutdown(listener_, SHUT_RDWR);
    if (thread_.joinable()) thread_.join();
    return requests_;
  }

 private:
  void serve(int peer) {
    std::string request;
    for (char byte = 0; recv(peer, &byte, 1, 0) == 1;) {
      request += byte;
      if (!request.ends_with("\r\n\r\n")) continue;
      requests_.push_back(std::exchange(request, ""));
      if (requests_.size() > responses_.size()) continue;
      const std::string& response = responses_[requests_.size() - 1];
      if (response.empty()) return;
      send(peer, response.data(), response.size(), MSG_NOSIGNAL);
    }
  }

  const int listener_ = socket(AF_INET, SOCK_STREAM, 0);
  const std::vector<std::string> responses_;
  std::vector<std::string> requests_;
  std::string url_;
  std::thread thread_;
};

Transfer send_once(const OutgoingRequest& request, UserAgentOptions options = {}) {
  return UserAgent(std::move(options)).send(request, kTransferTimeoutMs);
}

TEST(UserAgent, ResendsAfterLostResponseOnlyIfAllowed) {
  for (OutgoingRequest request :
       std::vector<OutgoingRequest>{{.method = "GET"},
                                    {.method = "POST"},
                                    {.method = "DELETE"},
                                    {.method = "POST", .may_resend = true}}) {
    ScriptedServer server({kEmptyResponse, "", kEmptyResponse});
    UserAgent agent({.name = "test"});
    request.url = server.url();
    ASSERT_TRUE(agent.send(request, kTransferTimeoutMs).ok());
    const bool resends = request.method == "GET" || request.may_resend;
    const Transfer transfer = agent.send(request, kTransferTimeoutMs);
    EXPECT_EQ(transfer.failure, resends ? Failure::kNone : Failure::kNetwork) << request.method;
    EXPECT_EQ(transfer.response.status, resends ? 200 : 0);
    EXPECT_EQ(transfer.response.headers.has("Content-Length"), resends);
    agent.close();
    EXPECT_EQ(server.stop().size(), resends ? 3u : 2u) << request.method;
  }
}

TEST(UserAgent, ReusesConnectionButNotHeaders) {
  ScriptedServer server({kEmptyResponse, kEmptyResponse});
  int connections = 0;
  UserAgent agent({.may_connect = [&](const base::IpAddress&) { return ++connections == 1; }});
  EXPECT_TRUE(agent.send({.url = server.url(), .bearer_token = "key"}, kTransferTimeoutMs).ok());
  EXPECT_TRUE(agent.send({.method = "POST", .url = server.url()}, kTransferTimeoutMs).ok());
  agent.close();
  const auto has_key = testing::HasSubstr("Authorization: Bearer key\r\n");
  EXPECT_THAT(server.stop(), testing::ElementsAre(has_key, testing::Not(has_key)));
}

TEST(UserAgent, RedirectNeedsOptionAndAllowedAddressAndProtocol) {
  const auto redirect = [](const std::string& location, int redirects_max) {
    const ScriptedServer server(
        {"HTTP/1.1 302 Found\r\nContent-Length: 0\r\nLocation: " + location + "\r\n\r\n"});
    const auto is_server = [](const base::IpAddress& address) {
      return address == base::IpAddress::parse("127.0.0.1");
    };
    return send_once({.url = server.url()},
                     {.may_connect = is_server, .redirects_max = redirects_max})
        .failure;
  };
  EXPECT_EQ(redirect("http://127.0.0.2/", 0), Failure::kNone);
  EXPECT_EQ(redirect("http://127.0.0.2/", 1), Failure::kBlocked);
  EXPECT_EQ(redirect("ftp://127.0.0.1/", 1), Failure::kInvalid);
  EXPECT_EQ(redirect("file:///etc/passwd", 1), Failure::kInvalid);
}

TEST(UserAgent, BlockedAddressDoesNotHideFailureOfNextAddress) {
  int addresses = 0;
  const Transfer transfer =
      send_once({.url = "http://localhost:1"},
                {.may_connect = [&](const base::IpAddress&) { return ++addresses > 1; }});
  if (addresses == 1) GTEST_SKIP() << "localhost has only one address";
  EXPECT_EQ(transfer.failure, Failure::kNetwork);
}

TEST(UserAgent, UsesProxyOnlyForHttpsWithOptionAndWithoutFilter) {
  const auto uses_proxy = [](const std::string& scheme, UserAgentOptions options) {
    ScriptedServer proxy({""});
    const std::string variable = scheme + "_proxy";
    setenv("no_proxy", "other.invalid", 1);
    setenv(variable.c_str(), proxy.url().c_str(), 1);
    send_once({.url = scheme + "://127.0.0.1:1"}, std::move(options));
    unsetenv(variable.c_str());
    return !proxy.stop().empty();
  };
  const auto allow = [](const base::IpAddress&) { return true; };
  EXPECT_TRUE(uses_proxy("https", {.use_https_proxy = true}));
  EXPECT_FALSE(uses_proxy("https", {}));
  EXPECT_FALSE(uses_proxy("http", {.use_https_proxy = true}));
  EXPECT_FALSE(uses_proxy("https", {.may_connect = allow, .use_https_proxy = true}));
}

TEST(UserAgent, BodyAboveLimitFailsAndKeepsStatus) {
  for (const char* rest : {"Content-Length: 4\r\n\r\nabcd",
                           "Transfer-Encoding: chunked\r\n\r\n4\r\nabcd\r\n0\r\n\r\n"}) {
    const std::string response = std::string("HTTP/1.1 201 Created\r\n") + rest;
    const ScriptedServer server({response, response});
    EXPECT_EQ(send_once({.url = server.url()}, {.body_bytes_max = 4}).response.body, "abcd");
    const Transfer transfer = send_once({.url = server.url()}, {.body_bytes_max = 3});
    EXPECT_EQ(transfer.failure, Failure::kTooLarge);
    EXPECT_EQ(transfer.response.status, 201);
  }
}

TEST(UserAgent, ReturnsAtMostHundredHeaders) {
  std::string response = "HTTP/1.1 204 No Content\r\n";
  for (int i = 0; i < 200; ++i) response += "A: b\r\n";
  const ScriptedServer server({response + "\r\n"});
  EXPECT_EQ(send_once({.url = server.url()}).response.headers.count("A"), 100u);
}

TEST(UserAgent, ZeroTimeoutAndCancellationEndTransfer) {
  const ScriptedServer server({});
  EXPECT_EQ(UserAgent({.name = "test"}).send({.url = server.url()}, 0).failure, Failure::kTimeout);
  EXPECT_EQ(send_once({.url = server.url()}, {.may_continue = [] { return false; }}).failure,
            Failure::kCancelled);
}

TEST(UserAgent, RejectsLineBreakInHeader) {
  EXPECT_EQ(send_once({.url = "http://127.0.0.1:1", .headers = {{"A", "b\r\nHost: c"}}}).failure,
            Failure::kInvalid);
}

TEST(ServerUrl, HasAddressAndDetectsCredentials) {
  EXPECT_EQ(parse_server_url("http://[::1]:80/a@b")->address, base::IpAddress::parse("::1"));
  EXPECT_FALSE(parse_server_url("http://[::1]:80/a@b")->has_credentials);
  EXPECT_TRUE(parse_server_url("smtp://user@host")->has_credentials);
  EXPECT_TRUE(parse_server_url("https://:password@host")->has_credentials);
  EXPECT_FALSE(parse_server_url("host"));
}

}  // namespace
}  // namespace bookstore::http
