-- Clones the completed orders of a new shop into :orders old orders, spread evenly over the last
-- 730 days. The result passes `audit`, and has no rows that the default retention periods of
-- histories, changes, messages and fraud records would have deleted. Four of five orders are shipped.
-- history.py runs this file as the superuser. Never run it on a real shop.

SET session_replication_role = replica;  -- Disables triggers and foreign key checks.
SET synchronous_commit = off;
SET work_mem = '64MB';

CREATE TEMP TABLE original AS
SELECT row_number() OVER () - 1 AS number, order_id, customer_id, created_at
FROM orders.orders WHERE state = 'completed';

-- The rows of `name` belong to the order `owner`. A table that is not listed gets no old rows.
CREATE TEMP TABLE cloned_table (name regclass, owner text, retention interval);
INSERT INTO cloned_table VALUES
  ('orders.orders', 'order_id', NULL),
  ('orders.order_line', 'order_id', NULL),
  ('orders.idempotency_key', 'order_id', NULL),
  ('orders.event', 'order_id', '30 days'),
  ('orders.change', 'order_id', '30 days'),
  ('orders.message', 'order_id', '30 days'),
  ('inventory.participant', 'order_id', NULL),
  ('payment.participant', 'order_id', NULL),
  ('payment.ledger', 'order_id', NULL),
  ('sandbox.operation', $$split_part(key, ':', 1)$$, NULL),
  ('sandbox.intent', 'order_id', NULL),
  ('sandbox.intent_request', $$split_part(key, ':', 1)$$, NULL),
  ('fraud.assessment', 'order_id', '396 days'),
  ('fraud.attempt', '(SELECT min(order_id) FROM fraud.assessment a WHERE a.card = t.card)', '30 days'),
  ('suggestions.purchase', 'order_id', NULL),
  ('suggestions.buyer_name', 'buyer', NULL);

SELECT format('CREATE TEMP TABLE original_%s AS SELECT %s AS original_id, * FROM %s t', name::oid, owner, name)
FROM cloned_table \gexec

-- Returns the expression for a column of the clone `c` of row `t`.
CREATE FUNCTION pg_temp.cloned_value(relation text, name text, type regtype) RETURNS text RETURN format(CASE
  WHEN name IN ('key_hash', 'customer_key') THEN 'sha256(%s || c.order_id::bytea)'
  WHEN name = 'customer_email' THEN 'c.number || %s'
  WHEN name = 'change_id' THEN $$'chg_' || md5(%s || c.order_id)$$
  WHEN name = 'history_deleted' THEN $$c.age > '30 days'$$
  WHEN name = 'fulfilment' THEN $$CASE WHEN c.shipped THEN 'shipped' ELSE %s END$$
  WHEN name = 'completed_transaction' THEN '3'  -- Before the cursor of the suggestions service.
  WHEN name = 'at_ms' THEN '%s - extract(epoch FROM c.shift) * 1000'
  WHEN (relation, name) = ('orders.change', 'position') THEN 'c.number'
  WHEN (relation, name) = ('suggestions.buyer_name', 'name') THEN
    $$CASE %1$s WHEN c.original_customer_id THEN c.customer_id
      ELSE encode(sha256(decode(%1$s, 'hex') || c.order_id::bytea), 'hex') END$$
  WHEN relation LIKE 'fraud.%' AND name IN ('intent', 'order_key', 'card', 'email', 'address') THEN
    'hashint8extended(%s, c.number)'
  WHEN name = 'customer_id' THEN 'c.customer_id'
  WHEN name IN ('order_id', 'buyer', 'key', 'intent_id')
    OR (relation, name) = ('sandbox.intent', 'id') THEN 'replace(%s, c.original_id, c.order_id)'
  WHEN type = 'timestamptz'::regtype THEN '%s - c.shift'
  ELSE '%s' END, 't.' || quote_ident(name));

-- Returns a ULID with the given time and a pseudo-random remainder.
CREATE FUNCTION pg_temp.ulid(at timestamptz) RETURNS text RETURN (
  SELECT string_agg(substr('0123456789ABCDEFGHJKMNPQRSTVWXYZ', (ms >> shift & 31)::int + 1, 1), '' ORDER BY shift DESC)
  FROM CAST(extract(epoch FROM at) * 1000 AS bigint) AS ms, generate_series(0, 45, 5) AS shift
) || upper(left(md5(at::text), 16));

CREATE TEMP TABLE clone AS
SELECT n AS number, original.order_id AS original_id, original.customer_id AS original_customer_id,
       'ord_' || ulid AS order_id, 'cus_' || ulid AS customer_id, age, created_at - (now() - age) AS shift,
       n % 5 <> 0 AS shipped
FROM generate_series(1::bigint, :orders) AS n
JOIN original ON original.number = n % (SELECT count(*) FROM original),
LATERAL (SELECT interval '1 hour' + interval '1 second' * ((730 * 86400.0 - 3600) * (:orders - n) / :orders) AS age) a,
pg_temp.ulid(now() - age) AS ulid
ORDER BY n;
ANALYZE clone;

-- The running shop would close its checkout if it saw the provider's rows before those of its own ledger.
BEGIN;

-- The real orders are the newest, so their changes and messages must follow those of the clones.
UPDATE orders.change SET position = position + :orders + (SELECT max(position) FROM orders.change);

-- Each table is filled in the order of time, which gives its indexes the density of a real shop's.
SELECT format('INSERT INTO %s (%s) SELECT %s FROM clone c JOIN original_%s t USING (original_id) '
              'WHERE (c.age > %L) IS NOT TRUE ORDER BY c.number',
              name, string_agg(quote_ident(attname), ', '),
              string_agg(pg_temp.cloned_value(name::text, attname, atttypid), ', '), name::oid, retention)
FROM cloned_table JOIN pg_attribute ON attrelid = name
WHERE attnum > 0 AND NOT attisdropped AND attidentity = '' AND attgenerated = ''
GROUP BY name, retention \gexec

UPDATE orders.message SET message_id = DEFAULT WHERE order_id IN (SELECT order_id FROM original);

INSERT INTO orders.shipment (shipment_id, order_id, carrier, tracking_number, tracking_url, book_ids, quantities,
                             created_at)
SELECT replace(c.order_id, 'ord_', 'shp_'), c.order_id, '', '', '', book_ids, quantities, now() - age
FROM clone c JOIN inventory.participant p ON p.order_id = c.original_id WHERE shipped ORDER BY c.number;

-- The sold copies become part of each book's first delivery.
WITH sold AS (
  SELECT book_id, sum(quantity) AS copies, sum(quantity * shipped::int) AS shipped
  FROM clone c JOIN orders.order_line l ON l.order_id = c.original_id GROUP BY book_id),
stock AS (
  UPDATE inventory.stock s SET initial = initial + copies, sold = s.sold + copies, fulfilled = fulfilled + shipped
  FROM sold WHERE s.book_id = sold.book_id)
UPDATE inventory.adjustment a SET change = change + sold.copies FROM sold
WHERE a.book_id = sold.book_id
  AND adjustment_id = (SELECT min(adjustment_id) FROM inventory.adjustment WHERE book_id = sold.book_id);

COMMIT;

-- Otherwise autovacuum would read the new rows during the next measurement.
SELECT format('VACUUM (ANALYZE) %s', name)
FROM (SELECT name FROM cloned_table UNION SELECT 'orders.shipment'::regclass) tables WHERE :orders > 0 \gexec
CHECKPOINT;
