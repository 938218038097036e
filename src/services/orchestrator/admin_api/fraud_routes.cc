#include "orchestrator/admin_api/fraud_routes.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "api/request_headers.h"
#include "catalogue/import/text_encoding.h"
#include "checkout/api/card_number.h"
#include "learning/data_file.h"
#include "orchestrator/admin_api/fraud_formats.h"
#include "orders/routes/fraud_labels.h"
#include "orders/routes/order_request.h"
#include "rpc/call_context.h"
#include "validation/address.h"

namespace bookstore::orchestrator {
namespace {

using contracts::fraud::PutLabelsReply;
using contracts::fraud::PutLabelsRequest;
using contracts::fraud::PutListEntryRequest;

// Returns the problem that corresponds to an error of the FraudAdmin service.
absl::Status fraud_problem(const api::Call& call, const absl::Status& status) {
  const bool reading = call.route().method == "GET";
  const std::string code = rpc::error_detail_of(status).value_or(rpc::ErrorDetail{}).code;
  const std::string message = base::str(status.message());
  if (code == "label_not_found") return api::problem("no_such_label");
  if (code == "list_entry_not_found") return api::problem("no_such_list_entry");
  if (code == "model_not_found") return api::problem("no_such_model");
  if (absl::IsInvalidArgument(status))
    return api::problem(reading ? "invalid_parameter" : "validation_failed", message);
  if (absl::IsNotFound(status) || absl::IsFailedPrecondition(status))
    return api::problem("action_refused", message, {{"", code, message}});
  return api::problem("fraud_service_unavailable",
                      reading ? "" : "The change may not have been stored. It is safe to repeat.");
}

// Calls `method` without blocking, so that an unresponsive fraud service occupies no database
// thread. If the call succeeds, responds with `convert(reply)` on a gRPC thread. A DELETE request
// is not retried, because the retry of a successful call would fail with NOT_FOUND.
template <class Method, class Convert>
api::Deferred call_fraud(rpc::Client& fraud, api::Call& call, const Method& method,
                         const typename Method::Request& request, const Convert& convert,
                         base::DurationMs timeout_ms = api::kCommandTimeoutMs) {
  const rpc::CallOptions options{.deadline = call.deadline_after(timeout_ms),
                                 .traceparent = call.request().traceparent,
                                 .idempotent = call.route().method != "DELETE",
                                 .long_poll = timeout_ms > api::kCommandTimeoutMs};
  fraud.call(method, request, options,
             [call = call.shared_from_this(), convert](const auto& reply) {
               if (!reply.ok()) return call->reply(fraud_problem(*call, reply.status()));
               call->reply(convert(*reply));
             });
  return {};
}

template <class Request>
absl::StatusOr<Request> fraud_page_request(const api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t limit, call.number("limit"));
  Request request;
  request.set_limit(static_cast<uint32_t>(limit));
  request.set_cursor(call.parameter("cursor").value_or(""));
  if (request.cursor().find('\0') != std::string::npos) return api::invalid_cursor();
  return request;
}

template <class Messages, class ToJson>
json::Object fraud_page(const Messages& messages, ToJson to_json,
                        std::string_view next_cursor = "") {
  json::Array items;
  for (const auto& message : messages) items.push_back(to_json(message));
  return api::page(std::move(items), next_cursor);
}

// --- Assessments and labels ---

// With the database read, an import ends before the 10 s timeout of the command-line client.
constexpr base::DurationMs kLabelImportTimeoutMs = 7'500;
constexpr size_t kLabelRequestBytesMax = 4 << 20;  // The fraud service's message limit.
constexpr size_t kLabelFieldCharactersMax = 40;
constexpr size_t kLabelFileBytesMax = 4 << 20;

constexpr api::Route kGetOrderFraud{
    .method = "GET",
    .path = "/admin/v1/orders/{id}/fraud",
    .id = "getOrderFraud",
    .summary = "Get an order's fraud assessment and label",
    .description =
        "Returns the order's scores with their three largest contributions, and its label.",
    .scope = operators::kRead,
    .audit = "order.read",
    .parameters = {{"id", "OrderId"}},
    .responses = {{200, "The assessment and the label.", "OrderFraud"}},
    .problems = {"no_such_order", "fraud_service_unavailable"},
};

api::DeferredResult show_assessment(rpc::Client& fraud, orders::Store& orders, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const ids::OrderId order_id, order_routes::order_id_of(call));
  BOOKSTORE_RETURN_IF_ERROR(order_routes::require_order(orders, call, order_id));
  contracts::fraud::GetAssessmentRequest request;
  request.set_order_id(order_id.value);
  return call_fraud(fraud, call, contracts::fraud::kGetAssessment, request, [](const auto& reply) {
    json::Object body{{"assessment", nullptr}, {"label", nullptr}};
    if (reply.has_assessment()) body["assessment"] = assessment_json(reply.assessment());
    if (reply.has_label()) body["label"] = label_json(reply.label());
    return body;
  });
}

