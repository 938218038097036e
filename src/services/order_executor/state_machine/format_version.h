#pragma once

#include <cstdint>
#include <string_view>

#include "absl/status/status.h"

namespace bookstore::order_executor {

// The format version covers everything that all cluster members must interpret identically: the
// encoding of entries and state, the input of the state hash, and the effect of each command. A
// build reads kOldestFormat to kFormat and writes the cluster's current format. A RaiseFormat entry
// upgrades the cluster once every member can read the new format (docs/adr/0043).
//
// To change any of these after a release, increment kFormat, keep the old behaviour for clusters
// with a lower format, and add a line here:
//   1  Only for tests of the upgrade. It differs from format 2 only in its number.
//   2  The format of the first release.
inline constexpr uint32_t kOldestFormat = 1;
inline constexpr uint32_t kFormat = 2;

// Returns FailedPrecondition if `format` is newer than kFormat. The message recommends installing
// `version`, a software version that reads the format (empty if unknown).
absl::Status check_format(uint32_t format, std::string_view version);

}  // namespace bookstore::order_executor
