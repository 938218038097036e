#include "fulfilment/routes/outbox_routes.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "api/request_headers.h"
#include "orders/routes/order_request.h"
#include "outbox/change_feed.h"
#include "outbox/store.h"
#include "outbox/transport.h"
#include "outbox/webhook.h"

namespace bookstore::fulfilment_routes {
namespace {

// --- The change feed ---

constexpr api::Route kListChanges{
    .method = "GET",
    .path = "/admin/v1/changes",
    .id = "listChanges",
    .summary = "Read the change feed",
    .description =
        "Returns the changes to orders that follow a cursor, in a fixed order. A consumer that "
        "stores the `next_cursor` of each response misses no change. See docs/integrations.md.",
    .scope = operators::kRead,
    .audit = "change.list",
    .parameters =
        {{"cursor",
          R"({"type": "string", "pattern": "^(0|latest|[1-9][0-9]{0,17}\\.chg_[0-9a-f]{32})$"})",
          "The `next_cursor` of the previous response. `latest` returns no changes and the current "
          "cursor. Without it, the feed starts at the oldest retained change."},
         api::page_limit(1000, 100)},
    .responses = {{200, "One page, which may be empty.", "ChangePage"},
                  {410,
                   "The cursor is older than the retention period, or the shop was restored from a "
                   "backup. `detail` explains how to continue."}},
    .problems = {"cursor_expired"},
};

// The feed has no last page, so `next_cursor` is never null.
http::Response feed_response(const outbox::FeedPage& page) {
  // The changes are JSON already, and a cursor needs no escaping.
  std::string body = absl::StrCat(R"({"items":[)", absl::StrJoin(page.changes, ","),
                                  R"(],"next_cursor":")", outbox::to_text(page.cursor),
                                  R"(","has_more":)", page.has_more ? "true" : "false", "}");
  return http::text_response(200, std::move(body), "application/json");
}

api::Result list_changes(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t limit, call.number("limit"));
  const std::optional<std::string> text = call.parameter("cursor");
  if (text == "latest") {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto latest,
                               outbox::latest_cursor(call.pool(), call.deadline()));
    return feed_response({.changes = {}, .cursor = latest});
  }
  const auto cursor = text ? outbox::parse_cursor(*text) : std::nullopt;
  if (text && !cursor) {
    return api::invalid_parameter("cursor", "invalid",
                                  "Must be the next_cursor value of a previous page, or latest.");
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto page,
                             outbox::read_changes(call.pool(), cursor, limit, call.deadline()));
  if (page) return feed_response(*page);
  return api::problem(
      "cursor_expired",
      "The cursor is older than the retention period, or the shop was restored from a "
      "backup. Get a new cursor with cursor=latest, read GET /admin/v1/orders in full, "
      "and then continue from the new cursor.");
}

// --- Messages ---

json::Object outbox_message_json(const outbox::Message& message) {
  const std::string_view channel = outbox::kChannels[outbox::channel_of(message.destination_id)];
  json::Object body{{"id", message.id},
                    {"channel", std::string(channel)},
                    {"kind", message.kind},
                    {"order_id", message.order_id.value},
                    {"status", message.status},
                    {"attempts", message.attempts},
                    {"created_at", base::format_rfc3339(message.created_at_ms)}};
  if (message.destination_id != outbox::kSmtpDestination)
    body["webhook_id"] = message.destination_id;
  if (!message.last_error.empty()) body["last_error"] = message.last_error;
  if (message.status == "pending")
    body["next_attempt_at"] = base::format_rfc3339(message.due_at_ms);
  return body;
}

constexpr api::Route kListMessages{
    .method = "GET",
    .path = "/admin/v1/messages",
    .id = "listMessages",
    .summary = "List e-mails and webhook deliveries",
    .description = "Returns the messages of the outbox without their content, newest first.",
    .scope = operators::kRead,
    .audit = "message.list",
    .parameters = {{"channel", R"({"type": "string", "enum": ["email", "webhook"]})",
                    "Only messages of this channel."},
                   {"status",
                    R"({"type": "string", "enum": ["pending", "delivered", "failed", "kept"]})",
                    "Only messages with this status."},
                   {"order_id", "OrderId", "Only messages about this order."},
                   {"cursor", R"({"type": "string", "pattern": "^[1-9][0-9]{0,17}$"})",
                    "The `next_cursor` of the previous page."},
                   api::page_limit(100, 50)},
    .responses = {{200, "One page.", "MessageList"}},
};

