// Places orders continuously while the PostgreSQL primary fails and its standby is promoted, or
// while the database has a temporary outage. Checks that no accepted order is lost, no card is
// charged twice, and new orders complete again within seconds.
#include <stdlib.h>

#include <chrono>
#include <functional>
#include <map>
#include <mutex>
#include <thread>

#include "bench/load/quoted_book.h"
#include "cli/audit/audit.h"
#include "running_platform.h"
#include "tests/chaos/small_disk.h"
#include "tests/fakes/postgres/two_servers.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::integration {
namespace {

using postgres::TwoServers;

constexpr int kShoppers = 4;
constexpr base::DurationMs kOrderEveryMs = 250;  // Four orders per second per shopper.
// Maximum time until a new order completes. Sized for two busy cores; an idle host needs a second
// or two.
constexpr base::DurationMs kRecoveryMaxMs = 15'000;

// Maximum response time. It is the default request timeout of 8 s, with a margin for a busy host.
constexpr base::DurationMs kLatencyMaxMs = 12'000;

constexpr postgres::Statement kCompletedAmong{
    "SELECT FROM orders.orders WHERE order_id = ANY ($1::text[]) AND state = 'completed'"};

// Records the outcome and latency of each checkout. Thread-safe.
class CheckoutStats {
 public:
  void add(const absl::StatusOr<http::Response>& response, base::SteadyMs sent_ms,
           base::SteadyMs now_ms) {
    const std::lock_guard lock(mutex_);
    longest_ms_ = std::max(longest_ms_, now_ms - sent_ms);
    if (response.ok() && response->status == 202) {
      accepted_.push_back(text_of(response, "/id"));
      return;
    }
    ++errors_[response.ok() ? std::to_string(response->status) + " " + text_of(response, "/code")
                            : "no response"];
  }
  std::vector<std::string> accepted() const {
    const std::lock_guard lock(mutex_);
    return accepted_;
  }
  size_t error_count() const {
    const std::lock_guard lock(mutex_);
    size_t all = 0;
    for (const auto& [outcome, count] : errors_) all += count;
    return all;
  }
  base::DurationMs longest_ms() const {
    const std::lock_guard lock(mutex_);
    return longest_ms_;
  }
  std::string error_summary() const {
    const std::lock_guard lock(mutex_);
    std::string text;
    for (const auto& [outcome, count] : errors_)
      text += outcome + " x" + std::to_string(count) + "; ";
    return text;
  }

