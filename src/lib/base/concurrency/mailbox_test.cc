#include "base/concurrency/mailbox.h"

#include <gtest/gtest.h>

#include <memory>
#include <thread>
#include <vector>

namespace bookstore::base {
namespace {

// Destroys each mailbox right after its last value is taken, while a producer may still be inside
// put(). Relies on the sanitizers to detect a use after free.
TEST(Mailbox, CanBeDestroyedAfterLastTake) {
  constexpr int kRounds = 500;
  constexpr int kSenders = 4;
  for (int round = 0; round < kRounds; ++round) {
    std::vector<std::jthread> senders;
    const auto mailbox = std::make_unique<Mailbox<int>>();
    senders.reserve(kSenders);
    for (int sender = 0; sender < kSenders; ++sender) {
      senders.emplace_back([&mailbox = *mailbox, sender] { mailbox.put(sender); });
    }
    int sum = 0;
    for (int sender = 0; sender < kSenders; ++sender) sum += mailbox->take();
    EXPECT_EQ(sum, 6);
  }
}

TEST(Mailbox, PreservesOrderOfSingleProducer) {
  Mailbox<int> mailbox;
  mailbox.put(1);
  mailbox.put(2);
  EXPECT_EQ(mailbox.take(), 1);
  EXPECT_EQ(mailbox.take(), 2);
}

}  // namespace
}  // namespace bookstore::base
