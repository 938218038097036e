#pragma once

#include <optional>
#include <string>
#include <string_view>

// Compresses stored event histories with zlib (RFC 1950). Thread-safe.
namespace bookstore::orders {

// Returns `bundles` (causality/history.h) as one zlib stream.
std::string compress_history(std::string_view bundles);

// Returns the contents of any number of concatenated streams, or nullopt if one is corrupt or the
// contents exceed 16 MiB.
std::optional<std::string> decompress_history(std::string_view streams);

}  // namespace bookstore::orders
