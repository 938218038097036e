#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "bench/checkout/checkout_report.h"
#include "bench/load/schedule.h"
#include "platform/platform.h"
#include "platform/state/install_paths.h"
#include "terminal/console.h"

namespace bookstore::bench {

// Options shared by `bench checkout`, `bench overload` and `bench outage`.
struct BenchOptions {
  std::filesystem::path state;  // State folder of the platform. Empty starts a temporary one.
  double rate_per_s = 100;
  int64_t load_s = 30;
  int64_t warm_up_s = 3;
  Burst burst = {};                        // Lies within `load_s`.
  std::vector<std::string> orchestrators;  // URLs. Empty means all orchestrators.
  uint64_t seed = 1;
  bool raw_cards = false;  // Pays with card numbers instead of payment methods.
  int64_t connections_max = 1'000;
  size_t clients = 0;           // If positive, the load is a closed loop; see LoadConfig.
  bool account = false;         // Waits for background writes and measures BenchReport::account.
  std::filesystem::path model;  // Only for a temporary platform.
  bool own_model = false;
  bool as_json = false;
  bool check_causality = false;
  std::filesystem::path timelines;  // ShiViz log to write. Implies `check_causality`.
};

// The platform under test: the one running in `options.state`, or a temporary one that this object
// starts and stops. Not thread-safe.
class PlatformUnderTest {
 public:
  // Starts a temporary platform if `options.state` is empty, which requires `options.model`.
  // `console` must outlive the result.
  static absl::StatusOr<std::unique_ptr<PlatformUnderTest>> open(const BenchOptions& options,
                                                                 terminal::Console& console);
  ~PlatformUnderTest();

  // Runs the warm-up and the measured load, waits for the orders' outcomes and audits the database.
  // Returns Cancelled after a stop signal.
  absl::StatusOr<BenchReport> measure(const BenchOptions& options);
  platform::StateDir state() const { return platform::StateDir(state_); }
  platform::StopSignal& stop_signal() { return stop_; }

 private:
  explicit PlatformUnderTest(terminal::Console& console) : console_(console) {}
  absl::Status start_temporary(const BenchOptions& options);

  terminal::Console& console_;
  platform::StopSignal stop_;
  base::SystemRandom random_;
  std::filesystem::path state_;
  std::optional<platform::Platform> temporary_;  // Its state folder is deleted on destruction.
};

// Opens the platform under test and runs one measurement on it.
absl::StatusOr<BenchReport> measure_checkout(const BenchOptions& options,
                                             terminal::Console& console);

// Runs `bench checkout`. Returns the exit code: 0 if all invariants hold, 1 on error, 2 if an
// invariant is violated.
int bench_checkout(BenchOptions options);

}  // namespace bookstore::bench