absl::StatusOr<outbox::MessageQuery> read_message_query(const api::Call& call) {
  const auto choice = [&](std::string_view name,
                          const auto& choices) -> absl::StatusOr<std::string> {
    const auto text = call.parameter(name);
    if (!text || std::ranges::count(choices, *text) > 0) return text.value_or("");
    const std::vector<std::string> names(choices.begin(), choices.end());
    return api::invalid_parameter(name, "invalid", "One of: " + absl::StrJoin(names, ", ") + ".");
  };
  const auto order_id = call.parameter("order_id");
  if (order_id && !ids::parse_order_id(*order_id))
    return api::invalid_parameter("order_id", "invalid", "Must be the id of an order.");
  BOOKSTORE_ASSIGN_OR_RETURN(const auto cursor, call.id_cursor());
  outbox::MessageQuery query{.order_id = order_id.value_or(""),
                             .before_id = cursor.value_or(INT64_MAX)};
  BOOKSTORE_ASSIGN_OR_RETURN(query.channel, choice("channel", outbox::kChannels));
  BOOKSTORE_ASSIGN_OR_RETURN(query.status, choice("status", outbox::kMessageStatuses));
  BOOKSTORE_ASSIGN_OR_RETURN(query.limit, call.number("limit"));
  return query;
}

api::JsonResult list_messages(const MailOptions& mail, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(outbox::MessageQuery query, read_message_query(call));
  const size_t page_size = query.limit++;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto messages,
                             outbox::list_messages(call.pool(), query, call.deadline()));
  const auto cursor_of = [](const outbox::Message& message) { return std::to_string(message.id); };
  json::Object page = api::page(messages, page_size, cursor_of, outbox_message_json);
  page["smtp_configured"] = !mail.smtp.url.empty();
  return page;
}

absl::StatusOr<outbox::Message> requested_message(const api::Call& call) {
  const int64_t id = api::parse_number(call.path("id"), 1, INT64_MAX).value_or(0);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto message,
                             outbox::read_message(call.pool(), id, call.deadline()));
  if (!message) return api::problem("no_such_message");
  return *message;
}

// The scope `read` is not enough, because the content of an e-mail can include a link that grants
// access to the buyer's orders.
constexpr api::Route kGetMessage{
    .method = "GET",
    .path = "/admin/v1/messages/{id}",
    .id = "getMessage",
    .summary = "Get a message with its content",
    .description =
        "An e-mail is rendered from the current order and templates. It has no content once its "
        "order is erased. The link in an `order_link` e-mail works only if the status is `kept`.",
    .scope = operators::kOrders,
    .audit = "message.read",
    .parameters = {{"id", R"({"type": "integer", "minimum": 1})", "The `id` of the message."}},
    .responses = {{200, "The message.", "Message"}, {404, "There is no such message."}},
    .problems = {"no_such_message"},
};

api::JsonResult show_message(const Mailer& mailer, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const outbox::Message message, requested_message(call));
  json::Object body = outbox_message_json(message);
  if (message.destination_id != outbox::kSmtpDestination) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto endpoints,
                               outbox::list_endpoints(call.pool(), call.deadline()));
    for (const outbox::Destination& endpoint : endpoints) {
      if (endpoint.id == message.destination_id) body["url"] = endpoint.url;
    }
    body["body"] = message.body;
    return body;
  }
  // Without an SMTP server, only the operator can pass a link on to the buyer.
  const OrderLink link = message.status == "kept" ? OrderLink::kValid : OrderLink::kRedacted;
  const auto mail = mailer.compose(call.pool(), message, link);
  // The e-mail of an erased order has no content.
  if (absl::IsNotFound(mail.status()) || absl::IsInvalidArgument(mail.status())) return body;
  BOOKSTORE_RETURN_IF_ERROR(mail.status());
  body["to"] = mail->to;
  body["subject"] = mail->subject;
  body["text"] = mail->text;
  body["html"] = mail->html;
  return body;
}

