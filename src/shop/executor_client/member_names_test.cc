#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "executor_client/members.h"

namespace bookstore::executor_client {
namespace {

TEST(MemberNames, KeepsLearnedAddressesOfLargestClusterAndThenDropsOldest) {
  const base::SystemClock clock;
  base::SystemRandom random;
  std::vector<std::string> expected = {"127.0.0.1:1"};
  MemberNames names(expected, {}, clock, random);
  for (int member = 1; member <= 7; ++member) {
    expected.push_back(absl::StrCat("127.0.0.1:", 10 + member));
    names.learn(expected.back());
  }
  EXPECT_EQ(names.members()->addresses(), expected);

  expected.erase(expected.begin() + 1);
  expected.push_back("127.0.0.1:18");
  names.learn(expected.back());
  EXPECT_EQ(names.members()->addresses(), expected);
}

}  // namespace
}  // namespace bookstore::executor_client
