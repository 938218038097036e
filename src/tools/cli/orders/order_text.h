#pragma once

#include <string>
#include <vector>

#include "json/fwd.h"
#include "terminal/text.h"

namespace bookstore::cli {

// What /admin says about orders, for people. Texts that came from shoppers are stripped of control
// characters: none of them moves a terminal's cursor.

// A code as people say it: "card_declined" → "card declined".
std::string spoken(std::string code);

std::vector<std::string> order_list_header();
// Of one member of "items".
std::vector<terminal::Cell> order_list_row(const json::Value& listed);

// Two columns, what and how it stands; what is empty is left out.
std::vector<std::vector<terminal::Cell>> order_rows(const json::Value& order);
std::vector<std::string> order_lines_header();
std::vector<std::vector<terminal::Cell>> order_lines(const json::Value& order);

// How an order stands, why, and what it waits for: one sentence each.
std::vector<std::string> order_sentences(const json::Value& order);

// "The order is not in review (any more): … (not_in_review)".
std::string problem_sentence(const json::Value& problem);

}  // namespace bookstore::cli
