#include "orchestrator/admin_api/action_request.h"

#include <utility>
#include <vector>

#include "base/status.h"
#include "checkout/api/field_reader.h"
#include "json/json.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"
#include "orchestrator/orders_api/pagination.h"

namespace bookstore::orchestrator {
namespace {

constexpr size_t kReasonMax = 500;
constexpr size_t kNameMax = 100;

// Returns the revision in an If-Match value. Returns 0, which matches no order, if it is malformed.
int64_t parse_revision(std::string_view if_match) {
  if (if_match.size() < 3 || if_match.front() != '"' || if_match.back() != '"') return 0;
  return parse_number(if_match.substr(1, if_match.size() - 2), 1, INT64_MAX).value_or(0);
}

}  // namespace

std::optional<ActionRequest> parse_action_request(http::Exchange& exchange) {
  ActionRequest action_request;
  if (const auto if_match = exchange.request().header("If-Match");
      !if_match.empty() && if_match != "*") {
    action_request.revision = parse_revision(if_match);
  }
  const std::string body = exchange.take_body();
  if (body.empty()) return action_request;
  if (!is_json_body(exchange.request())) {
    respond_error(exchange, "unsupported_media_type");
    return std::nullopt;
  }
  const auto document = json::parse(body);
  if (!document.ok()) {
    respond_error(exchange, "malformed_json", base::str(document.status().message()));
    return std::nullopt;
  }
  std::vector<checkout::FieldError> errors;
  if (document->is_object()) {
    checkout::FieldReader reader(document->get_object(), "", errors);
    action_request.reason = reader.optional_text("reason", kReasonMax);
    if (const std::string by = reader.optional_text("by", kNameMax); !by.empty())
      action_request.by = by;
    reader.reject_unknown_fields();
  } else {
    errors.push_back({"", "wrong_type", "An object is needed."});
  }
  if (errors.empty()) return action_request;
  respond_error(exchange, "validation_failed", "", std::move(errors));
  return std::nullopt;
}

}  // namespace bookstore::orchestrator
