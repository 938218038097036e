// Checks that a guarded call does not allocate, by replacing the global operator new.
#include <gtest/gtest.h>

#include <atomic>
#include <cstdlib>
#include <new>

#include "failure_policy/guard.h"

namespace {
std::atomic<size_t> allocations{0};
}

[[gnu::noinline]] void* operator new(size_t size) {
  ++allocations;
  if (void* memory = std::malloc(size == 0 ? 1 : size)) return memory;
  throw std::bad_alloc();
}
[[gnu::noinline]] void operator delete(void* memory) noexcept {
  std::free(memory);
}
[[gnu::noinline]] void operator delete(void* memory, size_t) noexcept {
  std::free(memory);
}

namespace bookstore::failure_policy {
namespace {

size_t allocations_of_calls(Guard& guard, resilience::CircuitBreaker::Outcome outcome, int calls) {
  base::SeededRandom random(1);
  const size_t before = allocations;
  for (base::SteadyMs now_ms = 1'000'000; calls > 0; --calls, now_ms += 20) {
    const auto admission = guard.admit(2'000, false, now_ms);
    if (!admission.permit) continue;
    guard.may_retry(*admission.permit, 0);
    guard.breaker().report(*admission.permit, outcome, now_ms, random);
  }
  return allocations - before;
}

TEST(Allocation, CounterDetectsAllocation) {
  const size_t before = allocations;
  ::operator delete(::operator new(1));
  EXPECT_EQ(allocations - before, 1u);
}

TEST(Allocation, GuardedCallsDoNotAllocateOnSuccessOrFailure) {
  ActivePolicy policies;
  Guard guard({"fraud", TrafficClass::kCheckout}, policies);
  EXPECT_EQ(allocations_of_calls(guard, resilience::CircuitBreaker::Outcome::kSuccess, 1'000), 0u);
  EXPECT_EQ(allocations_of_calls(guard, resilience::CircuitBreaker::Outcome::kFailure, 1'000), 0u);
  EXPECT_NE(guard.breaker().state(), resilience::CircuitBreaker::State::kClosed);
}

}  // namespace
}  // namespace bookstore::failure_policy
