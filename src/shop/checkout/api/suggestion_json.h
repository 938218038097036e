#pragma once

#include "contracts/methods.h"
#include "json/json.h"

namespace bookstore::checkout {

// Converts a suggestion to its API JSON. Used in checkout responses and in all recommendation
// lists.
json::Object suggestion_json(const contracts::suggestions::Suggestion& suggestion);

}  // namespace bookstore::checkout
