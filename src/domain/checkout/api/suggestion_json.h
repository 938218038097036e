#pragma once

#include "contracts/methods.h"
#include "json/json.h"

namespace bookstore::checkout {

// A suggestion as the API shows it, in a checkout's answer and in every list.
json::Object suggestion_json(const contracts::suggestions::Suggestion& suggestion);

}  // namespace bookstore::checkout
