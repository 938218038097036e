#pragma once

#include <gtest/gtest.h>

#include "absl/status/statusor.h"

// Assertions that an absl::Status or absl::StatusOr is OK. A failure prints the status.
#define ASSERT_OK(...) ASSERT_PRED_FORMAT1(::bookstore::assert_ok, (__VA_ARGS__))
#define EXPECT_OK(...) EXPECT_PRED_FORMAT1(::bookstore::assert_ok, (__VA_ARGS__))

namespace bookstore {

inline ::testing::AssertionResult assert_ok(const char* expression, const absl::Status& status) {
  if (status.ok()) return ::testing::AssertionSuccess();
  return ::testing::AssertionFailure() << expression << " is " << status;
}

template <class T>
::testing::AssertionResult assert_ok(const char* expression, const absl::StatusOr<T>& result) {
  return assert_ok(expression, result.status());
}

}  // namespace bookstore
