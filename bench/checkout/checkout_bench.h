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

struct BenchOptions {
  std::filesystem::path state;  // of the platform to measure; empty: one of its own
  double rate_per_s = 100;
  int64_t load_s = 30;
  int64_t warm_up_s = 3;
  Flood flood = {};                        // within load_s
  std::vector<std::string> orchestrators;  // URLs of orchestrators; empty: all of the platform
  uint64_t seed = 1;
  int64_t connections_max = 1'000;
  std::filesystem::path model;  // for a platform of its own
  bool own_model = false;
  bool as_json = false;
  bool check_causality = false;
  std::filesystem::path timelines;  // a ShiViz log of every order; implies the check
};

// The platform that is measured: that of `options.state`, or one that lives as long as this.
class BenchedPlatform {
 public:
  static absl::StatusOr<std::unique_ptr<BenchedPlatform>> open(const BenchOptions& options,
                                                               terminal::Console& console);
  ~BenchedPlatform();

  // Posts the orders and waits for their ends.
  absl::StatusOr<BenchReport> measure(const BenchOptions& options);
  platform::StateDir state() const { return platform::StateDir(state_); }

 private:
  explicit BenchedPlatform(terminal::Console& console) : console_(console) {}
  absl::Status start_own(const BenchOptions& options);

  terminal::Console& console_;
  platform::StopSignal stop_;
  base::SystemRandom random_;
  std::filesystem::path state_;
  std::optional<platform::Platform> own_;  // its folder goes with it
};

// One measurement.
absl::StatusOr<BenchReport> measure_checkout(const BenchOptions& options,
                                             terminal::Console& console);

// `bench checkout`. 0: measured, every invariant holds; 1: it could not be done; 2: an invariant
// is broken.
int bench_checkout(const BenchOptions& options);

}  // namespace bookstore::bench