 private:
  mutable std::mutex mutex_;  // Guards the members below.
  std::vector<std::string> accepted_;
  std::map<std::string, int> errors_;
  base::DurationMs longest_ms_ = 0;  // Highest response latency.
};

class Failover : public ::testing::Test {
 protected:
  void SetUp() override {
    const absl::Status up = servers_.start([this](const std::filesystem::path& folder) {
      auto disk = chaos::SmallDisk::mount(folder);
      if (disk.ok()) disk_ = *std::move(disk);
      return absl::OkStatus();  // Without mount permission, skip the disk-full case.
    });
    ASSERT_OK(up);
    setenv("BOOKSTORE_TEST_DATABASE", servers_.conninfo().c_str(), 1);
    ASSERT_EQ(TestPlatform::reason_to_skip(), "");
    platform_ = std::make_unique<TestPlatform>();
    const absl::Status started = platform_->start();
    ASSERT_OK(started);
    EXPECT_TRUE(readiness().starts_with("all ready")) << readiness();
    EXPECT_EQ(browse().status, 200);
    cli::ShopClient shop(platform_->endpoints(), clock());
    const auto books = bench::quote_books(shop, {kPlenty.id});
    ASSERT_OK(books);
    book_ = books->front();
    for (int i = 0; i < kShoppers; ++i) {
      shoppers_.emplace_back(
          [this, i](std::stop_token stop) { place_orders(stop, /*checks_payment=*/i == 0); });
    }
    ASSERT_TRUE(wait_for_new_sales(kShoppers * 5, 60'000)) << stats_.error_summary();
  }

  // Stops the load, waits for all orders to finish and runs the audit.
  void stop_load_and_audit() {
    shoppers_.clear();
    const auto deadline = base::Deadline::after(clock(), 60'000);
    const absl::Status idle = cli::wait_until_idle(platform_->pool(), deadline, stats_.accepted());
    ASSERT_OK(idle);
    const auto report = cli::audit(platform_->pool(), deadline, stats_.accepted());
    ASSERT_OK(report);
    EXPECT_TRUE(report->ok()) << report->to_string();
    EXPECT_EQ(platform_->unexpected_exits(), "");
    EXPECT_LT(stats_.longest_ms(), kLatencyMaxMs);
    std::printf("%zu orders finished; slowest response: %ld ms; errors: %s\n",
                stats_.accepted().size(), long(stats_.longest_ms()),
                stats_.error_summary().c_str());
  }

  http::Response browse() {
    http::Client client("127.0.0.1", platform_->endpoints().http_port, clock());
    auto response =
        client.request("GET", "/v1/books", {}, "", base::Deadline::after(clock(), 5'000));
    return response.ok() ? *std::move(response) : http::Response{.status = 0};
  }

  // Places orders at a fixed rate. Like the shop's pages, retries each with the same key until it
  // is accepted. The pages also check the payment, concurrently with the payment worker.
  void place_orders(std::stop_token stop, bool checks_payment) {
    cli::ShopClient shop(platform_->endpoints(), clock());
    base::SystemRandom random;
    auto next = std::chrono::steady_clock::now();
    while (!stop.stop_requested()) {
      const std::string body =
          bench::payment_method_body(cli::make_shopper(clock(), random), book_);
      const std::string key = ids::make_ulid(clock(), random);
      for (bool accepted = false; !accepted;) {
        const base::SteadyMs sent_ms = clock().steady_ms();
        const auto response = shop.checkout(body, key);
        stats_.add(response, sent_ms, clock().steady_ms());
        accepted = response.ok() && response->status == 202;
        if (accepted && checks_payment) {
          const std::string id = text_of(response, "/id");
          EXPECT_OK(shop.request("POST", "/v1/orders/" + id + "/payment", "", id));
        }
        next += std::chrono::milliseconds(kOrderEveryMs);  // Paces the load.
        std::this_thread::sleep_until(next);
        if (stop.stop_requested()) return;
      }
    }
  }

  // Waits until `count` of the orders that are accepted from now on have completed. A 202 alone
  // would not show that the payment worker and the executor have recovered.
  bool wait_for_new_sales(size_t count, base::DurationMs within_ms) {
    const auto earlier = std::ssize(stats_.accepted());
    for (const auto deadline = base::Deadline::after(clock(), within_ms);
         !deadline.passed(clock());) {
      std::vector<std::string> ids = stats_.accepted();
      ids.erase(ids.begin(), ids.begin() + earlier);
      const auto completed = platform_->pool().query(kCompletedAmong, {ids}, deadline);
      if (completed.ok() && completed->rows() >= count) return true;
      std::this_thread::sleep_for(std::chrono::milliseconds(20));  // Polling interval.
    }
    return false;
  }

  // Returns the body of /readyz, after "all ready" if its status is 200, or the transport error.
  std::string readiness() {
    http::Client client("127.0.0.1", platform_->endpoints().orchestrator_metrics_port(), clock());
    const auto response =
        client.request("GET", "/readyz", {}, "", base::Deadline::after(clock(), 5'000));
    if (!response.ok()) return std::string(response.status().message());
    return (response->status == 200 ? "all ready " : "not ready ") + response->body;
  }
  // Waits up to 20 s for readiness() to contain `text`.
  bool wait_for_readiness_text(const std::string& text) {
    const auto deadline = base::Deadline::after(clock(), 20'000);
    while (readiness().find(text) == std::string::npos && !deadline.passed(clock())) {
      std::this_thread::yield();
    }
    return readiness().find(text) != std::string::npos;
  }
  const base::Clock& clock() const { return servers_.clock(); }

  TwoServers servers_;
  std::unique_ptr<chaos::SmallDisk> disk_;  // Disk of the first server; may be null.
  std::unique_ptr<TestPlatform> platform_;
  bench::QuotedBook book_;
  CheckoutStats stats_;
  std::vector<std::jthread> shoppers_;
};

TEST_F(Failover, CheckoutsResumeAfterPromotionWithoutLosingOrders) {
  const base::SteadyMs killed_ms = clock().steady_ms();
  ASSERT_OK(servers_.kill(TwoServers::kFirst));
  const http::Response books = browse();
  EXPECT_EQ(books.status, 200) << "the catalogue should be served from the cache";
  EXPECT_TRUE(books.headers.has("Age"));
  const absl::Status promoted = servers_.promote(TwoServers::kSecond);
  ASSERT_OK(promoted);
  const base::SteadyMs promoted_ms = clock().steady_ms();
  ASSERT_TRUE(wait_for_new_sales(1, kRecoveryMaxMs)) << stats_.error_summary();
  std::printf("promoted after %ld ms, the next order completed %ld ms later\n",
              long(promoted_ms - killed_ms), long(clock().steady_ms() - promoted_ms));
  EXPECT_TRUE(wait_for_new_sales(40, 60'000)) << stats_.error_summary();
  EXPECT_TRUE(wait_for_readiness_text("synchronous_standby_names is empty")) << readiness();
  EXPECT_TRUE(wait_for_readiness_text("all ready")) << readiness();

  // The old primary rejoins as the standby of the new one.
  const absl::Status rejoined = servers_.rejoin(TwoServers::kFirst);
  ASSERT_OK(rejoined);
  const absl::Status confirmed = servers_.set_synchronous_replication(TwoServers::kSecond, true);
  ASSERT_OK(confirmed);
  const auto deadline = base::Deadline::after(clock(), 20'000);
  while (readiness().find("one_server") != std::string::npos)
    ASSERT_FALSE(deadline.passed(clock()));
  EXPECT_TRUE(wait_for_readiness_text("all ready")) << readiness();
  stop_load_and_audit();
}

// A temporary database outage, with functions that start and end it.
struct Outage {
  const char* name;
  std::function<absl::Status(TwoServers&)> begin, end;
};

std::vector<Outage> outages(chaos::SmallDisk* disk) {
  constexpr int kFirst = TwoServers::kFirst;
  const auto set = [](const char* name, const char* value) {
    return [=](TwoServers& servers) { return servers.set(kFirst, name, value); };
  };
  const auto freeze = [](int server, bool frozen) {
    return [=](TwoServers& servers) {
      servers.freeze(server, frozen);
      return absl::OkStatus();
    };
  };
  // The commit makes the limit apply before the sessions are terminated.
  const auto limit_connections = [](const std::string& limit) {
    return "BEGIN; UPDATE pg_authid SET rolconnlimit = " + limit + " WHERE NOT rolsuper; COMMIT; ";
  };
  std::vector<Outage> all = {
      {"restarted", [](auto& servers) { return servers.kill(kFirst); },
       [](auto& servers) { return servers.restart(kFirst); }},
      {"out of connections",
       [=](auto& servers) {
         return servers.run(kFirst, limit_connections("0") +
                                        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity "
                                        "WHERE usename <> 'postgres'");
       },
       [=](auto& servers) { return servers.run(kFirst, limit_connections("-1")); }},
      {"read-only", set("default_transaction_read_only", "on"),
       set("default_transaction_read_only", "off")},
      {"frozen", freeze(kFirst, true), freeze(kFirst, false)},
      // Commits are then applied on the primary but not confirmed, so they must not be relied on.
      {"standby frozen", freeze(TwoServers::kSecond, true), freeze(TwoServers::kSecond, false)},
  };
  if (disk == nullptr) return all;
  all.push_back({"disk full", [disk](auto&) { return disk->fill(); },
                 [disk](auto& servers) {
                   disk->free_space();
                   return servers.restart(kFirst);  // PostgreSQL may have shut down.
                 }});
  return all;
}

TEST_F(Failover, CheckoutsResumeAfterTemporaryOutages) {
  for (const Outage& outage : outages(disk_.get())) {
    const size_t errors_before = stats_.error_count();
    const absl::Status begun = outage.begin(servers_);
    ASSERT_TRUE(begun.ok()) << outage.name << ": " << begun;
    const auto deadline = base::Deadline::after(clock(), 20'000);
    while (stats_.error_count() < errors_before + kShoppers && !deadline.passed(clock())) {
      EXPECT_EQ(browse().status, 200) << outage.name;
    }
    EXPECT_GE(stats_.error_count(), errors_before + kShoppers)
        << outage.name << ": the outage caused too few errors";
    EXPECT_TRUE(wait_for_readiness_text("not ready {")) << outage.name;
    const absl::Status ended = outage.end(servers_);
    ASSERT_TRUE(ended.ok()) << outage.name << ": " << ended;
    const base::SteadyMs ended_ms = clock().steady_ms();
    EXPECT_TRUE(wait_for_new_sales(1, kRecoveryMaxMs)) << outage.name;
    std::printf("%s: next order completed %ld ms after the outage\n", outage.name,
                long(clock().steady_ms() - ended_ms));
    EXPECT_TRUE(wait_for_new_sales(20, 60'000)) << outage.name;
    EXPECT_TRUE(wait_for_readiness_text("all ready")) << outage.name << ": " << readiness();
  }
  stop_load_and_audit();
}

}  // namespace
}  // namespace bookstore::integration