constexpr api::Route kSetFraudLabel{
    .method = "POST",
    .path = "/admin/v1/orders/{id}/label",
    .id = "setFraudLabel",
    .summary = "Label an order as fraud or genuine",
    .description =
        "Records the confirmed outcome of an order and replaces its previous label. A label with "
        "the source `review` cannot replace a fraud label from a chargeback or refund. A new fraud "
        "label deletes the allow entries of the order's card and e-mail address. Idempotent.",
    .scope = operators::kOrders,
    .audit = "fraud_label.set",
    .parameters = {{"id", "OrderId"}},
    .body = {"FraudLabelInput"},
    .responses = {{200, "The label is stored.", "FraudLabelReport"},
                  {409,
                   "The order is anonymised or too old, or a review would replace its fraud label "
                   "from a chargeback or refund."}},
    .problems = {"no_such_order", "action_refused", "fraud_service_unavailable"},
};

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

absl::Status label_problem(const contracts::fraud::LabelError& error) {
  if (error.code() == "unknown_order") return api::problem("no_such_order");
  if (error.field() == "order_id")
    return api::problem("action_refused", error.message(), {{"", error.code(), error.message()}});
  return api::problem("validation_failed", "",
                      {{"/" + error.field(), error.code(), error.message()}});
}

json::Object label_report(const PutLabelsReply& reply, bool dry_run) {
  return {{"dry_run", dry_run},
          {"added", reply.added()},
          {"replaced", reply.replaced()},
          {"unchanged", reply.unchanged()},
          {"without_assessment", reply.without_assessment()}};
}

api::DeferredResult set_label(rpc::Client& fraud, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const ids::OrderId order_id, order_routes::order_id_of(call));
  PutLabelsRequest request;
  contracts::fraud::Label& label = *request.add_labels()->mutable_label();
  label.set_order_id(order_id.value);
  BOOKSTORE_RETURN_IF_ERROR(order_routes::read_body_fields(
      call, [&](checkout::FieldReader& reader) { read_label_fields(reader, label); }));
  BOOKSTORE_RETURN_IF_ERROR(order_routes::complete_labels(call.pool(), call.token().name, request));
  const auto report = [](const PutLabelsReply& reply) -> api::JsonResult {
    if (!reply.errors().empty()) return label_problem(reply.errors(0));
    return label_report(reply, /*dry_run=*/false);
  };
  return call_fraud(fraud, call, contracts::fraud::kPutLabels, request, report);
}

constexpr api::Route kWithdrawFraudLabel{
    .method = "DELETE",
    .path = "/admin/v1/orders/{id}/label",
    .id = "withdrawFraudLabel",
    .summary = "Withdraw an order's label",
    .description = "Deletes the label, so that it no longer affects scores or training.",
    .scope = operators::kOrders,
    .audit = "fraud_label.withdraw",
    .dispatch = api::Dispatch::kNone,
    .parameters = {{"id", "OrderId"}},
    .responses = {{200, "The deleted label.", "FraudLabel"},
                  {404, "The order id is malformed, or the order has no label."}},
    .problems = {"no_such_order", "no_such_label", "fraud_service_unavailable"},
};

api::DeferredResult withdraw_label(rpc::Client& fraud, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const ids::OrderId order_id, order_routes::order_id_of(call));
  contracts::fraud::WithdrawLabelRequest request;
  request.set_order_id(order_id.value);
  return call_fraud(fraud, call, contracts::fraud::kWithdrawLabel, request,
                    [](const auto& reply) { return label_json(reply.label()); });
}

constexpr api::Route kListFraudLabels{
    .method = "GET",
    .path = "/admin/v1/fraud/labels",
    .id = "listFraudLabels",
    .summary = "List labels",
    .description = "Returns a page of labels, newest order first.",
    .scope = operators::kRead,
    .audit = "fraud_label.list",
    .dispatch = api::Dispatch::kNone,
    .parameters = {api::page_limit(1000, 50), api::kCursor},
    .responses = {{200, "One page of labels.", "FraudLabelPage"}},
    .problems = {"fraud_service_unavailable"},
};

