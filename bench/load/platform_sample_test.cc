#include "bench/load/platform_sample.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include "bench/load/load_generator.h"
#include "platform/os/procfs.h"

namespace bookstore::bench {
namespace {

TEST(ParseMetrics, ParsesPrometheusTextFormat) {
  const MetricValues values = parse_metrics(
      "# HELP bookstore_rpc_served_total Calls served.\n"
      "bookstore_rpc_served_total{method=\"Init\"} 12\n"
      "bookstore_rpc_served_total{method=\"CheckCard\"} 3\n"
      "bookstore_rpc_served_total_ever 100\n"
      "bookstore_executor_leader 1\n");
  EXPECT_EQ(values.at("bookstore_rpc_served_total{method=\"Init\"}"), 12);
  EXPECT_EQ(sum_of(values, "bookstore_rpc_served_total"), 15);
  EXPECT_EQ(sum_of(values, "bookstore_executor_leader"), 1);
  EXPECT_EQ(sum_of(values, "nothing"), 0);
}

TEST(CpuTime, IncreasesWhileProcessIsBusy) {
  const uint64_t before_ms = platform::cpu_time_ms(getpid());
  const uint64_t own_ms = platform::own_cpu_time_ms();
  while (platform::own_cpu_time_ms() < own_ms + 50) {
  }
  EXPECT_GE(platform::cpu_time_ms(getpid()),
            before_ms + 40);  // The kernel counts in 10 ms ticks.
}

}  // namespace
}  // namespace bookstore::bench
