-- Keeps a wrong date from deleting data, also across restarts (docs/adr/0103). Owner:
-- src/services/orchestrator.
CREATE TABLE orders.retention_clock (
  only_row   boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  trusted_at timestamptz NOT NULL,  -- the last time that was plausible or confirmed
  gap_at     timestamptz            -- trusted_at as of the last implausible time; NULL if none
);
-- The date may already be wrong during this migration.
INSERT INTO orders.retention_clock (trusted_at)
  SELECT max(updated_at) FROM orders.orders HAVING count(*) > 0;

-- Other deletions by age use the earlier of their own time and `latest`, which is NULL before the
-- first pass. An hour is the longest interval between passes.
CREATE VIEW orders.published_retention_clock AS
  SELECT max(trusted_at) + interval '1 hour' AS latest FROM orders.retention_clock;

CREATE OR REPLACE FUNCTION operators.delete_expired() RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  DELETE FROM operators.ended_session WHERE ended_at <
    (SELECT least(now(), latest) FROM orders.published_retention_clock) - interval '1 hour';
  DELETE FROM operators.audit_entry WHERE id IN (
    SELECT id FROM operators.audit_entry WHERE at <
      (SELECT least(now(), latest) FROM orders.published_retention_clock) - interval '400 days'
    LIMIT 10000);
$$;