api::DeferredResult list_labels(rpc::Client& fraud, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto request,
                             fraud_page_request<contracts::fraud::ListLabelsRequest>(call));
  return call_fraud(fraud, call, contracts::fraud::kListLabels, request, [](const auto& reply) {
    json::Object page = fraud_page(reply.labels(), label_json, reply.next_cursor());
    page["fraud"] = reply.fraud_count();
    page["genuine"] = reply.genuine_count();
    return page;
  });
}

constexpr api::Route kImportFraudLabels{
    .method = "POST",
    .path = "/admin/v1/fraud/labels/import",
    .id = "importFraudLabels",
    .summary = "Import labels from CSV",
    .description =
        "Imports a CSV file of up to 4 MiB and 5,000 labels with the columns `order_id`, `label`, "
        "`source` and optionally `known_at`, as in `FraudLabelInput`. The rules of `setFraudLabel` "
        "apply to each line. Other columns are ignored. If a line is invalid, nothing is stored.",
    .scope = operators::kOrders,
    .audit = "fraud_label.import",
    .parameters = {{"dry_run", R"({"type": "boolean", "default": false})",
                    "Checks the file without storing anything."}},
    .body = {.media = {"application/octet-stream"}, .bytes_max = kLabelFileBytesMax},
    .responses = {{200, "The labels that were stored or, in a dry run, would be stored.",
                   "FraudLabelReport"},
                  {413,
                   "The request body exceeds 4 MiB, or 64 KiB without a token that has the scope."},
                  {422, "The file is invalid. `detail` names the line and the column."}},
    .problems = {"invalid_parameter", "validation_failed", "fraud_service_unavailable"},
};

api::DeferredResult import_labels(rpc::Client& fraud, api::Call& call) {
  bool dry_run = false;
  for (const auto& [name, value] : call.request().query) {
    if (name != "dry_run" || (value != "true" && value != "false")) {
      return api::problem("invalid_parameter", "",
                          {{"query", "unknown", "The only parameter is dry_run=true|false."}});
    }
    dry_run = value == "true";
  }
  if (dry_run) call.extend_audit_target("dry run");
  auto file = parse_label_file(call.take_body());
  if (!file.ok()) return api::problem("validation_failed", base::view(file.status().message()));
  file->request.set_dry_run(dry_run);
  BOOKSTORE_RETURN_IF_ERROR(
      order_routes::complete_labels(call.pool(), call.token().name, file->request));
  if (file->request.ByteSizeLong() > kLabelRequestBytesMax)
    return api::problem("validation_failed", "the file has too many labels; split it");
  const auto report = [lines = std::move(file->lines),
                       dry_run](const PutLabelsReply& reply) -> api::JsonResult {
    if (reply.errors().empty()) return label_report(reply, dry_run);
    return api::problem("validation_failed", describe_label_errors(lines, reply));
  };
  return call_fraud(fraud, call, contracts::fraud::kPutLabels, file->request, report,
                    kLabelImportTimeoutMs);
}

// --- The block and allow lists ---

constexpr int64_t kListEntryDaysMax = 365;
constexpr base::DurationMs kListEntryDayMs = 86'400'000;
constexpr size_t kListValueCharactersMax = 320;  // An e-mail address.
constexpr size_t kListNoteCharactersMax = 120;   // The fraud service accepts 500 bytes.

constexpr api::Route kListListEntries{
    .method = "GET",
    .path = "/admin/v1/fraud/lists",
    .id = "listListEntries",
    .summary = "List block and allow list entries",
    .description = "Returns a page of the entries that have not expired, newest first.",
    .scope = operators::kRead,
    .audit = "fraud_list.read",
    .dispatch = api::Dispatch::kNone,
    .parameters = {api::page_limit(1000, 50), api::kCursor},
    .responses = {{200, "One page of entries.", "FraudListPage"}},
    .problems = {"fraud_service_unavailable"},
};

api::DeferredResult list_entries(rpc::Client& fraud, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto request,
                             fraud_page_request<contracts::fraud::ListEntriesRequest>(call));
  return call_fraud(fraud, call, contracts::fraud::kListEntries, request, [](const auto& reply) {
    return fraud_page(reply.entries(), list_entry_json, reply.next_cursor());
  });
}

