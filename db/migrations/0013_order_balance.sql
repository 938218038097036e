-- Lost disputes count as money returned, and a refund by amount can name a book (docs/protocol.md B1, B5).
-- Owner: src/shop/fulfilment/fulfilment.

ALTER TABLE orders.refund
  ADD COLUMN names_book boolean NOT NULL DEFAULT false,  -- an amount for the book of its only part
  -- The amount is owed, or was paid, in addition to the lost disputes.
  ADD COLUMN net_of_disputes boolean NOT NULL DEFAULT false,
  ADD COLUMN settled_minor bigint NOT NULL DEFAULT 0;  -- the result of settled_refunds()

-- The orders for which has_refund_due() is true. A row is deleted when the money is refunded.
CREATE TABLE orders.refund_due (
  order_id text PRIMARY KEY REFERENCES orders.orders,
  since    timestamptz NOT NULL DEFAULT now()
);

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
  SELECT refund.status IN ('failed', 'unknown') AND refund.settled_minor = refund.amount_minor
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

-- Stores the results, so that the cost of a list does not grow with the number of past disputes.
CREATE FUNCTION orders.store_balance(id text) RETURNS void LANGUAGE sql AS $$
  UPDATE orders.refund r SET settled_minor = coalesce(
    (SELECT s.settled_minor FROM orders.settled_refunds(id) s WHERE s.refund_id = r.refund_id), 0)
  WHERE order_id = id AND (settled_minor > 0 OR orders.charged_back_minor(id) > 0);
  DELETE FROM orders.refund_due WHERE order_id = id AND NOT orders.has_refund_due(order_id);
  INSERT INTO orders.refund_due SELECT id WHERE orders.has_refund_due(id) ON CONFLICT DO NOTHING;
$$;

-- SECURITY DEFINER, because running services get the new privileges only after the migration.
CREATE FUNCTION orders.track_balance() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF NEW.fulfilment = 'canceled' OR EXISTS (SELECT FROM orders.dispute WHERE order_id = NEW.order_id) THEN
    PERFORM orders.store_balance(NEW.order_id);
  END IF;
  RETURN NULL;
END
$$;
-- Every command writes this column after its other rows, also in earlier versions.
CREATE TRIGGER track_balance AFTER UPDATE OF fulfilment ON orders.orders FOR EACH ROW
  EXECUTE FUNCTION orders.track_balance();

SELECT count(orders.store_balance(order_id)) FROM (
  SELECT order_id FROM orders.dispute
  UNION SELECT order_id FROM orders.orders JOIN orders.refund USING (order_id) WHERE fulfilment = 'canceled'
  GROUP BY order_id, total_minor HAVING sum(amount_minor) < total_minor) affected;
