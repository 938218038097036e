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
// What is not as usual, and how that ends. Empty: nothing.
std::string breaker_remark(const json::Value& breaker);

}  // namespace bookstore::cli
