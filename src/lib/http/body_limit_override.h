#pragma once

#include <cstddef>
#include <functional>

#include "http/message.h"

namespace bookstore::http {

// Raises the body size limit for selected requests. It is called with the request line and headers,
// before the body is buffered, and returns the limit in bytes, or 0 to keep the server's default.
// Chunked bodies always have the default limit.
using BodyLimitOverride = std::function<size_t(const Request&)>;

}  // namespace bookstore::http
