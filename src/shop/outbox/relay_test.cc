#include "outbox/relay.h"

#include <thread>

#include "base/random.h"
#include "http/server.h"
#include "tests/fakes/outbox/test_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::outbox {
namespace {

// The receiver never responds to /slow.
class OutboxRelay : public OutboxTest {
 protected:
  OutboxRelay() {
    serve("/ok", {.status = 200, .body = std::string(1 << 20, 'x')});
    serve("/moved", {.status = 307, .headers = {{"Location", "/ok"}}});
    router_.add("POST", "/slow", [this](const std::shared_ptr<http::Exchange>& exchange) {
      const std::lock_guard lock(mutex_);
      waiting_.push_back(exchange);
    });
    origin_ = "http://127.0.0.1:" + std::to_string(*server_.start());
  }
  void serve(const std::string& path, const http::Response& response) {
    router_.add("POST", path, [this, response](const std::shared_ptr<http::Exchange>& exchange) {
      ++requests_;
      exchange->respond(response);
    });
  }
  std::unique_ptr<Relay> start(const std::string& smtp_url = "", MailComposer compose = nullptr) {
    return std::make_unique<Relay>(database().conninfo(), SmtpServer{.url = smtp_url},
                                   std::move(compose), ring_, system_clock_);
  }
  void wait_until(const std::function<bool()>& condition) {
    const base::Deadline end = deadline();
    while (!condition()) {
      ASSERT_FALSE(end.passed(system_clock_));
      std::this_thread::yield();
    }
  }
  void wait_for_messages(const std::string& condition, size_t count) {
    wait_until(
        [&] { return texts("SELECT 1 FROM orders.message WHERE " + condition).size() == count; });
  }

  const base::SystemClock system_clock_;
  base::SystemRandom system_random_;
  keys::KeyRing ring_{keys::PlatformKey(crypto::Secret(std::string(32, 'k'))), system_clock_};
  std::atomic<int> requests_ = 0;
  std::mutex mutex_;
  http::Router router_;
  http::Server server_{{.listen = "127.0.0.1:0"}, router_, system_clock_, system_random_};
  std::vector<std::shared_ptr<http::Exchange>> waiting_;
  std::string origin_;
};

TEST_F(OutboxRelay, TwoRelaysDeliverOnceDespiteSlowEndpointAndStopPromptly) {
  add_endpoint(origin_ + "/slow");
  add_endpoint(origin_ + "/ok");
  auto first = start(), second = start();
  sql(change_sql("withdrawal.closed", 30));
  wait_for_messages("status = 'delivered'", 30);
  const base::Deadline before_timeout = base::Deadline::after(system_clock_, 10'000);
  first.reset();
  second.reset();
  EXPECT_FALSE(before_timeout.passed(system_clock_));
  EXPECT_EQ(requests_, 30);
  EXPECT_EQ(texts("SELECT 1 FROM orders.message WHERE status = 'pending' AND attempts = 0").size(),
            30u);
}

TEST_F(OutboxRelay, RedirectsAndMetadataAddressesAreNotFollowed) {
  Transport transport([] { return true; });
  EXPECT_EQ(transport.post(origin_ + "/moved", {}, "{}").verdict, Verdict::kDeferred);
  EXPECT_EQ(requests_, 1);
  for (const char* url : {"http://169.254.169.254/", "http://2852039166/", "http://1.1.1.1/"}) {
    EXPECT_FALSE(check_webhook_url(url).ok()) << url;
    EXPECT_THAT(transport.post(url, {}, "{}").error, testing::HasSubstr("blocked")) << url;
  }
}

TEST_F(OutboxRelay, SecretSurvivesRotationAndRetirement) {
  add_endpoint(origin_ + "/ok");
  ASSERT_OK(key_.add_version(crypto::Secret(std::string(32, '2')), 0));
  const auto relay = start();
  ASSERT_OK(ring_.replace(*keys::PlatformKey::parse(key_.to_text().reveal())));
  const auto sealed = [] { return list_endpoints(pool(), deadline())->at(0).secret; };
  wait_until([&] { return sealed().key_version == 2; });
  ASSERT_OK(key_.retire(1, 1));
  EXPECT_EQ(unseal_secret(sealed(), key_).value().reveal(), secret_.reveal());
}

TEST_F(OutboxRelay, MailIsKeptWithoutServer) {
  const auto relay = start();
  sql(change_sql("order.completed"));
  wait_for_messages("status = 'kept'", 1);
}

TEST_F(OutboxRelay, UnreachableServerIsReportedAndMailOfErasedOrderIsDropped) {
  std::atomic<bool> erased = false;
  const auto relay = start("smtp://127.0.0.1:1", [&](auto&, auto&) -> absl::StatusOr<Mail> {
    if (erased) return absl::NotFoundError("erased");
    return Mail{.from = "shop@shop.example", .to = "ada@example.org"};
  });
  sql(change_sql("order.completed"));
  wait_until([&] { return !relay->mail_issue().empty(); });
  erased = true;
  wait_until([&] { return relay->mail_issue().empty(); });
  EXPECT_THAT(texts("SELECT status FROM orders.message"), testing::IsEmpty());
}

}  // namespace
}  // namespace bookstore::outbox
