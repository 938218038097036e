#include <gtest/gtest-spi.h>

#include "tests/harness/assert_ok.h"

namespace bookstore::base {
namespace {

TEST(AssertOk, FailsWithStatusOnlyForError) {
  ASSERT_OK(absl::OkStatus());
  EXPECT_OK(absl::StatusOr<int>(1));
  EXPECT_FATAL_FAILURE(ASSERT_OK(absl::NotFoundError("no row")), "NOT_FOUND: no row");
  EXPECT_NONFATAL_FAILURE(EXPECT_OK(absl::StatusOr<int>(absl::AbortedError("late"))),
                          "ABORTED: late");
}

}  // namespace
}  // namespace bookstore::base
