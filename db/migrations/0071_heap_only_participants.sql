-- Makes the updates of the participants' rows heap-only (HOT). That needs free space on the row's
-- page, and no index whose key or predicate names a changed column.
-- Owners: src/services/payment and src/services/inventory.

-- `state` changes three times in a payment, `unfinished` only once. A trigger sets it, because
-- adding a generated column would rewrite the table.
ALTER TABLE payment.participant
  ADD COLUMN unfinished boolean NOT NULL DEFAULT false,
  SET (fillfactor = 90);

CREATE FUNCTION payment.mark_unfinished() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NEW.unfinished := NEW.state NOT IN ('refused', 'committed', 'aborted');
  RETURN NEW;
END
$$;
CREATE TRIGGER mark_unfinished BEFORE INSERT OR UPDATE ON payment.participant
  FOR EACH ROW EXECUTE FUNCTION payment.mark_unfinished();

UPDATE payment.participant SET unfinished = true
WHERE state IN ('preparing', 'prepared', 'committing', 'capture_refused', 'aborting');
DROP INDEX payment.participant_unfinished;
CREATE INDEX participant_unfinished ON payment.participant (order_id) WHERE unfinished;

-- Only `audit` used this index, and it reads the whole ledger anyway.
DROP INDEX payment.ledger_unknown;
ALTER TABLE payment.ledger SET (fillfactor = 90);

-- A card is looked up by its order. The sweeper reads the whole vault, which holds only the cards
-- of unfinished orders and of the last hour's abandoned attempts.
DROP INDEX payment.vault_by_age;
ALTER TABLE payment.vault
  DROP CONSTRAINT vault_pkey,
  DROP CONSTRAINT vault_order_id_attempt_restart_key,
  ADD PRIMARY KEY (order_id, attempt, restart);

-- Only an import of a dated stock count used this index. It now scans the table once.
DROP INDEX inventory.participant_by_commit;
ALTER TABLE inventory.participant SET (fillfactor = 90);

-- Every payment transaction calls this function. As an SQL function it was parsed and planned for
-- each call; PL/pgSQL caches the plan, and replans if payment.ledger is replaced.
CREATE OR REPLACE FUNCTION payment.database_instance() RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
  RETURN (SELECT extract(epoch FROM pg_postmaster_start_time())::text || '/' || oid::text || '/'
                 || pg_relation_filenode('payment.ledger')::text
          FROM pg_catalog.pg_database WHERE datname = current_database());
END
$$;
