#include "bench/clocks/clocks_bench.h"

#include <time.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <fstream>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/clock.h"
#include "base/random.h"
#include "checkers/order_registry.h"
#include "ids/ids.h"
#include "json/json.h"
#include "rpc/wire.h"

namespace bookstore::bench {
namespace {

constexpr int kRpcsPerOrder = 8;  // Calls from a checkout to the checkers and payment.
constexpr double kSpreadMax = 0.02;

// Returns the CPU time of this thread, which excludes other load on the host.
double cpu_us() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) * 1e6 + static_cast<double>(now.tv_nsec) / 1e3;
}

// Returns a large clock: two orchestrators, all services and three executor leaders.
causality::VectorClock ten_host_clock() {
  causality::VectorClock clock;
  for (const char* host :
       {"orchestrator-1", "orchestrator-2", "verification", "fraud", "suggestions", "inventory",
        "payment", "executor-1.9", "executor-2.10", "executor-3.11"}) {
    BOOKSTORE_CHECK(clock.set(host, 40));
  }
  return clock;
}

struct Cost {
  double us_per_rpc = 0;
  size_t metadata_bytes = 0;
};

// Returns the CPU time of the clock operations of one call, on client and server together: four
// events, and two clocks encoded and decoded.
double us_per_rpc(int64_t rpcs, const std::string& order_id,
                  const causality::VectorClock& initial_clock) {
  std::optional<causality::Recorder> caller, service;
  const double started_us = cpu_us();
  for (int64_t i = 0; i < rpcs; ++i) {
    if (i % kRpcsPerOrder == 0) {
      caller.emplace("orchestrator-1", initial_clock);
      service.emplace("verification", causality::VectorClock());
    }
    const auto call_metadata =
        rpc::decode_order(rpc::encode_order({order_id, {1, 0}, caller->send("send CheckCard")}));
    BOOKSTORE_CHECK(call_metadata.has_value(), "cannot decode the encoded call metadata");
    service->receive("recv CheckCard", call_metadata->clock);
    const auto reply_clock = causality::VectorClock::decode(
        rpc::encode_reply_clock(service->send("send CheckCard reply"), call_metadata->clock));
    BOOKSTORE_CHECK(reply_clock.has_value(), "cannot decode the encoded reply clock");
    caller->receive("recv CheckCard reply", *reply_clock);
  }
  return (cpu_us() - started_us) / static_cast<double>(rpcs);
}

// Reports the median over batches, because a shared CPU has brief slowdowns.
Cost measure_rpcs(int64_t rpcs, const std::string& order_id) {
  const causality::VectorClock initial_clock = ten_host_clock();
  std::array<double, 21> batches{};
  for (double& batch : batches) {
    batch = us_per_rpc(rpcs / std::ssize(batches), order_id, initial_clock);
  }
  std::sort(batches.begin(), batches.end());
  return {batches[batches.size() / 2], rpc::encode_order({order_id, {1, 0}, initial_clock}).size()};
}

int64_t pss_kb() {
  std::ifstream in("/proc/self/smaps_rollup");
  std::string word;
  while (in >> word) {
    int64_t kb = 0;
    if (word == "Pss:" && in >> kb) return kb;
  }
  return 0;
}

struct Memory {
  std::vector<int64_t> pss_kb;  // Sampled after each tombstone period.
  size_t orders = 0, tombstones = 0;
  double us_per_order = 0;
  // Returns (max - min) / (max + min) of the PSS values, ignoring the first tombstone period.
  // Returns 1 if there are fewer than three periods.
  double spread() const {
    if (pss_kb.size() < 3) return 1;
    const auto [lowest, highest] = std::minmax_element(pss_kb.begin() + 1, pss_kb.end());
    return static_cast<double>(*highest - *lowest) / static_cast<double>(*highest + *lowest);
  }
};

// A manually advanced clock, so that an hour of orders runs in seconds.
class SimulatedClock final : public base::Clock {
 public:
  base::WallMs wall_ms() const override { return 1'790'000'000'000 + elapsed_ms_; }
  base::SteadyMs steady_ms() const override { return elapsed_ms_; }
  void advance_one_ms() { ++elapsed_ms_; }

