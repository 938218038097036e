-- Payments through a PaymentIntent (docs/protocol.md A1 to A7). Owner: src/services/payment.

ALTER TABLE payment.vault
  ADD COLUMN provider          text    NOT NULL DEFAULT 'sandbox',
  ADD COLUMN is_payment_method boolean NOT NULL DEFAULT false;  -- provider_token is its id

ALTER TABLE payment.participant
  ADD COLUMN provider          text NOT NULL DEFAULT 'sandbox',
  ADD COLUMN payment_method_id text,  -- NULL for a raw card
  ADD COLUMN intent_id         text,  -- NULL until the provider has returned it
  ADD COLUMN created_at        timestamptz NOT NULL DEFAULT now(),  -- older rows: this migration
  ADD COLUMN sweep_tries       integer NOT NULL DEFAULT 0,
  ADD COLUMN sweep_after       timestamptz;  -- the sweeper's back-off; NULL before its first try

-- For the sweeper, and for the check of the provider at start.
CREATE INDEX participant_unfinished ON payment.participant (order_id)
  WHERE state IN ('preparing', 'prepared', 'committing', 'capture_refused', 'aborting');

CREATE OR REPLACE FUNCTION payment.guard_participant() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF TG_OP = 'DELETE' OR NOT payment.legal_move(OLD.state, NEW.state)
     OR NEW.fence < OLD.fence OR NEW.order_id <> OLD.order_id OR NEW.token <> OLD.token
     OR NEW.currency <> OLD.currency OR NEW.amount_minor <> OLD.amount_minor
     OR NEW.provider <> OLD.provider
     OR NEW.payment_method_id IS DISTINCT FROM OLD.payment_method_id THEN
    RAISE EXCEPTION 'participant rows only move forward' USING ERRCODE = 'check_violation';
  END IF;
  IF NEW.intent_id IS DISTINCT FROM OLD.intent_id
     AND (OLD.intent_id IS NOT NULL OR OLD.state <> 'preparing') THEN
    RAISE EXCEPTION 'intent_id is written once, while the row is preparing'
      USING ERRCODE = 'check_violation';
  END IF;
  RETURN NEW;
END
$$;

CREATE OR REPLACE VIEW payment.published_payments AS
  SELECT order_id, state, reason, currency, amount_minor, changed_at, provider,
         payment_method_id IS NOT NULL AS has_payment_method, intent_id, created_at
  FROM payment.participant;

-- The sandbox's PaymentIntents.
CREATE TABLE sandbox.intent (
  id                text    PRIMARY KEY,
  order_id          text    NOT NULL,
  key_hash          bytea   NOT NULL,
  status            text    NOT NULL DEFAULT 'requires_confirmation',
  currency          text    NOT NULL,
  amount_minor      bigint  NOT NULL,
  received_minor    bigint  NOT NULL DEFAULT 0,
  refunded_minor    bigint  NOT NULL DEFAULT 0,
  payment_method_id text    NOT NULL,
  decline_code      text    NOT NULL DEFAULT '',
  created_at        timestamptz NOT NULL DEFAULT now()
);

-- The response to each idempotency key.
CREATE TABLE sandbox.intent_request (
  key       text    PRIMARY KEY,
  request   text    NOT NULL,  -- another request with the same key is rejected
  intent_id text    NOT NULL,
  http_code integer NOT NULL DEFAULT 200,
  code      text    NOT NULL DEFAULT '',
  status    text    NOT NULL DEFAULT 'requires_confirmation'
);

-- Every change of an intent also writes its operations (intent_operations.h). Existing rows
-- satisfy the new constraint, so the table is not scanned for it.
ALTER TABLE sandbox.operation
  ADD COLUMN intent_id text,
  DROP CONSTRAINT operation_outcome_check,
  ADD CONSTRAINT operation_outcome_check
    CHECK (outcome IN ('approved', 'declined', 'closed', 'open')) NOT VALID;

CREATE OR REPLACE VIEW sandbox.published_ledger AS
  SELECT sequence, key, kind, authorisation, currency, amount_minor, outcome, reason, closed,
         created_at, key_hash, intent_id
  FROM sandbox.operation;

ALTER TABLE sandbox.fault
  DROP CONSTRAINT fault_step_check,
  ADD CONSTRAINT fault_step_check CHECK (step IN (
    'create', 'authorise', 'capture', 'void', 'cancel', 'lookup', 'any'));
