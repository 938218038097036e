#pragma once

#include <cstddef>
#include <functional>

#include "http/message.h"

namespace bookstore::http {

// How many bytes a request may bring, judged by its header before any of its body is kept; 0: as
// many as every other. In chunks it brings no more than the others.
using BodyRule = std::function<size_t(const Request&)>;

}  // namespace bookstore::http
