#pragma once

#include <cstddef>
#include <functional>

#include "http/message.h"

namespace bookstore::http {

// Raises the HTTP server's body size limit for selected requests. It is called only if
// Content-Length exceeds the default limit, with the request line and headers, before the body is
// buffered. It returns the limit in bytes, or 0 to keep the default; a larger request gets 413. It
// runs on the server's event loop thread and must not block. Chunked bodies always have the default
// limit.
using BodyLimitOverride = std::function<size_t(const Request&)>;

}  // namespace bookstore::http
