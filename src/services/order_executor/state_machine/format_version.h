#pragma once

#include <cstdint>
#include <string_view>

#include "absl/status/status.h"

namespace bookstore::order_executor {

// What all members of a group have to understand alike has one number: the bytes of entries and of
// the machine's state, what the hash of a state covers, and what an entry does. A version reads
// kFirstGroupFormat to kFormat and writes the group's own, which rises by an entry (Raise) once
// every member reads the next: docs/adr/0043.
//
// Whoever changes any of it raises kFormat, keeps the old way for groups of a lower format, and
// adds a line here.
//   2  the oldest supported format; the simulator tests rolling upgrades from it
//   3  the state knows its format, and its bytes end with its hash
inline constexpr uint32_t kFirstGroupFormat = 2;
inline constexpr uint32_t kFormat = 3;

// Whether this version can belong to a group that writes `format`. If not, a sentence that names
// `version`, which can.
absl::Status check_format(uint32_t format, std::string_view version);

}  // namespace bookstore::order_executor