constexpr api::Route kPutListEntry{
    .method = "POST",
    .path = "/admin/v1/fraud/lists/{list}/{subject}",
    .id = "putListEntry",
    .summary = "Block or allow a subject",
    .description =
        "Adds an entry, and replaces an entry for the same subject unless that would lift or "
        "shorten a block. Orders with a blocked subject are rejected. Orders with an allowed card "
        "are approved, as are those with an allowed e-mail address and a card that is known for "
        "it. For other allowed subjects, only their history is ignored.",
    .scope = operators::kOrders,
    .audit = "fraud_list.add",
    .dispatch = api::Dispatch::kNone,
    .parameters = {{"list", R"({"type": "string", "enum": ["block", "allow"]})"},
                   {"subject", "FraudSubject"}},
    .body = {"FraudListEntryInput"},
    .responses = {{200, "The stored entry.", "FraudListEntry"},
                  {409,
                   "The order has no stored assessment or no such subject, the entry would lift or "
                   "shorten a block, or the lists are full."}},
    .problems = {"invalid_parameter", "action_refused", "fraud_service_unavailable"},
};

// `request` must have its list and subject.
void read_list_entry_fields(checkout::FieldReader& reader, base::WallMs now_ms,
                            PutListEntryRequest& request) {
  request.set_order_id(reader.optional_code("order_id", kListValueCharactersMax));
  request.set_value(reader.optional_code("value", kListValueCharactersMax));
  request.set_expires_at_ms(now_ms +
                            reader.integer("days", 1, kListEntryDaysMax) * kListEntryDayMs);
  request.set_note(reader.optional_text("note", kListNoteCharactersMax));
  const bool accepts_value = request.list() == contracts::fraud::LIST_KIND_BLOCK &&
                             (request.subject() == contracts::fraud::SUBJECT_EMAIL ||
                              request.subject() == contracts::fraud::SUBJECT_NETWORK);
  if (!request.value().empty() && !accepts_value) {
    reader.reject("value", "invalid",
                  "Only an e-mail address or a network can be given directly, and only to block "
                  "it. Give the id of an order instead.");
  } else if (request.order_id().empty() == request.value().empty()) {
    reader.reject("order_id", "required", "Give either an order id or a value.");
  } else if (request.value().empty() && !ids::parse_order_id(request.order_id())) {
    reader.reject("order_id", "invalid", "Must be a complete order id (ord_…).");
  } else if (!request.value().empty() && request.subject() == contracts::fraud::SUBJECT_EMAIL) {
    if (!validation::plausible_email(request.value()))
      reader.reject("value", "invalid",
                    "Must be a whole e-mail address. A domain cannot be blocked.");
  } else if (request.value().find('/') != std::string::npos) {
    reader.reject(
        "value", "invalid",
        "Give one IP address without the prefix length. Its /24 (IPv4) or /48 (IPv6) is blocked.");
  }
}

api::DeferredResult put_list_entry(rpc::Client& fraud, api::Call& call) {
  const auto list = parse_list_kind(call.path("list"));
  const auto subject = parse_subject(call.path("subject"));
  if (!list || !subject) {
    return api::problem("invalid_parameter",
                        "The list must be block or allow, and the subject card, email, address, "
                        "recipient or network.");
  }
  PutListEntryRequest request;
  request.set_list(*list);
  request.set_subject(*subject);
  BOOKSTORE_RETURN_IF_ERROR(
      order_routes::read_body_fields(call, [&](checkout::FieldReader& reader) {
        read_list_entry_fields(reader, call.clock().wall_ms(), request);
        request.set_created_by(call.token().name);
      }));
  if (!request.order_id().empty()) call.extend_audit_target(request.order_id());
  // call_fraud() keeps `call` alive.
  const auto report = [&call](const contracts::fraud::PutListEntryReply& reply) {
    call.extend_audit_target("entry " + std::to_string(reply.entry().id()));
    return list_entry_json(reply.entry());
  };
  return call_fraud(fraud, call, contracts::fraud::kPutListEntry, request, report);
}

constexpr api::Route kRemoveListEntry{
    .method = "DELETE",
    .path = "/admin/v1/fraud/lists/{entry}",
    .id = "removeListEntry",
    .summary = "Remove a list entry",
    .description = "Removes an entry from the block or allow list.",
    .scope = operators::kOrders,
    .audit = "fraud_list.remove",
    .dispatch = api::Dispatch::kNone,
    .parameters = {{"entry", R"({"type": "integer", "minimum": 1})"}},
    .responses = {{200, "The deleted entry.", "FraudListEntry"}, {404, "The entry was not found."}},
    .problems = {"no_such_list_entry", "fraud_service_unavailable"},
};

api::DeferredResult remove_list_entry(rpc::Client& fraud, api::Call& call) {
  const auto id = api::parse_number(call.path("entry"), 1, INT64_MAX);
  if (!id) return api::problem("no_such_list_entry");
  contracts::fraud::RemoveListEntryRequest request;
  request.set_id(*id);
  return call_fraud(fraud, call, contracts::fraud::kRemoveListEntry, request,
                    [](const auto& reply) { return list_entry_json(reply.entry()); });
}

