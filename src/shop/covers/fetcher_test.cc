#include "covers/fetcher.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <thread>

#include "base/random.h"
#include "catalogue/files/import_file.h"
#include "covers/public_address.h"
#include "http/server.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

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
  void serve(const std::string& path, const http::Response& response) {
    router_.add("GET", path, [this, response](const std::shared_ptr<http::Exchange>& exchange) {
      ++request_count_;
      exchange->respond(response);
    });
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
  redirect_router.add("GET", "/", [this](const std::shared_ptr<http::Exchange>& exchange) {
    exchange->respond({.status = 302, .headers = {{"Location", url("/cover.jpg", "127.0.0.2")}}});
  });
  http::Server other({.listen = "127.0.0.1:0"}, redirect_router, clock_, random_);
  const auto blocked = download("http://127.0.0.1:" + std::to_string(*other.start()) + "/", policy);
  EXPECT_TRUE(absl::IsInvalidArgument(blocked.status())) << blocked.status();
  EXPECT_EQ(connections, 2);
  EXPECT_EQ(request_count_, 0);
}

using postgres::TestDatabase;

// The header of a PNG image of 300 by 450 pixels.
const std::string kPngHeader("\x89PNG\r\n\x1a\n\0\0\0\rIHDR\0\0\x01\x2c\0\0\x01\xc2", 24);

class FetcherTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    database_ = std::make_unique<TestDatabase>();
    for (const auto& [path, body] :
         {std::pair<std::string, std::string>{"/emma.png", kPngHeader}, {"/page", "<html>"}}) {
      router_.add("GET", path, [body = body](const std::shared_ptr<http::Exchange>& exchange) {
        exchange->respond({.status = 200, .body = body});
      });
    }
    server_ = std::make_unique<http::Server>(http::Server::Config{.listen = "127.0.0.1:0"}, router_,
                                             clock_, random_);
    base_url_ = "http://127.0.0.1:" + std::to_string(*server_->start());
  }
  void import(const std::string& lines) {
    const auto report = catalogue::import_text("id,title,price,currency,cover_url\n" + lines,
                                               database_->pool(), clock_);
    ASSERT_OK(report);
    ASSERT_TRUE(report->complete()) << report->bad_lines.items[0].reason;
  }
  catalogue::ListedBook book(const std::string& id) {
    return *catalogue::Store(database_->pool()).get(id, database_->deadline());
  }
  // Runs a Fetcher until no download is pending.
  void fetch_all() {
    const Fetcher fetcher(database_->pool(), clock_,
                          {.may_connect = [](const base::IpAddress&) { return true; }});
    static constexpr postgres::Statement kCountPending{
        "SELECT count(*) AS n FROM catalogue.cover WHERE next_try_at IS NOT NULL"};
    const base::Deadline deadline = database_->deadline();
    while (!deadline.passed(clock_)) {
      const auto pending = database_->pool().query(kCountPending, {}, deadline);
      if (pending.ok() && pending->row_or_die().int64("n") == 0) return;
      std::this_thread::yield();
    }
    FAIL() << "timed out with cover downloads still pending";
  }

  const base::SystemClock clock_;
  base::SystemRandom random_;
  http::Router router_;
  std::unique_ptr<http::Server> server_;
  std::unique_ptr<TestDatabase> database_;
  std::string base_url_;
};

TEST_F(FetcherTest, DownloadIsNoEditButUploadIs) {
  import("emma,Emma,9,EUR," + base_url_ + "/emma.png\nown,Own,9,EUR,\n");
  fetch_all();
  ASSERT_TRUE(book("emma").book.cover);
  EXPECT_THAT(book("emma").book.protected_fields, testing::IsEmpty());
  ASSERT_OK(database_->pool().query({"UPDATE catalogue.book SET condition = 'good'"}, {},
                                    database_->deadline()));
  ASSERT_OK(Store(database_->pool())
                .upload("own", *validate_image(kPngHeader), kPngHeader, database_->deadline()));
  const auto report = catalogue::import_text("id,title,price\nother,Other,9 EUR\n",
                                             database_->pool(), clock_, {.remove_missing = true});
  EXPECT_EQ(report.value().removed, 2);
  EXPECT_EQ(report.value().deleted, 1);
}

TEST_F(FetcherTest, StoresImportedCoverAndBumpsBookRevision) {
  import("emma,Emma,9.40,EUR," + base_url_ + "/emma.png\nplain,Plain,9.40,EUR,\n");
  const int64_t before = book("emma").revision;
  EXPECT_EQ(book("emma").book.cover, std::nullopt);
  fetch_all();
  const auto emma = book("emma");
  ASSERT_TRUE(emma.book.cover.has_value());
  EXPECT_EQ(emma.book.cover->width, 300);
  EXPECT_EQ(emma.book.cover->height, 450);
  EXPECT_GT(emma.revision, before) << "cached copies of the book must be invalidated";
  const auto cover = Store(database_->pool()).read(emma.book.cover->name, database_->deadline());
  ASSERT_OK(cover);
  EXPECT_EQ(cover->bytes, kPngHeader);
  EXPECT_EQ(cover->content_type, "image/png");
  EXPECT_EQ(book("plain").book.cover, std::nullopt);
}

TEST_F(FetcherTest, InvalidImageKeepsPreviousCover) {
  import("emma,Emma,9.40,EUR," + base_url_ + "/emma.png\n");
  fetch_all();
  const auto cover = book("emma").book.cover;
  import("emma,Emma,9.40,EUR," + base_url_ + "/page\n");
  fetch_all();
  EXPECT_EQ(book("emma").book.cover, cover);
  EXPECT_TRUE(absl::IsNotFound(
      Store(database_->pool()).read(std::string(32, '0'), database_->deadline()).status()));
}

}  // namespace
}  // namespace bookstore::covers
