#include "outbox/transport.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "outbox/webhook.h"

namespace bookstore::outbox {
namespace {

constexpr base::DurationMs kTransportConnectTimeoutMs = 10'000;
constexpr base::DurationMs kWebhookTimeoutMs = 15'000;
constexpr base::DurationMs kSmtpTimeoutMs = 60'000;
constexpr size_t kWebhookResponseBytesMax = 64 << 10;
constexpr char kAddressRule[] =
    "a public address needs https, and link-local and reserved addresses are not allowed";

// Returns nullopt if `url` is malformed or has credentials.
std::optional<http::ServerUrl> parse_destination(const std::string& url) {
  if (!std::ranges::all_of(url, [](unsigned char c) { return absl::ascii_isgraph(c); }))
    return std::nullopt;
  const auto parsed = http::parse_server_url(url);
  return parsed && !parsed->has_credentials ? parsed : std::nullopt;
}

Attempt attempt_of(const http::MailFailure& failure) {
  using enum http::MailFailure::Step;
  const auto& [step, reply_code, reason] = failure;
  if (reply_code < 400) return {Verdict::kUnreachable, reason};
  const char* const subject = step == kRecipient ? "the recipient"
                              : step == kSender  ? "the sender"
                              : step == kMessage ? "the message"
                              : step == kLogin   ? "the login"
                                                 : "the session";
  return {verdict_of_smtp_reply(reply_code, step == kRecipient || step == kMessage),
          absl::StrCat("the SMTP server refused ", subject, " with code ", reply_code)};
}

}  // namespace

absl::StatusOr<bool> is_loopback_smtp_url(const std::string& url) {
  const auto parsed = parse_destination(url);
  if (!parsed || (parsed->scheme != "smtp" && parsed->scheme != "smtps")) {
    return absl::InvalidArgumentError(
        "must be smtp://HOST:PORT or smtps://HOST:PORT, without a user or password");
  }
  if (!parsed->address) return parsed->host == "localhost";
  return base::IpNetwork::parse("127.0.0.0/8")->contains(*parsed->address) ||
         parsed->address == base::IpAddress::parse("::1");
}

absl::Status check_webhook_url(const std::string& url) {
  const auto parsed = parse_destination(url);
  if (!parsed || (parsed->scheme != "http" && parsed->scheme != "https"))
    return absl::InvalidArgumentError("Must be an https or http URL without a user or password.");
  if (parsed->address && !may_receive_webhooks(*parsed->address, parsed->scheme == "https"))
    return absl::InvalidArgumentError(absl::StrCat("The address is blocked: ", kAddressRule, "."));
  return absl::OkStatus();
}

Transport::Transport(const std::function<bool()>& may_continue)
    : mail_agent_({.may_continue = may_continue, .connect_timeout_ms = kTransportConnectTimeoutMs}),
      webhook_agent_({.name = "bookstore-webhooks/1",
                      .may_connect =
                          [this](const base::IpAddress& address) {
                            return may_receive_webhooks(address, webhook_uses_tls_);
                          },
                      .may_continue = may_continue,
                      .body_bytes_max = kWebhookResponseBytesMax,
                      .connect_timeout_ms = kTransportConnectTimeoutMs}) {}

Attempt Transport::send_mail(const SmtpServer& server, const Mail& mail, std::string_view content) {
  http::OutgoingMail outgoing = {
      .url = server.url,
      .require_tls = !server.ca_file.empty() || !is_loopback_smtp_url(server.url).value_or(false),
      .ca_file = server.ca_file,
      .user = server.user,
      .from = mail.from,
      .to = mail.to,
      .content = content};
  if (server.password) outgoing.password = server.password->reveal();
  const auto failure = mail_agent_.send_mail(outgoing, kSmtpTimeoutMs);
  return failure ? attempt_of(*failure) : Attempt();
}

Attempt Transport::post(const std::string& url, http::Headers headers, const std::string& body) {
  webhook_uses_tls_ = parse_destination(url).value_or(http::ServerUrl()).scheme == "https";
  headers.add("Content-Type", "application/json");
  // Receivers detect a duplicate by its webhook-id.
  const http::Transfer transfer = webhook_agent_.send({.method = "POST",
                                                       .url = url,
                                                       .headers = std::move(headers),
                                                       .body = body,
                                                       .may_resend = true},
                                                      kWebhookTimeoutMs);
  // The status counts even if the response body was incomplete or too large.
  const int status = transfer.response.status;
  if (status < 200) {
    return {Verdict::kUnreachable, transfer.failure == http::Transfer::Failure::kBlocked
                                       ? absl::StrCat("the address is blocked: ", kAddressRule)
                                       : transfer.reason};
  }
  const Verdict verdict = verdict_of_http_status(status);
  if (verdict == Verdict::kDelivered) return {};
  return {verdict, absl::StrCat("the endpoint returned HTTP status ", status)};
}

void Transport::close() {
  mail_agent_.close();
  webhook_agent_.close();
}

}  // namespace bookstore::outbox
