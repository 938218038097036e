#include "orchestrator/admin_api/fraud/fraud_call.h"

#include <vector>

#include "base/status.h"
#include "catalogue/import/text_encoding.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"
#include "rpc/call_context.h"

namespace bookstore::orchestrator {
namespace {

constexpr int64_t kFraudPageItemsMax = 1'000;

}  // namespace

void respond_fraud_error(http::Exchange& exchange, const absl::Status& status) {
  const bool reading = exchange.request().method == "GET";
  const std::string code = rpc::error_detail_of(status).value_or(rpc::ErrorDetail{}).code;
  const std::string message = base::str(status.message());
  if (code == "label_not_found") return respond_error(exchange, "no_such_label");
  if (code == "list_entry_not_found") return respond_error(exchange, "no_such_list_entry");
  if (code == "model_not_found") return respond_error(exchange, "no_such_model");
  if (absl::IsInvalidArgument(status))
    return respond_error(exchange, reading ? "invalid_parameter" : "validation_failed", message);
  if (absl::IsNotFound(status) || absl::IsFailedPrecondition(status))
    return respond_error(exchange, "action_refused", message, {{"", code, message}});
  respond_error(exchange, "fraud_service_unavailable",
                reading ? "" : "The change may not have been stored. It is safe to repeat.");
}

rpc::CallOptions fraud_call_options(const RouteContext& context, const http::Exchange& exchange,
                                    base::DurationMs timeout_ms) {
  return {.deadline = context.deadline_after(timeout_ms),
          .traceparent = exchange.request().traceparent,
          .idempotent = exchange.request().method != "DELETE",
          .long_poll = timeout_ms > RouteContext::kAdminTimeoutMs};
}

std::optional<FraudPageQuery> parse_fraud_page_query(http::Exchange& exchange) {
  FraudPageQuery query;
  std::vector<http::ProblemError> errors;
  if (const auto text = exchange.request().query_value("limit")) {
    const auto limit = parse_number(*text, 1, kFraudPageItemsMax);
    if (!limit) errors.push_back({"query:limit", "out_of_range", "From 1 to 1000."});
    query.limit = static_cast<uint32_t>(limit.value_or(0));
  }
  query.cursor = exchange.request().query_value("cursor").value_or("");
  if (!catalogue::printable(query.cursor)) {
    errors.push_back(
        {"query:cursor", "invalid", "Must be the next_cursor value of a previous page."});
  }
  if (errors.empty()) return query;
  respond_error(exchange, "invalid_parameter", "", std::move(errors));
  return std::nullopt;
}

}  // namespace bookstore::orchestrator
