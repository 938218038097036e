#include "base/concurrency/mailbox.h"

#include <gtest/gtest.h>

#include <memory>
#include <thread>
#include <vector>

namespace bookstore::base {
namespace {

// Each round's mailbox ends as soon as its last value is taken, while who put it may still be in
// put(): the sanitizers are the judge.
TEST(Mailbox, MayEndWhenTheLastValueIsTaken) {
  constexpr int kRounds = 500;
  constexpr int kSenders = 4;
  for (int round = 0; round < kRounds; ++round) {
    std::vector<std::jthread> senders;
    const auto mailbox = std::make_unique<Mailbox<int>>();
    for (int sender = 0; sender < kSenders; ++sender) {
      senders.emplace_back([&mailbox = *mailbox, sender] { mailbox.put(sender); });
    }
    int sum = 0;
    for (int sender = 0; sender < kSenders; ++sender) sum += mailbox->take();
    EXPECT_EQ(sum, 6);
  }
}

TEST(Mailbox, KeepsTheOrderOfOneSender) {
  Mailbox<int> mailbox;
  mailbox.put(1);
  mailbox.put(2);
  EXPECT_EQ(mailbox.take(), 1);
  EXPECT_EQ(mailbox.take(), 2);
}

}  // namespace
}  // namespace bookstore::base
