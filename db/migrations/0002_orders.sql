-- Orders, idempotency keys, vouchers, fulfilment and the outbox. Owner: src/shop/ordering/orders, unless a
-- section names another. Rule numbers refer to docs/protocol.md.
--
-- A transaction that changes what a client sees of an order sends NOTIFY order_changed with its id.
-- One that completes orders also sends NOTIFY orders_completed.
CREATE SCHEMA orders;

-- The orchestrators write the state up to `submitting`, and the executor's projection after that.
-- toast_tuple_target moves the stored response to the TOAST table, so that it is written once and
-- not with each new version of the row (docs/adr/0097).
CREATE TABLE orders.orders (
  order_id          text    PRIMARY KEY CHECK (order_id ~ '^ord_[0-9A-Z]{26}$'),
  state             text    NOT NULL CHECK (state IN (
                      'received', 'rejected', 'awaiting_payment', 'in_review', 'submitting',
                      'accepted', 'executing', 'completed', 'failed', 'needs_attention', 'canceled')),
  reason            text,              -- the code of a rejection, a failure or needs_attention
  revision          bigint  NOT NULL,  -- the ETag; 1 in the state `received`
  created_at        timestamptz NOT NULL DEFAULT now(),
  updated_at        timestamptz NOT NULL DEFAULT now(),

  -- Ownership. Every compare-and-set tests the state and the attempt.
  attempt           integer NOT NULL CHECK (attempt >= 1),
  lease_until       timestamptz NOT NULL,
  checked_attempt   integer,           -- the attempt whose checks produced the outcome
  instances         text[]  NOT NULL DEFAULT '{}',  -- of the checkers: 'verification=host:port'
  -- The order has been awaiting_payment or in_review, so a 202 may have preceded its Submit.
  acknowledged      boolean NOT NULL DEFAULT false,

  -- The idempotency key of the claim, and the hash that a repeated request must match.
  key_hash          bytea   NOT NULL CHECK (octet_length(key_hash) = 32),
  fingerprint       bytea   NOT NULL CHECK (octet_length(fingerprint) = 32),
  recovery_hash     bytea,             -- of the Recovery-Secret header, if any (docs/adr/0062)

  -- The customer. Only customer_id is authenticated (docs/adr/0018).
  customer_id       text    CHECK (customer_id ~ '^cus_[0-9A-Z]{26}$'),
  customer_name     text    NOT NULL,
  customer_email    text    NOT NULL,
  customer_key      bytea   NOT NULL,  -- HMAC of the e-mail address at checkout
  email_version     integer NOT NULL DEFAULT 0,  -- the number of corrections of the address (B11)
  language          text,              -- of the shopper's pages (ISO 639); NULL if unknown
  -- line1, line2, city, region, postal_code, country
  billing_address   text[]  NOT NULL CHECK (cardinality(billing_address) = 6),
  -- The same fields and the recipient's name. NULL means the billing address.
  shipping_address  text[]  CHECK (cardinality(shipping_address) = 7),

  -- The price, which the claim fixes (docs/adr/0088).
  shipping_class    text    NOT NULL CHECK (shipping_class IN ('express', 'standard', 'economy')),
  currency          text    NOT NULL CHECK (currency ~ '^[A-Z]{3}$'),
  total_minor       bigint  NOT NULL CHECK (total_minor > 0),
  tax_included      boolean NOT NULL,  -- in the unit prices and discounts of its lines
  tax_country       text    NOT NULL,  -- whose rates were applied
  delivery_days_min integer NOT NULL,  -- working days, as shown to the shopper
  delivery_days_max integer NOT NULL,
  voucher_code      text,              -- not a foreign key, which would lock the voucher's row

  -- For receipts and the sales export (docs/adr/0127).
  live              boolean NOT NULL DEFAULT false,  -- placed in Stripe's live mode
  hidden            boolean NOT NULL DEFAULT false,  -- a trial order of a shop that is live
  seller            text    NOT NULL DEFAULT '',     -- one field per line
  tax_region        text    NOT NULL DEFAULT '',
  tax_jurisdiction  text    NOT NULL DEFAULT '',

  -- The outcome, which is written once and before the response is sent.
  card_token        text,
  card_brand        text,
  card_last4        text    CHECK (card_last4 ~ '^[0-9]{4}$'),
  fraud_verdict     text    CHECK (fraud_verdict IN ('approve', 'review', 'reject')),
  fraud_score       double precision,
  fraud_reasons     text[]  NOT NULL DEFAULT '{}',
  policies          text[]  NOT NULL DEFAULT '{}',  -- the fallbacks that were applied
  policy_reason     text,              -- which service was unavailable, and how
  degraded          text[]  NOT NULL DEFAULT '{}',
  rejected_security_code boolean NOT NULL DEFAULT false,  -- a retry may have corrected the code
  response_status   integer,
  response_body     bytea,             -- the HTTP response, which is replayed to retries
  submit_bytes      bytea,             -- the request to the executor
  accept_before     timestamptz,       -- the executor rejects the Submit after this time
  clock             bytea   NOT NULL DEFAULT '',  -- the vector clock

  -- The authorisation of the payment (docs/adr/0090).
  pay_until         timestamptz,       -- NULL unless the order has awaited its payment
  needs_review      boolean NOT NULL DEFAULT false,  -- in_review follows the authorisation
  payment_due_at    timestamptz,       -- of the next call of Authorise
  payment_calls     bigint  NOT NULL DEFAULT 0,  -- leases so far
  payment_wakeups   bigint  NOT NULL DEFAULT 0,  -- unserved requests for an immediate call
  payment_read_at   timestamptz,       -- of the last call for the shopper's page

  -- Manual review. A decision is a compare-and-set on the state and the revision (docs/adr/0007).
  review_until      timestamptz,       -- an undecided order is declined at this time
  reviewed_at       timestamptz,
  reviewed_by       text,              -- an operator's name, or 'sweep'
  review_note       text,              -- never shown to the shopper

  -- Execution.
  executor_index    bigint  NOT NULL DEFAULT 0,  -- the log index that produced the state, or 0
  -- The transaction that completed the order. A reader that stops below the oldest running
  -- transaction misses no order, whatever the order of the commits.
  completed_transaction bigint,
  -- Derived from the shipments and refunds of a completed order, so that lists can use an index.
  -- `canceled` means that every copy was refunded before it was shipped.
  fulfilment        text    NOT NULL DEFAULT 'unshipped' CHECK (
                      fulfilment IN ('unshipped', 'partly_shipped', 'shipped', 'canceled')),

  -- What retention has removed (docs/adr/0067). It leaves updated_at unchanged.
  key_deleted       boolean NOT NULL DEFAULT false,
  history_deleted   boolean NOT NULL DEFAULT false,
  anonymised_at     timestamptz,

  CHECK (state <> 'submitting' OR (submit_bytes IS NOT NULL AND accept_before IS NOT NULL)),
  CHECK (state IN ('received', 'rejected') OR response_body IS NOT NULL),
  CHECK (state <> 'in_review' OR review_until IS NOT NULL),
  CHECK ((reviewed_at IS NULL) = (reviewed_by IS NULL)),
  CHECK (state <> 'completed' OR completed_transaction IS NOT NULL),
  CONSTRAINT orders_awaiting_payment_check CHECK (
    state <> 'awaiting_payment' OR num_nulls(pay_until, payment_due_at, submit_bytes) = 0),
  CHECK (delivery_days_min BETWEEN 0 AND delivery_days_max),
  -- An infinite time would fail the statements that compute with the times of all rows.
  CHECK (isfinite(updated_at) AND isfinite(payment_due_at) AND isfinite(accept_before))
) WITH (toast_tuple_target = 1280);

