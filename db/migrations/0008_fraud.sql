-- Purchase attempts, assessments, labels, block and allow lists, and models (docs/adr/0079).
-- Owner: src/services/fraud_detection. Times are Unix milliseconds. The subject columns (card, email,
-- address, network and recipient) hold the first 64 bits of an HMAC, or 0 for an absent subject.
CREATE SCHEMA fraud;

-- The source of the velocity counters (docs/adr/0020). Rows are written in batches with asynchronous
-- commit, so a crash may lower the counts slightly.
CREATE TABLE fraud.attempt (
  intent         bigint PRIMARY KEY,  -- the same for every repetition of one purchase
  order_key      bigint NOT NULL,     -- of its latest order, by which declines are reported
  at_ms          bigint NOT NULL,
  card           bigint NOT NULL,
  email          bigint NOT NULL,
  address        bigint NOT NULL,
  network        bigint NOT NULL,
  currency       integer NOT NULL,    -- ISO 4217 as three bytes
  amount_minor   bigint NOT NULL,
  declined_at_ms bigint,
  recipient      bigint NOT NULL DEFAULT 0,
  written_in     xid8   NOT NULL DEFAULT pg_current_xact_id()
);
-- For loading the newest rows at start, and for deleting the oldest.
CREATE INDEX attempt_by_time ON fraud.attempt (at_ms, intent);
-- For reading what other instances have written (docs/adr/0045).
CREATE INDEX attempt_by_transaction ON fraud.attempt (written_in, intent);

CREATE TABLE fraud.assessment (
  order_id  text   PRIMARY KEY,
  at_ms     bigint NOT NULL,
  card      bigint NOT NULL,
  email     bigint NOT NULL,
  address   bigint NOT NULL,
  network   bigint NOT NULL,
  recipient bigint NOT NULL,
  features  real[] NOT NULL,  -- In the order of features.h, which only ever appends.
  active    json   NOT NULL,  -- Version, scorer, score, verdict, forcing codes and largest contributions.
  shadow    json
);
CREATE INDEX assessment_by_time ON fraud.assessment (at_ms, order_id);

CREATE TABLE fraud.label (
  order_id       text    PRIMARY KEY,
  fraud          boolean NOT NULL,
  source         text    NOT NULL CHECK (source IN ('chargeback', 'refund', 'review')),
  ordered_at_ms  bigint  NOT NULL,
  known_at_ms    bigint  NOT NULL,
  recorded_at_ms bigint  NOT NULL,
  recorded_by    text    NOT NULL,
  -- Used only if the order has no assessment.
  email          bigint  NOT NULL DEFAULT 0,
  address        bigint  NOT NULL DEFAULT 0,
  recipient      bigint  NOT NULL DEFAULT 0
);
CREATE INDEX label_by_time ON fraud.label (ordered_at_ms);

CREATE TABLE fraud.list_entry (
  id            bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  list          text   NOT NULL CHECK (list IN ('block', 'allow')),
  subject       text   NOT NULL CHECK (subject IN ('card', 'email', 'address', 'network', 'recipient')),
  key           bigint NOT NULL,
  key_id        bigint NOT NULL,  -- Identifies the fraud key under which `key` was computed.
  order_id      text   NOT NULL,  -- Empty if the subject was not taken from an order.
  note          text   NOT NULL,
  created_by    text   NOT NULL,
  created_at_ms bigint NOT NULL,
  expires_at_ms bigint NOT NULL,
  UNIQUE (subject, key)
);
CREATE INDEX list_entry_by_order ON fraud.list_entry (order_id);

CREATE TABLE fraud.model (
  version             text   PRIMARY KEY,
  document            text   NOT NULL,
  state               text   NOT NULL CHECK (state IN ('shadow', 'active', 'retired')),
  created_by          text   NOT NULL,
  created_at_ms       bigint NOT NULL,
  state_changed_at_ms bigint NOT NULL
);
CREATE UNIQUE INDEX model_in_use ON fraud.model (state) WHERE state <> 'retired';

-- One row, which changes with every change of labels, lists or models. Each instance polls it. The
-- token is random, because a counter could repeat a value after a restore.
CREATE TABLE fraud.revision (
  only_row boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  token    uuid    NOT NULL DEFAULT gen_random_uuid()
);
INSERT INTO fraud.revision DEFAULT VALUES;

-- For the orchestrator's export of a customer's data.
CREATE VIEW fraud.published_records AS
  SELECT o.order_id, json_build_object(
    'active', a.active, 'shadow', a.shadow, 'features', a.features,
    'label', (SELECT json_build_object('fraud', fraud, 'source', source,
                                       'known_at', to_timestamp(known_at_ms / 1000.0))
              FROM fraud.label l WHERE l.order_id = o.order_id),
    'list_entries', ARRAY(
      SELECT json_build_object('list', list, 'subject', subject, 'note', note,
                               'expires_at', to_timestamp(expires_at_ms / 1000.0))
      FROM fraud.list_entry e
      WHERE e.order_id = o.order_id OR (e.subject = 'email' AND e.key = a.email) ORDER BY id)
  ) AS record
  FROM orders.published_order_times o LEFT JOIN fraud.assessment a USING (order_id);

-- Removes the records of an order in the transaction that deletes or anonymises it.
CREATE FUNCTION fraud.forget_order() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  email_key bigint;
  changed boolean;
BEGIN
  -- Waits for running writers (store/sql.h). A later writer sees that the order is gone.
  PERFORM pg_advisory_xact_lock(1718772085);
  DELETE FROM fraud.assessment WHERE order_id = OLD.order_id RETURNING email INTO email_key;
  DELETE FROM fraud.label WHERE order_id = OLD.order_id;
  changed := FOUND;
  IF TG_OP = 'DELETE' THEN
    -- An entry is often made from a rejected order, and must outlast it.
    UPDATE fraud.list_entry SET order_id = '' WHERE order_id = OLD.order_id;
  ELSE
    DELETE FROM fraud.list_entry
    WHERE list = 'allow' AND (order_id = OLD.order_id OR (subject = 'email' AND key = email_key));
    changed := changed OR FOUND;
    -- A block stays until it expires, so that an erasure request cannot lift it.
    UPDATE fraud.list_entry SET order_id = '', note = ''
    WHERE order_id = OLD.order_id OR (subject = 'email' AND key = email_key);
  END IF;
  IF changed THEN UPDATE fraud.revision SET token = gen_random_uuid(); END IF;
  RETURN NULL;
END
$$;
CREATE TRIGGER forget_fraud_records AFTER DELETE OR UPDATE OF anonymised_at ON orders.orders
  FOR EACH ROW EXECUTE FUNCTION fraud.forget_order();
