-- A booked refund keeps the part that had also been paid outside the provider (docs/protocol.md B4).
-- Owner: src/shop/fulfilment.
ALTER TABLE orders.refund ADD COLUMN overpaid_minor bigint NOT NULL DEFAULT 0;
