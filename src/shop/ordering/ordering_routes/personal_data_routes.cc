#include "orchestrator/admin_api/personal_data_routes.h"

#include <algorithm>
#include <span>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/status.h"
#include "checkout/api/field_reader.h"
#include "fraud_detection/features.h"
#include "fulfilment/record_json.h"
#include "fulfilment/store.h"
#include "json/json.h"
#include "orchestrator/admin_api/order_json.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"
#include "orders/personal_data.h"
#include "telemetry/log.h"

namespace bookstore::orchestrator {
namespace {

constexpr base::DurationMs kPersonalDataTimeoutMs = 8'000;  // bookstorectl waits for 10 s.
constexpr size_t kEmailCharactersMax = 320;
constexpr size_t kExportPageOrders = 50;
constexpr size_t kNamedOrdersMax = 100;

struct CustomerRequest {
  std::string email;
  std::string cursor;    // Only for an export.
  bool dry_run = false;  // Only for an erasure.
};
enum class CustomerAction { kExport, kErase };

CustomerRequest read_customer_fields(json::Object fields, CustomerAction action,
                                     std::vector<checkout::FieldError>& errors) {
  CustomerRequest request;
  if (action == CustomerAction::kErase && fields.contains("dry_run")) {
    const bool* const dry_run = fields.at("dry_run").if_bool();
    if (dry_run == nullptr) errors.push_back({"/dry_run", "wrong_type", "Must be true or false."});
    request.dry_run = dry_run != nullptr && *dry_run;
    fields.erase("dry_run");
  }
  // FieldReader would accept a number in place of a string.
  for (const std::string name : {"email", "cursor"}) {
    if (const json::Value* value = fields.if_contains(name);
        value != nullptr && value->is_number()) {
      errors.push_back({"/" + name, "wrong_type", "Must be a string."});
      return request;
    }
  }
  checkout::FieldReader reader(fields, "", errors);
  // The form is not checked, because an order that was rejected for its address still stores it.
  request.email = reader.code("email", kEmailCharactersMax);
  if (action == CustomerAction::kExport) {
    request.cursor = reader.optional_code("cursor", kEmailCharactersMax);
    if (!request.cursor.empty() && !ids::parse_order_id(request.cursor))
      reader.reject("cursor", "invalid", "Must be the next_cursor of the previous page.");
  }
  reader.reject_unknown_fields();
  return request;
}

// If the body is invalid, sends an error response and returns nullopt.
std::optional<CustomerRequest> parse_customer_request(http::Exchange& exchange,
                                                      CustomerAction action) {
  if (!is_json_body(exchange.request())) {
    respond_error(exchange, "unsupported_media_type");
    return std::nullopt;
  }
  const auto document = json::parse(exchange.take_body());
  if (!document.ok()) {
    respond_error(exchange, "malformed_json", base::str(document.status().message()));
    return std::nullopt;
  }
  std::vector<checkout::FieldError> errors;
  if (document->is_object()) {
    CustomerRequest request = read_customer_fields(document->get_object(), action, errors);
    if (errors.empty()) return request;
  } else {
    errors.push_back({"", "wrong_type", "An object is needed."});
  }
  respond_error(exchange, "validation_failed", "", std::move(errors));
  return std::nullopt;
}

// Returns the operator's view of the order without the details of its processing.
json::Object exported_order(const orders::OperatorView& view, const std::string& customer_id) {
  json::Object order = operator_json(view, contracts::executor::DescribeOrderReply());
  json::Object details = std::move(order.at("operator").as_object());
  for (const char* field : {"operator", "version", "degraded", "vector_clock", "links"})
    order.erase(field);
  for (const char* field : {"customer", "billing_address", "shipping_address", "fraud", "review"})
    order[field] = std::move(details.at(field));
  if (!customer_id.empty()) order["customer"].as_object()["id"] = customer_id;
  return order;
}

// Returns the order's fraud record, with its features by name and without those that are 0. It is
// read from the database, so that an export does not depend on the fraud detection service.
absl::StatusOr<json::Value> exported_fraud_record(postgres::Pool& pool, const ids::OrderId& id,
                                                  base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text, orders::fraud_record_of(pool, id, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(json::Value record, json::parse(text, {.round_large_numbers = true}));
  json::Object features;
  if (const json::Array* values = record.at("features").if_array()) {
    for (size_t i = 0; i < std::min(values->size(), fraud_detection::kFeatureCount); ++i) {
      if ((*values)[i] != 0) features[fraud_detection::feature_name(i)] = (*values)[i];
    }
  }
  record.as_object()["features"] = std::move(features);
  return record;
}

absl::StatusOr<json::Object> export_page(const RouteContext& context,
                                         const CustomerRequest& request) {
  const base::Deadline deadline = context.deadline_after(kPersonalDataTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(auto found,
                             orders::orders_of_email(context.pool, request.email, request.cursor,
                                                     kExportPageOrders + 1, deadline));
  json::Value next_cursor;
  if (found.size() > kExportPageOrders) {
    found.pop_back();
    next_cursor = json::Value(found.back().id.value);
  }
  json::Array exported;
  for (const orders::OrderOfEmail& order : found) {
    const auto view = orders::read_operator_view(context.pool, order.id, deadline);
    if (absl::IsNotFound(view.status())) continue;  // Its retention period has just ended.
    if (!view.ok()) return view.status();
    const auto record = exported_fraud_record(context.pool, order.id, deadline);
    if (absl::IsNotFound(record.status())) continue;
    if (!record.ok()) return record.status();
    exported.push_back(exported_order(*view, order.customer_id));
    exported.back().as_object()["fraud_record"] = *record;
    if (view->order.state != orders::State::kCompleted) continue;
    BOOKSTORE_ASSIGN_OR_RETURN(const auto fulfilled,
                               fulfilment::read_record(context.pool, order.id, deadline));
    exported.back().as_object()["language"] = fulfilled.language;
    exported.back().as_object()["fulfilment_record"] =
        fulfilment::fulfilment_json(fulfilled, context.pool.clock().wall_ms());
  }
  return json::Object{{"orders", std::move(exported)}, {"next_cursor", std::move(next_cursor)}};
}

void export_customer(const RouteContext& context, http::Exchange& exchange) {
  const auto request = parse_customer_request(exchange, CustomerAction::kExport);
  if (!request) return;
  const auto page = export_page(context, *request);
  if (!page.ok()) return respond_database_error(exchange, page.status());
  exchange.respond(http::json_response(200, *page));
}

std::span<const std::string> named_orders(const std::vector<std::string>& order_ids) {
  return std::span(order_ids).first(std::min(order_ids.size(), kNamedOrdersMax));
}

json::Object order_ids_json(const std::vector<std::string>& order_ids) {
  json::Array named;
  for (const std::string& order_id : named_orders(order_ids)) named.emplace_back(order_id);
  return {{"count", order_ids.size()}, {"ids", std::move(named)}};
}

void erase_customer(const RouteContext& context, http::Exchange& exchange) {
  const auto request = parse_customer_request(exchange, CustomerAction::kErase);
  if (!request) return;
  const auto erasure = orders::erase_customer(
      context.pool, request->email,
      request->dry_run ? orders::ErasureMode::kDryRun : orders::ErasureMode::kApply,
      context.deadline_after(kPersonalDataTimeoutMs));
  if (!erasure.ok()) return respond_database_error(exchange, erasure.status());
  if (!erasure->unfinished.empty()) {
    return respond_error(
        exchange, "orders_unfinished",
        absl::StrCat("Nothing was erased, because these orders are unfinished, have copies left to "
                     "ship, or have an open refund, withdrawal or dispute. Finish, ship or refund "
                     "them first: ",
                     absl::StrJoin(named_orders(erasure->unfinished), ", ")));
  }
  if (!request->dry_run) {
    telemetry::log(telemetry::Level::kInfo, "customer_erased",
                   {{"orders", std::to_string(erasure->finished.size())}});
  }
  exchange.respond(
      http::json_response(200, json::Object{{"dry_run", request->dry_run},
                                            {"orders", order_ids_json(erasure->finished)},
                                            {"related_orders", order_ids_json(erasure->related)}}));
}

}  // namespace

void add_personal_data_routes(AdminRouter& router, const RouteContext& context) {
  router.add_blocking("POST", "/admin/v1/customers/export",
                      [&context](const std::shared_ptr<http::Exchange>& exchange) {
                        export_customer(context, *exchange);
                      });
  router.add_blocking("POST", "/admin/v1/customers/erase",
                      [&context](const std::shared_ptr<http::Exchange>& exchange) {
                        erase_customer(context, *exchange);
                      });
}

}  // namespace bookstore::orchestrator