-- LZ4 is much faster than the default compression, but is optional in PostgreSQL.
DO $$
BEGIN
  ALTER TABLE orders.orders
    ALTER COLUMN response_body SET COMPRESSION lz4,
    ALTER COLUMN submit_bytes SET COMPRESSION lz4;
EXCEPTION WHEN feature_not_supported THEN
  RAISE NOTICE 'LZ4 is not available; using the default compression';
END
$$;

-- For background workers.
CREATE INDEX orders_leased ON orders.orders (lease_until)
  WHERE state IN ('received', 'submitting');
CREATE INDEX orders_unfinished ON orders.orders (order_id)
  WHERE state IN ('submitting', 'accepted', 'executing', 'needs_attention');
CREATE INDEX orders_awaiting_payment ON orders.orders (payment_due_at)
  WHERE state = 'awaiting_payment';
CREATE INDEX orders_with_payment_wakeup ON orders.orders (payment_due_at)
  WHERE state = 'awaiting_payment' AND payment_wakeups > 0;
CREATE INDEX orders_in_review ON orders.orders (review_until) WHERE state = 'in_review';
CREATE INDEX orders_completed ON orders.orders (completed_transaction, order_id)
  WHERE state = 'completed';
-- Empty in a live shop.
CREATE INDEX orders_of_trial ON orders.orders (order_id)
  WHERE NOT live AND NOT hidden AND state IN ('completed', 'failed', 'rejected', 'canceled');

-- For lists.
CREATE INDEX orders_of_customer ON orders.orders (customer_id, order_id) WHERE customer_id IS NOT NULL;
-- Only the rare states, so that a successful order never writes to it.
CREATE INDEX orders_by_rare_state ON orders.orders (state, order_id)
  WHERE state IN ('in_review', 'needs_attention', 'rejected', 'failed', 'canceled');
