#include "orchestrator/admin_api/action_request.h"

#include <utility>
#include <vector>

#include "base/status.h"
#include "json/json.h"
#include "orchestrator/auth/audited_exchange.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"
#include "orchestrator/orders_api/pagination.h"

namespace bookstore::orchestrator {
namespace {

constexpr size_t kReasonMax = 500;
constexpr size_t kNameMax = 100;

}  // namespace

std::optional<int64_t> required_revision(const http::Request& request) {
  const std::string_view if_match = request.header("If-Match");
  if (if_match.empty() || if_match == "*") return std::nullopt;
  if (if_match.size() < 3 || if_match.front() != '"' || if_match.back() != '"') return 0;
  return parse_number(if_match.substr(1, if_match.size() - 2), 1, INT64_MAX).value_or(0);
}

std::optional<json::Value> read_json_body(http::Exchange& exchange) {
  const std::string body = exchange.take_body();
  if (!body.empty() && !is_json_body(exchange.request())) {
    respond_error(exchange, "unsupported_media_type");
    return std::nullopt;
  }
  auto document = json::parse(body.empty() ? "{}" : body);
  if (document.ok()) return *std::move(document);
  respond_error(exchange, "malformed_json", base::str(document.status().message()));
  return std::nullopt;
}

bool read_body_fields(http::Exchange& exchange, const ReadFields& read) {
  const auto document = read_json_body(exchange);
  if (!document) return false;
  std::vector<checkout::FieldError> errors;
  if (document->is_object()) {
    checkout::FieldReader reader(document->get_object(), "", errors);
    read(reader);
    reader.reject_unknown_fields();
  } else {
    errors.push_back({"", "wrong_type", "An object is needed."});
  }
  if (errors.empty()) return true;
  respond_error(exchange, "validation_failed", "", std::move(errors));
  return false;
}

std::string read_operator_name(http::Exchange& exchange, checkout::FieldReader& reader) {
  const std::string by = reader.optional_text("by", kNameMax);
  return by.empty() ? token_name_of(exchange) : by;
}

std::optional<ActionRequest> parse_action_request(http::Exchange& exchange,
                                                  const ReadFields& read_more) {
  ActionRequest action_request;
  action_request.revision = required_revision(exchange.request());
  const bool valid = read_body_fields(exchange, [&](checkout::FieldReader& reader) {
    action_request.reason = reader.optional_text("reason", kReasonMax);
    action_request.by = read_operator_name(exchange, reader);
    if (read_more) read_more(reader);
  });
  if (!valid) return std::nullopt;
  return action_request;
}

http::Handler with_order_id(OrderHandler handler) {
  return [handler = std::move(handler)](const std::shared_ptr<http::Exchange>& exchange) {
    const auto order_id = ids::parse_order_id(exchange->request().path_param("id"));
    if (!order_id) return respond_error(*exchange, "no_such_order");
    handler(exchange, *order_id);
  };
}

bool require_order(const RouteContext& context, http::Exchange& exchange,
                   const ids::OrderId& order_id) {
  const auto order =
      context.orders.read(order_id, context.deadline_after(RouteContext::kAdminTimeoutMs));
  if (absl::IsNotFound(order.status())) {
    respond_error(exchange, "no_such_order");
  } else if (!order.ok()) {
    respond_database_error(exchange, order.status());
  }
  return order.ok();
}

}  // namespace bookstore::orchestrator
