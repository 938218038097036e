#include "covers/download.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>

#include "base/random.h"
#include "covers/public_address.h"
#include "http/server.h"

namespace bookstore::covers {
namespace {

using ::testing::HasSubstr;

// Runs an image server on the loopback interface, which the production policy would block.
class DownloadTest : public testing::Test {
 protected:
  DownloadTest() {
    serve("/cover.jpg", {.status = 200, .body = "a picture"});
    serve("/large", {.status = 200, .body = std::string(3'000, 'x')});
    serve("/gone", {.status = 404});
    serve("/busy", {.status = 503});
    serve("/moved", {.status = 302, .headers = {{"Location", "/cover.jpg"}}});
    serve("/round", {.status = 302, .headers = {{"Location", "/round"}}});
    port_ = std::to_string(*server_.start());
  }
  void serve(const std::string& path, http::Response response) {
    router_.add("GET", path,
                [this, response](const std::shared_ptr<http::Exchange>& exchange) {
                  ++request_count_;
                  exchange->respond(response);
                },
                {"*/*"});
  }
  std::string url(const std::string& path, const std::string& host = "127.0.0.1") const {
    return "http://" + host + ":" + port_ + path;
  }
  static DownloadPolicy allow_all() {
    return {.may_connect = [](const base::IpAddress&) { return true; }, .bytes_max = 2'000};
  }

  std::atomic<int> request_count_{0};
  const base::SystemClock clock_;
  base::SystemRandom random_;
  http::Router router_;
  http::Server server_{{.listen = "127.0.0.1:0"}, router_, clock_, random_};
  std::string port_;
};

TEST_F(DownloadTest, ReturnsBodyAndFollowsRedirect) {
  EXPECT_EQ(*download(url("/cover.jpg"), allow_all()), "a picture");
  EXPECT_EQ(*download(url("/moved"), allow_all()), "a picture");
}

TEST_F(DownloadTest, DistinguishesPermanentFromTransientFailures) {
  for (const char* path : {"/large", "/gone", "/round"}) {
    EXPECT_TRUE(absl::IsInvalidArgument(download(url(path), allow_all()).status())) << path;
  }
  EXPECT_TRUE(absl::IsInvalidArgument(download("file:///etc/passwd", allow_all()).status()));
  EXPECT_TRUE(absl::IsUnavailable(download(url("/busy"), allow_all()).status()));
  EXPECT_TRUE(absl::IsUnavailable(download("http://127.0.0.1:1/", allow_all()).status()));
}

TEST_F(DownloadTest, BlocksLoopbackInEveryNotation) {
  request_count_ = 0;
  for (const char* host : {"127.0.0.1", "localhost", "127.1", "2130706433", "0x7f.1", "0.0.0.0",
                           "[::ffff:127.0.0.1]", "[::1]"}) {
    const auto blocked = download(url("/cover.jpg", host), {.may_connect = is_public});
    EXPECT_TRUE(absl::IsInvalidArgument(blocked.status())) << host << " " << blocked.status();
    EXPECT_THAT(std::string(blocked.status().message()), HasSubstr("not public")) << host;
  }
  EXPECT_EQ(request_count_, 0);
}

TEST_F(DownloadTest, ChecksAddressOfRedirectTarget) {
  // The policy allows the first connection and blocks the redirect to another loopback address.
  int connections = 0;
  const DownloadPolicy policy{
      .may_connect = [&](const base::IpAddress&) { return ++connections == 1; }};
  http::Router redirect_router;
  redirect_router.add(
      "GET", "/",
      [this](const std::shared_ptr<http::Exchange>& exchange) {
        exchange->respond(
            {.status = 302, .headers = {{"Location", url("/cover.jpg", "127.0.0.2")}}});
      },
      {"*/*"});
  http::Server other({.listen = "127.0.0.1:0"}, redirect_router, clock_, random_);
  const auto blocked = download("http://127.0.0.1:" + std::to_string(*other.start()) + "/", policy);
  EXPECT_TRUE(absl::IsInvalidArgument(blocked.status())) << blocked.status();
  EXPECT_EQ(connections, 2);
  EXPECT_EQ(request_count_, 0);
}

}  // namespace
}  // namespace bookstore::covers
