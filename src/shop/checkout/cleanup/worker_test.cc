#include "checkout/cleanup/worker.h"

#include <atomic>
#include <thread>

#include "ids/ids.h"
#include "tests/fakes/checkout/runner_fixture.h"
#include "tests/fakes/rpc/fake_dns.h"

namespace bookstore::checkout {
namespace {

// Stops the cleanup trigger when the time is read after the first call to a checker, which happens
// during the first batch.
class CleanupStoppingClock final : public base::Clock {
 public:
  base::SteadyMs steady_ms() const override {
    Context* const watched = context;
    if (watched != nullptr && watched->counters.cleanup_calls.value() > 0)
      watched->cleanup_trigger.stop();
    return system_.steady_ms();
  }
  base::WallMs wall_ms() const override { return system_.wall_ms(); }

  std::atomic<Context*> context{nullptr};

 private:
  base::SystemClock system_;
};

TEST_F(RunnerTest, CleanupWorkerStoppedDuringBatchLeavesBacklogUnclaimed) {
  constexpr int kBatchSize = 32;
  Platform& platform = *platform_;
  for (int i = 0; i < 2 * kBatchSize; ++i) {
    sql("INSERT INTO orders.cleanup_pending (order_id, checked_attempt, instances, clock) VALUES "
        "('" +
        ids::make_order_id(platform.clock, platform.random).value + "', 1, '{}', '')");
  }
  CleanupStoppingClock clock;
  telemetry::Registry metrics;
  Context context(Runner::Config(), {.verification = platform.verification,
                                     .fraud = platform.fraud,
                                     .suggestions = platform.suggestions,
                                     .payment = platform.payment,
                                     .executor = platform.executor,
                                     .orders = platform.orders,
                                     .histories = platform.histories,
                                     .pool = TestDatabase::shared().pool(),
                                     .platform_key = platform.key,
                                     .threads = platform.threads,
                                     .clock = clock,
                                     .random = platform.random,
                                     .metrics = metrics});
  clock.context = &context;
  context.cleanup_trigger.add();
  {
    const CleanupWorker worker(context);
    const auto wait_deadline = deadline();
    while (context.counters.cleanup_calls.value() == 0 && !wait_deadline.passed(platform.clock)) {
      std::this_thread::yield();
    }
  }
  clock.context = nullptr;
  EXPECT_EQ(count("orders.cleanup_pending WHERE tries = 0"), kBatchSize);
}

TEST_F(RunnerTest, CleanupWaitsForInstanceThatIsNotResolvedYet) {
  Platform& platform = *platform_;
  const rpc::FakeDns dns;
  rpc::Client fraud(
      {.peer = "fraud", .addresses = {"dns:///fraud.test:1"}, .discovery = dns.config()},
      platform.clock, platform.random);
  sql("INSERT INTO orders.cleanup_pending (order_id, checked_attempt, instances, clock) VALUES ('" +
      ids::make_order_id(platform.clock, platform.random).value +
      "', 1, '{fraud=" + platform.services.fraud + "}', '')");
  telemetry::Registry metrics;
  Context context(Runner::Config(), {.verification = platform.verification,
                                     .fraud = fraud,
                                     .suggestions = platform.suggestions,
                                     .payment = platform.payment,
                                     .executor = platform.executor,
                                     .orders = platform.orders,
                                     .histories = platform.histories,
                                     .pool = TestDatabase::shared().pool(),
                                     .platform_key = platform.key,
                                     .threads = platform.threads,
                                     .clock = platform.clock,
                                     .random = platform.random,
                                     .metrics = metrics});
  context.cleanup_trigger.add();
  const CleanupWorker worker(context);
  while (count("orders.cleanup_pending WHERE tries < 2") > 0) std::this_thread::yield();
  ASSERT_EQ(count("orders.cleanup_pending"), 1);
  EXPECT_EQ(context.counters.cleanup_calls.value(), 0u);
  dns.publish({platform.services.fraud});
  while (count("orders.cleanup_pending") > 0) std::this_thread::yield();
  EXPECT_GT(context.counters.cleanup_calls.value(), 0u);
}

}  // namespace
}  // namespace bookstore::checkout