 private:
  int64_t elapsed_ms_ = 0;
};

// Runs each order through the life cycle that it has in a checker: Init, one check, Seal, Clear.
Memory measure_registry(const BenchClocksOptions& options) {
  SimulatedClock clock;
  base::SeededRandom random(1);
  checkers::OrderRegistry registry({.host = "fraud", .tombstone_ms = options.tombstone_s * 1'000},
                                   clock);
  Memory memory;
  causality::VectorClock initial_clock;
  BOOKSTORE_CHECK(initial_clock.set("orchestrator-1", 3));
  const int64_t per_ms = std::max<int64_t>(1, options.orders_per_s / 1'000);
  const int64_t per_tombstone_period = per_ms * options.tombstone_s * 1'000;
  const double started_us = cpu_us();
  for (int64_t i = 1; i <= options.orders; ++i) {
    const std::string id = ids::make_order_id(clock, random).value;
    {
      auto init = registry.init(id, {1, 0}, clock.wall_ms());
      BOOKSTORE_CHECK(init.ok(), "the registry rejected an Init");
      init->recorder()->receive("recv Init", initial_clock);
      init->recorder()->send("send Init reply");
    }
    {
      auto check = registry.begin(id, {1, 0});
      BOOKSTORE_CHECK(check.ok(), "the registry rejected a check");
      check->recorder()->receive("recv Init", initial_clock);
      check->recorder()->send("send Init reply");
    }
    const auto sealed = registry.seal(id, 1, initial_clock);
    BOOKSTORE_CHECK(sealed.ok() &&
                    sealed->outcome == checkers::OrderLifecycle::SealResult::kSealed);
    const auto cleared = registry.clear(id, 1, sealed->clock);
    BOOKSTORE_CHECK(cleared.ok() &&
                    cleared->outcome == checkers::OrderLifecycle::ClearResult::kCleared);
    if (i % per_ms == 0) clock.advance_one_ms();
    if (i % per_tombstone_period == 0) memory.pss_kb.push_back(pss_kb());
  }
  memory.us_per_order = (cpu_us() - started_us) / static_cast<double>(options.orders);
  memory.orders = registry.size();
  memory.tombstones = registry.tombstones();
  return memory;
}

}  // namespace

int bench_clocks(const BenchClocksOptions& options) {
  const base::SystemClock clock;
  base::SystemRandom random;
  const Cost cost = measure_rpcs(options.rpcs, ids::make_order_id(clock, random).value);
  const Memory memory = measure_registry(options);
  const bool flat = memory.spread() <= kSpreadMax && memory.orders == 0;
  if (options.as_json) {
    json::Array pss;
    for (const int64_t kb : memory.pss_kb) pss.emplace_back(kb);
    std::puts(json::write(json::Object{{"us_per_rpc", cost.us_per_rpc},
                                       {"metadata_bytes_with_ten_hosts", cost.metadata_bytes},
                                       {"registry_us_per_order", memory.us_per_order},
                                       {"pss_kb", std::move(pss)},
                                       {"spread", memory.spread()},
                                       {"flat", flat}})
                  .c_str());
    return flat ? 0 : 2;
  }
  std::printf("clock cost per call, both sides    %.2f us of CPU\n", cost.us_per_rpc);
  std::printf("metadata per call, ten hosts       %zu bytes\n", cost.metadata_bytes);
  std::printf("registry cost per order            %.2f us of CPU\n", memory.us_per_order);
  std::printf("PSS after each tombstone period    ");
  for (const int64_t kb : memory.pss_kb) std::printf("%lld ", static_cast<long long>(kb));
  std::printf(
      "kB\nsteady-state spread                +-%.2f %%, %zu tombstones, %zu orders left: %s\n",
      100 * memory.spread(), memory.tombstones, memory.orders, flat ? "flat" : "NOT FLAT");
  return flat ? 0 : 2;
}

}  // namespace bookstore::bench
