-- Orders that wait for the authorisation of their card (docs/adr/0090). Owner: src/domain/orders.
-- Such an order also sets was_in_review, so that every version treats it as acknowledged.
ALTER TABLE orders.orders
  ADD COLUMN pay_until       timestamptz,  -- NULL unless the order has awaited its payment
  ADD COLUMN needs_review    boolean NOT NULL DEFAULT false,  -- in_review follows the authorisation
  ADD COLUMN payment_due_at  timestamptz,  -- of the next call of Authorise
  ADD COLUMN payment_calls   bigint NOT NULL DEFAULT 0,  -- leases so far
  ADD COLUMN payment_wakeups bigint NOT NULL DEFAULT 0,  -- unserved requests for an immediate call
  ADD COLUMN payment_read_at timestamptz,  -- of the last call for the shopper's page
  DROP CONSTRAINT orders_state_check,
  -- Existing rows satisfy both constraints, so the table is not scanned for them.
  ADD CONSTRAINT orders_state_check CHECK (state IN (
    'received', 'rejected', 'awaiting_payment', 'in_review', 'submitting', 'accepted', 'executing',
    'completed', 'failed', 'needs_attention', 'canceled')) NOT VALID,
  ADD CONSTRAINT orders_awaiting_payment_check CHECK (
    state <> 'awaiting_payment' OR num_nulls(pay_until, payment_due_at, submit_bytes) = 0) NOT VALID;

CREATE INDEX orders_awaiting_payment ON orders.orders (payment_due_at)
  WHERE state = 'awaiting_payment';
CREATE INDEX orders_with_payment_wakeup ON orders.orders (payment_due_at)
  WHERE state = 'awaiting_payment' AND payment_wakeups > 0;

CREATE OR REPLACE VIEW orders.published_order_states AS
  SELECT order_id, state, updated_at, reason, was_in_review, currency, total_minor, card_token,
         key_hash, pay_until
  FROM orders.orders;
