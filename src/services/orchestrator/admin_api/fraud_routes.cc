#include <algorithm>
#include <functional>
#include <utility>

#include "base/status.h"
#include "catalogue/import/text_encoding.h"
#include "checkout/validation/step_messages.h"
#include "learning/data_file.h"
#include "orchestrator/admin_api/action_request.h"
#include "orchestrator/admin_api/fraud/fraud_call.h"
#include "orchestrator/admin_api/fraud/fraud_json.h"
#include "orchestrator/admin_api/fraud/fraud_routes.h"
#include "orchestrator/admin_api/fraud/label_file.h"
#include "orchestrator/auth/audited_exchange.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orders/operator_view.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;
using contracts::fraud::PutLabelsReply;
using contracts::fraud::PutLabelsRequest;

// With the database read, an import ends before the 10 s timeout of bookstorectl.
constexpr base::DurationMs kLabelImportTimeoutMs = 7'500;
constexpr size_t kLabelRequestBytesMax = 4 << 20;  // The fraud service's message limit.
constexpr size_t kLabelFieldCharactersMax = 40;
constexpr char kDisputeLabelAuthor[] = "payment dispute";

// Adds the operator's name and the identifiers of each order to the labels. The fraud service
// reports the orders that do not exist. Blocks.
absl::Status complete_labels(const RouteContext& context, const std::string& by,
                             PutLabelsRequest& request) {
  std::vector<std::string> order_ids;
  for (const auto& item : request.labels()) order_ids.push_back(item.label().order_id());
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto contacts,
      orders::read_contacts(context.pool, order_ids,
                            context.deadline_after(RouteContext::kAdminTimeoutMs)));
  for (contracts::fraud::NewLabel& item : *request.mutable_labels()) {
    item.mutable_label()->set_recorded_by(by);
    const auto found = contacts.find(item.label().order_id());
    if (found == contacts.end()) continue;
    const orders::Contact& contact = found->second;
    item.set_customer_email(contact.email);
    checkout::fill_address(contact.billing_address, *item.mutable_billing_address());
    if (!contact.shipping_address) continue;
    checkout::fill_address(contact.shipping_address->address, *item.mutable_shipping_address());
    item.set_recipient_name(contact.shipping_address->name);
  }
  return absl::OkStatus();
}

http::Response label_report(const PutLabelsReply& reply, bool dry_run) {
  return http::json_response(200, json::Object{{"dry_run", dry_run},
                                               {"added", reply.added()},
                                               {"replaced", reply.replaced()},
                                               {"unchanged", reply.unchanged()},
                                               {"without_assessment", reply.without_assessment()}});
}

// --- One order ---

void show_assessment(const RouteContext& context, const ExchangePtr& exchange,
                     const ids::OrderId& order_id) {
  if (!require_order(context, *exchange, order_id)) return;
  contracts::fraud::GetAssessmentRequest request;
  request.set_order_id(order_id.value);
  call_fraud(context, exchange, contracts::fraud::kGetAssessment, request,
             [exchange](const contracts::fraud::GetAssessmentReply& reply) {
               json::Object body{{"assessment", nullptr}, {"label", nullptr}};
               if (reply.has_assessment()) body["assessment"] = assessment_json(reply.assessment());
               if (reply.has_label()) body["label"] = label_json(reply.label());
               exchange->respond(http::json_response(200, body));
             });
}

void read_label_fields(checkout::FieldReader& reader, contracts::fraud::Label& label) {
  const std::string name = reader.code("label", kLabelFieldCharactersMax);
  const auto is_fraud = parse_is_fraud(name);
  if (!name.empty() && !is_fraud) reader.reject("label", "unknown", "Must be fraud or genuine.");
  label.set_fraud(is_fraud.value_or(false));

  const std::string source_name = reader.code("source", kLabelFieldCharactersMax);
  const auto source = parse_label_source(source_name);
  if (!source_name.empty() && !source)
    reader.reject("source", "unknown", "Must be chargeback, refund or review.");
  if (source) label.set_source(*source);

  const std::string known_at = reader.optional_code("known_at", kLabelFieldCharactersMax);
  if (known_at.empty()) return;
  const auto known_at_ms = learning::parse_time_ms(known_at);
  if (!known_at_ms)
    reader.reject("known_at", "invalid", "Must be a time such as 2026-03-01T14:30:00Z, or a date.");
  label.set_known_at_ms(std::max<base::WallMs>(known_at_ms.value_or(0), 1));  // 0 would mean now.
}

