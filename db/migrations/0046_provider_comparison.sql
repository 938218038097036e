-- The comparison of the shop's records with the payment provider's, which are not restored with
-- the database. Owner: src/services/payment.

-- The keyed hash of the checkout's Idempotency-Key. Only authorisations have one. The order id is
-- the part of `key` before the colon.
ALTER TABLE sandbox.operation ADD COLUMN key_hash bytea NOT NULL DEFAULT '';
CREATE INDEX operation_by_sequence ON sandbox.operation (sequence);

CREATE OR REPLACE VIEW sandbox.published_ledger AS
  SELECT sequence, key, kind, authorisation, currency, amount_minor, outcome, reason, closed,
         created_at, key_hash
  FROM sandbox.operation;

CREATE OR REPLACE VIEW orders.published_order_states AS
  SELECT order_id, state, updated_at, reason, was_in_review, currency, total_minor, card_token,
         key_hash
  FROM orders.orders;

-- Changes when the server restarts or fails over, and when the database or the ledger is replaced.
CREATE FUNCTION payment.database_instance() RETURNS text LANGUAGE sql STABLE AS $$
  SELECT extract(epoch FROM pg_postmaster_start_time())::text || '/' || oid::text || '/'
         || pg_relation_filenode('payment.ledger')::text
  FROM pg_catalog.pg_database WHERE datname = current_database()
$$;

-- The steps for which the provider has returned an outcome, and must therefore have an operation.
CREATE VIEW payment.published_outcomes AS
  SELECT key, order_id, answered_at FROM payment.ledger
  WHERE step <> 'cancel' AND outcome NOT IN ('unknown', 'not_needed');

-- Returns one row for each difference between the payments and `provider_ledger`, a table or view
-- with the columns key, kind, outcome and amount_minor. These checks were part of
-- payment.published_audit, which could read only a provider ledger in this database.
CREATE FUNCTION payment.audit_provider(provider_ledger regclass)
RETURNS TABLE (name text, subject text, expected text, found text) LANGUAGE plpgsql STABLE AS $$
BEGIN
  RETURN QUERY EXECUTE format($query$
  WITH provider AS (
    SELECT split_part(key, ':', 1) AS order_id,
           count(*) FILTER (WHERE kind = 'authorise' AND outcome = 'approved') AS authorised,
           count(*) FILTER (WHERE kind = 'capture' AND outcome = 'approved') AS captured,
           count(*) FILTER (WHERE kind = 'void' AND outcome = 'approved') AS voided,
           sum(amount_minor) FILTER (WHERE kind = 'capture' AND outcome = 'approved') AS amount_minor
    FROM %1$s
    GROUP BY 1),
  counted AS (
    SELECT order_id, coalesce(p.state, 'no row') AS state, p.amount_minor AS due,
           coalesce(s.authorised, 0) AS authorised, coalesce(s.captured, 0) AS captured,
           coalesce(s.voided, 0) AS voided, s.amount_minor AS amount_minor
    FROM payment.participant p FULL JOIN provider s USING (order_id))
  SELECT 'captured' AS name, order_id AS subject,
         CASE WHEN state = 'committed' THEN '1 capture of ' || due ELSE '0 captures' END AS expected,
         format('%%s of %%s; payment %%s', captured, coalesce(amount_minor, 0), state) AS found
  FROM counted
  WHERE captured > 1
     OR (captured = 1 AND state NOT IN ('committing', 'committed'))
     OR (state = 'committed' AND (captured = 0 OR amount_minor IS DISTINCT FROM due))
  UNION ALL
  SELECT 'authorised', order_id, 'no open authorisation of a payment that is over',
         format('%%s authorised, %%s captured, %%s voided; payment %%s',
                authorised, captured, voided, state)
  FROM counted
  WHERE state IN ('aborted', 'refused', 'no row') AND authorised <> voided
  UNION ALL
  SELECT 'ledger', coalesce(l.key, o.key),
         'the provider''s outcome: ' || coalesce(o.outcome || ' ' || o.amount_minor, 'none'),
         coalesce(l.outcome || ' ' || l.amount_minor, 'no intent')
  FROM payment.ledger l FULL JOIN %1$s o ON o.key = l.key
  WHERE l.step IS DISTINCT FROM 'cancel'
    AND (l.key IS NULL
      OR (o.key IS NULL AND l.outcome IN ('approved', 'declined', 'closed', 'differs'))
      OR (o.key IS NOT NULL AND l.outcome NOT IN ('unknown', 'differs') AND l.outcome <> o.outcome)
      OR (l.outcome = 'differs' AND (o.outcome <> 'approved' OR o.amount_minor = l.amount_minor)))
  $query$, provider_ledger);
END
$$;

DROP VIEW payment.published_audit;
CREATE VIEW payment.published_audit AS
  SELECT 'intents' AS name, key AS subject, 'an outcome, its payment is over' AS expected,
         'unknown' AS found
  FROM payment.ledger JOIN payment.participant USING (order_id)
  WHERE outcome = 'unknown' AND state IN ('committed', 'aborted', 'refused')
  UNION ALL
  SELECT 'vault', v.order_id, 'no card a minute after its order ended', 'order ' || o.state
  FROM payment.vault v JOIN orders.published_order_states o USING (order_id)
  WHERE o.state IN ('completed', 'failed', 'rejected', 'canceled')
    AND o.updated_at < now() - interval '1 minute' AND v.created_at < now() - interval '1 minute'
  UNION ALL
  SELECT 'fence', order_id, format('at most %s, the highest seen', highest), format('%s', fence)
  FROM payment.participant, payment.fence WHERE fence > highest
  UNION ALL
  SELECT 'fence', 'payment.participant', 'a guard against lower fences', 'none'
  WHERE NOT EXISTS (
    SELECT FROM pg_catalog.pg_trigger
    WHERE tgrelid = 'payment.participant'::regclass AND tgname = 'guard' AND tgenabled <> 'D');
