#pragma once

#include <string>
#include <string_view>

#include "base/random.h"

// Helpers for the `traceparent` header of W3C Trace Context, version 00:
//   00-<32 hex digits of trace id>-<16 hex digits of span id>-<2 hex digits of flags>
// The header is propagated across calls, so that operators can search the logs by trace id.
namespace bookstore::telemetry {

// Returns true if `text` has this format, in lowercase and with non-zero ids. Callers treat an
// invalid header as absent.
bool valid_traceparent(std::string_view text);

// Returns the traceparent of a new trace.
std::string make_traceparent(base::Random& random);
// Returns `parent` with a new span id, or a new trace if `parent` is invalid.
std::string child_traceparent(std::string_view parent, base::Random& random);

// Returns the 32-digit trace id, or an empty string if `traceparent` is invalid.
std::string trace_id(std::string_view traceparent);

}  // namespace bookstore::telemetry
