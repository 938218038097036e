// Verifies that the checks do not allocate, by counting calls to a replacement operator new.
#include <gtest/gtest.h>

#include <atomic>
#include <cstdlib>
#include <new>

#include "validation/address.h"
#include "validation/card.h"

namespace {
std::atomic<size_t> allocations{0};
}

void* operator new(size_t size) {
  ++allocations;
  if (void* memory = std::malloc(size == 0 ? 1 : size)) return memory;
  throw std::bad_alloc();
}
void operator delete(void* memory) noexcept {
  std::free(memory);
}
void operator delete(void* memory, size_t) noexcept {
  std::free(memory);
}

namespace bookstore::validation {
namespace {

constexpr base::WallMs kNow = 1'795'000'000'000;

template <class Work>
size_t allocations_of(Work work) {
  const size_t before = allocations;
  work();
  return allocations - before;
}

TEST(Allocation, CounterDetectsAllocation) {
  EXPECT_EQ(allocations_of([] { ::operator delete(::operator new(1)); }), 1u);
}

TEST(Allocation, CardCheckDoesNotAllocate) {
  size_t errors = 0;
  const size_t count = allocations_of([&] {
    errors += check_card({.number = "4242424242424242",
                          .expiry_month = 12,
                          .expiry_year = 2030,
                          .cvc_length = 3,
                          .holder_name = "Ada Lovelace"},
                         kNow)
                  .errors.size();
    errors += check_card({.number = "4242424242424241",
                          .expiry_month = 13,
                          .expiry_year = 1999,
                          .cvc_length = 9,
                          .holder_name = "4242424242424242"},
                         kNow)
                  .errors.size();
  });
  EXPECT_EQ(errors, 5u);
  EXPECT_EQ(count, 0u);
}

TEST(Allocation, RepeatedAddressAndCustomerChecksDoNotAllocate) {
  size_t errors = 0;
  const auto check = [&] {
    errors = check_customer("Ada Lovelace", "ada@example.com").size();
    errors += check_address({.line1 = "1 Main Street",
                             .line2 = "",
                             .city = "San Francisco",
                             .region = "California",
                             .postal_code = "94105",
                             .country = "US"})
                  .size();
    errors += check_customer("", "nobody").size();
    errors += check_address({.line1 = "",
                             .line2 = "\n",
                             .city = "",
                             .region = "\n",
                             .postal_code = "?",
                             .country = "DE"})
                  .size();
  };
  check();  // RE2 builds its automata on first use.
  const size_t count = allocations_of(check);
  EXPECT_EQ(errors, 7u);
  EXPECT_EQ(count, 0u);
}

}  // namespace
}  // namespace bookstore::validation