void respond_label_error(http::Exchange& exchange, const contracts::fraud::LabelError& error) {
  if (error.code() == "unknown_order") return respond_error(exchange, "no_such_order");
  if (error.field() == "order_id") {
    return respond_error(exchange, "action_refused", error.message(),
                         {{"", error.code(), error.message()}});
  }
  respond_error(exchange, "validation_failed", "",
                {{"/" + error.field(), error.code(), error.message()}});
}

void set_label(const RouteContext& context, const ExchangePtr& exchange,
               const ids::OrderId& order_id) {
  PutLabelsRequest request;
  contracts::fraud::Label& label = *request.add_labels()->mutable_label();
  label.set_order_id(order_id.value);
  std::string by;
  const bool valid = read_body_fields(*exchange, [&](checkout::FieldReader& reader) {
    read_label_fields(reader, label);
    by = read_operator_name(*exchange, reader);
  });
  if (!valid) return;
  if (const absl::Status read = complete_labels(context, by, request); !read.ok())
    return respond_database_error(*exchange, read);
  call_fraud(context, exchange, contracts::fraud::kPutLabels, request,
             [exchange](const PutLabelsReply& reply) {
               if (!reply.errors().empty()) return respond_label_error(*exchange, reply.errors(0));
               exchange->respond(label_report(reply, /*dry_run=*/false));
             });
}

void withdraw_label(const RouteContext& context, const ExchangePtr& exchange,
                    const ids::OrderId& order_id) {
  contracts::fraud::WithdrawLabelRequest request;
  request.set_order_id(order_id.value);
  call_fraud(context, exchange, contracts::fraud::kWithdrawLabel, request,
             [exchange](const contracts::fraud::WithdrawLabelReply& reply) {
               exchange->respond(http::json_response(200, label_json(reply.label())));
             });
}

// --- Many orders ---

void list_labels(const RouteContext& context, const ExchangePtr& exchange) {
  const auto query = parse_fraud_page_query(*exchange);
  if (!query) return;
  contracts::fraud::ListLabelsRequest request;
  request.set_limit(query->limit);
  request.set_cursor(query->cursor);
  call_fraud(context, exchange, contracts::fraud::kListLabels, request,
             [exchange](const contracts::fraud::ListLabelsReply& reply) {
               json::Object page = fraud_page(reply.labels(), label_json, reply.next_cursor());
               page["fraud"] = reply.fraud_count();
               page["genuine"] = reply.genuine_count();
               exchange->respond(http::json_response(200, page));
             });
}

struct LabelImportQuery {
  bool dry_run = false;
  std::string by;
};

// If a query parameter is invalid, responds with 400 and returns nullopt.
std::optional<LabelImportQuery> parse_label_import_query(http::Exchange& exchange) {
  LabelImportQuery query;
  std::vector<http::ProblemError> errors;
  json::Object fields;
  for (const auto& [name, value] : exchange.request().query) {
    if (name == "dry_run" && (value == "true" || value == "false")) {
      query.dry_run = value == "true";
    } else if (name == "by" && catalogue::printable(value)) {
      fields["by"] = value;
    } else {
      errors.push_back({"query", "unknown", "Valid parameters are dry_run=true|false and by."});
    }
  }
  checkout::FieldReader reader(fields, "", errors);
  query.by = read_operator_name(exchange, reader);
  if (errors.empty()) return query;
  if (errors.back().pointer == "/by") errors.back().pointer = "query:by";
  respond_error(exchange, "invalid_parameter", "", std::move(errors));
  return std::nullopt;
}

