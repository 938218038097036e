#pragma once

#include "contracts/methods.h"
#include "ids/ids.h"

namespace bookstore::bench {

// Returns a typical Submit request for order `id`, with one book, a card token and the vector clock
// of a checked order. It is the payload of `bench cluster`. Thread-safe.
contracts::executor::SubmitRequest submit_request(const ids::OrderId& id);

}  // namespace bookstore::bench
