-- Lost disputes count as money returned, and a refund by amount can name a book (docs/protocol.md B1, B5).
-- Owner: src/shop/fulfilment/fulfilment.

ALTER TABLE orders.refund
  ADD COLUMN names_book boolean NOT NULL DEFAULT false,  -- an amount for the book of its only part
  -- The amount is owed, or was paid, in addition to the lost disputes.
  ADD COLUMN net_of_disputes boolean NOT NULL DEFAULT false;

-- Until now, a refund that a lost dispute had paid was marked as paid outside. One that was marked
-- before the loss was really paid. The change feed has the time of a recent loss.
UPDATE orders.refund r SET net_of_disputes = true
WHERE status = 'paid_outside' AND NOT EXISTS (
  SELECT FROM orders.dispute d
  LEFT JOIN orders.change c
    ON c.order_id = d.order_id AND c.type = 'dispute.closed' AND c.data ->> 'dispute_id' = d.dispute_id
  WHERE d.order_id = r.order_id AND d.status = 'lost'
    AND coalesce(c.created_at, d.opened_at) <= r.status_changed_at);

-- These functions select orders for lists, metrics and retention. Each follows the member of
-- fulfilment::Balance that it names, which alone decides what is paid.

-- Balance::charged_back_minor
CREATE FUNCTION orders.charged_back_minor(id text) RETURNS numeric LANGUAGE sql STABLE AS $$
  SELECT coalesce(sum(amount_minor) FILTER (WHERE status = 'lost'), 0) FROM orders.dispute WHERE order_id = id
$$;

CREATE FUNCTION orders.written_off_minor(id text) RETURNS numeric LANGUAGE sql STABLE AS $$
  SELECT coalesce(sum(written_off_minor), 0) FROM payment.published_resolutions WHERE order_id = id
$$;

-- Balance::unrefunded_minor
CREATE FUNCTION orders.unrefunded_minor(id text) RETURNS numeric LANGUAGE sql STABLE AS $$
  SELECT total_minor - orders.written_off_minor(id)
    - (SELECT coalesce(sum(amount_minor), 0) FROM orders.refund WHERE order_id = id)
  FROM orders.orders WHERE order_id = id
$$;

-- Balance::settled_minor
CREATE FUNCTION orders.settled_refunds(id text) RETURNS TABLE (refund_id text, settled_minor numeric)
LANGUAGE sql STABLE AS $$
  SELECT refund_id, greatest(0, least(amount_minor, orders.charged_back_minor(id)
    - (sum(amount_minor) OVER in_turn - amount_minor)
    - CASE WHEN net_of_disputes THEN orders.unrefunded_minor(id) ELSE 0 END))
  FROM orders.refund WHERE order_id = id
    AND (status IN ('failed', 'unknown') OR (status = 'paid_outside' AND NOT net_of_disputes))
  WINDOW in_turn AS (ORDER BY net_of_disputes, status <> 'paid_outside', created_at, refund_id)
$$;

-- fulfilment::is_charged_back()
CREATE FUNCTION orders.is_charged_back(refund orders.refund) RETURNS boolean LANGUAGE sql STABLE AS $$
  SELECT refund.status IN ('failed', 'unknown') AND EXISTS (
    SELECT FROM orders.settled_refunds(refund.order_id) s
    WHERE s.refund_id = refund.refund_id AND s.settled_minor = refund.amount_minor)
$$;

-- Balance::refundable
CREATE FUNCTION orders.refundable_minor(id text) RETURNS numeric LANGUAGE sql STABLE AS $$
  SELECT greatest(0, orders.unrefunded_minor(id) - orders.charged_back_minor(id) + coalesce(sum(settled_minor), 0))
  FROM orders.settled_refunds(id)
$$;

-- LineBalance::due_minor is above 0 for a line, or the delivery price of an order that never had a
-- parcel is left. The whole amount written off counts against each line.
CREATE FUNCTION orders.has_refund_due(id text) RETURNS boolean LANGUAGE sql STABLE AS $$
  SELECT EXISTS (
    SELECT FROM orders.order_line l, LATERAL (
      SELECT sum(unshipped + returned) AS copies, sum(p.goods_minor) AS goods_minor
      FROM orders.refund r JOIN orders.refund_part p USING (refund_id)
      WHERE r.order_id = id AND p.book_id = l.book_id) refunded
    WHERE l.order_id = id AND l.goods_minor - refunded.goods_minor - orders.written_off_minor(id)
      > (quantity - copies) * ceil(l.goods_minor::numeric / nullif(quantity, 0))
    UNION ALL
    SELECT FROM orders.orders WHERE order_id = id AND fulfilment = 'canceled'
      AND NOT EXISTS (SELECT FROM orders.shipment WHERE order_id = id))
    AND orders.refundable_minor(id) > 0
$$;
