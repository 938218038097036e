#include "rpc/call_span.h"

#include "absl/strings/numbers.h"
#include "base/status.h"

namespace bookstore::rpc {
namespace {

bool is_server_fault(const absl::Status& status) {
  return absl::IsUnknown(status) || absl::IsDeadlineExceeded(status) ||
         absl::IsUnimplemented(status) || absl::IsInternal(status) || absl::IsUnavailable(status) ||
         absl::IsDataLoss(status);
}

}  // namespace

telemetry::Span start_call_span(std::string parent, std::string_view method,
                                telemetry::SpanKind kind) {
  telemetry::Span span(std::move(parent), method, kind);
  span.set("rpc.system.name", "grpc");
  span.set("rpc.method", method);
  return span;
}

void end_call_span(telemetry::Span& span, telemetry::SpanKind kind, const absl::Status& status) {
  if (!span.recording()) return;
  const std::string code = absl::StatusCodeToString(status.code());
  span.set("rpc.status_code", code);
  const bool failed = kind == telemetry::SpanKind::kServer
                          ? is_server_fault(status)
                          : !status.ok() && !absl::IsCancelled(status);
  if (failed) span.fail(code);
  span.end();
}

void set_server_address(telemetry::Span& span, std::string_view address) {
  if (!span.recording()) return;
  const size_t colon = address.rfind(':');
  span.set("server.address", address.substr(0, colon));
  if (int64_t port = 0; absl::SimpleAtoi(base::absl_view(address.substr(colon + 1)), &port))
    span.set("server.port", port);
}

}  // namespace bookstore::rpc
