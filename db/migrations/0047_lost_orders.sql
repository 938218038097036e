-- Orders that the payment provider or a Raft log has a record of and that the shop cannot complete,
-- because the database lost them. Written by `reconcile` (src/tools/cli/recovery). Rows are never
-- deleted: a charged one keeps its Idempotency-Key from being charged again.
CREATE TABLE orders.lost_order (
  order_id     text    PRIMARY KEY,  -- orders.orders may have no such row
  charged      boolean NOT NULL,
  key_hash     bytea,                -- as in orders.idempotency_key; NULL if unknown
  currency     text    NOT NULL,     -- empty if the amount is unknown
  amount_minor bigint  NOT NULL,
  items        text    NOT NULL,     -- for the operator: '2 x BOOK, 1 x BOOK'; empty if unknown
  source       text    NOT NULL CHECK (source IN ('provider', 'log')),
  cause        text    NOT NULL,     -- why it cannot complete
  found_at     timestamptz NOT NULL DEFAULT now(),
  resolved_at  timestamptz,
  note         text,                 -- how the operator resolved it
  CHECK ((resolved_at IS NULL) = (note IS NULL))
);
CREATE INDEX lost_order_by_key ON orders.lost_order (key_hash) WHERE charged;

CREATE VIEW orders.published_lost_orders AS
  SELECT order_id, charged, currency, amount_minor, source, found_at, resolved_at
  FROM orders.lost_order;
