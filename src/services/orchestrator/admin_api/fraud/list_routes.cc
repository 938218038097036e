#include <functional>

#include "orchestrator/admin_api/action_request.h"
#include "orchestrator/admin_api/fraud/fraud_call.h"
#include "orchestrator/admin_api/fraud/fraud_json.h"
#include "orchestrator/admin_api/fraud/fraud_routes.h"
#include "orchestrator/auth/audited_exchange.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"
#include "validation/address.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;
using contracts::fraud::PutListEntryRequest;

constexpr int64_t kListEntryDaysMax = 365;
constexpr base::DurationMs kListEntryDayMs = 86'400'000;
constexpr size_t kListValueCharactersMax = 320;  // An e-mail address.
constexpr size_t kListNoteCharactersMax = 120;   // The fraud service accepts 500 bytes.

void list_entries(const RouteContext& context, const ExchangePtr& exchange) {
  const auto query = parse_fraud_page_query(*exchange);
  if (!query) return;
  contracts::fraud::ListEntriesRequest request;
  request.set_limit(query->limit);
  request.set_cursor(query->cursor);
  call_fraud(context, exchange, contracts::fraud::kListEntries, request,
             [exchange](const contracts::fraud::ListEntriesReply& reply) {
               exchange->respond(http::json_response(
                   200, fraud_page(reply.entries(), list_entry_json, reply.next_cursor())));
             });
}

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

void put_list_entry(const RouteContext& context, const ExchangePtr& exchange) {
  const auto list = parse_list_kind(exchange->request().path_param("list"));
  const auto subject = parse_subject(exchange->request().path_param("subject"));
  if (!list || !subject) {
    return respond_error(*exchange, "invalid_parameter",
                         "The list must be block or allow, and the subject card, email, address, "
                         "recipient or network.");
  }
  PutListEntryRequest request;
  request.set_list(*list);
  request.set_subject(*subject);
  const bool valid = read_body_fields(*exchange, [&](checkout::FieldReader& reader) {
    read_list_entry_fields(reader, context.clock.wall_ms(), request);
    request.set_created_by(read_operator_name(*exchange, reader));
  });
  if (!valid) return;
  if (!request.order_id().empty()) extend_audit_target(*exchange, request.order_id());
  call_fraud(context, exchange, contracts::fraud::kPutListEntry, request,
             [exchange](const contracts::fraud::PutListEntryReply& reply) {
               extend_audit_target(*exchange, "entry " + std::to_string(reply.entry().id()));
               exchange->respond(http::json_response(200, list_entry_json(reply.entry())));
             });
}

void remove_list_entry(const RouteContext& context, const ExchangePtr& exchange) {
  const auto id = parse_number(exchange->request().path_param("entry"), 1, INT64_MAX);
  if (!id) return respond_error(*exchange, "no_such_list_entry");
  contracts::fraud::RemoveListEntryRequest request;
  request.set_id(*id);
  call_fraud(context, exchange, contracts::fraud::kRemoveListEntry, request,
             [exchange](const contracts::fraud::RemoveListEntryReply& reply) {
               exchange->respond(http::json_response(200, list_entry_json(reply.entry())));
             });
}

}  // namespace

void add_fraud_list_routes(AdminRouter& router, const RouteContext& context) {
  router.add("GET", "/admin/v1/fraud/lists", std::bind_front(list_entries, std::cref(context)));
  router.add("POST", "/admin/v1/fraud/lists/{list}/{subject}",
             std::bind_front(put_list_entry, std::cref(context)));
  router.add("DELETE", "/admin/v1/fraud/lists/{entry}",
             std::bind_front(remove_list_entry, std::cref(context)));
}

}  // namespace bookstore::orchestrator
