#pragma once

#include <string>
#include <vector>

#include "json/fwd.h"
#include "terminal/text.h"

namespace bookstore::cli {

// What GET /admin/v1/breakers says, for people. Each takes one member of "items". Pure.

// "fraud/checkout", as operators name it.
std::string breaker_name(const json::Value& breaker);

std::vector<std::string> breaker_header();
std::vector<terminal::Cell> breaker_row(const json::Value& breaker);
// Why it is not closed, and how that ends. Empty: it is.
std::string breaker_remark(const json::Value& breaker);

}  // namespace bookstore::cli
