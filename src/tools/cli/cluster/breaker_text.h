#pragma once

#include <string>
#include <vector>

#include "json/fwd.h"
#include "terminal/text.h"

namespace bookstore::cli {

// Pure functions that format the circuit breaker states from GET /admin/v1/breakers for
// `bookstorectl breakers`. `breaker` is one element of the response's "items".

// Returns the name used on the command line: the called service and the traffic class (kind of
// call), e.g. "fraud/checkout".
std::string breaker_name(const json::Value& breaker);

std::vector<std::string> breaker_header();
std::vector<terminal::Cell> breaker_row(const json::Value& breaker);
// Explains an abnormal state and how it will end. Returns "" for a healthy breaker.
std::string breaker_explanation(const json::Value& breaker);

}  // namespace bookstore::cli
