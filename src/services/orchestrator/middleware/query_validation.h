#pragma once

#include "http/router.h"

namespace bookstore::orchestrator {

// Wraps the GET routes registered so far to reject query parameters that openapi.json does not list
// for them, with 400 `invalid_parameter` and the valid names. Otherwise a misspelt filter would
// silently match every book. Skips routes for which openapi.json does not list that error code,
// such as the health probes. Admin routes also reject a value that is not UTF-8.
void reject_unknown_parameters(http::Router& router);

}  // namespace bookstore::orchestrator
