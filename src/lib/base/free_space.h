#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace bookstore::base {

// Bytes that may still be written in the file system of `folder`; empty when it cannot be asked.
std::optional<uint64_t> free_space(const std::string& folder);

// "12 MiB", rounded down: what is left of a disk, for people.
std::string mebibytes(uint64_t bytes);

}  // namespace bookstore::base
