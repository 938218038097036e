#pragma once

#include "outbox/message.h"
#include "postgres/connection.h"

// SQL that the files of this module share. Internal.
#define OUTBOX_MS(interval_or_time) "(extract(epoch FROM " interval_or_time ") * 1000)::bigint"

// Of orders.message m.
#define OUTBOX_MESSAGE_COLUMNS                                                          \
  "m.message_id, m.destination_id, m.order_id, m.kind, m.reference, m.body, m.status, " \
  "m.attempts, m.last_error, " OUTBOX_MS("m.created_at") " AS created_ms, " OUTBOX_MS(  \
      "m.due_at") " AS due_ms, " OUTBOX_MS("now() - m.queued_at") " AS queued_ms "

// Of orders.destination d.
#define OUTBOX_DESTINATION_COLUMNS                                                 \
  "d.destination_id, d.url, d.types, d.key_version, d.sealed_secret, d.failures, " \
  "d.last_error, " OUTBOX_MS("d.created_at") " AS created_ms "

namespace bookstore::outbox {

// Serialises the dispatchers, so that positions are committed in ascending order. Changes to the
// endpoints and retries take it too, so that no message is queued for a deleted endpoint. The key
// is arbitrary.
inline constexpr postgres::Statement kLockOutbox{"SELECT pg_advisory_xact_lock(1869968482)"};

inline constexpr char kOutboxChannel[] = "outbox";
inline constexpr postgres::Statement kNotifyOutbox{"SELECT pg_notify('outbox', '')"};

inline Message message_of(const postgres::Row& row) {
  return {.id = row.int64("message_id"),
          .destination_id = row.int64("destination_id"),
          .order_id = {row.text("order_id")},
          .kind = row.text("kind"),
          .reference = row.text("reference"),
          .body = row.text("body"),
          .status = row.text("status"),
          .attempts = row.int64("attempts"),
          .last_error = row.text("last_error"),
          .created_at_ms = row.int64("created_ms"),
          .due_at_ms = row.int64("due_ms"),
          .queued_ms = row.int64("queued_ms")};
}

inline Destination destination_of(const postgres::Row& row) {
  return {.id = row.int64("destination_id"),
          .url = row.text("url"),
          .types = row.texts("types"),
          .secret = {static_cast<uint32_t>(row.int64("key_version")), row.bytes("sealed_secret")},
          .created_at_ms = row.int64("created_ms"),
          .failures = row.int64("failures"),
          .last_error = row.text("last_error")};
}

}  // namespace bookstore::outbox
