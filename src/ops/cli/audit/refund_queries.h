#pragma once

#include "postgres/pool.h"

// The audit's queries about shipments and refunds (docs/protocol.md B1 to B6). They are written
// independently of src/shop/fulfilment. Each returns at most $1 findings. The views in
// pg_temp hold the rows of the audited orders (audit.cc).
namespace bookstore::cli {

// Compares refunds and shipments with the order, with each other and with the stock adjustments,
// the last only if $2 is true.
inline constexpr postgres::Statement kAuditFulfilment{R"sql(
WITH taken AS (
  SELECT order_id, book_id, sum(unshipped) AS unshipped, sum(returned) AS returned,
         sum(goods_minor) AS goods, sum(goods_tax_minor) AS goods_tax,
         sum(delivery_minor) AS delivery, sum(delivery_tax_minor) AS delivery_tax
  FROM pg_temp.refund r,
  LATERAL (SELECT * FROM orders.refund_part WHERE refund_id = r.refund_id OFFSET 0) p
  GROUP BY 1, 2),
sent AS (
  SELECT order_id, book_id, sum(quantity) AS shipped
  FROM pg_temp.shipment, unnest(book_ids, quantities) AS line (book_id, quantity)
  WHERE voided IS NULL GROUP BY 1, 2),
lines AS (
  SELECT order_id, book_id, coalesce(quantity, 0) AS ordered, coalesce(shipped, 0) AS shipped,
         coalesce(unshipped, 0) AS unshipped, coalesce(returned, 0) AS returned,
         goods, goods_tax, delivery, delivery_tax,
         coalesce(goods_minor, 0) AS goods_paid,
         coalesce(goods_tax_minor, 0) AS goods_tax_paid,
         coalesce(delivery_minor, 0) AS delivery_paid,
         coalesce(delivery_tax_minor, 0) AS delivery_tax_paid
  FROM pg_temp.order_line FULL JOIN taken USING (order_id, book_id)
  FULL JOIN sent USING (order_id, book_id)),
progress AS (
  SELECT order_id, CASE WHEN sum(shipped + unshipped) = 0 THEN 'unshipped'
           WHEN bool_and(shipped + unshipped >= ordered)
             THEN CASE WHEN sum(shipped) > 0 THEN 'shipped' ELSE 'canceled' END
           WHEN sum(shipped) > 0 THEN 'partly_shipped' ELSE 'unshipped' END AS status
  FROM lines GROUP BY 1),
wrong (name, subject, expected, found) AS (
  SELECT 'refunded', order_id, format('refunds of at most %s', paid), format('%s', refunded)
  FROM (SELECT order_id, sum(amount_minor) AS refunded FROM pg_temp.refund GROUP BY 1) r
  JOIN pg_temp.orders USING (order_id)
  LEFT JOIN pg_temp.resolution USING (order_id),
  LATERAL (SELECT CASE WHEN state = 'completed' THEN total_minor - coalesce(written_off_minor, 0)
                       ELSE 0 END AS paid) p
  WHERE refunded > paid
  UNION ALL
  SELECT 'refund_parts', order_id, format('parts of %s in %s', amount_minor, refund_id),
         format('%s', coalesce(parts, 0))
  FROM pg_temp.refund r, LATERAL (
    SELECT sum(goods_minor + delivery_minor) AS parts FROM orders.refund_part
    WHERE refund_id = r.refund_id) p
  WHERE amount_minor <> coalesce(parts, 0)
  UNION ALL
  SELECT 'overdrawn', order_id,
         format('%s: at most %s (tax %s) for goods and %s (tax %s) for delivery', book_id,
                goods_paid, goods_tax_paid, delivery_paid, delivery_tax_paid),
         format('%s (%s) and %s (%s)', goods, goods_tax, delivery, delivery_tax)
  FROM lines WHERE goods > goods_paid OR goods_tax > goods_tax_paid
    OR delivery > delivery_paid OR delivery_tax > delivery_tax_paid
  UNION ALL
  SELECT 'copies', order_id,
         format('%s: shipped + refunded unshipped <= %s, returned <= shipped', book_id, ordered),
         format('%s shipped, %s refunded unshipped, %s returned', shipped, unshipped, returned)
  FROM lines WHERE shipped + unshipped > ordered OR returned > shipped
  UNION ALL
  SELECT 'fulfilment', order_id, coalesce(status, 'unshipped'), fulfilment
  FROM pg_temp.orders LEFT JOIN progress USING (order_id)
  WHERE fulfilment <> coalesce(status, 'unshipped')
  UNION ALL
  SELECT 'fulfilled', book_id, format('%s shipped or refunded unshipped', coalesce(copies, 0)),
         format('%s', fulfilled)
  FROM (SELECT book_id COLLATE "default", fulfilled FROM inventory.stock) s
  LEFT JOIN (
    SELECT book_id,
      sum(CASE WHEN hidden AND state = 'completed' THEN ordered ELSE shipped + unshipped END) AS copies
    FROM lines LEFT JOIN pg_temp.orders USING (order_id) GROUP BY 1) l USING (book_id)
  WHERE $2 AND fulfilled <> coalesce(copies, 0)
  UNION ALL
  SELECT 'restocked', refund_id, format('%s of %s added to stock', coalesce(restocked, 0), book_id),
         format('%s', coalesce(change, 0))
  FROM orders.refund_part FULL JOIN (
    SELECT reference AS refund_id, book_id COLLATE "default", change FROM inventory.adjustment
    WHERE cause = 'refund') a USING (refund_id, book_id)
  WHERE $2 AND coalesce(restocked, 0) <> coalesce(change, 0))
SELECT *, count(*) OVER () AS wrong FROM wrong ORDER BY name, subject LIMIT $1)sql"};

// Compares the shop's refunds with pg_temp.provider_refunds, which was copied from time $2 on. A
// refund of the provider is booked if it belongs to the newest attempt of a refund that has its
// amount and is not recorded as unpaid. An order is skipped if it is hidden, if an attempt has
// changed since $2, or if the refund worker is about to read the provider. The corrective refunds
// of resolved payments and the refunds of unsold orders (docs/protocol.md A7) belong to no refund
// of the shop.
inline constexpr postgres::Statement kAuditProviderRefunds{R"sql(
WITH changing AS (
  SELECT order_id COLLATE "default" FROM pg_temp.published_refund_attempts
  WHERE changed_at BETWEEN $2::timestamptz AND clock_timestamp()
  UNION SELECT order_id FROM pg_temp.refund
  WHERE status_changed_at BETWEEN $2::timestamptz AND clock_timestamp()
  UNION SELECT order_id FROM pg_temp.orders WHERE hidden
  UNION SELECT order_id FROM orders.refund_sync
  WHERE lease_until > now() OR (wakeups > 0 AND due_at > now() - interval '1 minute')),
listed AS (
  SELECT order_id, provider_refund_id, attempt_id, outcome, currency, amount_minor
  FROM pg_temp.provider_refunds WHERE outcome <> 'declined' AND attempt_id NOT LIKE '%:correction:%'
  UNION ALL
  SELECT order_id, provider_refund_id, '', 'unmatched', currency, amount_minor
  FROM pg_temp.unmatched_refund u JOIN pg_temp.orders USING (order_id) WHERE NOT EXISTS (
    SELECT FROM pg_temp.provider_refunds p WHERE p.provider_refund_id = u.provider_refund_id)),
booked AS (
  SELECT p.*, r.refund_id, count(r.refund_id) OVER (PARTITION BY r.refund_id) AS payments,
         count(r.refund_id) OVER (PARTITION BY p.order_id, p.provider_refund_id) AS bookings
  FROM listed p JOIN pg_temp.orders o USING (order_id)
  LEFT JOIN pg_temp.refund r ON r.order_id = p.order_id
    AND (r.amount_minor, o.currency) = (p.amount_minor, p.currency)
    AND r.status NOT IN ('failed', 'paid_outside')
    AND CASE WHEN r.assigned_refund_ids[cardinality(r.attempt_ids)] = ''
             THEN r.attempt_ids[cardinality(r.attempt_ids)] = p.attempt_id
             ELSE r.assigned_refund_ids[cardinality(r.attempt_ids)] = p.provider_refund_id END
  WHERE o.state = 'completed'),
wrong (name, subject, expected, found) AS (
  SELECT 'refund_paid', order_id,
         format('a succeeded refund of %s at the provider for %s', amount_minor, refund_id), 'none'
  FROM pg_temp.refund r WHERE status = 'succeeded' AND amount_minor > 0
    AND NOT EXISTS (SELECT FROM pg_temp.exempt e WHERE e.order_id = r.order_id)
    AND NOT EXISTS (SELECT FROM booked b WHERE b.refund_id = r.refund_id AND outcome = 'approved')
  UNION ALL
  SELECT 'refund_booked', order_id, 'one refund in the shop for each at the provider',
         format('%s of %s %s is %s', provider_refund_id, amount_minor, currency,
                CASE WHEN bookings = 0 THEN 'not booked' WHEN bookings > 1 THEN 'booked twice'
                     ELSE 'one of several payments of ' || refund_id END)
  FROM booked WHERE bookings <> 1 OR payments > 1)
SELECT *, count(*) OVER () AS wrong FROM wrong
WHERE NOT EXISTS (SELECT FROM changing WHERE order_id = subject)
ORDER BY name, subject LIMIT $1)sql"};

}  // namespace bookstore::cli
