#include "telemetry/metrics.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/mman.h>

#include <ctime>
#include <latch>
#include <thread>

namespace bookstore::telemetry {
namespace {

using ::testing::HasSubstr;

TEST(Metrics, RendersCountersGaugesAndHistograms) {
  Registry registry;
  registry.counter("bookstore_orders_total", "Orders by outcome.", {{"outcome", "accepted"}})
      .increment(3);
  registry.gauge("bookstore_queue_length", "Orders that wait.").set(7);
  registry.histogram("bookstore_checkout_ms", "Duration.", {}, {10, 100}).observe(42);
  const std::string text = registry.render();
  EXPECT_THAT(text, HasSubstr("# TYPE bookstore_orders_total counter"));
  EXPECT_THAT(text, HasSubstr("bookstore_orders_total{outcome=\"accepted\"} 3"));
  EXPECT_THAT(text, HasSubstr("bookstore_queue_length 7"));
  EXPECT_THAT(text, HasSubstr("bookstore_checkout_ms_bucket{le=\"10\"} 0"));
  EXPECT_THAT(text, HasSubstr("bookstore_checkout_ms_bucket{le=\"100\"} 1"));
}

TEST(Metrics, SameNameAndLabelsReturnSameMetric) {
  Registry registry;
  Counter& one = registry.counter("x_total", "X.", {{"a", "1"}});
  EXPECT_EQ(&one, &registry.counter("x_total", "X.", {{"a", "1"}}));
  EXPECT_NE(&one, &registry.counter("x_total", "X.", {{"a", "2"}}));
}

TEST(Metrics, CollectorUpdatesCounterOnRender) {
  Registry registry;
  Counter& calls = registry.counter("calls_total", "Calls.");
  uint64_t count = 5;
  registry.on_collect([&] { calls.raise_to(count); });
  EXPECT_THAT(registry.render(), HasSubstr("calls_total 5"));
  count = 4;  // A counter must not decrease.
  EXPECT_THAT(registry.render(), HasSubstr("calls_total 5"));
  count = 9;
  EXPECT_THAT(registry.render(), HasSubstr("calls_total 9"));
}

double process_metric(const std::string& name) {
  const std::string text = render_process_metrics();
  const size_t at = text.find("\n" + name + " ");
  EXPECT_NE(at, std::string::npos) << name << " is missing from:\n" << text;
  return at == std::string::npos ? 0 : std::stod(text.substr(at + name.size() + 2));
}

TEST(ProcessMetrics, CpuTimeIsCounterWithFractionsOfASecond) {
  EXPECT_THAT(render_process_metrics(),
              ::testing::HasSubstr("# TYPE process_cpu_seconds_total counter\n"));
  const auto used_seconds = [] { return static_cast<double>(std::clock()) / CLOCKS_PER_SEC; };
  const double before = used_seconds();
  const double reported = process_metric("process_cpu_seconds_total");
  EXPECT_GE(reported, before);
  EXPECT_LE(reported, used_seconds() + 0.001);
}

TEST(ProcessMetrics, StartTimeIsConstantUnixTime) {
  const double start = process_metric("process_start_time_seconds");
  EXPECT_NEAR(start, static_cast<double>(std::time(nullptr)), 86'400);
  EXPECT_EQ(process_metric("process_start_time_seconds"), start);
}

TEST(ProcessMetrics, MappedMemoryIsResidentOnlyOnceWritten) {
  constexpr size_t kBytes = 64 << 20;
  const double virtual_before = process_metric("process_virtual_memory_bytes");
  const double resident_before = process_metric("process_resident_memory_bytes");
  void* const mapped =
      mmap(nullptr, kBytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  ASSERT_NE(mapped, MAP_FAILED);
  EXPECT_GT(process_metric("process_virtual_memory_bytes") - virtual_before, kBytes / 2);
  EXPECT_LT(process_metric("process_resident_memory_bytes") - resident_before, kBytes / 2);
  std::fill_n(static_cast<char*>(mapped), kBytes, 1);
  EXPECT_GT(process_metric("process_resident_memory_bytes") - resident_before, kBytes / 2);
  munmap(mapped, kBytes);
}

TEST(ProcessMetrics, ThreadCountIncludesRunningThreads) {
  std::latch counted(1);
  std::vector<std::jthread> threads;
  threads.reserve(8);
  for (int i = 0; i < 8; ++i) threads.emplace_back([&counted] { counted.wait(); });
  EXPECT_GE(process_metric("process_threads"), 9);
  counted.count_down();
}

}  // namespace
}  // namespace bookstore::telemetry