void import_labels(const RouteContext& context, const ExchangePtr& exchange) {
  const auto query = parse_label_import_query(*exchange);
  if (!query) return;
  if (query->dry_run) extend_audit_target(*exchange, "dry run");
  auto file = parse_label_file(exchange->take_body());
  if (!file.ok())
    return respond_error(*exchange, "validation_failed", base::str(file.status().message()));
  file->request.set_dry_run(query->dry_run);
  if (const absl::Status read = complete_labels(context, query->by, file->request); !read.ok())
    return respond_database_error(*exchange, read);
  if (file->request.ByteSizeLong() > kLabelRequestBytesMax)
    return respond_error(*exchange, "validation_failed", "the file has too many labels; split it");
  const auto respond = [exchange, lines = std::move(file->lines),
                        dry_run = query->dry_run](const PutLabelsReply& reply) {
    if (!reply.errors().empty())
      return respond_error(*exchange, "validation_failed", describe_label_errors(lines, reply));
    exchange->respond(label_report(reply, dry_run));
  };
  call_fraud(context, exchange, contracts::fraud::kPutLabels, file->request, respond,
             kLabelImportTimeoutMs);
}

}  // namespace

absl::Status record_review_label(const RouteContext& context, const http::Exchange& exchange,
                                 const ids::OrderId& order_id, bool is_fraud,
                                 const std::string& by) {
  PutLabelsRequest request;
  contracts::fraud::Label& label = *request.add_labels()->mutable_label();
  label.set_order_id(order_id.value);
  label.set_fraud(is_fraud);
  label.set_source(contracts::fraud::LABEL_SOURCE_REVIEW);
  BOOKSTORE_RETURN_IF_ERROR(complete_labels(context, by, request));
  BOOKSTORE_ASSIGN_OR_RETURN(const PutLabelsReply reply,
                             context.fraud.call_and_wait(contracts::fraud::kPutLabels, request,
                                                         fraud_call_options(context, exchange)));
  if (reply.errors().empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(reply.errors(0).message());
}

absl::Status update_dispute_label(const RouteContext& context, const ids::OrderId& order_id,
                                  bool disputed) {
  const auto call = [&](const auto& method, const auto& request) {
    return context.fraud.call_and_wait(
        method, request, {.deadline = context.deadline_after(RouteContext::kAdminTimeoutMs)});
  };
  contracts::fraud::GetAssessmentRequest query;
  query.set_order_id(order_id.value);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto current, call(contracts::fraud::kGetAssessment, query));
  if (!disputed && current.label().recorded_by() == kDisputeLabelAuthor) {
    contracts::fraud::WithdrawLabelRequest withdrawal;
    withdrawal.set_order_id(order_id.value);
    return call(contracts::fraud::kWithdrawLabel, withdrawal).status();
  }
  if (!disputed || current.label().fraud()) return absl::OkStatus();
  PutLabelsRequest request;
  contracts::fraud::Label& label = *request.add_labels()->mutable_label();
  label.set_order_id(order_id.value);
  label.set_fraud(true);
  label.set_source(contracts::fraud::LABEL_SOURCE_CHARGEBACK);
  BOOKSTORE_RETURN_IF_ERROR(complete_labels(context, kDisputeLabelAuthor, request));
  // An error in the reply means that the order is anonymised or too old, so a retry cannot help.
  return call(contracts::fraud::kPutLabels, request).status();
}

void add_fraud_label_routes(AdminRouter& router, const RouteContext& context) {
  const auto bound = [&context](auto handler) {
    return std::bind_front(handler, std::cref(context));
  };
  router.add_blocking("GET", "/admin/v1/orders/{id}/fraud", with_order_id(bound(show_assessment)));
  router.add_blocking("POST", "/admin/v1/orders/{id}/label", with_order_id(bound(set_label)));
  router.add("DELETE", "/admin/v1/orders/{id}/label", with_order_id(bound(withdraw_label)));
  router.add("GET", "/admin/v1/fraud/labels", bound(list_labels));
  router.add_blocking("POST", kLabelImportPath, bound(import_labels));
}

}  // namespace bookstore::orchestrator
