// Places orders continuously while the PostgreSQL primary fails and its standby is promoted, or
// while the database has a temporary outage. Checks that no accepted order is lost, no card is
// charged twice, and checkouts resume within seconds.
#include <stdlib.h>

#include <chrono>
#include <functional>
#include <map>
#include <mutex>
#include <thread>

#include "cli/audit/audit.h"
#include "running_platform.h"
#include "tests/chaos/small_disk.h"
#include "tests/fakes/postgres/two_servers.h"

namespace bookstore::integration {
namespace {

using postgres::TwoServers;

constexpr int kShoppers = 4;
constexpr base::DurationMs kOrderEveryMs = 250;  // Four orders per second per shopper.
// Maximum time until checkouts resume. Sized for two busy cores; an idle host needs a second or
// two.
constexpr base::DurationMs kSellsAgainMs = 15'000;

// Maximum response time. Exceeds every deadline of the platform, with a margin for a busy host.
constexpr base::DurationMs kLongestAnswerMs = 8'000;

// Records the outcome and latency of each checkout. Thread-safe.
class Heard {
 public:
  void add(const absl::StatusOr<http::Response>& answer, base::SteadyMs asked_ms,
           base::SteadyMs now_ms) {
    const std::lock_guard lock(mutex_);
    longest_ms_ = std::max(longest_ms_, now_ms - asked_ms);
    if (answer.ok() && answer->status == 202) {
      accepted_.push_back(text_of(answer, "/id"));
      last_ms_ = now_ms;
      return;
    }
    ++refused_[answer.ok() ? std::to_string(answer->status) + " " + text_of(answer, "/code")
                           : "no response"];
  }
  std::vector<std::string> accepted() const {
    const std::lock_guard lock(mutex_);
    return accepted_;
  }
  base::SteadyMs last_ms() const {
    const std::lock_guard lock(mutex_);
    return last_ms_;
  }
  size_t refusals() const {
    const std::lock_guard lock(mutex_);
    size_t all = 0;
    for (const auto& [what, count] : refused_) all += count;
    return all;
  }
  base::DurationMs longest_ms() const {
    const std::lock_guard lock(mutex_);
    return longest_ms_;
  }
  std::string refused() const {
    const std::lock_guard lock(mutex_);
    std::string text;
    for (const auto& [what, count] : refused_) text += what + " x" + std::to_string(count) + "; ";
    return text;
  }

