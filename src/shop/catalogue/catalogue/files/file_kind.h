#pragma once

#include <string_view>

#include "absl/status/statusor.h"

namespace bookstore::catalogue {

enum class FileKind { kTable, kOnix };

// Recognises a file from its first bytes, because names and media types are often wrong. Returns
// InvalidArgument, with advice for the bookseller, for a known format that cannot be imported.
// Thread-safe.
absl::StatusOr<FileKind> detect_file_kind(std::string_view start);

}  // namespace bookstore::catalogue