constexpr api::Route kRetryMessage{
    .method = "POST",
    .path = "/admin/v1/messages/{id}/retry",
    .id = "retryMessage",
    .summary = "Send a message again",
    .description =
        "Makes a message in any status pending, for another three days. It keeps its `Message-ID` "
        "or `webhook-id`.",
    .scope = operators::kOrders,
    .audit = "message.retry",
    .parameters = {{"id", R"({"type": "integer", "minimum": 1})", "The `id` of the message."}},
    .responses = {{200, "The message, without its content.", "Message"},
                  {404, "There is no such message."},
                  {409, "No SMTP server is configured, or the endpoint was deleted."}},
    .problems = {"no_such_message", "action_refused"},
};

api::JsonResult retry_one_message(const MailOptions& mail, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(outbox::Message message, requested_message(call));
  if (message.destination_id == outbox::kSmtpDestination && mail.smtp.url.empty())
    return api::problem("action_refused", "No SMTP server is set (--smtp-url).");
  BOOKSTORE_ASSIGN_OR_RETURN(const bool retried,
                             outbox::retry_message(call.pool(), message.id, call.deadline()));
  if (!retried) return api::problem("action_refused", "The endpoint was deleted.");
  message.status = "pending";
  message.due_at_ms = call.clock().wall_ms();
  return outbox_message_json(message);
}

constexpr api::Route kRetryFailedMessages{
    .method = "POST",
    .path = "/admin/v1/messages/retry",
    .id = "retryFailedMessages",
    .summary = "Retry all failed messages",
    .description = "Makes up to 10,000 failed messages pending again, each for another three days.",
    .scope = operators::kOrders,
    .audit = "message.retry_all",
    .responses = {{200, "The number of messages.", "RetriedMessages"}},
};

constexpr base::DurationMs kRetryAllMessagesTimeoutMs = 10'000;

api::JsonResult retry_all_messages(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto retried,
      outbox::retry_failed_messages(call.pool(), call.deadline_after(kRetryAllMessagesTimeoutMs)));
  return json::Object{{"retried", retried}, {"has_more", retried == outbox::kRetryBatchMessages}};
}

// --- Webhook endpoints ---

constexpr size_t kEndpointUrlCharactersMax = 2'000;
// Deleting an endpoint deletes its backlog.
constexpr base::DurationMs kDeleteEndpointTimeoutMs = 20'000;

json::Object webhook_endpoint_json(const outbox::Destination& endpoint) {
  json::Object body{{"id", endpoint.id},
                    {"url", endpoint.url},
                    {"types", json::encode(endpoint.types)},
                    {"created_at", base::format_rfc3339(endpoint.created_at_ms)}};
  if (!endpoint.last_error.empty()) body["last_error"] = endpoint.last_error;
  return body;
}

constexpr api::Route kListWebhookEndpoints{
    .method = "GET",
    .path = "/admin/v1/webhooks",
    .id = "listWebhookEndpoints",
    .summary = "List webhook endpoints",
    .description = "Returns all endpoints without their secrets, oldest first.",
    .scope = operators::kRead,
    .audit = "webhook.list",
    .responses = {{200, "The endpoints.", "WebhookEndpointList"}},
};

api::JsonResult list_webhook_endpoints(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto endpoints,
                             outbox::list_endpoints(call.pool(), call.deadline()));
  json::Array items;
  for (const auto& endpoint : endpoints) items.push_back(webhook_endpoint_json(endpoint));
  return api::page(std::move(items));
}

// The scope is `cluster`, because an endpoint makes the shop send requests into its private
// network.
constexpr api::Route kAddWebhookEndpoint{
    .method = "POST",
    .path = "/admin/v1/webhooks",
    .id = "addWebhookEndpoint",
    .summary = "Create a webhook endpoint",
    .description =
        "The endpoint receives each later `Change` as a POST request, signed according to Standard "
        "Webhooks. Only this response contains the secret.",
    .scope = operators::kCluster,
    .audit = "webhook.add",
    .body = {"WebhookEndpointInput"},
    .responses = {{201, "The endpoint, with its secret.", "WebhookEndpoint"},
                  {409, "Another endpoint has the URL, or the shop has 16 endpoints."},
                  {422,
                   "The endpoint is invalid, and nothing was saved. `errors` lists the fields."}},
    .problems = {"action_refused"},
};

