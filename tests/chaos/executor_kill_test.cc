// Kills the executor repeatedly with SIGKILL under a load of 20 orders per second. Checks that
// every order accepted with 202 ends, that each completed order is charged exactly once and that
// nothing else is charged. Starts its own platform: `./bookstore test --suite chaos`.
#include <gtest/gtest.h>
#include <stdlib.h>

#include <atomic>
#include <chrono>
#include <mutex>
#include <thread>

#include "base/clock.h"
#include "base/random.h"
#include "cli/audit/audit.h"
#include "cli/demo/shop_client.h"
#include "ids/ids.h"
#include "json/json.h"
#include "platform/os/ports.h"
#include "platform/state/state_dir.h"
#include "platform/supervisor/status_file.h"
#include "platform/supervisor/subprocess.h"

namespace bookstore::chaos {
namespace {

constexpr int kShoppers = 5;
constexpr int kOrdersPerShopper = 60;
constexpr base::DurationMs kOrderIntervalMs = 250;  // Four orders per second per shopper.
constexpr int kKills = 4;
constexpr base::DurationMs kTimeoutMs = 120'000;

// A platform in a temporary folder, started through the command line as a user would.
class TestPlatform {
 public:
  explicit TestPlatform(const std::string& model) {
    std::string folder = "/tmp/bookstore-kill-XXXXXX";
    EXPECT_NE(mkdtemp(folder.data()), nullptr);
    std::filesystem::permissions(folder, std::filesystem::perms(0755));
    state_ = std::make_unique<platform::StateDir>(folder);
    base::SystemRandom random;
    const auto port = platform::choose_free_ports({{"http", 0}}, random);
    EXPECT_TRUE(port.ok());
    started_ =
        run({"up", "--detach", "--http", std::to_string(port->at("http")), "--model", model});
  }
  ~TestPlatform() {
    run({"down"});
    std::error_code ignored;
    std::filesystem::remove_all(state_->path(), ignored);
  }
  bool started() const { return started_; }
  const platform::StateDir& state() const { return *state_; }
  pid_t pid_of(const std::string& service) const {
    return platform::pid_in_status_file(state_->status(), service);
  }

 private:
  bool run(std::vector<std::string> arguments) const {
    platform::SubprocessSpec spec{.argv = {BOOKSTORE_BINARY}};
    spec.argv.insert(spec.argv.end(), arguments.begin(), arguments.end());
    spec.argv.insert(spec.argv.end(), {"--state", state_->path().string()});
    const auto finished = platform::run_subprocess(spec);
    if (finished.ok() && finished->ok()) return true;
    ADD_FAILURE() << arguments[0] << ": " << (finished.ok() ? finished->output : "cannot run");
    return false;
  }

  std::unique_ptr<platform::StateDir> state_;
  bool started_ = false;
};

// The checkout responses of all shoppers.
struct Responses {
  std::mutex mutex;  // Guards the members below.
  std::vector<std::string> accepted;
  std::map<std::string, int> errors;  // Count by status and problem code.
};

void record(const absl::StatusOr<http::Response>& response, Responses& responses) {
  const std::lock_guard lock(responses.mutex);
  const auto body =
      response.ok() ? json::parse(response->body) : absl::StatusOr<json::Value>(response.status());
  if (!body.ok()) {
    ++responses.errors["no response"];
  } else if (response->status == 202) {
    responses.accepted.push_back(cli::text_at(*body, "/id"));
  } else {
    ++responses.errors[std::to_string(response->status) + " " + cli::text_at(*body, "/code")];
  }
}

void place_orders(const platform::Endpoints& endpoints, Responses& responses) {
  const base::SystemClock clock;
  base::SystemRandom random;
  cli::ShopClient shop(endpoints, clock);
  auto next = std::chrono::steady_clock::now();
  for (int order = 0; order < kOrdersPerShopper; ++order) {
    const auto book = shop.pick_stocked_book();
    ASSERT_TRUE(book.ok()) << book.status();
    record(shop.checkout(cli::checkout_body(cli::make_shopper(clock, random), {*book, 1}),
                         ids::make_ulid(clock, random)),
           responses);
    next += std::chrono::milliseconds(kOrderIntervalMs);  // Paces the load.
    std::this_thread::sleep_until(next);
  }
}

TEST(ExecutorKill, NoAcceptedOrderIsLostOrChargedTwice) {
  const char* model = std::getenv("BOOKSTORE_MODEL_DIR");
  if (model == nullptr)
    GTEST_SKIP()
        << "no model: use ./bookstore test, which downloads it, or set BOOKSTORE_MODEL_DIR";
  const TestPlatform platform(model);
  ASSERT_TRUE(platform.started());
  const auto endpoints = platform::running_endpoints(platform.state());
  ASSERT_TRUE(endpoints.ok()) << endpoints.status();

  Responses responses;
  std::vector<std::thread> shoppers;
  shoppers.reserve(kShoppers);
  for (int i = 0; i < kShoppers; ++i)
    shoppers.emplace_back([&] { place_orders(*endpoints, responses); });
  const base::DurationMs load_ms = kOrdersPerShopper * kOrderIntervalMs;
  pid_t killed = -1;
  int kills = 0;
  for (int i = 0; i < kKills; ++i) {
    std::this_thread::sleep_for(std::chrono::milliseconds(load_ms / (kKills + 1)));
    const pid_t executor = platform.pid_of("executor");
    if (executor > 0 && executor != killed) kills += kill(executor, SIGKILL) == 0;
    killed = executor;
  }
  for (std::thread& shopper : shoppers) shopper.join();
  EXPECT_GE(kills, 2) << "the executor was rarely running when the test tried to kill it";
  EXPECT_GE(responses.accepted.size(), 20u)
      << "too few orders were accepted for a meaningful result";

  const base::SystemClock clock;
  cli::ShopClient shop(*endpoints, clock);
  const base::Deadline deadline = base::Deadline::after(clock, kTimeoutMs);
  std::map<std::string, std::string> final_states;
  for (const std::string& id : responses.accepted) {
    const auto order = shop.wait_for_end(id, deadline);
    ASSERT_TRUE(order.ok()) << id << " was accepted but lost: " << order.status();
    final_states[id] = cli::text_at(*order, "/status");
    EXPECT_EQ(final_states[id], "completed") << id << " " << cli::text_at(*order, "/reason");
  }

  postgres::Pool pool({.conninfo = endpoints->database, .connections_max = 1}, clock);
  // An unknown Submit leaves the order in `submitting` until its lease expires and it is taken
  // over.
  const absl::Status drained = cli::wait_until_idle(pool, base::Deadline::after(clock, kTimeoutMs));
  ASSERT_TRUE(drained.ok()) << drained;
  const auto report =
      cli::audit(pool, base::Deadline::after(clock, kTimeoutMs), responses.accepted);
  ASSERT_TRUE(report.ok()) << report.status();
  EXPECT_TRUE(report->ok()) << report->to_string();

  std::string summary;
  for (const auto& [description, count] : responses.errors)
    summary += description + " x" + std::to_string(count) + "; ";
  RecordProperty("errors", summary);
  std::printf("%zu accepted and ended, %d kills, errors: %s\n", final_states.size(), kills,
              summary.c_str());
}

}  // namespace
}  // namespace bookstore::chaos
