#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace bookstore::base {

// Returns the bytes available to unprivileged processes on the file system that contains `folder`,
// or nullopt if statvfs() fails.
std::optional<uint64_t> free_space(const std::string& folder);

// Formats a size in whole mebibytes, rounded down, such as "12 MiB".
std::string format_mebibytes(uint64_t bytes);

}  // namespace bookstore::base
