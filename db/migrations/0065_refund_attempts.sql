-- Refund attempts (docs/protocol.md B1 to B5), and the sandbox's refunds and disputes.
-- Owner: src/services/payment.

-- One try to pay a refund. An order's attempts change under the lock of its row in
-- payment.participant, and are kept as long as that row.
CREATE TABLE payment.refund_attempt (
  order_id           text    COLLATE "C" NOT NULL,
  attempt_id         text    NOT NULL,  -- the idempotency key at the provider
  position           integer NOT NULL,  -- among the order's attempts, oldest first
  refund_id          text    NOT NULL,
  amount_minor       bigint  NOT NULL CHECK (amount_minor > 0),
  status             text    NOT NULL CHECK (status IN (
                       'requested', 'unknown', 'pending', 'succeeded', 'failed')),
  failure            text    NOT NULL,
  replaced           boolean NOT NULL,
  assigned_refund_id text    NOT NULL,  -- empty unless an operator has assigned a refund (B4)
  provider_refund_id text    NOT NULL,  -- empty until the provider has returned the refund
  first_sent_at      timestamptz,       -- committed before the first request
  changed_at         timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (order_id, attempt_id)
);
CREATE INDEX refund_attempt_unknown ON payment.refund_attempt (order_id)
  WHERE status = 'unknown' AND NOT replaced;

CREATE FUNCTION payment.guard_refund_attempt() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
  statuses CONSTANT text[] := ARRAY['requested', 'unknown', 'pending', 'succeeded', 'failed'];
BEGIN
  IF TG_OP = 'DELETE'
     OR array_position(statuses, NEW.status) < array_position(statuses, OLD.status)
     OR (NEW.order_id, NEW.attempt_id, NEW.refund_id, NEW.amount_minor)
        <> (OLD.order_id, OLD.attempt_id, OLD.refund_id, OLD.amount_minor)
     OR (OLD.replaced AND NOT NEW.replaced)
     OR OLD.provider_refund_id NOT IN ('', NEW.provider_refund_id)
     OR coalesce(NEW.first_sent_at, 'infinity') > OLD.first_sent_at THEN
    RAISE EXCEPTION 'refund attempts only move forward' USING ERRCODE = 'check_violation';
  END IF;
  RETURN NEW;
END
$$;
CREATE TRIGGER guard BEFORE UPDATE OR DELETE ON payment.refund_attempt
  FOR EACH ROW EXECUTE FUNCTION payment.guard_refund_attempt();

CREATE VIEW payment.published_refund_attempts AS
  SELECT attempt_id, order_id, refund_id, amount_minor, status, replaced, provider_refund_id,
         first_sent_at, changed_at
  FROM payment.refund_attempt;

-- For the daily comparison with the provider.
CREATE VIEW orders.published_disputes AS SELECT order_id, dispute_id, status FROM orders.dispute;
CREATE VIEW orders.published_unmatched_refunds AS
  SELECT order_id, provider_refund_id FROM orders.unmatched_refund;

-- The sandbox may use another database, so its tables refer to no other schema. The responses to
-- refund requests are stored in sandbox.intent_request.
CREATE TABLE sandbox.refund (
  key          text   PRIMARY KEY,  -- ORDER:refund:ID, which sorts among sandbox.operation's keys
  sequence     bigint GENERATED ALWAYS AS IDENTITY,
  id           text   NOT NULL,
  order_id     text   NOT NULL,
  intent_id    text,             -- NULL for a raw card
  attempt_id   text   NOT NULL,  -- empty for a refund from the dashboard
  currency     text   NOT NULL,
  amount_minor bigint NOT NULL CHECK (amount_minor > 0),
  outcome      text   NOT NULL CHECK (outcome IN ('open', 'approved', 'declined')),
  reason       text   NOT NULL DEFAULT '',
  created_at   timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX refund_by_order ON sandbox.refund (order_id);

CREATE VIEW sandbox.published_refunds AS
  SELECT key, order_id, id AS provider_refund_id, attempt_id, 'refund'::text AS kind, outcome,
         reason, currency, amount_minor, intent_id, created_at
  FROM sandbox.refund;

-- The orders whose new refunds stay pending.
CREATE TABLE sandbox.refund_hold (order_id text PRIMARY KEY);

CREATE TABLE sandbox.dispute (
  order_id     text   NOT NULL,
  sequence     bigint GENERATED ALWAYS AS IDENTITY,
  id           text   NOT NULL,
  status       text   NOT NULL DEFAULT 'open' CHECK (status IN ('open', 'won', 'lost')),
  currency     text   NOT NULL,
  amount_minor bigint NOT NULL,
  created_at   timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (order_id, sequence)
);

ALTER TABLE sandbox.fault
  DROP CONSTRAINT fault_step_check,
  ADD CONSTRAINT fault_step_check CHECK (step IN (
    'create', 'authorise', 'capture', 'void', 'cancel', 'refund', 'lookup', 'any'));
