-- The records of the simulated payment provider. Owner: src/services/payment. The sandbox may use
-- another database, so these tables refer to no other schema. They hold no card numbers.
CREATE SCHEMA sandbox;

-- The provider's ledger. Every change of an intent also writes its operations.
CREATE TABLE sandbox.operation (
  sequence      bigint  GENERATED ALWAYS AS IDENTITY,
  key           text    PRIMARY KEY,  -- the order id, a colon and the step
  kind          text    NOT NULL CHECK (kind IN ('authorise', 'capture')),
  currency      text    NOT NULL,
  amount_minor  bigint  NOT NULL,
  outcome       text    NOT NULL CHECK (outcome IN ('approved', 'closed', 'open')),
  reason        text    NOT NULL DEFAULT '',
  created_at    timestamptz NOT NULL DEFAULT now(),
  key_hash      bytea   NOT NULL DEFAULT '',  -- of an authorisation's checkout Idempotency-Key
  intent_id     text    NOT NULL
);
CREATE INDEX operation_by_sequence ON sandbox.operation (sequence);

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

-- The response to each idempotency key, including those of refunds.
CREATE TABLE sandbox.intent_request (
  key       text    PRIMARY KEY,
  request   text    NOT NULL,  -- another request with the same key is rejected
  intent_id text    NOT NULL,
  http_code integer NOT NULL DEFAULT 200,
  code      text    NOT NULL DEFAULT '',
  status    text    NOT NULL DEFAULT 'requires_confirmation'
);

CREATE TABLE sandbox.refund (
  key          text   PRIMARY KEY,  -- ORDER:refund:ID, which sorts among sandbox.operation's keys
  sequence     bigint GENERATED ALWAYS AS IDENTITY,
  id           text   NOT NULL,
  order_id     text   NOT NULL,
  intent_id    text   NOT NULL,
  attempt_id   text   NOT NULL,  -- empty for a refund from the dashboard
  currency     text   NOT NULL,
  amount_minor bigint NOT NULL CHECK (amount_minor > 0),
  outcome      text   NOT NULL CHECK (outcome IN ('open', 'approved', 'declined')),
  reason       text   NOT NULL DEFAULT '',
  created_at   timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX refund_by_order ON sandbox.refund (order_id);

-- The orders whose new refunds stay pending.
CREATE TABLE sandbox.refund_hold (order_id text PRIMARY KEY);

CREATE TABLE sandbox.dispute (
  order_id     text   NOT NULL,
  sequence     bigint GENERATED ALWAYS AS IDENTITY,
  id           text   NOT NULL,
  status       text   NOT NULL DEFAULT 'open' CHECK (status IN ('open', 'inquiry', 'won', 'lost')),
  reason       text   NOT NULL,
  currency     text   NOT NULL,
  amount_minor bigint NOT NULL,
  created_at   timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (order_id, sequence)
);

-- The faults to inject into the calls for one authorisation. A test card or a test inserts them
-- (src/services/payment/README.md).
CREATE TABLE sandbox.fault (
  authorisation text    NOT NULL,  -- its key
  step          text    NOT NULL CHECK (step IN (
                  'create', 'authorise', 'capture', 'cancel', 'refund', 'lookup', 'any')),
  kind          text    NOT NULL CHECK (kind IN (
                  'lost_before', 'lost_after', 'late', 'slow', 'twice', 'silent', 'refused',
                  'other_amount', 'excess')),
  calls         integer NOT NULL DEFAULT 1 CHECK (calls >= 0),  -- remaining calls to affect
  delay_ms      bigint  NOT NULL DEFAULT 0 CHECK (delay_ms BETWEEN 0 AND 600000),
  silent_until  timestamptz,       -- for `silent`: delay_ms after the first affected call
  PRIMARY KEY (authorisation, step)
);

CREATE VIEW sandbox.published_ledger AS
  SELECT sequence, key, kind, currency, amount_minor, outcome, reason, created_at, key_hash, intent_id
  FROM sandbox.operation;

CREATE VIEW sandbox.published_refunds AS
  SELECT key, order_id, id AS provider_refund_id, attempt_id, 'refund'::text AS kind, outcome,
         reason, currency, amount_minor, intent_id, created_at
  FROM sandbox.refund;
