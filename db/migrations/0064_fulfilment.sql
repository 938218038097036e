-- Shipments, refunds, withdrawals and disputes of completed orders (docs/protocol.md, section B).
-- Owner: src/domain/fulfilment. All of an order's rows change under the lock of its row in
-- orders.orders.
ALTER TABLE orders.orders
  -- Derived from the tables below, so that lists can use an index. Applies to completed orders.
  -- `canceled` means that every copy was refunded before it was shipped.
  ADD COLUMN fulfilment text NOT NULL DEFAULT 'unshipped',
  ADD COLUMN language   text,  -- of the shopper's pages (ISO 639); NULL if unknown
  ADD CONSTRAINT orders_fulfilment_check CHECK (
    fulfilment IN ('unshipped', 'partly_shipped', 'shipped', 'canceled')) NOT VALID;

-- Express orders first, then the oldest.
CREATE INDEX orders_to_pack ON orders.orders ((shipping_class <> 'express'), order_id)
  WHERE state = 'completed' AND fulfilment IN ('unshipped', 'partly_shipped')
    AND anonymised_at IS NULL;

CREATE TABLE orders.shipment (
  shipment_id     text PRIMARY KEY,  -- shp_ and a ULID
  order_id        text NOT NULL REFERENCES orders.orders,
  carrier         text NOT NULL,
  tracking_number text NOT NULL,  -- may be empty
  tracking_url    text NOT NULL,  -- may be empty
  book_ids        text[] NOT NULL,
  quantities      bigint[] NOT NULL CHECK (cardinality(quantities) = cardinality(book_ids)),
  -- SHA-256 of the Idempotency-Key and of the body of the request that created the row.
  request_key     bytea,
  request_hash    bytea,
  created_at      timestamptz NOT NULL DEFAULT clock_timestamp()
);
CREATE INDEX shipment_by_order ON orders.shipment (order_id);

-- Earlier versions recorded no shipments. Their orders count as shipped unless they are recent,
-- because a buyer could otherwise cancel a delivered order and be refunded (B7).
WITH shipped AS (
  UPDATE orders.orders SET fulfilment = 'shipped'
  WHERE state = 'completed' AND updated_at < now() - interval '3 days'
  RETURNING order_id, updated_at)
INSERT INTO orders.shipment (shipment_id, order_id, carrier, tracking_number, tracking_url,
                             book_ids, quantities, created_at)
SELECT 'shp_' || substr(order_id, 5), order_id, '–', '', '', array_agg(book_id ORDER BY position),
       array_agg(quantity ORDER BY position), updated_at
FROM shipped JOIN orders.order_line USING (order_id) GROUP BY order_id, updated_at;

