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
#include "base/ids.h"
#include "base/random.h"
#include "causality/order_registry.h"
#include "json/json.h"
#include "rpc/order_metadata.h"

namespace bookstore::bench {
namespace {

constexpr int kRpcsPerOrder = 8;  // Calls from a checkout to the checkers and payment.
constexpr double kFlat = 0.02;

// Returns the CPU time of this thread, which excludes other load on the host.
double cpu_us() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) * 1e6 + static_cast<double>(now.tv_nsec) / 1e3;
}

// Returns a large clock: two orchestrators, all services and three executor leaders.
causality::VectorClock ten_hosts() {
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
double us_per_rpc(int64_t rpcs, const std::string& order_id, const causality::VectorClock& known) {
  std::optional<causality::Recorder> door, service;
  const double started_us = cpu_us();
  for (int64_t i = 0; i < rpcs; ++i) {
    if (i % kRpcsPerOrder == 0) {
      door.emplace("orchestrator-1", known);
      service.emplace("verification", causality::VectorClock());
    }
    const auto called =
        rpc::decode_order(rpc::encode_order({order_id, {1, 0}, door->send("send CheckBilling")}));
    BOOKSTORE_CHECK(called.has_value(), "cannot decode the encoded call metadata");
    service->receive("recv CheckBilling", called->clock);
    const auto replied = causality::VectorClock::decode(
        rpc::encode_reply_clock(service->send("send CheckBilling reply"), called->clock));
    BOOKSTORE_CHECK(replied.has_value(), "cannot decode the encoded reply clock");
    door->receive("recv CheckBilling reply", *replied);
  }
  return (cpu_us() - started_us) / static_cast<double>(rpcs);
}

// Reports the median over batches, because a shared CPU has brief slowdowns.
Cost measure_rpcs(int64_t rpcs, const std::string& order_id) {
  const causality::VectorClock known = ten_hosts();
  std::array<double, 21> batches{};
  for (double& batch : batches) {
    batch = us_per_rpc(rpcs / std::ssize(batches), order_id, known);
  }
  std::sort(batches.begin(), batches.end());
  return {batches[batches.size() / 2], rpc::encode_order({order_id, {1, 0}, known}).size()};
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
  // Returns 0 if there are fewer than three periods.
  double spread() const {
    if (pss_kb.size() < 3) return 0;
    const auto [least, most] = std::minmax_element(pss_kb.begin() + 1, pss_kb.end());
    return static_cast<double>(*most - *least) / static_cast<double>(*most + *least);
  }
};

// A manually advanced clock, so that an hour of orders runs in seconds.
class ClockOfOrders final : public base::Clock {
 public:
  base::WallMs wall_ms() const override { return 1'790'000'000'000 + passed_ms_; }
  base::SteadyMs steady_ms() const override { return passed_ms_; }
  void advance_one_ms() { ++passed_ms_; }

 private:
  int64_t passed_ms_ = 0;
};

// Runs each order through the life cycle that it has in a checker: Init, one check, Seal, Clear.
Memory measure_ledger(const BenchClocksOptions& options) {
  ClockOfOrders clock;
  base::SeededRandom random(1);
  causality::Ledger ledger({.host = "fraud", .tombstone_ms = options.tombstone_s * 1'000}, clock);
  Memory memory;
  causality::VectorClock known;
  BOOKSTORE_CHECK(known.set("orchestrator-1", 3));
  const int64_t per_ms = std::max<int64_t>(1, options.orders_per_s / 1'000);
  const int64_t per_tombstone_time = per_ms * options.tombstone_s * 1'000;
  const double started_us = cpu_us();
  for (int64_t i = 1; i <= options.orders; ++i) {
    const std::string id = base::make_order_id(clock, random).value;
    {
      auto init = ledger.init(id, {1, 0}, clock.wall_ms());
      BOOKSTORE_CHECK(init.ok(), "the registry rejected an Init");
      init->recorder()->receive("recv Init", known);
      init->recorder()->send("send Init reply");
    }
    {
      auto work = ledger.begin(id, {1, 0});
      BOOKSTORE_CHECK(work.ok(), "the registry rejected a check");
      work->recorder()->receive("recv ScoreOrder", known);
      work->recorder()->send("send ScoreOrder reply");
    }
    const auto sealed = ledger.seal(id, 1, known);
    BOOKSTORE_CHECK(sealed.ok() && sealed->verdict == causality::OrderLife::Seal::kSealed);
    const auto cleared = ledger.clear(id, 1, sealed->clock);
    BOOKSTORE_CHECK(cleared.ok() && cleared->verdict == causality::OrderLife::Clear::kCleared);
    if (i % per_ms == 0) clock.advance_one_ms();
    if (i % per_tombstone_time == 0) memory.pss_kb.push_back(pss_kb());
  }
  memory.us_per_order = (cpu_us() - started_us) / static_cast<double>(options.orders);
  memory.orders = ledger.size();
  memory.tombstones = ledger.tombstones();
  return memory;
}

}  // namespace

int bench_clocks(const BenchClocksOptions& options) {
  const base::SystemClock clock;
  base::SystemRandom random;
  const Cost cost = measure_rpcs(options.rpcs, base::make_order_id(clock, random).value);
  const Memory memory = measure_ledger(options);
  const bool flat = memory.spread() <= kFlat && memory.orders == 0;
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
