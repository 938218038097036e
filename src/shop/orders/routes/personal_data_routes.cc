#include <algorithm>
#include <span>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "api/request_headers.h"
#include "base/status.h"
#include "checkout/api/field_reader.h"
#include "fulfilment/record_json.h"
#include "fulfilment/store.h"
#include "orders/personal_data.h"
#include "orders/routes/order_json.h"
#include "orders/routes/routes.h"
#include "telemetry/log.h"

namespace bookstore::order_routes {
namespace {

constexpr base::DurationMs kPersonalDataTimeoutMs = 8'000;  // The CLI waits for 10 s.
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

absl::StatusOr<CustomerRequest> parse_customer_request(api::Call& call, CustomerAction action) {
  if (!api::is_json_body(call.request())) return api::problem("unsupported_media_type");
  const auto document = json::parse(call.take_body());
  if (!document.ok()) return api::problem("malformed_json", base::str(document.status().message()));
  std::vector<checkout::FieldError> errors;
  if (document->is_object()) {
    CustomerRequest request = read_customer_fields(document->get_object(), action, errors);
    if (errors.empty()) return request;
  } else {
    errors.push_back({"", "wrong_type", "An object is needed."});
  }
  return api::problem("validation_failed", "", errors);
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
absl::StatusOr<json::Value> exported_fraud_record(const std::vector<std::string>& feature_names,
                                                  postgres::Pool& pool, const ids::OrderId& id,
                                                  base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text, orders::fraud_record_of(pool, id, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(json::Value record, json::parse(text, {.round_large_numbers = true}));
  json::Object features;
  if (const json::Array* values = record.at("features").if_array()) {
    for (size_t i = 0; i < std::min(values->size(), feature_names.size()); ++i) {
      if ((*values)[i] != 0) features[feature_names[i]] = (*values)[i];
    }
  }
  record.as_object()["features"] = std::move(features);
  return record;
}

constexpr api::Route kExportCustomer{
    .method = "POST",
    .path = "/admin/v1/customers/export",
    .id = "exportCustomer",
    .summary = "Export a customer's data",
    .description =
        "Returns the orders that were placed with an e-mail address, oldest first, 50 per page.",
    .scope = operators::kOrders,
    .audit = "customer.export",
    .body = {"CustomerExportRequest"},
    .responses = {{200, "One page of orders, which is empty for an unknown address.",
                   "CustomerExport"}},
};

absl::StatusOr<json::Object> export_customer(const std::vector<std::string>& feature_names,
                                             api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto request,
                             parse_customer_request(call, CustomerAction::kExport));
  const base::Deadline deadline = call.deadline_after(kPersonalDataTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(auto found,
                             orders::orders_of_email(call.pool(), request.email, request.cursor,
                                                     kExportPageOrders + 1, deadline));
  std::string next_cursor;
  if (found.size() > kExportPageOrders) {
    found.pop_back();
    next_cursor = found.back().id.value;
  }
  json::Array exported;
  for (const orders::OrderOfEmail& order : found) {
    const auto view = orders::read_operator_view(call.pool(), order.id, deadline);
    if (absl::IsNotFound(view.status())) continue;  // Its retention period has just ended.
    if (!view.ok()) return view.status();
    const auto record = exported_fraud_record(feature_names, call.pool(), order.id, deadline);
    if (absl::IsNotFound(record.status())) continue;
    if (!record.ok()) return record.status();
    exported.push_back(exported_order(*view, order.customer_id));
    exported.back().as_object()["fraud_record"] = *record;
    if (view->order.state != orders::State::kCompleted) continue;
    BOOKSTORE_ASSIGN_OR_RETURN(const auto fulfilled,
                               fulfilment::read_record(call.pool(), order.id, deadline));
    exported.back().as_object()["language"] = fulfilled.language;
    exported.back().as_object()["fulfilment_record"] =
        fulfilment::fulfilment_json(fulfilled, call.clock().wall_ms());
  }
  return api::page(std::move(exported), next_cursor);
}

std::span<const std::string> named_orders(const std::vector<std::string>& order_ids) {
  return std::span(order_ids).first(std::min(order_ids.size(), kNamedOrdersMax));
}

json::Object order_ids_json(const std::vector<std::string>& order_ids) {
  return {{"count", order_ids.size()}, {"ids", json::encode(named_orders(order_ids))}};
}

constexpr api::Route kEraseCustomer{
    .method = "POST",
    .path = "/admin/v1/customers/erase",
    .id = "eraseCustomer",
    .summary = "Erase a customer's personal data",
    .description =
        "Anonymises all orders that were placed with an e-mail address, in one transaction. "
        "Amounts, lines, dates and countries remain. The request is idempotent.",
    .scope = operators::kOrders,
    .audit = "customer.erase",
    .body = {"CustomerErasureRequest"},
    .responses = {{200, "The orders that were anonymised, or would be in a dry run.",
                   "CustomerErasure"},
                  {409,
                   "Nothing was erased, because the customer has unfinished orders. `detail` lists "
                   "up to 100."}},
    .problems = {"orders_unfinished"},
};

absl::StatusOr<json::Object> erase_customer(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto request,
                             parse_customer_request(call, CustomerAction::kErase));
  const auto mode = request.dry_run ? orders::ErasureMode::kDryRun : orders::ErasureMode::kApply;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto erasure,
                             orders::erase_customer(call.pool(), request.email, mode,
                                                    call.deadline_after(kPersonalDataTimeoutMs)));
  if (!erasure.unfinished.empty()) {
    return api::problem(
        "orders_unfinished",
        absl::StrCat("Nothing was erased, because these orders are unfinished, have copies left to "
                     "ship, or have an open refund, withdrawal or dispute. Finish, ship or refund "
                     "them first: ",
                     absl::StrJoin(named_orders(erasure.unfinished), ", ")));
  }
  if (!request.dry_run) {
    telemetry::log(telemetry::Level::kInfo, "customer_erased",
                   {{"orders", std::to_string(erasure.finished.size())}});
  }
  return json::Object{{"dry_run", request.dry_run},
                      {"orders", order_ids_json(erasure.finished)},
                      {"related_orders", order_ids_json(erasure.related)}};
}

}  // namespace

void add_personal_data_routes(api::Routes& routes, const std::vector<std::string>& feature_names) {
  routes.add(kExportCustomer, export_customer, feature_names);
  routes.add(kEraseCustomer, erase_customer);
}

}  // namespace bookstore::order_routes
