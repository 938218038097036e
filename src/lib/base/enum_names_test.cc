#include "base/enum_names.h"

#include <gtest/gtest.h>

#include <array>
#include <cstdint>

namespace bookstore::base {
namespace {

enum class Vote : uint8_t { kNone, kVotedNo, kVotedYes };

TEST(EnumNames, MatchOnlyIfCompleteAndInOrder) {
  EXPECT_EQ(enumerator_count<Vote>(), 3u);
  EXPECT_TRUE(names_match<Vote>(std::array{"none", "voted_no", "voted_yes"}));
  EXPECT_FALSE(names_match<Vote>(std::array{"none", "voted_yes", "voted_no"}));
  EXPECT_FALSE(names_match<Vote>(std::array{"none", "voted_no"}));
  EXPECT_FALSE(names_match<Vote>(std::array{"none", "voted_no", "voted"}));
  EXPECT_FALSE(names_match<Vote>(std::array{"none", "voted_no", "voted_yes", "other"}));
}

TEST(EnumNames, OnlyRenamedEnumeratorMayHaveAnotherName) {
  constexpr std::array kVoteNames = {"", "voted_no", "voted_yes"};
  EXPECT_TRUE(names_match<Vote>(kVoteNames, {Vote::kNone}));
  EXPECT_FALSE(names_match<Vote>(kVoteNames, {Vote::kVotedNo}));
}

}  // namespace
}  // namespace bookstore::base
