#pragma once

#include <string>

#include "absl/strings/str_cat.h"

// BOOKSTORE_CHECK(condition, context...) aborts the process if `condition` is false. Use it only
// for programming errors; report client, disk and network failures with a return value or
// absl::Status. The context arguments are concatenated into the crash message and should contain
// the offending values. Checks are also enabled in release builds, because a process restart is
// less harmful than a corrupt order.
#define BOOKSTORE_CHECK(condition, ...)                                               \
  do {                                                                                \
    if (!(condition)) [[unlikely]]                                                    \
      ::bookstore::base::check_failed(__FILE__, __LINE__, #condition,                 \
                                      ::absl::StrCat("" __VA_OPT__(, ) __VA_ARGS__)); \
  } while (false)

namespace bookstore::base {

// Prints the failure to stderr and aborts. Called only by BOOKSTORE_CHECK.
[[noreturn]] void check_failed(const char* file, int line, const char* condition,
                               const std::string& context);

}  // namespace bookstore::base
