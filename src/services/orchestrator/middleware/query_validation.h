#pragma once

#include "http/router.h"

namespace bookstore::orchestrator {

// Wraps the GET routes registered so far to reject query parameters that openapi.json does not list
// for them, with 400 `invalid_parameter` and the valid names. Applies only to routes that document
// that code. Without it, a misspelt filter would silently match every book.
void reject_unknown_parameters(http::Router& router);

}  // namespace bookstore::orchestrator
