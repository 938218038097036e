#include <algorithm>

#include "absl/strings/str_join.h"
#include "json/json.h"
#include "orchestrator/admin_api/outbox/mail_composer.h"
#include "orchestrator/admin_api/outbox/outbox_routes.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"
#include "outbox/store.h"

namespace bookstore::orchestrator {
namespace {

constexpr base::DurationMs kRetryAllMessagesTimeoutMs = 10'000;

base::Deadline message_deadline(const RouteContext& context) {
  return context.deadline_after(RouteContext::kAdminTimeoutMs);
}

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

outbox::MessageQuery read_message_query(const http::Request& request,
                                        std::vector<http::ProblemError>& errors) {
  const auto choice = [&](const std::string& name, const auto& choices) {
    const auto text = request.query_value(name);
    if (text && std::ranges::count(choices, *text) == 0) {
      const std::vector<std::string> names(choices.begin(), choices.end());
      errors.push_back({"query:" + name, "invalid", "One of: " + absl::StrJoin(names, ", ") + "."});
    }
    return text.value_or("");
  };
  const auto number = [&](const std::string& name, int64_t max, int64_t absent,
                          const char* detail) {
    const auto text = request.query_value(name);
    const auto parsed = text ? parse_number(*text, 1, max) : absent;
    if (!parsed) errors.push_back({"query:" + name, "invalid", detail});
    return parsed.value_or(absent);
  };
  const auto order_id = request.query_value("order_id");
  if (order_id && !ids::parse_order_id(*order_id))
    errors.push_back({"query:order_id", "invalid", "Must be the id of an order."});
  return {.channel = choice("channel", outbox::kChannels),
          .status = choice("status", outbox::kMessageStatuses),
          .order_id = order_id.value_or(""),
          .before_id = number("cursor", INT64_MAX, INT64_MAX,
                              "Must be the next_cursor value of a previous page."),
          .limit = static_cast<size_t>(number("limit", 100, 50, "From 1 to 100."))};
}

void show_messages(const RouteContext& context, http::Exchange& exchange) {
  std::vector<http::ProblemError> errors;
  outbox::MessageQuery query = read_message_query(exchange.request(), errors);
  if (!errors.empty()) return respond_error(exchange, "invalid_parameter", "", std::move(errors));
  const size_t page_size = query.limit++;
  auto messages = outbox::list_messages(context.pool, query, message_deadline(context));
  if (!messages.ok()) return respond_database_error(exchange, messages.status());
  json::Object body{{"smtp_configured", !context.mail.smtp.url.empty()}, {"next_cursor", nullptr}};
  if (messages->size() > page_size) {
    messages->pop_back();
    body["next_cursor"] = std::to_string(messages->back().id);
  }
  json::Array items;
  for (const outbox::Message& message : *messages) items.push_back(outbox_message_json(message));
  body["messages"] = std::move(items);
  exchange.respond(http::json_response(200, body));
}

// Adds nothing for the e-mail of an erased order.
absl::Status add_message_content(const RouteContext& context, const outbox::Message& message,
                                 json::Object& body) {
  if (message.destination_id != outbox::kSmtpDestination) {
    const auto endpoints = outbox::list_endpoints(context.pool, message_deadline(context));
    if (!endpoints.ok()) return endpoints.status();
    for (const outbox::Destination& endpoint : *endpoints) {
      if (endpoint.id == message.destination_id) body["url"] = endpoint.url;
    }
    body["body"] = message.body;
    return absl::OkStatus();
  }
  // Without an SMTP server, only the operator can pass a link on to the buyer.
  const auto mail =
      compose_mail(context, context.pool, message,
                   message.status == "kept" ? OrderLink::kValid : OrderLink::kRedacted);
  if (absl::IsNotFound(mail.status()) || absl::IsInvalidArgument(mail.status()))
    return absl::OkStatus();
  if (!mail.ok()) return mail.status();
  body["to"] = mail->to;
  body["subject"] = mail->subject;
  body["text"] = mail->text;
  body["html"] = mail->html;
  return absl::OkStatus();
}

// Returns the message that the path names, or responds with an error and returns nullopt.
std::optional<outbox::Message> requested_message(const RouteContext& context,
                                                 http::Exchange& exchange) {
  const auto id = parse_number(exchange.request().path_param("id"), 1, INT64_MAX);
  const auto message =
      outbox::read_message(context.pool, id.value_or(0), message_deadline(context));
  if (!message.ok()) {
    respond_database_error(exchange, message.status());
    return std::nullopt;
  }
  if (!*message) respond_error(exchange, "no_such_message");
  return *message;
}

void show_message(const RouteContext& context, http::Exchange& exchange) {
  const auto message = requested_message(context, exchange);
  if (!message) return;
  json::Object body = outbox_message_json(*message);
  if (const absl::Status status = add_message_content(context, *message, body); !status.ok())
    return respond_database_error(exchange, status);
  exchange.respond(http::json_response(200, body));
}

void retry_one_message(const RouteContext& context, http::Exchange& exchange) {
  auto message = requested_message(context, exchange);
  if (!message) return;
  if (message->destination_id == outbox::kSmtpDestination && context.mail.smtp.url.empty())
    return respond_error(exchange, "action_refused", "No SMTP server is set (--smtp-url).");
  const auto retried = outbox::retry_message(context.pool, message->id, message_deadline(context));
  if (!retried.ok()) return respond_database_error(exchange, retried.status());
  if (!*retried) return respond_error(exchange, "action_refused", "The endpoint was deleted.");
  message->status = "pending";
  message->due_at_ms = context.clock.wall_ms();
  exchange.respond(http::json_response(200, outbox_message_json(*message)));
}

void retry_all_messages(const RouteContext& context, http::Exchange& exchange) {
  const auto retried = outbox::retry_failed_messages(
      context.pool, context.deadline_after(kRetryAllMessagesTimeoutMs));
  if (!retried.ok()) return respond_database_error(exchange, retried.status());
  exchange.respond(http::json_response(
      200,
      json::Object{{"retried", *retried}, {"has_more", *retried == outbox::kRetryBatchMessages}}));
}

}  // namespace

void add_message_routes(AdminRouter& router, const RouteContext& context) {
  const auto add = [&](const char* method, const char* pattern, auto handler) {
    router.add_blocking(method, pattern,
                        [&context, handler](const std::shared_ptr<http::Exchange>& exchange) {
                          handler(context, *exchange);
                        });
  };
  add("GET", "/admin/v1/messages", show_messages);
  add("POST", "/admin/v1/messages/retry", retry_all_messages);
  add("GET", "/admin/v1/messages/{id}", show_message);
  add("POST", "/admin/v1/messages/{id}/retry", retry_one_message);
}

}  // namespace bookstore::orchestrator
