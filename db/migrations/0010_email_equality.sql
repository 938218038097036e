-- Two e-mail addresses are the same if this function returns the same bytes for both (docs/adr/0095).
-- It lowers only ASCII letters. The database's locale would also map U+0130 to "i", which makes the
-- addresses of two different domains equal.
CREATE FUNCTION orders.email_key(email text) RETURNS text
LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$
  SELECT lower(email COLLATE "C") COLLATE "default"
$$;

DROP INDEX orders.orders_finished_by_email;
CREATE INDEX orders_finished_by_email ON orders.orders (orders.email_key(customer_email))
  WHERE state IN ('completed', 'failed', 'rejected', 'canceled') AND customer_email <> '';

-- The orders of an e-mail address. The first branch uses the index by address, the second those of
-- the unfinished states. An unresolved lost order is not finished.
CREATE OR REPLACE FUNCTION orders.of_email(email text)
RETURNS TABLE (order_id text, customer_id text, finished boolean) LANGUAGE sql STABLE AS $$
  SELECT o.order_id, o.customer_id, NOT EXISTS (
    SELECT FROM orders.lost_order l WHERE l.order_id = o.order_id AND l.resolved_at IS NULL)
  FROM orders.orders o
  WHERE orders.email_key(customer_email) = orders.email_key(email) AND customer_email <> ''
    AND state IN ('completed', 'failed', 'rejected', 'canceled')
  UNION ALL
  SELECT o.order_id, o.customer_id, false FROM orders.orders o
  WHERE orders.email_key(customer_email) = orders.email_key(email)
    AND (state = 'received' OR state = 'in_review' OR state = 'awaiting_payment'
         OR state IN ('submitting', 'accepted', 'executing', 'needs_attention'))
  OFFSET 0
$$;
