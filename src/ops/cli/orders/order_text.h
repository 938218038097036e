#pragma once

#include <string>
#include <vector>

#include "json/fwd.h"
#include "terminal/text.h"

namespace bookstore::cli {

// Pure functions that format the admin API's order JSON for `bookstore orders` and `logs --why`.
// Control characters in the input are replaced, so shopper-supplied text cannot send terminal
// escape sequences.

// Replaces underscores with spaces: "card_declined" → "card declined".
std::string humanise(std::string code);

// Return the value at a JSON pointer as text, or "" if there is none. field_time() truncates a
// timestamp to whole seconds, and field_local_time() converts it to the local time zone.
std::string field_text(const json::Value& value, const char* pointer);
std::string field_time(const json::Value& value, const char* pointer);
std::string field_local_time(const json::Value& value, const char* pointer);
// Likewise for an integer, an array and an array of texts, with 0 or no elements if there is none.
int64_t field_number(const json::Value& value, const char* pointer);
const json::Array& field_list(const json::Value& value, const char* pointer);
std::vector<std::string> field_texts(const json::Value& value, const char* pointer);
// Returns the text at `pointer`, or a description of the item's `damage` if it has one.
terminal::Cell field_or_damage(const json::Value& item, const char* pointer);

std::vector<std::string> order_list_header();
// Formats one element of "items" in the order list.
std::vector<terminal::Cell> order_list_row(const json::Value& listed);

// Returns the order's details as (field, value) rows, omitting empty values.
std::vector<std::vector<terminal::Cell>> order_rows(const json::Value& order);
// These two format the table of ordered books, with one row per order line.
std::vector<std::string> order_lines_header();
std::vector<std::vector<terminal::Cell>> order_lines(const json::Value& order);

// Summarises the order's state, its reason and anything it is waiting for, one message per line.
std::vector<std::string> order_summary(const json::Value& order);

// Formats an error response (problem details) as "<title>: <detail> (<code>)".
std::string problem_message(const json::Value& problem);

}  // namespace bookstore::cli
