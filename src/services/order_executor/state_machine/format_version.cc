#include "order_executor/state_machine/format_version.h"

#include "absl/strings/str_cat.h"
#include "base/status.h"

namespace bookstore::order_executor {

absl::Status check_format(uint32_t format, std::string_view version) {
  if (format <= kFormat) return absl::OkStatus();
  const std::string_view install = version.empty() ? "that the other members run" : version;
  return absl::FailedPreconditionError(
      absl::StrCat("this version of the order executor reads formats up to ", kFormat,
                   ", and its cluster writes ", format, ": install version ",
                   base::absl_view(install), " or a newer one"));
}

}  // namespace bookstore::order_executor
