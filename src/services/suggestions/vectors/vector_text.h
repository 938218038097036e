#pragma once

#include <span>
#include <string>

#include "postgres/param.h"

namespace bookstore::suggestions {

// pgvector's text form of a vector, exact for a float: "[0.5,-0.25]".
std::string vector_text(std::span<const float> vector);

// Its binary form, for a parameter `$1::vector`: what the server reads in no time.
postgres::Bytes vector_bytes(std::span<const float> vector);

}  // namespace bookstore::suggestions
