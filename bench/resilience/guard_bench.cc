// Microbenchmark of failure_policy::Guard: admitting a call and reporting its outcome on one and
// two threads, and rejecting a call at an open breaker.
#include <benchmark/benchmark.h>

#include "failure_policy/guard.h"

namespace bookstore::failure_policy {
namespace {

constexpr base::SteadyMs kNowMs = 1'000'000;

Guard& shared_guard() {
  static Guard guard({"fraud", TrafficClass::kCheckout}, ActivePolicy::of_process());
  return guard;
}

void guarded_call(benchmark::State& state) {
  Guard& guard = shared_guard();
  base::SeededRandom random(1);
  base::SteadyMs now_ms = kNowMs;
  for ([[maybe_unused]] auto _ : state) {
    const auto admission = guard.admit(2'000, false, now_ms);
    guard.breaker().report(*admission.permit, resilience::CircuitBreaker::Outcome::kSuccess,
                           ++now_ms, random);
  }
}
BENCHMARK(guarded_call)->Threads(1)->Threads(2);

void rejected_call(benchmark::State& state) {
  ActivePolicy policies;
  policies.set_override({"fraud", TrafficClass::kCheckout},
                        resilience::CircuitBreaker::Mode::kForcedOpen);
  Guard guard({"fraud", TrafficClass::kCheckout}, policies);
  for ([[maybe_unused]] auto _ : state) benchmark::DoNotOptimize(guard.admit(2'000, false, kNowMs));
}
BENCHMARK(rejected_call);

}  // namespace
}  // namespace bookstore::failure_policy

BENCHMARK_MAIN();
