-- Lets `audit` read only recent and unfinished payments. Owner: src/services/payment.

CREATE OR REPLACE VIEW payment.published_payments AS
  SELECT order_id, state, reason, currency, amount_minor, changed_at, provider,
         payment_method_id IS NOT NULL AS has_payment_method, intent_id, created_at, unfinished
  FROM payment.participant;

-- As in migration 0046, but skips the payments before `first_order_id`, which `provider_ledger`
-- must not contain either.
DROP FUNCTION payment.audit_provider(regclass);
CREATE FUNCTION payment.audit_provider(provider_ledger regclass, first_order_id text DEFAULT '')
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
    FROM (SELECT * FROM payment.participant WHERE order_id >= %2$L) p
    FULL JOIN provider s USING (order_id))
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
  FROM (SELECT * FROM payment.ledger WHERE key >= %2$L) l FULL JOIN %1$s o ON o.key = l.key
  WHERE l.step IS DISTINCT FROM 'cancel'
    AND (l.key IS NULL
      OR (o.key IS NULL AND l.outcome IN ('approved', 'declined', 'closed', 'differs'))
      OR (o.key IS NOT NULL AND l.outcome NOT IN ('unknown', 'differs') AND l.outcome <> o.outcome)
      OR (l.outcome = 'differs' AND (o.outcome <> 'approved' OR o.amount_minor = l.amount_minor)))
  $query$, provider_ledger, first_order_id);
END
$$;
