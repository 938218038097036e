// Microbenchmark of resilience::Guard: admitting a call and reporting its outcome on one and two
// threads, and rejecting a call at an open breaker.
#include <benchmark/benchmark.h>

#include "resilience/guard.h"

namespace bookstore::resilience {
namespace {

constexpr base::SteadyMs kNowMs = 1'000'000;

Guard& guard_to_all() {
  static Guard guard({"fraud", Work::kCheckout}, PolicyInForce::of_process());
  return guard;
}

void guarded_call(benchmark::State& state) {
  Guard& guard = guard_to_all();
  base::SeededRandom random(1);
  base::SteadyMs now_ms = kNowMs;
  for (auto _ : state) {
    const auto admission = guard.admit(2'000, false, now_ms);
    guard.breaker().report(*admission.permit, CircuitBreaker::Outcome::kSuccess, ++now_ms, random);
  }
}
BENCHMARK(guarded_call)->Threads(1)->Threads(2);

void spared_call(benchmark::State& state) {
  PolicyInForce policies;
  policies.force({"fraud", Work::kCheckout}, CircuitBreaker::Mode::kForcedOpen);
  Guard guard({"fraud", Work::kCheckout}, policies);
  for (auto _ : state) benchmark::DoNotOptimize(guard.admit(2'000, false, kNowMs));
}
BENCHMARK(spared_call);

}  // namespace
}  // namespace bookstore::resilience

BENCHMARK_MAIN();
