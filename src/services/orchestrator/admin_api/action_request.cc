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
int64_t named_revision(std::string_view if_match) {
  if (if_match.size() < 3 || if_match.front() != '"' || if_match.back() != '"') return 0;
  return parse_number(if_match.substr(1, if_match.size() - 2), 1, INT64_MAX).value_or(0);
}

}  // namespace

std::optional<Said> read_said(http::Exchange& exchange) {
  Said said;
  if (const auto if_match = exchange.request().header("If-Match");
      !if_match.empty() && if_match != "*") {
    said.revision = named_revision(if_match);
  }
  const std::string body = exchange.take_body();
  if (body.empty()) return said;
  if (!is_json_body(exchange.request())) {
    refuse(exchange, "unsupported_media_type");
    return std::nullopt;
  }
  const auto document = json::parse(body);
  if (!document.ok()) {
    refuse(exchange, "malformed_json", base::str(document.status().message()));
    return std::nullopt;
  }
  std::vector<checkout::FieldError> errors;
  if (document->is_object()) {
    checkout::ObjectReader reader(document->get_object(), "", errors);
    said.reason = reader.optional_text("reason", kReasonMax);
    if (const std::string by = reader.optional_text("by", kNameMax); !by.empty()) said.by = by;
    reader.refuse_unknown();
  } else {
    errors.push_back({"", "wrong_type", "An object is needed."});
  }
  if (errors.empty()) return said;
  refuse(exchange, "validation_failed", "", std::move(errors));
  return std::nullopt;
}

}  // namespace bookstore::orchestrator
