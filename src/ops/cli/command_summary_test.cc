#include "cli/command_summary.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bookstore::cli {
namespace {

TEST(CommandSummary, ListedCommandReturnsOnlyItsSummary) {
  for (const char* command : {"up", "down", "generate-catalogue"})
    EXPECT_THAT(command_summary(command), ::testing::MatchesRegex("[A-Z][a-z,]+( [^ \n]+)+"));
}

TEST(CommandSummary, UnknownCommandReturnsEmptyString) {
  for (const char* command : {"", "generate", "Operate"}) EXPECT_EQ(command_summary(command), "");
}

}  // namespace
}  // namespace bookstore::cli
