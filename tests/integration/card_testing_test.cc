// End-to-end test of a card testing attack. The fraud service's velocity counters
// must survive a restart.
#include <gtest/gtest.h>

#include "http/client.h"
#include "running_platform.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::integration {
namespace {

class CardTesting : public RunningPlatform {
 protected:
  // Sends a checkout from client IP `address`. The orchestrator trusts X-Forwarded-For from
  // localhost, as it would from a reverse proxy.
  absl::StatusOr<http::Response> checkout_from(const std::string& address,
                                               const cli::Shopper& shopper) {
    http::Client client("127.0.0.1", platform().endpoints().http_port, platform().clock());
    return client.request("POST", "/v1/checkout",
                          {{"Content-Type", "application/json"},
                           {"Idempotency-Key", new_key()},
                           {"X-Forwarded-For", "192.0.2.99, " + address}},
                          cli::checkout_body(shopper, {kPlenty.id, 1}), within(30'000));
  }
  int status_of(const absl::StatusOr<http::Response>& response) {
    EXPECT_OK(response);
    return response.ok() ? response->status : 0;
  }
  // Returns the number of stored attempts of the network that has the most.
  int64_t stored_attempts() {
    const auto rows = platform().pool().query(
        {"SELECT coalesce(max(n), 0) AS n FROM"
         " (SELECT count(*) AS n FROM fraud.attempt GROUP BY network) AS by_network"},
        {}, within(10'000));
    EXPECT_OK(rows);
    return rows.ok() ? rows->row_or_die().int64("n") : -1;
  }
};

TEST_F(CardTesting, BlocksAttackerAcrossRestartAndAcceptsOtherShoppers) {
  // The fraud rules reject the twelfth card in ten minutes if many of the others were declined.
  // An expired card cancels the call to fraud detection, which therefore can miss an attempt.
  constexpr int kCardsToBlock = 12, kMissedMax = 4;
  bool blocked = false;
  for (int card = 1; !blocked; ++card) {
    ASSERT_LE(card, kCardsToBlock + kMissedMax) << "fraud detection did not block the attacker";
    cli::Shopper guess = shopper();
    guess.expiry_year = 2020;
    const auto response = checkout_from("203.0.113.66", guess);
    ASSERT_EQ(status_of(response), 422) << "card " << card;
    blocked = card >= kCardsToBlock && response->body.find("order_declined") != std::string::npos;
    const std::string address = "198.51." + std::to_string(card) + ".7";
    EXPECT_EQ(status_of(checkout_from(address, shopper())), 202) << "a shopper at " << address;
  }

  // Attempts and declines are stored asynchronously, in order. The restarted service loads them.
  const base::Deadline deadline = within(20'000);
  while (stored_attempts() < kCardsToBlock && !deadline.passed(platform().clock())) {
  }
  ASSERT_GE(stored_attempts(), kCardsToBlock);
  EXPECT_EQ(status_of(checkout_from("203.0.113.66", shopper())), 422) << "a valid card";
  ASSERT_OK(platform().kill_service("fraud"));
  ASSERT_OK(platform().wait_ready("fraud"));
  // The orchestrator's circuit breaker may still be open. Until it allows a call, orders are
  // decided by the amount-based fallback.
  int status = 0;
  const base::Deadline retry_deadline = within(30'000);
  while (status != 422 && !retry_deadline.passed(platform().clock())) {
    status = status_of(checkout_from("203.0.113.67", shopper()));
  }
  EXPECT_EQ(status, 422) << "the attacker's subnet should still be blocked";
  EXPECT_EQ(status_of(checkout_from("198.51.100.7", shopper())), 202);
}

}  // namespace
}  // namespace bookstore::integration
