#pragma once

#include "outbox/message.h"
#include "postgres/connection.h"
#include "postgres/decode.h"

// SQL that the files of this module share. Internal.
namespace bookstore::outbox {

// Serialises the dispatchers, so that positions are committed in ascending order. Changes to the
// endpoints and retries take it too, so that no message is queued for a deleted endpoint. The key
// is arbitrary.
inline constexpr postgres::Statement kLockOutbox{"SELECT pg_advisory_xact_lock(1869968482)"};

inline constexpr char kOutboxChannel[] = "outbox";
inline constexpr postgres::Statement kNotifyOutbox{"SELECT pg_notify('outbox', '')"};

// Of orders.message m.
inline constexpr char kMessageColumns[] = R"(
  m.message_id AS id, m.destination_id, m.order_id, m.kind, m.reference, m.body, m.status,
  m.attempts, m.last_error, m.created_at, m.due_at,
  (extract(epoch FROM now() - m.queued_at) * 1000)::bigint AS queued_ms )";
BOOST_DESCRIBE_STRUCT(Message, (),
                      (id, destination_id, order_id, kind, reference, body, status, attempts,
                       last_error, created_at_ms, due_at_ms, queued_ms))

// Of orders.destination d.
inline constexpr char kDestinationColumns[] = R"(
  d.destination_id AS id, d.url, d.types, d.key_version, d.sealed_secret AS secret_bytes,
  d.failures, d.last_error, d.created_at )";
BOOST_DESCRIBE_STRUCT(SealedSecret, (), (key_version, bytes))
BOOST_DESCRIBE_STRUCT(Destination, (),
                      (id, url, types, secret, created_at_ms, failures, last_error))

}  // namespace bookstore::outbox