// --- Models ---

// A promotion scores the stored orders with the model.
constexpr base::DurationMs kPromotionTimeoutMs = 25'000;

constexpr api::Route kListFraudModels{
    .method = "GET",
    .path = "/admin/v1/fraud/models",
    .id = "listFraudModels",
    .summary = "List fraud models",
    .description =
        "Returns the stored models, newest first. Without an active model, the rules determine the "
        "verdicts.",
    .scope = operators::kRead,
    .audit = "fraud_model.list",
    .dispatch = api::Dispatch::kNone,
    .responses = {{200, "The models.", "FraudModelList"}},
    .problems = {"fraud_service_unavailable"},
};

api::Deferred list_models(rpc::Client& fraud, api::Call& call) {
  return call_fraud(fraud, call, contracts::fraud::kListModels, {}, [](const auto& reply) {
    json::Object page = fraud_page(reply.models(), model_json);
    page["rules_version"] = reply.rules_version();
    return page;
  });
}

constexpr api::Route kPromoteFraudModel{
    .method = "POST",
    .path = "/admin/v1/fraud/models/{version}/promote",
    .id = "promoteFraudModel",
    .summary = "Promote a fraud model",
    .description =
        "Makes the model active if it has beaten the current scorer on orders after its training "
        "period. Idempotent. Only `./bookstore fraud promote` can force a promotion.",
    .scope = operators::kCluster,
    .audit = "fraud_model.promote",
    .dispatch = api::Dispatch::kNone,
    .parameters = {{"version", R"({"type": "string", "minLength": 1})"}},
    .responses = {{200, "The model is active.", "FraudPromotion"},
                  {404, "The model was not found."},
                  {409, "The model is invalid or has not beaten the current scorer."},
                  {422, "The version is malformed."}},
    .problems = {"no_such_model", "action_refused", "validation_failed",
                 "fraud_service_unavailable"},
};

api::DeferredResult promote_model(rpc::Client& fraud, api::Call& call) {
  contracts::fraud::PromoteModelRequest request;
  request.set_version(call.path("version"));
  if (!catalogue::printable(request.version())) return api::problem("no_such_model");
  return call_fraud(fraud, call, contracts::fraud::kPromoteModel, request,
                    std::bind_front(promotion_json, request.version()), kPromotionTimeoutMs);
}

constexpr api::Route kDemoteFraudModel{
    .method = "POST",
    .path = "/admin/v1/fraud/models/demote",
    .id = "demoteFraudModel",
    .summary = "Return to the rules",
    .description =
        "Retires the active model, so that the rules determine the verdicts. Idempotent.",
    .scope = operators::kCluster,
    .audit = "fraud_model.demote",
    .dispatch = api::Dispatch::kNone,
    .responses = {{200, "No model is active.", "FraudDemotion"}},
    .problems = {"fraud_service_unavailable"},
};

api::Deferred demote_model(rpc::Client& fraud, api::Call& call) {
  // call_fraud() keeps `call` alive.
  const auto report = [&call](const contracts::fraud::DemoteModelReply& reply) {
    const std::string& version = reply.previous_version();
    call.extend_audit_target(checkout::contains_card_number(version) ? "[card number]" : version);
    return demotion_json(reply);
  };
  return call_fraud(fraud, call, contracts::fraud::kDemoteModel, {}, report);
}

}  // namespace

void add_fraud_routes(api::Routes& routes, rpc::Client& fraud, orders::Store& orders) {
  routes.add(kGetOrderFraud, show_assessment, std::ref(fraud), std::ref(orders));
  routes.add(kSetFraudLabel, set_label, std::ref(fraud));
  routes.add(kWithdrawFraudLabel, withdraw_label, std::ref(fraud));
  routes.add(kListFraudLabels, list_labels, std::ref(fraud));
  routes.add(kImportFraudLabels, import_labels, std::ref(fraud));
  routes.add(kListListEntries, list_entries, std::ref(fraud));
  routes.add(kPutListEntry, put_list_entry, std::ref(fraud));
  routes.add(kRemoveListEntry, remove_list_entry, std::ref(fraud));
  routes.add(kListFraudModels, list_models, std::ref(fraud));
  routes.add(kPromoteFraudModel, promote_model, std::ref(fraud));
  routes.add(kDemoteFraudModel, demote_model, std::ref(fraud));
}

}  // namespace bookstore::orchestrator
