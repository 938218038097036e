#pragma once

#include "http/message.h"
#include "json/problem.h"

namespace bookstore::http {

using Problem = json::Problem;
using ProblemError = json::ProblemError;

// Returns an application/problem+json response (RFC 9457). Adds Retry-After if the problem has a
// retry delay. An empty title defaults to the reason phrase of the status.
Response problem_response(Problem problem);

}  // namespace bookstore::http
