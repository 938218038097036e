-- The database's record of the order executor's Raft cluster (docs/adr/0058).
-- Owner: src/domain/cluster_record. cluster_record.h describes the columns.
CREATE SCHEMA executor;

CREATE TABLE executor.cluster (
  only_row        boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  version         bigint  NOT NULL DEFAULT 1,
  id              text    NOT NULL DEFAULT '',
  phase           text    NOT NULL DEFAULT 'none'
                          CHECK (phase IN ('none', 'pending', 'forming', 'active')),
  first_member    bigint  NOT NULL DEFAULT 0,
  expected_voters integer NOT NULL DEFAULT 0,
  upgrading       boolean NOT NULL,
  first_term      bigint  NOT NULL DEFAULT 1,
  first_index     bigint  NOT NULL DEFAULT 1,
  first_time_ms   bigint  NOT NULL DEFAULT 0,
  projected_index bigint  NOT NULL,
  closed_code     text    NOT NULL DEFAULT ''
                          CHECK (closed_code IN ('', 'provider_ahead', 'restored', 'reconciling')),
  CHECK ((id = '') = (phase = 'none'))
);

-- Executed orders prove that a cluster exists, although it has no id yet.
INSERT INTO executor.cluster (upgrading, projected_index)
  SELECT coalesce(max(executor_index), 0) > 0, coalesce(max(executor_index), 0) FROM orders.orders;

-- One row per member id. The rows are deleted when a new cluster replaces the current one.
CREATE TABLE executor.member (
  id            bigint PRIMARY KEY,
  incarnation   bigint NOT NULL,
  address       text   NOT NULL,
  heartbeats    bigint NOT NULL DEFAULT 0,
  term          bigint NOT NULL,
  applied_term  bigint NOT NULL,
  applied_index bigint NOT NULL
);

-- The only cluster whose calls the participants execute. Empty accepts every caller.
ALTER TABLE inventory.fence ADD COLUMN cluster_id text NOT NULL DEFAULT '';
ALTER TABLE payment.fence ADD COLUMN cluster_id text NOT NULL DEFAULT '';

-- Closes checkout until `reconcile` has run. The first code is kept.
CREATE FUNCTION executor.close_checkout(code text) RETURNS void LANGUAGE sql AS $$
  UPDATE executor.cluster SET closed_code = code, version = version + 1 WHERE closed_code = ''
$$;

-- Called in the transaction that projects log entries up to `newest`. Fails if the database has lost
-- the projections up to `known`, because advancing the index would then hide the loss.
CREATE FUNCTION executor.record_projection(known bigint, newest bigint) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
  UPDATE executor.cluster SET projected_index = greatest(projected_index, newest)
  WHERE projected_index >= known;
  IF NOT FOUND THEN
    RAISE EXCEPTION 'the database is older than the Raft log'
      USING ERRCODE = 'object_not_in_prerequisite_state';
  END IF;
END
$$;
