#pragma once

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "telemetry/span.h"

// Spans of gRPC calls, following OpenTelemetry's semantic conventions. A call without a sampled
// traceparent, such as a health check or a Raft message, has no span.
namespace bookstore::rpc {

// `method` is "PACKAGE.SERVICE/METHOD".
telemetry::Span start_call_span(std::string parent, std::string_view method,
                                telemetry::SpanKind kind);

// Records the code of `status`, but not its message. For a server, only the codes that indicate its
// own fault are errors. For a client, all are, except the cancellation of a call that it no longer
// needs.
void end_call_span(telemetry::Span& span, telemetry::SpanKind kind, const absl::Status& status);

// Records the address (HOST:PORT) that a client called.
void set_server_address(telemetry::Span& span, std::string_view address);

}  // namespace bookstore::rpc
