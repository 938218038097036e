#include "selling/vouchers/voucher_attempts.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <thread>
#include <vector>

#include "tests/fakes/base/fake_clock.h"

namespace bookstore::selling {
namespace {

class VoucherAttemptsTest : public testing::Test {
 protected:
  // Sends unknown codes until the client is limited, and returns how many were admitted.
  int guesses_of(const std::string& client_ip) {
    int admitted = 0;
    while (admitted < 1'000 && attempts_.admit(client_ip, false) == 0) ++admitted;
    return admitted;
  }

  base::FakeClock clock_;
  telemetry::Registry metrics_;
  VoucherAttempts attempts_{clock_, metrics_};
};

TEST_F(VoucherAttemptsTest, KnownCodesCostNothing) {
  for (int i = 0; i < 200; ++i) ASSERT_EQ(attempts_.admit("192.0.2.1", true), 0);
  EXPECT_EQ(guesses_of("192.0.2.1"), 10);
}

TEST_F(VoucherAttemptsTest, LimitedClientGetsTheSameResultForKnownAndUnknownCodes) {
  guesses_of("192.0.2.1");
  EXPECT_EQ(attempts_.admit("192.0.2.1", true), 60'000);
  EXPECT_EQ(attempts_.admit("192.0.2.1", false), 60'000);
  EXPECT_EQ(attempts_.admit("192.0.2.2", true), 0);
  EXPECT_THAT(metrics_.render(),
              ::testing::HasSubstr("bookstore_voucher_codes_unknown_total 10\n"));
  EXPECT_THAT(metrics_.render(), ::testing::HasSubstr("bookstore_voucher_tries_limited_total 3\n"));
  clock_.advance(60'000);
  EXPECT_EQ(guesses_of("192.0.2.1"), 1);
}

TEST_F(VoucherAttemptsTest, ConcurrentGuessesDoNotExceedTheBurst) {
  std::atomic<int> admitted = 0;
  std::vector<std::jthread> threads;
  threads.reserve(8);
  for (int i = 0; i < 8; ++i) threads.emplace_back([&] { admitted += guesses_of("192.0.2.1"); });
  threads.clear();
  EXPECT_EQ(admitted, 10);
}

TEST_F(VoucherAttemptsTest, AddressesOfOneIpv6PrefixShareTheirLimits) {
  EXPECT_EQ(guesses_of("2001:db8:1::1") + guesses_of("2001:db8:1::2"), 10);
  int others = 0;
  for (int subnet = 1; subnet < 100; ++subnet)
    others += guesses_of("2001:db8:1:" + std::to_string(subnet) + "::1");
  EXPECT_EQ(others, 90);
  EXPECT_EQ(attempts_.admit("2001:db8:2::1", true), 0);
}

TEST_F(VoucherAttemptsTest, AttackFromManyNetworksSlowsGuessingButNotKnownCodes) {
  for (int network = 0; network < 30; ++network)
    ASSERT_EQ(guesses_of("198.18." + std::to_string(network) + ".1"), 10);
  EXPECT_EQ(guesses_of("198.18.30.1"), 2);
  EXPECT_EQ(attempts_.admit("198.18.30.1", false), 9 * 60'000);
  EXPECT_EQ(attempts_.admit("192.0.2.1", false), 0);
  EXPECT_EQ(attempts_.admit("192.0.2.1", true), 0) << "one typing mistake blocked the shopper";
}

}  // namespace
}  // namespace bookstore::selling
