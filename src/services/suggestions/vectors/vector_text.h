#pragma once

#include <span>
#include <string>

#include "postgres/param.h"

namespace bookstore::suggestions {

// Returns pgvector's text format, such as "[0.5,-0.25]". Floats round-trip exactly.
std::string vector_text(std::span<const float> vector);

// Returns pgvector's binary format for a `$1::vector` parameter. The server parses it much faster
// than text.
postgres::Bytes vector_bytes(std::span<const float> vector);

}  // namespace bookstore::suggestions
