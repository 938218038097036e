#include "outbox/change_feed.h"

#include <algorithm>
#include <charconv>

#include "absl/strings/ascii.h"
#include "base/status.h"
#include "crash/crash_point.h"
#include "outbox/rows.h"
#include "postgres/decode.h"

namespace bookstore::outbox {

BOOST_DESCRIBE_STRUCT(Cursor, (), (position, change_id))

namespace {

constexpr std::string_view kChangeIdPrefix = "chg_";
constexpr size_t kChangeIdDigits = 32;

// The CASE is rule B9 of docs/protocol.md. The unique key of orders.message allows one e-mail per
// refund, even if the refund succeeds, fails and succeeds again. A correction repeats an e-mail, so
// its reference ends in the order's version.
constexpr postgres::Statement kDispatchChanges{R"(
  WITH next AS (
    SELECT sequence, row_number() OVER (ORDER BY sequence) AS number FROM (
      SELECT sequence FROM orders.change WHERE position IS NULL ORDER BY sequence LIMIT $1) oldest),
  placed AS (
    UPDATE orders.change c
    SET position = number + (SELECT coalesce(max(position), 0) FROM orders.change)
    FROM next WHERE c.position IS NULL AND c.sequence = next.sequence
      AND c.sequence = ANY (ARRAY(SELECT sequence FROM next))
    RETURNING c.*, orders.change_json(c) AS body),
  messages AS (
    SELECT position, 0 AS destination_id, order_id,
      CASE WHEN type = 'order.completed' THEN 'confirmation'
           WHEN type = 'order.email_changed' THEN (
             SELECT CASE WHEN fulfilment <> 'canceled' THEN 'confirmation' END
             FROM orders.orders o WHERE o.order_id = placed.order_id)
           WHEN data @> '{"card_was_held": true}' THEN 'not_completed'
           WHEN type = 'order.canceled_after_payment' THEN 'cancellation'
           WHEN type IN ('shipment.created', 'shipment.updated') THEN 'shipment'
           WHEN type = 'refund.succeeded' THEN 'refund'
           WHEN type = 'withdrawal.declared' THEN 'withdrawal' END AS kind,
      coalesce(data ->> 'shipment_id', data ->> 'refund_id', data ->> 'withdrawal', '') ||
        CASE WHEN type IN ('order.email_changed', 'shipment.updated') THEN '/' || version ELSE '' END
        AS reference,
      '' AS body, $2::text AS status
    FROM placed
    UNION ALL
    SELECT position, 0, order_id, 'owner', type || '/' || version, '', 'pending' FROM placed
    WHERE $2 = 'pending' AND ((type = 'order.completed' AND $3) OR type IN (
      'order.in_review', 'order.needs_attention', 'order.canceled_after_payment',
      'withdrawal.declared', 'refund.failed', 'refund.unknown', 'refund.unmatched',
      'dispute.opened', 'dispute.closed'))
    UNION ALL
    SELECT position, destination_id, order_id, type, change_id, body, 'pending'
    FROM placed JOIN orders.destination
      ON destination_id <> 0 AND (types = '{}' OR type = ANY (types))),
  inserted AS (
    INSERT INTO orders.message (destination_id, order_id, kind, reference, body, status)
    SELECT destination_id, order_id, kind, reference, body, status FROM messages
    WHERE kind IS NOT NULL ORDER BY position ON CONFLICT DO NOTHING)
  SELECT count(*) AS changes FROM placed)"};

constexpr postgres::Statement kChangesFrom{
    "SELECT position, change_id, orders.change_json(c) AS body FROM orders.change c "
    "WHERE position >= $1 ORDER BY position LIMIT $2"};
constexpr postgres::Statement kNewestChange{
    "SELECT position, change_id FROM orders.change WHERE position IS NOT NULL "
    "ORDER BY position DESC LIMIT 1"};

struct FeedEntry {
  Cursor cursor;
  std::string body;
};
BOOST_DESCRIBE_STRUCT(FeedEntry, (), (cursor, body))

}  // namespace

absl::StatusOr<size_t> dispatch_changes(postgres::Pool& pool, bool sends_mail,
                                        base::Deadline deadline, bool mails_paid_orders) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection, pool.acquire(deadline));
  postgres::Batch batch(*connection);
  batch.add(kLockOutbox, {});
  batch.add(kDispatchChanges,
            {kDispatchBatchChanges, sends_mail ? "pending" : "kept", mails_paid_orders});
  BOOKSTORE_CRASH_BEFORE(kDispatch);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  BOOKSTORE_CRASH_AFTER(kDispatch);
  return postgres::one<size_t>(results.back());
}

std::string to_text(const Cursor& cursor) {
  return cursor.position == 0 ? "0" : std::to_string(cursor.position) + "." + cursor.change_id;
}

std::optional<Cursor> parse_cursor(std::string_view text) {
  Cursor cursor;
  if (text == "0") return cursor;
  std::from_chars(text.data(), text.data() + text.size(), cursor.position);
  cursor.change_id = text.substr(text.find('.') + 1);
  const std::string_view id = cursor.change_id;
  const bool is_valid =
      cursor.position > 0 && to_text(cursor) == text && id.starts_with(kChangeIdPrefix) &&
      id.size() == kChangeIdPrefix.size() + kChangeIdDigits &&
      std::ranges::all_of(id.substr(kChangeIdPrefix.size()),
                          [](unsigned char c) { return absl::ascii_isxdigit(c); });
  return is_valid ? std::optional(cursor) : std::nullopt;
}

absl::StatusOr<std::optional<FeedPage>> read_changes(postgres::Pool& pool,
                                                     const std::optional<Cursor>& after,
                                                     size_t limit, base::Deadline deadline) {
  FeedPage page{.changes = {}, .cursor = after.value_or(Cursor())};
  // Also reads the cursor's own change, and one more than the page holds.
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows, postgres::all<FeedEntry>(
                           pool.query(kChangesFrom, {page.cursor.position, limit + 2}, deadline)));
  size_t next = 0;
  if (page.cursor.position > 0) {
    if (rows.empty() || to_text(rows[next++].cursor) != to_text(page.cursor)) return std::nullopt;
  } else if (after && !rows.empty() && rows[0].cursor.position != 1) {
    return std::nullopt;
  }
  for (; next < rows.size() && page.changes.size() < limit; ++next) {
    page.changes.push_back(rows[next].body);
    page.cursor = rows[next].cursor;
  }
  page.has_more = next < rows.size();
  return page;
}

absl::StatusOr<Cursor> latest_cursor(postgres::Pool& pool, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kNewestChange, {}, deadline));
  return rows.empty() ? Cursor() : postgres::one<Cursor>(rows);
}

}  // namespace bookstore::outbox
