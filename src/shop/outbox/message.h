#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/backoff.h"
#include "base/clock.h"
#include "ids/ids.h"

// The rows of the outbox as plain values.
namespace bookstore::outbox {

// The destination of all e-mails. Every other id is a webhook endpoint.
inline constexpr int64_t kSmtpDestination = 0;

// Indexed by channel_of().
inline constexpr auto kChannels = std::to_array<std::string_view>({"email", "webhook"});
constexpr size_t channel_of(int64_t destination_id) {
  return destination_id == kSmtpDestination ? 0 : 1;
}

// An e-mail is `kept` if no SMTP server is configured.
inline constexpr auto kMessageStatuses =
    std::to_array<std::string_view>({"pending", "delivered", "failed", "kept"});

inline constexpr auto kChangeTypes =
    std::to_array<std::string_view>({"order.completed",
                                     "order.failed",
                                     "order.canceled",
                                     "order.rejected",
                                     "order.in_review",
                                     "order.needs_attention",
                                     "order.canceled_after_payment",
                                     "order.recipient_changed",
                                     "order.email_changed",
                                     "shipment.created",
                                     "shipment.updated",
                                     "shipment.voided",
                                     "refund.created",
                                     "refund.succeeded",
                                     "refund.failed",
                                     "refund.unknown",
                                     "refund.unmatched",
                                     "refund.paid_outside",
                                     "withdrawal.declared",
                                     "withdrawal.closed",
                                     "dispute.opened",
                                     "dispute.closed"});

// One e-mail, or one change for one webhook endpoint.
struct Message {
  int64_t id = 0;
  int64_t destination_id = kSmtpDestination;
  ids::OrderId order_id;
  std::string kind;  // Of an e-mail (documents/documents.h), or the type of a webhook's change.
  std::string reference;  // The id of the shipment, refund or change. May be empty.
  std::string body;       // Empty for an e-mail.
  std::string status;     // One of kMessageStatuses.
  int64_t attempts = 0;
  std::string last_error;
  base::WallMs created_at_ms = 0;
  base::WallMs due_at_ms = 0;
  base::DurationMs queued_ms = 0;  // Time since its creation or its last retry by an operator.
};

// A signing secret, encrypted under one version of the platform key (webhook.h).
struct SealedSecret {
  uint32_t key_version = 0;
  std::string bytes;
};

// The SMTP server or a webhook endpoint.
struct Destination {
  int64_t id = kSmtpDestination;
  std::string url;                 // Empty for the SMTP server, as are the next two.
  std::vector<std::string> types;  // Empty for all.
  SealedSecret secret;
  base::WallMs created_at_ms = 0;
  int64_t failures = 0;    // Consecutive failed attempts.
  std::string last_error;  // Empty if `failures` is 0.
};

// Decides what follows an attempt to send a message. All functions are pure and thread-safe.

inline constexpr base::DurationMs kRetryBudgetMs = 3 * 86'400'000;
// An unreachable destination is paused for all messages. An outage therefore causes one request
// per minute for any backlog, and delivery resumes within a minute of its end.
inline constexpr base::Backoff kDestinationPause{.initial_ms = 1'000, .max_ms = 60'000};
inline constexpr base::Backoff kMessageBackoff{.initial_ms = 5'000, .max_ms = 3'600'000};

enum class Verdict : uint8_t {
  kDelivered,
  kKept,         // No SMTP server is configured.
  kDropped,      // The order was erased. The message is deleted.
  kRejected,     // The message can never be delivered.
  kDeferred,     // The failure may be specific to this message, and may end.
  kUnreachable,  // The failure affects all messages of the destination.
};

struct Attempt {
  Verdict verdict = Verdict::kDelivered;
  std::string error = {};  // Contains no address and no text from the other server.

  // A buyer can cause a deferral, for example with an unknown domain, so it must not delay the
  // other messages.
  bool pauses_destination() const { return verdict == Verdict::kUnreachable; }
};

Verdict verdict_of_http_status(int64_t status);
// `reply` is the code of a failed SMTP command. `is_for_message` is true for RCPT and for the end
// of the data; a failure of any other command indicates a wrong configuration or an outage.
Verdict verdict_of_smtp_reply(int64_t reply, bool is_for_message);

struct NextState {
  std::string_view status;        // One of kMessageStatuses.
  base::DurationMs delay_ms = 0;  // Until the next attempt, if the status is `pending`.
};
// `message` has the values from before the attempt.
NextState next_state(const Message& message, Verdict verdict);

}  // namespace bookstore::outbox
