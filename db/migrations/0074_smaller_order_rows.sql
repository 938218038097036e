-- Writes less for each order (docs/adr/0097). No table is rewritten.

-- A row above 2 kB is reduced to this size, which moves the stored response to the TOAST table.
-- The response is then written once, and not again with each new version of the row.
ALTER TABLE orders.orders SET (toast_tuple_target = 1280);
COMMENT ON COLUMN orders.orders.suggestions IS 'Unused: the suggestions are read from answer_body';

-- Lets the projection clear the stored Submit, which only a submitting order needs.
CREATE OR REPLACE VIEW orders.published_executions AS
  SELECT order_id, state, reason, revision, updated_at, executor_index, clock, accept_before,
    completed_transaction, currency, total_minor, card_token, shipping_class, submit_bytes
  FROM orders.orders;

-- The unique index on (order_id, book_id) finds an order's lines equally well.
ALTER TABLE orders.order_line
  DROP CONSTRAINT order_line_pkey,
  REPLICA IDENTITY USING INDEX order_line_order_id_book_id_key;

-- Each row is updated twice. For an update within the page, only the difference is logged.
ALTER TABLE orders.cleanup_pending SET (fillfactor = 30);

-- The previous version reads only `events`, and shows a timeline without the compressed events.
ALTER TABLE orders.event
  ADD COLUMN compressed bytea NOT NULL DEFAULT '',
  ALTER COLUMN events SET DEFAULT '';
COMMENT ON COLUMN orders.event.events IS 'Uncompressed bundles, written by earlier versions';
COMMENT ON COLUMN orders.event.compressed IS 'Concatenated zlib streams of bundles';
CREATE OR REPLACE VIEW orders.published_events AS
  SELECT order_id, attempt, host, events, compressed FROM orders.event;