-- What the shop owes. `status` is that of the newest attempt, or paid_outside.
CREATE TABLE orders.refund (
  refund_id         text   PRIMARY KEY,  -- ref_ and a ULID
  order_id          text   NOT NULL REFERENCES orders.orders,
  reason            text   NOT NULL,
  amount_minor      bigint NOT NULL CHECK (amount_minor >= 0),  -- the sum of its parts
  status            text   NOT NULL CHECK (status IN (
                      'requested', 'unknown', 'pending', 'succeeded', 'failed', 'paid_outside')),
  failure           text   NOT NULL DEFAULT '',
  -- One element per attempt, oldest first; none if the amount is 0. An element of
  -- assigned_refund_ids is empty unless an operator assigned a refund of the provider (B4).
  attempt_ids         text[] NOT NULL,
  assigned_refund_ids text[] NOT NULL
                      CHECK (cardinality(assigned_refund_ids) = cardinality(attempt_ids)),
  attempt_amounts   bigint[],  -- NULL means that every attempt has amount_minor
  request_key       bytea,  -- as in orders.shipment; NULL for a buyer's cancellation
  request_hash      bytea,
  created_at        timestamptz NOT NULL DEFAULT clock_timestamp(),
  status_changed_at timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX refund_by_order ON orders.refund (order_id);
CREATE INDEX refund_by_time ON orders.refund (created_at);
CREATE INDEX refund_open ON orders.refund (status_changed_at)
  WHERE status NOT IN ('succeeded', 'paid_outside');

-- What a refund takes from one order line (B1). The gross amounts include their tax.
CREATE TABLE orders.refund_part (
  refund_id          text    NOT NULL REFERENCES orders.refund,
  book_id            text    NOT NULL,
  unshipped          integer NOT NULL CHECK (unshipped >= 0),  -- copies that will not be shipped
  returned           integer NOT NULL CHECK (returned >= 0),
  restocked          integer NOT NULL CHECK (restocked BETWEEN 0 AND unshipped + returned),
  goods_minor        bigint  NOT NULL,
  goods_tax_minor    bigint  NOT NULL CHECK (goods_tax_minor BETWEEN 0 AND goods_minor),
  delivery_minor     bigint  NOT NULL,
  delivery_tax_minor bigint  NOT NULL CHECK (delivery_tax_minor BETWEEN 0 AND delivery_minor),
  PRIMARY KEY (refund_id, book_id)
);

-- Refunds that the provider lists and that belong to no attempt (B4).
CREATE TABLE orders.unmatched_refund (
  order_id           text   NOT NULL REFERENCES orders.orders,
  provider_refund_id text   NOT NULL,
  amount_minor       bigint NOT NULL,
  found_at           timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (order_id, provider_refund_id)
);

CREATE TABLE orders.dispute (
  order_id     text   NOT NULL REFERENCES orders.orders,
  dispute_id   text   NOT NULL,
  status       text   NOT NULL CHECK (status IN ('open', 'won', 'lost')),
  reason       text   NOT NULL,
  amount_minor bigint NOT NULL,
  opened_at    timestamptz NOT NULL DEFAULT now(),
  label_pending boolean NOT NULL DEFAULT true,  -- the fraud label does not reflect `status` yet
  PRIMARY KEY (order_id, dispute_id)
);
CREATE INDEX dispute_open ON orders.dispute (opened_at) WHERE status = 'open';

CREATE TABLE orders.withdrawal (
  order_id    text PRIMARY KEY REFERENCES orders.orders,
  note        text NOT NULL,  -- written by the buyer; may be empty
  declared_at timestamptz NOT NULL DEFAULT now(),
  closed_at   timestamptz
);
CREATE INDEX withdrawal_open ON orders.withdrawal (declared_at) WHERE closed_at IS NULL;

-- The orders for which the refund worker must call Payment.SyncRefunds. A row is deleted when its
-- order has nothing left to wait for.
CREATE TABLE orders.refund_sync (
  order_id    text PRIMARY KEY REFERENCES orders.orders ON DELETE CASCADE,
  due_at      timestamptz NOT NULL DEFAULT now(),  -- not before lease_until
  lease_until timestamptz NOT NULL DEFAULT '-infinity',  -- also identifies the lease
  wakeups     bigint NOT NULL DEFAULT 1,  -- requests since the row was last leased
  tries       integer NOT NULL DEFAULT 0
);
CREATE INDEX refund_sync_due ON orders.refund_sync (due_at);

-- Does nothing unless the order is completed or executing, as a webhook can precede the completion.
CREATE FUNCTION orders.request_refund_sync(requested_order_id text) RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  INSERT INTO orders.refund_sync AS sync (order_id)
  SELECT order_id FROM orders.orders WHERE order_id = requested_order_id
    AND state || '' IN ('submitting', 'accepted', 'executing', 'needs_attention', 'completed')
  ON CONFLICT (order_id) DO UPDATE
    SET due_at = greatest(now(), sync.lease_until), wakeups = sync.wakeups + 1, tries = 0;
  SELECT pg_notify('refund_sync', '');
$$;

-- Stripe's refund and dispute events name only the PaymentIntent.
CREATE INDEX participant_by_intent ON payment.participant (intent_id) WHERE intent_id IS NOT NULL;

-- A restock is an adjustment that adds to stock.initial, like a delivery. It is not a count, so it
-- leaves stock.listed and stock.counted_at unchanged. An adjustment's sold_since is now net of
-- restocks and can be negative.
ALTER TABLE inventory.adjustment
  ADD COLUMN refund_id text,  -- NULL for a count
  DROP CONSTRAINT adjustment_sold_since_check;
CREATE UNIQUE INDEX adjustment_by_refund ON inventory.adjustment (book_id, refund_id)
  WHERE refund_id IS NOT NULL;

-- Returns the copies of a refund to stock (B6). The books must be distinct and the quantities
-- positive. A second call for the same refund and book violates adjustment_by_refund.
CREATE FUNCTION inventory.restock(refund text, book_ids text[], quantities bigint[]) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM FROM inventory.stock WHERE book_id = ANY (book_ids) ORDER BY book_id FOR UPDATE;  -- P4
  WITH raised AS (
    UPDATE inventory.stock s SET initial = s.initial + line.quantity
    FROM unnest(book_ids, quantities) AS line (book_id, quantity)
    WHERE s.book_id = line.book_id AND s.book_id = ANY (book_ids)
    RETURNING s.book_id, line.quantity, s.free)
  INSERT INTO inventory.adjustment (book_id, copies, counted_at, sold_since, change, free_after,
                                    refund_id)
  SELECT book_id, quantity, clock_timestamp(), 0, quantity, free, refund FROM raised;
END
$$;

-- As in migration 0041, except that the copies restocked since `counted_at` are added to the count.
CREATE OR REPLACE FUNCTION inventory.import_stock(
  book_ids text[], numbers bigint[], sold_before bigint[] DEFAULT NULL,
  counted_at timestamptz DEFAULT NULL, recount boolean DEFAULT false)
RETURNS TABLE (book_id text, free_before bigint, free_after bigint)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
  -- Locks in the order of rule P4. The next statement sees the changes of earlier lock holders.
  PERFORM FROM inventory.stock s WHERE s.book_id = ANY (book_ids) ORDER BY s.book_id FOR UPDATE;
  RETURN QUERY
  WITH counted AS (
    SELECT i.book_id, greatest(i.number, 0) AS copies, s.free, coalesce(s.initial, 0) AS initial,
           coalesce(s.sold, 0) AS sold,
           greatest(coalesce(s.sold - i.sold_before, 0), 0) - (
             SELECT coalesce(sum(a.change), 0)::bigint FROM inventory.adjustment a
             WHERE a.book_id = i.book_id AND a.refund_id IS NOT NULL
               AND a.counted_at > import_stock.counted_at) AS sold_since,
           CASE WHEN i.number >= 0 THEN coalesce(import_stock.counted_at, now()) END AS at
    FROM unnest(book_ids, numbers, sold_before) AS i (book_id, number, sold_before)
    -- The second condition finds the rows by their key, however large the shop is.
    LEFT JOIN inventory.stock s ON s.book_id = i.book_id AND s.book_id = ANY (book_ids)
    WHERE s.book_id IS NULL OR (i.number >= 0 AND (i.number <> s.listed OR recount))),
  stored AS (
    INSERT INTO inventory.stock AS stock (book_id, listed, initial, counted_at)
    SELECT c.book_id, c.copies, c.copies - c.sold_since + c.sold, c.at
    FROM counted c ORDER BY c.book_id COLLATE "C"
    ON CONFLICT (book_id) DO UPDATE
      SET listed = excluded.listed, initial = excluded.initial, counted_at = excluded.counted_at
    RETURNING stock.book_id, stock.initial, stock.free),
  noted AS (
    INSERT INTO inventory.adjustment (book_id, copies, counted_at, sold_since, change, free_after)
    SELECT c.book_id, c.copies, coalesce(c.at, now()), c.sold_since,
           stored.initial - c.initial, stored.free
    FROM counted c JOIN stored ON stored.book_id = c.book_id WHERE stored.initial <> c.initial)
  SELECT c.book_id, c.free, stored.free
  FROM counted c JOIN stored ON stored.book_id = c.book_id;
END
$$;