-- Express orders first, then the oldest.
CREATE INDEX orders_to_pack ON orders.orders ((shipping_class <> 'express'), order_id)
  WHERE state = 'completed' AND fulfilment IN ('unshipped', 'partly_shipped')
    AND anonymised_at IS NULL AND NOT hidden;
-- The complement of the unshipped orders in orders_to_pack.
CREATE INDEX orders_by_fulfilment ON orders.orders (fulfilment, order_id)
  WHERE state = 'completed' AND (fulfilment <> 'unshipped' OR anonymised_at IS NOT NULL);

-- One index per retention rule. Each holds only the orders to which its rule has yet to be applied.
CREATE INDEX orders_with_unsold_key ON orders.orders (updated_at)
  WHERE state IN ('rejected', 'failed') AND NOT key_deleted;
CREATE INDEX orders_rejected ON orders.orders (updated_at)
  WHERE state = 'rejected' AND NOT acknowledged;
CREATE INDEX orders_with_history ON orders.orders (updated_at)
  WHERE state IN ('completed', 'failed', 'rejected', 'canceled') AND NOT history_deleted;
CREATE INDEX orders_with_personal_data ON orders.orders (updated_at)
  WHERE state IN ('completed', 'failed', 'rejected', 'canceled') AND anonymised_at IS NULL;
-- Unfinished orders are few and have other indexes, so their frequent updates need not write this one.
-- The predicate differs from the previous one, because a plan that is cached while the table is
-- small could otherwise scan that index instead.
CREATE INDEX orders_finished_by_email ON orders.orders (lower(customer_email))
  WHERE state IN ('completed', 'failed', 'rejected', 'canceled') AND customer_email <> '';
-- The complement of orders_with_personal_data, for the sales export.
CREATE INDEX orders_anonymised_sales ON orders.orders (updated_at)
  WHERE state = 'completed' AND anonymised_at IS NOT NULL;

-- One lookup by primary key. A join could scan all orders.
CREATE FUNCTION orders.is_hidden(id text) RETURNS boolean LANGUAGE sql STABLE AS $$
  SELECT hidden FROM orders.orders WHERE order_id = id
$$;

