#pragma once

#include "http/router.h"

namespace bookstore::orchestrator {

// From now on the GET routes added so far refuse a query parameter that /openapi.json does not
// describe for them, where it says that they refuse any (400 `invalid_parameter`, with the names
// that there are). A misspelt filter that is quietly left out looks as if every book passed it.
void refuse_unknown_parameters(http::Router& router);

}  // namespace bookstore::orchestrator
