-- Payments that an operator has resolved (docs/protocol.md E9). Owner: src/services/payment.

-- Rows are kept, like those of payment.participant. Amounts are in the payment's currency.
CREATE TABLE payment.resolution (
  order_id          text   COLLATE "C" PRIMARY KEY,
  captured_minor    bigint NOT NULL,  -- 0 after a refused void
  refunded_minor    bigint NOT NULL CHECK (refunded_minor BETWEEN 0 AND captured_minor),
  written_off_minor bigint NOT NULL CHECK (written_off_minor >= 0),
  resolved_at       timestamptz NOT NULL DEFAULT now()
);

CREATE VIEW payment.published_resolutions AS
  SELECT order_id, currency, captured_minor, refunded_minor, written_off_minor,
         state = 'committed' AS sold, resolved_at
  FROM payment.resolution JOIN payment.participant USING (order_id);

-- The payments that wait for a resolution. Select from it by order id.
CREATE VIEW payment.published_discrepancies AS
  SELECT l.order_id, CASE l.step WHEN 'capture' THEN 'capture_differs'
                                 WHEN 'cancel' THEN 'unsold_capture'
                                 ELSE 'void_refused' END AS discrepancy
  FROM payment.ledger l JOIN payment.participant USING (order_id)
  WHERE ((l.step, l.outcome) IN (('capture', 'differs'), ('void', 'declined'))
         OR (l.outcome, l.reason) = ('unknown', 'foreign_capture'))
    AND NOT EXISTS (SELECT FROM payment.resolution r WHERE r.order_id = l.order_id);