-- Normalises a customer's name for search: "O’Brien" becomes "obrien", and "Õnne" becomes "onne".
CREATE FUNCTION orders.plain(value text) RETURNS text
LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$
  SELECT btrim(regexp_replace(
    lower(public.unaccent('public.unaccent'::regdictionary,
                          translate(normalize(value, NFKC), '''’`´', ''))),
    '[\u0001-\u002f\u003a-\u0040\u005b-\u0060\u007b-\u00bf]+', ' ', 'g'))
$$;

-- The title, price and condition are copied, because the book may change or be deleted.
-- goods_minor and delivery_minor include their tax. Over all lines they sum to orders.total_minor.
CREATE TABLE orders.order_line (
  order_id           text    NOT NULL REFERENCES orders.orders,
  position           integer NOT NULL,
  book_id            text    NOT NULL,
  title              text    NOT NULL,
  quantity           integer NOT NULL CHECK (quantity BETWEEN 1 AND 99),
  unit_price_minor   bigint  NOT NULL CHECK (unit_price_minor > 0),
  condition          text    NOT NULL DEFAULT 'new',
  discount_minor     bigint  NOT NULL,
  rate_millipercent  integer NOT NULL,
  goods_minor        bigint  NOT NULL,
  goods_tax_minor    bigint  NOT NULL,
  delivery_minor     bigint  NOT NULL,
  delivery_tax_minor bigint  NOT NULL,
  UNIQUE (order_id, book_id),
  CONSTRAINT price_parts_are_consistent CHECK (
    discount_minor >= 0 AND rate_millipercent >= 0
    AND goods_tax_minor BETWEEN 0 AND goods_minor
    AND delivery_tax_minor BETWEEN 0 AND delivery_minor
    AND quantity * unit_price_minor - discount_minor
        IN (goods_minor, goods_minor - goods_tax_minor))
);
ALTER TABLE orders.order_line REPLICA IDENTITY USING INDEX order_line_order_id_book_id_key;

-- A key is claimed in the transaction that inserts its order. If that order bought nothing, the
-- next request with the key takes the row over (docs/adr/0032).
CREATE TABLE orders.idempotency_key (
  key_hash   bytea   PRIMARY KEY,  -- HMAC of the client's Idempotency-Key
  order_id   text    NOT NULL UNIQUE REFERENCES orders.orders,
  rejections integer NOT NULL DEFAULT 0  -- earlier orders with this key that ended in a verdict
);

-- One row for each card that a checkout from a public address may have sent to the payment provider.
-- The state of the order shows whether the card was good (docs/adr/0061).
-- The three keys are the first 8 bytes of HMACs. Rows are deleted after 30 days.
CREATE TABLE orders.card_attempt (
  order_id   text    NOT NULL REFERENCES orders.orders ON DELETE CASCADE,
  attempt    integer NOT NULL,
  client     bytea   NOT NULL,  -- the IPv4 address or IPv6 /64
  card       bytea   NOT NULL,  -- the card number together with the idempotency key
  cardholder bytea   NOT NULL,  -- the e-mail address with the card's brand and last four digits
  card_check integer NOT NULL DEFAULT 0,  -- 12 bits of an HMAC of the card number
  at_ms      bigint  NOT NULL,  -- Unix time
  PRIMARY KEY (order_id, attempt)
);
CREATE INDEX card_attempt_by_client ON orders.card_attempt (client, at_ms);
CREATE INDEX card_attempt_by_cardholder ON orders.card_attempt (cardholder);
CREATE INDEX card_attempt_by_time ON orders.card_attempt (at_ms);

-- The history of one order at one host (docs/adr/0024). Rows are written in batches with
-- asynchronous commit. A foreign key would lock the order's row for each of them.
CREATE TABLE orders.event (
  order_id   text    NOT NULL,
  attempt    integer NOT NULL,  -- 0 for the order's execution
  host       text    NOT NULL,
  compressed bytea   NOT NULL,  -- concatenated zlib streams of bundles
  PRIMARY KEY (order_id, attempt, host)
);

-- The orders whose data the checkers still hold (docs/adr/0023). A row is inserted with the outcome,
-- updated twice and deleted. The fill factor keeps the updates within the page.
CREATE TABLE orders.cleanup_pending (
  order_id            text    PRIMARY KEY,
  checked_attempt     integer NOT NULL,  -- every epoch up to it is cleaned up
  instances           text[]  NOT NULL,  -- as in orders.orders; empty means all instances
  clock               bytea   NOT NULL,  -- of the outcome
  since               timestamptz NOT NULL DEFAULT now(),
  cleanup_lease_until timestamptz NOT NULL DEFAULT '-infinity',
  tries               integer NOT NULL DEFAULT 0,  -- leases so far; identifies the current one
  final_clock         bytea              -- the join of the Seal responses, sent with every Clear
) WITH (fillfactor = 30);
CREATE INDEX cleanup_pending_by_lease ON orders.cleanup_pending (cleanup_lease_until);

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
  -- A log has the order as completed, but the provider has no capture.
  charge_unknown boolean NOT NULL DEFAULT false CHECK (NOT (charged AND charge_unknown)),
  CHECK ((resolved_at IS NULL) = (note IS NULL))
);
CREATE INDEX lost_order_by_key ON orders.lost_order (key_hash) WHERE charged;

-- State that all orchestrators share.

-- Operators' overrides of circuit breakers, which the executors also apply (docs/adr/0054).
CREATE TABLE orders.forced_breakers (
  target        text NOT NULL,
  traffic_class text NOT NULL,
  mode          text NOT NULL CHECK (mode IN ('forced_open', 'observing')),
  set_by        text NOT NULL,
  reason        text NOT NULL,
  PRIMARY KEY (target, traffic_class)
);

-- Detects a process with a different platform key. The value reveals nothing about the key.
CREATE TABLE orders.key_check (
  only_row boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  value    text NOT NULL
);

-- Stores `candidate` if there is no check value yet, and returns the stored value.
CREATE FUNCTION orders.remember_key_check(candidate text) RETURNS text
LANGUAGE sql AS $$
  INSERT INTO orders.key_check (value) VALUES (candidate) ON CONFLICT (only_row) DO NOTHING;
  SELECT value FROM orders.key_check
$$;

-- The periods that were last configured, so that a lost configuration file or a restore on another
-- host cannot shorten one to its default.
CREATE TABLE orders.retention_period (
  rule      text PRIMARY KEY,
  period_ms bigint  -- NULL: never
);

-- Keeps a wrong date from deleting data, also across restarts (docs/adr/0103).
CREATE TABLE orders.retention_clock (
  only_row   boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  trusted_at timestamptz NOT NULL,  -- the last time that was plausible or confirmed
  gap_at     timestamptz            -- trusted_at as of the last implausible time; NULL if none
);

-- Vouchers (docs/adr/0089). Owner: src/shop/ordering/shop/vouchers.

CREATE TABLE orders.voucher (
  voucher_id              bigint  GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  code                    text    NOT NULL UNIQUE CHECK (code ~ '^[A-Z0-9_-]{6,32}$'),
  -- Of the amount and the minimum. Empty if the voucher applies in every currency.
  currency                text    NOT NULL DEFAULT '' CHECK (currency ~ '^([A-Z]{3})?$'),
  amount_minor            bigint  NOT NULL DEFAULT 0 CHECK (amount_minor >= 0),
  percentage_basis_points integer NOT NULL DEFAULT 0
                                  CHECK (percentage_basis_points BETWEEN 0 AND 10000),
  minimum_minor           bigint  NOT NULL DEFAULT 0 CHECK (minimum_minor >= 0),
  expires_at              timestamptz CHECK (isfinite(expires_at)),
  uses_max                bigint  CHECK (uses_max BETWEEN 1 AND 100000),  -- NULL: no limit
  excluded_book_ids       text[]  NOT NULL DEFAULT '{}' CHECK (
                            cardinality(excluded_book_ids) <= 500
                            AND array_position(excluded_book_ids, NULL) IS NULL),
  used_only               boolean NOT NULL DEFAULT false,
  disabled                boolean NOT NULL DEFAULT false,
  revision                bigint  NOT NULL DEFAULT 1,
  created_at              timestamptz NOT NULL DEFAULT now(),
  CHECK ((amount_minor > 0) <> (percentage_basis_points > 0)),
  CHECK (currency <> '' OR (amount_minor = 0 AND minimum_minor = 0))
);

-- One row per use of a voucher. An order that ends unsold or is canceled after its payment leaves
-- the view, which frees its use.
CREATE VIEW orders.voucher_use AS
  SELECT voucher_code FROM orders.orders
  WHERE voucher_code IS NOT NULL AND state NOT IN ('rejected', 'failed', 'canceled')
    AND fulfilment <> 'canceled' AND NOT hidden;
CREATE INDEX orders_using_voucher ON orders.orders (voucher_code)
  WHERE voucher_code IS NOT NULL AND state NOT IN ('rejected', 'failed', 'canceled')
    AND fulfilment <> 'canceled' AND NOT hidden;

-- Shipments, refunds, disputes and withdrawals (section B). Owner: src/shop/fulfilment/fulfilment. All of an
-- order's rows change under the lock of its row in orders.orders.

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
  created_at      timestamptz NOT NULL DEFAULT clock_timestamp(),
  voided          text CHECK (voided IN ('never_sent', 'lost'))  -- NULL unless voided (B10)
);
CREATE INDEX shipment_by_order ON orders.shipment (order_id);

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
  status       text   NOT NULL CHECK (status IN ('open', 'inquiry', 'won', 'lost')),
  reason       text   NOT NULL,
  amount_minor bigint NOT NULL,
  opened_at    timestamptz NOT NULL DEFAULT now(),
  label_pending boolean NOT NULL DEFAULT true,  -- the fraud label does not reflect `status` yet
  PRIMARY KEY (order_id, dispute_id)
);
CREATE INDEX dispute_open ON orders.dispute (opened_at) WHERE status IN ('open', 'inquiry');
CREATE INDEX dispute_lost ON orders.dispute (opened_at) WHERE status = 'lost';

CREATE TABLE orders.withdrawal (
  order_id    text NOT NULL REFERENCES orders.orders,
  note        text NOT NULL,  -- written by the buyer; may be empty
  declared_at timestamptz NOT NULL DEFAULT clock_timestamp(),
  closed_at   timestamptz,  -- all open withdrawals of an order are closed together
  number      integer NOT NULL DEFAULT 1,
  PRIMARY KEY (order_id, number)
);
CREATE INDEX withdrawal_open ON orders.withdrawal (declared_at) WHERE closed_at IS NULL;

-- The orders for which the refund worker must call Payment.SyncRefunds. A row is deleted when its
-- order has nothing left to wait for.
CREATE TABLE orders.refund_sync (
  order_id    text PRIMARY KEY REFERENCES orders.orders ON DELETE CASCADE,
  due_at      timestamptz NOT NULL DEFAULT now(),  -- not before lease_until
  lease_until timestamptz NOT NULL DEFAULT '-infinity',  -- also identifies the lease
  wakeups     bigint NOT NULL DEFAULT 1,  -- requests since the row was last leased
  tries       integer NOT NULL DEFAULT 0,
  -- An infinite time would fail the statements that compute with the times of all rows.
  CHECK (isfinite(due_at) AND lease_until < 'infinity')
);
CREATE INDEX refund_sync_due ON orders.refund_sync (due_at);

-- Does nothing unless the order is completed or executing, as a webhook can precede the completion.
CREATE FUNCTION orders.request_refund_sync(requested_order_id text) RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  INSERT INTO orders.refund_sync AS sync (order_id)
  SELECT order_id FROM orders.orders WHERE order_id = requested_order_id AND NOT hidden
    AND state || '' IN ('submitting', 'accepted', 'executing', 'needs_attention', 'completed')
  ON CONFLICT (order_id) DO UPDATE
    SET due_at = greatest(now(), sync.lease_until), wakeups = sync.wakeups + 1, tries = 0;
  SELECT pg_notify('refund_sync', '');
$$;

-- The transactional outbox: the change feed, e-mail and webhooks (docs/adr/0093).
-- Owner: src/shop/fulfilment/outbox. These tables hold no personal data. They have no foreign keys, because
-- a check would lock the order's row and an acknowledged order is never deleted.

CREATE TABLE orders.change (
  sequence   bigint GENERATED ALWAYS AS IDENTITY,  -- order of insertion, not of commit
  position   bigint,  -- in the feed, from 1 and without gaps; NULL until dispatched
  change_id  text   NOT NULL DEFAULT 'chg_' || replace(gen_random_uuid()::text, '-', ''),
  order_id   text   NOT NULL,
  version    bigint NOT NULL,
  type       text   NOT NULL,
  data       jsonb  NOT NULL,
  created_at timestamptz NOT NULL DEFAULT now(),
  -- An infinite time would fail the statements that compute with the times of all rows.
  CHECK (isfinite(created_at))
) WITH (autovacuum_vacuum_scale_factor = 0.02);  -- Workers skip dead index entries until a vacuum.
CREATE UNIQUE INDEX change_undispatched ON orders.change (sequence) WHERE position IS NULL;
CREATE UNIQUE INDEX change_by_position ON orders.change (position) WHERE position IS NOT NULL;

-- A change as the feed and webhooks show it.
CREATE FUNCTION orders.change_json(change orders.change) RETURNS text LANGUAGE sql STABLE AS $$
  SELECT json_build_object(
    'id', change.change_id, 'type', change.type,
    'timestamp', to_char(change.created_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"'),
    'data', change.data || jsonb_build_object('order_id', change.order_id, 'version', change.version)
  )::text
$$;

-- Must be called in the transaction that changes the order, after its revision was incremented.
CREATE FUNCTION orders.record_change(order_id text, type text, data jsonb) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO orders.change (order_id, version, type, data)
  SELECT o.order_id, o.revision, record_change.type, record_change.data
  FROM orders.orders o WHERE o.order_id = record_change.order_id;
  PERFORM pg_notify('outbox', '');
END
$$;

-- SECURITY DEFINER, because the executor's role changes states too.
CREATE FUNCTION orders.record_state_change() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  INSERT INTO orders.change (order_id, version, type, data)
  VALUES (NEW.order_id, NEW.revision, 'order.' || NEW.state, jsonb_strip_nulls(jsonb_build_object(
    'reason', NEW.reason,
    'card_was_held', CASE WHEN NEW.state IN ('failed', 'canceled', 'rejected')
                     THEN NEW.pay_until IS NOT NULL AND OLD.state <> 'awaiting_payment' END)));
  PERFORM pg_notify('outbox', '');
  RETURN NULL;
END
$$;
-- A rejected order was acknowledged with a 202 only if it has acknowledged.
CREATE TRIGGER record_state_change AFTER UPDATE OF state ON orders.orders FOR EACH ROW
  WHEN (NEW.state <> OLD.state AND (
    NEW.state IN ('completed', 'failed', 'canceled', 'in_review', 'needs_attention')
    OR (NEW.state = 'rejected' AND NEW.acknowledged)))
  EXECUTE FUNCTION orders.record_state_change();

-- The SMTP server (id 0) and the webhook endpoints. One worker at a time leases each.
CREATE TABLE orders.destination (
  destination_id bigint GENERATED BY DEFAULT AS IDENTITY PRIMARY KEY,
  url            text   NOT NULL UNIQUE,
  types          text[] NOT NULL DEFAULT '{}',  -- of the changes that it receives; empty: all
  key_version    bigint NOT NULL DEFAULT 0,     -- of the platform key that sealed the secret
  sealed_secret  bytea  NOT NULL DEFAULT '',
  created_at     timestamptz NOT NULL DEFAULT now(),
  leases         bigint NOT NULL DEFAULT 0,     -- the number of the newest lease
  lease_until    timestamptz NOT NULL DEFAULT '-infinity',
  failures       integer NOT NULL DEFAULT 0,    -- consecutive failed attempts
  paused_until   timestamptz NOT NULL DEFAULT '-infinity',
  last_error     text   NOT NULL DEFAULT '',
  -- An infinite time would fail the statements that compute with the times of all rows.
  CHECK (lease_until < 'infinity' AND paused_until < 'infinity')
);
INSERT INTO orders.destination (destination_id, url) VALUES (0, '');

CREATE TABLE orders.message (
  message_id     bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  destination_id bigint NOT NULL,
  order_id       text   NOT NULL,
  kind           text   NOT NULL,  -- of an e-mail, or the type of a webhook's change
  reference      text   NOT NULL,  -- the id of the shipment, refund or change; may be empty
  body           text   NOT NULL DEFAULT '',  -- of a webhook; an e-mail is rendered when it is sent
  status         text   NOT NULL CHECK (status IN ('pending', 'delivered', 'failed', 'kept')),
  attempts       integer NOT NULL DEFAULT 0,
  last_error     text   NOT NULL DEFAULT '',
  created_at     timestamptz NOT NULL DEFAULT now(),
  queued_at      timestamptz NOT NULL DEFAULT now(),  -- the start of the retry budget
  due_at         timestamptz NOT NULL DEFAULT now(),
  UNIQUE (order_id, destination_id, kind, reference),
  -- An infinite time would fail the statements that compute with the times of all rows.
  CHECK (isfinite(queued_at) AND isfinite(due_at))
) WITH (autovacuum_vacuum_scale_factor = 0.02);
-- New messages come first, so that messages that are always refused cannot delay them.
CREATE INDEX message_due ON orders.message (destination_id, least(attempts, 1), due_at, message_id)
  WHERE status = 'pending';
CREATE INDEX message_queued ON orders.message (destination_id, queued_at) WHERE status = 'pending';
-- The second column is the channel.
CREATE INDEX message_by_status ON orders.message (status, least(destination_id, 1), message_id);

-- Queues an e-mail to the owner about the newest order that has yet to ship the book. An order gets
-- one such e-mail a day at most, however often a till's file is imported.
CREATE FUNCTION orders.report_shortfall(book text) RETURNS void LANGUAGE sql AS $$
  INSERT INTO orders.message (destination_id, order_id, kind, reference, status)
  SELECT 0, max(order_id || ''), 'owner', 'shortfall/' || current_date, 'pending' FROM orders.orders o
  WHERE state = 'completed' AND fulfilment IN ('unshipped', 'partly_shipped') AND NOT hidden
    AND anonymised_at IS NULL
    AND (SELECT true FROM orders.order_line WHERE order_id = o.order_id AND book_id = book)
  HAVING count(*) > 0 ON CONFLICT DO NOTHING;
  SELECT pg_notify('outbox', '');
$$;

-- Views for the order executor. They are updatable and have no name, address or e-mail column.

CREATE VIEW orders.published_executions AS
  SELECT order_id, state, reason, revision, updated_at, executor_index, clock, accept_before,
    completed_transaction, currency, total_minor, card_token, shipping_class, submit_bytes
  FROM orders.orders;
CREATE VIEW orders.published_lines AS
  SELECT order_id, position, book_id, quantity FROM orders.order_line;
CREATE VIEW orders.published_events AS
  SELECT order_id, attempt, host, compressed FROM orders.event;
CREATE VIEW orders.published_forced_breakers AS SELECT * FROM orders.forced_breakers;

-- Views for payment and `audit`.

CREATE VIEW orders.published_order_states AS
  SELECT order_id, state, updated_at, reason, acknowledged, currency, total_minor, card_token,
         key_hash, pay_until,
         -- Payment sees an address only while it may have to send it to the provider. The value is text,
         -- with unit separators, so that a damaged array cannot fail a batch of payments.
         CASE WHEN state = 'awaiting_payment' THEN concat(
           array_to_string(coalesce(shipping_address, billing_address), chr(31)),
           CASE WHEN shipping_address IS NULL THEN chr(31) || customer_name END) ELSE '' END AS destination
  FROM orders.orders;
CREATE VIEW orders.published_lost_orders AS
  SELECT order_id, charged, currency, amount_minor, source, found_at, resolved_at
  FROM orders.lost_order;
CREATE VIEW orders.published_disputes AS SELECT order_id, dispute_id, status FROM orders.dispute;
CREATE VIEW orders.published_unmatched_refunds AS
  SELECT order_id, provider_refund_id FROM orders.unmatched_refund;

-- For suggestions. Omits anonymised and hidden orders. With IS NULL as the condition, a plan that is
-- cached while the table is small could scan orders_with_personal_data.
CREATE VIEW orders.published_purchases AS
  SELECT order_id, completed_transaction, customer_id, customer_key,
         ARRAY(SELECT line.book_id FROM orders.order_line line
               WHERE line.order_id = o.order_id ORDER BY line.position) AS book_ids,
         created_at AS ordered_at
  FROM orders.orders o WHERE state = 'completed' AND num_nulls(anonymised_at) = 1 AND NOT hidden;

-- For fraud detection, which stores nothing about an order that is deleted or anonymised.
CREATE VIEW orders.published_order_times AS
  SELECT order_id, (extract(epoch FROM created_at) * 1000)::bigint AS ordered_at_ms,
         anonymised_at IS NOT NULL AS anonymised
  FROM orders.orders;

-- Other deletions by age use the earlier of their own time and `latest`, which is NULL before the
-- first pass. An hour is the longest interval between passes.
CREATE VIEW orders.published_retention_clock AS
  SELECT max(trusted_at) + interval '1 hour' AS latest FROM orders.retention_clock;

-- Conditions that several statements share.

-- True if `until` is further away than the longest lease (orders/store.h), which means that the clock
-- was set back. The planner inlines the lease functions, so they can use indexes.
CREATE FUNCTION orders.lease_is_stranded(until timestamptz) RETURNS boolean LANGUAGE sql STABLE AS $$
  SELECT until > now() + interval '1 minute'
$$;

CREATE FUNCTION orders.lease_is_over(until timestamptz) RETURNS boolean LANGUAGE sql STABLE AS $$
  SELECT until <= now() OR orders.lease_is_stranded(until)
$$;

CREATE FUNCTION orders.lease_left_ms(until timestamptz) RETURNS bigint LANGUAGE sql STABLE AS $$
  SELECT CASE WHEN orders.lease_is_over(until) THEN 0
              ELSE ceil(extract(epoch FROM until - now()) * 1000) END::bigint
$$;

-- The orders of an e-mail address. The first branch uses the index by address, the second those of
-- the unfinished states. An unresolved lost order is not finished.
CREATE FUNCTION orders.of_email(email text)
RETURNS TABLE (order_id text, customer_id text, finished boolean) LANGUAGE sql STABLE AS $$
  SELECT o.order_id, o.customer_id, NOT EXISTS (
    SELECT FROM orders.lost_order l WHERE l.order_id = o.order_id AND l.resolved_at IS NULL)
  FROM orders.orders o
  WHERE lower(customer_email) = lower(email) AND customer_email <> ''
    AND state IN ('completed', 'failed', 'rejected', 'canceled')
  UNION ALL
  SELECT o.order_id, o.customer_id, false FROM orders.orders o
  WHERE lower(customer_email) = lower(email)
    AND (state = 'received' OR state = 'in_review' OR state = 'awaiting_payment'
         OR state IN ('submitting', 'accepted', 'executing', 'needs_attention'))
  OFFSET 0
$$;

-- For the readiness check (docs/adr/0123): writes an order with the caller's privileges and undoes
-- that. The caller's transaction still has a commit record, so it waits for the disk and the standby.
-- A statement with `WHERE false` tests only the table's lock and the privilege.
-- The order has ISO 4217's code for "no currency".
CREATE FUNCTION orders.try_writes() RETURNS void LANGUAGE plpgsql SET lock_timeout = '1s' AS $$
DECLARE
  id text := 'ord_' || lpad(pg_backend_pid()::text, 26, '0');
  hash bytea := sha256(id::bytea);
BEGIN
  PERFORM FROM catalogue.book, inventory.published_stock, orders.lost_order WHERE false;
  INSERT INTO orders.orders (order_id, state, revision, attempt, lease_until, key_hash, fingerprint,
    customer_name, customer_email, customer_key, billing_address, shipping_class, currency,
    total_minor, tax_included, tax_country, delivery_days_min, delivery_days_max)
  VALUES (id, 'received', 1, 1, now(), hash, hash, 'Readiness check', 'check@example.invalid', hash,
    array_fill(''::text, ARRAY[6]), 'standard', 'XXX', 1, true, '', 0, 0);
  INSERT INTO orders.order_line (order_id, position, book_id, title, quantity, unit_price_minor,
    discount_minor, rate_millipercent, goods_minor, goods_tax_minor, delivery_minor, delivery_tax_minor)
  VALUES (id, 1, '', '', 1, 1, 0, 0, 1, 0, 0, 0);
  INSERT INTO orders.idempotency_key (key_hash, order_id) VALUES (hash, id);
  INSERT INTO orders.card_attempt (order_id, attempt, client, card, cardholder, at_ms)
  VALUES (id, 1, '', '', '', 0);
  INSERT INTO orders.cleanup_pending (order_id, checked_attempt, instances, clock)
  VALUES (id, 1, '{}', '');
  UPDATE orders.orders SET state = 'completed', response_body = '', completed_transaction = 0
  WHERE order_id = id;
  SET CONSTRAINTS ALL IMMEDIATE;
  RAISE SQLSTATE 'UNDO1';
EXCEPTION WHEN SQLSTATE 'UNDO1' THEN NULL;
END
$$;