 private:
  mutable std::mutex mutex_;  // Guards the members below.
  std::vector<std::string> accepted_;
  std::map<std::string, int> refused_;
  // Time of the last accepted order.
  base::SteadyMs last_ms_ = 0;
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
    ASSERT_TRUE(up.ok()) << up;
    setenv("BOOKSTORE_TEST_DATABASE", servers_.conninfo().c_str(), 1);
    ASSERT_EQ(TestPlatform::reason_to_skip(), "");
    platform_ = std::make_unique<TestPlatform>();
    const absl::Status started = platform_->start();
    ASSERT_TRUE(started.ok()) << started;
    EXPECT_EQ(readiness(), "all ready");
    EXPECT_EQ(browse().status, 200);
    for (int i = 0; i < kShoppers; ++i) {
      shoppers_.emplace_back([this](std::stop_token stop) { shop_steadily(stop); });
    }
    ASSERT_TRUE(wait_for_orders(kShoppers * 5, 60'000)) << heard_.refused();
  }

  // Stops the load, waits for all orders to finish and runs the audit.
  void close_the_shop() {
    shoppers_.clear();
    const auto by = base::Deadline::after(clock(), 60'000);
    const absl::Status rest = cli::wait_for_rest(platform_->pool(), by);
    ASSERT_TRUE(rest.ok()) << rest;
    const auto report = cli::audit(platform_->pool(), by, heard_.accepted());
    ASSERT_TRUE(report.ok()) << report.status();
    EXPECT_TRUE(report->ok()) << report->to_string();
    EXPECT_EQ(platform_->unexpected_ends(), "");
    EXPECT_LT(heard_.longest_ms(), kLongestAnswerMs);
    std::printf("%zu orders finished; slowest response: %ld ms; errors: %s\n",
                heard_.accepted().size(), long(heard_.longest_ms()), heard_.refused().c_str());
  }

  http::Response browse() {
    http::Client client("127.0.0.1", platform_->endpoints().http_port, clock());
    auto answer = client.request("GET", "/v1/books", {}, "", base::Deadline::after(clock(), 5'000));
    return answer.ok() ? *std::move(answer) : http::Response{.status = 0};
  }

  // Places orders at a fixed rate. Like the shop's pages, retries each with the same key until it
  // is accepted.
  void shop_steadily(std::stop_token stop) {
    cli::Shop shop(platform_->endpoints(), clock());
    base::SystemRandom random;
    auto next = std::chrono::steady_clock::now();
    while (!stop.stop_requested()) {
      const std::string body =
          cli::checkout_body(cli::make_shopper(clock(), random), {kPlenty.id, 1});
      const std::string key = base::make_ulid(clock(), random);
      for (bool accepted = false; !accepted;) {
        const base::SteadyMs asked_ms = clock().steady_ms();
        const auto answer = shop.checkout(body, key);
        heard_.add(answer, asked_ms, clock().steady_ms());
        accepted = answer.ok() && answer->status == 202;
        next += std::chrono::milliseconds(kOrderEveryMs);  // Paces the load.
        std::this_thread::sleep_until(next);
        if (stop.stop_requested()) return;
      }
    }
  }

  bool wait_for_orders(size_t count, base::DurationMs within_ms) {
    const auto by = base::Deadline::after(clock(), within_ms);
    while (heard_.accepted().size() < count && !by.passed(clock())) {
      std::this_thread::sleep_for(std::chrono::milliseconds(20));  // Polling interval.
    }
    return heard_.accepted().size() >= count;
  }

  // Returns "all ready" if /readyz returns 200, otherwise the response body or transport error.
  std::string readiness() {
    http::Client client("127.0.0.1", platform_->endpoints().http_port, clock());
    const auto answer =
        client.request("GET", "/readyz", {}, "", base::Deadline::after(clock(), 5'000));
    if (!answer.ok()) return std::string(answer.status().message());
    return answer->status == 200 ? "all ready" : answer->body;
  }
  // Waits up to 20 s for readiness() to contain `text`.
  bool says(const std::string& text) {
    const auto by = base::Deadline::after(clock(), 20'000);
    while (readiness().find(text) == std::string::npos && !by.passed(clock())) {
      std::this_thread::yield();
    }
    return readiness().find(text) != std::string::npos;
  }
  const base::Clock& clock() const { return servers_.clock(); }

  TwoServers servers_;
  std::unique_ptr<chaos::SmallDisk> disk_;  // Disk of the first server; may be null.
  std::unique_ptr<TestPlatform> platform_;
  Heard heard_;
  std::vector<std::jthread> shoppers_;
};

TEST_F(Failover, CheckoutsResumeAfterPromotionWithoutLosingOrders) {
  const base::SteadyMs killed_ms = clock().steady_ms();
  ASSERT_TRUE(servers_.kill(TwoServers::kFirst).ok());
  const http::Response shelf = browse();
  EXPECT_EQ(shelf.status, 200) << "the catalogue should be served from the cache";
  EXPECT_TRUE(shelf.headers.has("Age"));
  const absl::Status promoted = servers_.promote(TwoServers::kSecond);
  ASSERT_TRUE(promoted.ok()) << promoted;
  const base::SteadyMs promoted_ms = clock().steady_ms();
  const size_t before = heard_.accepted().size();
  ASSERT_TRUE(wait_for_orders(before + 1, kSellsAgainMs)) << heard_.refused();
  std::printf("promoted after %ld ms, the next order accepted %ld ms later\n",
              long(promoted_ms - killed_ms), long(heard_.last_ms() - promoted_ms));
  EXPECT_TRUE(wait_for_orders(before + 40, 60'000)) << heard_.refused();
  EXPECT_TRUE(says("synchronous_standby_names is empty")) << readiness();

  // The old primary rejoins as the standby of the new one.
  const absl::Status rejoined = servers_.rejoin(TwoServers::kFirst);
  ASSERT_TRUE(rejoined.ok()) << rejoined;
  const absl::Status confirmed = servers_.wait_for_standby(TwoServers::kSecond, true);
  ASSERT_TRUE(confirmed.ok()) << confirmed;
  EXPECT_TRUE(says("all ready")) << readiness();
  close_the_shop();
}

// A temporary database outage, with functions that start and end it.
struct Trouble {
  const char* name;
  std::function<absl::Status(TwoServers&)> begin, end;
};

std::vector<Trouble> troubles(chaos::SmallDisk* disk) {
  constexpr int kFirst = TwoServers::kFirst;
  const auto set = [](const char* name, const char* value) {
    return [=](TwoServers& servers) { return servers.set(kFirst, name, value); };
  };
  const auto freeze = [](int server, bool yes) {
    return [=](TwoServers& servers) {
      servers.freeze(server, yes);
      return absl::OkStatus();
    };
  };
  std::vector<Trouble> all = {
      {"restarted", [](auto& servers) { return servers.kill(kFirst); },
       [](auto& servers) { return servers.start_again(kFirst); }},
      {"out of connections",
       [](auto& servers) {
         return servers.run(kFirst,
                            "ALTER ROLE shop CONNECTION LIMIT 0; SELECT pg_terminate_backend(pid) "
                            "FROM pg_stat_activity WHERE usename = 'shop'");
       },
       [](auto& servers) { return servers.run(kFirst, "ALTER ROLE shop CONNECTION LIMIT -1"); }},
      {"read-only", set("default_transaction_read_only", "on"),
       set("default_transaction_read_only", "off")},
      {"frozen", freeze(kFirst, true), freeze(kFirst, false)},
      // Commits are then applied on the primary but not confirmed, so they must not be relied on.
      {"standby frozen", freeze(TwoServers::kSecond, true),
       freeze(TwoServers::kSecond, false)},
  };
  if (disk == nullptr) return all;
  all.push_back({"disk full", [disk](auto&) { return disk->fill(); },
                 [disk](auto& servers) {
                   disk->empty();
                   return servers.start_again(kFirst);  // PostgreSQL may have shut down.
                 }});
  return all;
}

TEST_F(Failover, CheckoutsResumeAfterTemporaryOutages) {
  for (const Trouble& trouble : troubles(disk_.get())) {
    const size_t refused = heard_.refusals();
    const absl::Status begun = trouble.begin(servers_);
    ASSERT_TRUE(begun.ok()) << trouble.name << ": " << begun;
    const auto by = base::Deadline::after(clock(), 20'000);
    while (heard_.refusals() < refused + kShoppers && !by.passed(clock())) {
      EXPECT_EQ(browse().status, 200) << trouble.name;
    }
    EXPECT_GE(heard_.refusals(), refused + kShoppers) << trouble.name << ": the outage caused too few errors";
    const absl::Status ended = trouble.end(servers_);
    ASSERT_TRUE(ended.ok()) << trouble.name << ": " << ended;
    const size_t before = heard_.accepted().size();
    const base::SteadyMs ended_ms = clock().steady_ms();
    EXPECT_TRUE(wait_for_orders(before + 1, kSellsAgainMs)) << trouble.name;
    std::printf("%s: next order accepted %ld ms after the outage\n", trouble.name,
                long(heard_.last_ms() - ended_ms));
    EXPECT_TRUE(wait_for_orders(before + 20, 60'000)) << trouble.name;
  }
  close_the_shop();
}

}  // namespace
}  // namespace bookstore::integration
