#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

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

inline constexpr auto kChangeTypes = std::to_array<std::string_view>(
    {"order.completed", "order.failed", "order.canceled", "order.rejected", "order.in_review",
     "order.needs_attention", "order.canceled_after_payment", "shipment.created", "refund.created",
     "refund.succeeded", "refund.failed", "refund.unknown", "refund.paid_outside",
     "withdrawal.declared", "withdrawal.closed", "dispute.opened", "dispute.closed"});

// One e-mail, or one change for one webhook endpoint.
struct Message {
  int64_t id = 0;
  int64_t destination_id = kSmtpDestination;
  ids::OrderId order_id;
  std::string kind;       // Of an e-mail (documents/mail.h), or the type of a webhook's change.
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

}  // namespace bookstore::outbox