std::string read_endpoint_url(checkout::FieldReader& reader) {
  std::string url = reader.code("url", kEndpointUrlCharactersMax);
  const absl::Status status = url.empty() ? absl::OkStatus() : outbox::check_webhook_url(url);
  if (!status.ok()) reader.reject("url", "invalid", base::str(status.message()));
  return url;
}

std::vector<std::string> read_change_types(checkout::FieldReader& reader) {
  const std::vector<std::string> known(outbox::kChangeTypes.begin(), outbox::kChangeTypes.end());
  const json::Array* const given =
      reader.find("types") == nullptr ? nullptr : reader.array("types", 0, known.size());
  if (given == nullptr) return {};
  std::set<std::string> types;
  for (const json::Value& value : *given) {
    const std::string type = value.is_string() ? std::string(value.as_string()) : "";
    if (std::ranges::count(known, type) == 0) {
      reader.reject("types", "invalid", "Each must be one of: " + absl::StrJoin(known, ", ") + ".");
      break;
    }
    types.insert(type);
  }
  return {types.begin(), types.end()};
}

api::JsonResult add_webhook_endpoint(const keys::KeyRing& platform_key, api::Call& call) {
  std::string url;
  std::vector<std::string> types;
  BOOKSTORE_RETURN_IF_ERROR(
      order_routes::read_body_fields(call, [&](checkout::FieldReader& reader) {
        url = read_endpoint_url(reader);
        types = read_change_types(reader);
      }));
  const crypto::Secret secret(crypto::random_bytes(outbox::kWebhookSecretBytes));
  const outbox::SealedSecret sealed = outbox::seal_secret(secret, *platform_key.current());
  BOOKSTORE_ASSIGN_OR_RETURN(const auto created, outbox::create_endpoint(call.pool(), url, types,
                                                                         sealed, call.deadline()));
  if (!created) {
    const std::string detail = absl::StrCat("Another endpoint has this URL, or the shop has ",
                                            outbox::kEndpointsMax, " endpoints. Delete one first.");
    return api::problem("action_refused", detail, {{"/url", "taken", detail}});
  }
  call.extend_audit_target(std::to_string(created->id));
  json::Object body = webhook_endpoint_json(*created);
  body["secret"] = outbox::webhook_secret_text(secret);
  return body;
}

constexpr api::Route kDeleteWebhookEndpoint{
    .method = "DELETE",
    .path = "/admin/v1/webhooks/{id}",
    .id = "deleteWebhookEndpoint",
    .summary = "Delete a webhook endpoint",
    .description = "Also deletes its pending and failed messages.",
    .scope = operators::kCluster,
    .audit = "webhook.delete",
    .parameters = {{"id", R"({"type": "integer", "minimum": 1})", "The `id` of the endpoint."}},
    .responses = {{204, "The endpoint was deleted."}, {404, "There is no such endpoint."}},
    .problems = {"no_such_endpoint"},
};

absl::Status delete_webhook_endpoint(api::Call& call) {
  const auto id = api::parse_number(call.path("id"), 1, INT64_MAX);
  if (!id) return api::problem("no_such_endpoint");
  BOOKSTORE_ASSIGN_OR_RETURN(
      const bool deleted,
      outbox::delete_endpoint(call.pool(), *id, call.deadline_after(kDeleteEndpointTimeoutMs)));
  return deleted ? absl::OkStatus() : api::problem("no_such_endpoint");
}

}  // namespace

void add_outbox_routes(api::Routes& routes, const Mailer& mailer,
                       const keys::KeyRing& platform_key) {
  routes.add(kListChanges, list_changes);
  routes.add(kListMessages, list_messages, mailer.options);
  routes.add(kRetryFailedMessages, retry_all_messages);
  routes.add(kGetMessage, show_message, mailer);
  routes.add(kRetryMessage, retry_one_message, mailer.options);
  routes.add(kListWebhookEndpoints, list_webhook_endpoints);
  routes.add(kAddWebhookEndpoint, add_webhook_endpoint, std::cref(platform_key));
  routes.add(kDeleteWebhookEndpoint, delete_webhook_endpoint);
}

}  // namespace bookstore::fulfilment_routes
