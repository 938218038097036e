-- Stock, and inventory's state in the two-phase commit. Owner: src/services/inventory. Rule numbers
-- refer to docs/protocol.md.
CREATE SCHEMA inventory;

-- free = on_hand - committed (docs/adr/0126). It is negative if orders need more copies than there
-- are, and on_hand is negative if more were shipped than counted. Pages and exports show 0 instead.
CREATE TABLE inventory.stock (
  book_id    text   COLLATE "C" PRIMARY KEY,       -- rows are locked in this order (P4)
  listed     bigint NOT NULL CHECK (listed >= 0),  -- the quantity in the last file that had one
  last_count bigint NOT NULL DEFAULT 0,            -- imported or typed
  initial    bigint NOT NULL,                      -- the sum of the book's adjustments
  held       bigint NOT NULL DEFAULT 0 CHECK (held >= 0),
  sold       bigint NOT NULL DEFAULT 0 CHECK (sold >= 0),
  fulfilled  bigint NOT NULL DEFAULT 0,            -- sold, and then shipped, refunded or hidden
  on_hand    bigint GENERATED ALWAYS AS (initial - fulfilled) STORED,
  committed  bigint GENERATED ALWAYS AS (held + sold - fulfilled) STORED,
  free       bigint GENERATED ALWAYS AS (initial - held - sold) STORED,
  counted_at timestamptz                           -- of the last count; NULL if there was none
);

-- Only an adjustment may make `free` negative. An order may not.
CREATE FUNCTION inventory.guard_stock() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  RAISE EXCEPTION 'no copy of % is free', NEW.book_id USING ERRCODE = 'check_violation';
END
$$;
CREATE TRIGGER guard BEFORE UPDATE ON inventory.stock FOR EACH ROW
  WHEN (NEW.held + NEW.sold > OLD.held + OLD.sold AND NEW.initial < NEW.held + NEW.sold)
  EXECUTE FUNCTION inventory.guard_stock();

-- Every book with copies has catalogue.book.stocked, so that lists can skip a supplier's titles by
-- an index. The flag is never cleared, so an order or a refund never locks a book.
CREATE FUNCTION inventory.mark_stocked() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  UPDATE catalogue.book SET stocked = true WHERE book_id = NEW.book_id COLLATE "default" AND stocked IS FALSE;
  RETURN NULL;
END
$$;
CREATE TRIGGER mark_stocked AFTER INSERT OR UPDATE OF initial ON inventory.stock FOR EACH ROW
  WHEN (NEW.initial > 0) EXECUTE FUNCTION inventory.mark_stocked();

-- A book that was removed and is added again still has its stock.
CREATE FUNCTION inventory.mark_new_book() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  NEW.stocked := NEW.initial_stock > 0 OR EXISTS (
    SELECT FROM inventory.stock WHERE book_id = NEW.book_id AND initial + held + sold > 0);
  RETURN NEW;
END
$$;
CREATE TRIGGER mark_stocked BEFORE INSERT ON catalogue.book FOR EACH ROW
  EXECUTE FUNCTION inventory.mark_new_book();

-- Every change of stock.initial or stock.fulfilled.
CREATE TABLE inventory.adjustment (
  book_id       text   COLLATE "C" NOT NULL,
  adjustment_id bigint GENERATED ALWAYS AS IDENTITY,
  cause         text   NOT NULL CHECK (
                         cause IN ('count', 'shipment', 'refund', 'never_sent', 'lost', 'trial')),
  reference     text   CHECK ((reference IS NULL) = (cause = 'count')),  -- a shipment, refund or order
  copies        bigint NOT NULL,  -- counted, or else added to those on hand
  occurred_at   timestamptz NOT NULL,
  change        bigint NOT NULL,  -- of stock.initial
  free_after    bigint NOT NULL,
  recorded_at   timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (book_id, adjustment_id)
);
CREATE UNIQUE INDEX adjustment_by_reference ON inventory.adjustment (reference, book_id, cause)
  WHERE reference IS NOT NULL;
CREATE INDEX adjustment_by_time ON inventory.adjustment (book_id, occurred_at) WHERE cause <> 'count';
-- An index on stock.free would prevent heap-only updates.
CREATE INDEX adjustment_with_shortfall ON inventory.adjustment (book_id) WHERE free_after < 0;

CREATE FUNCTION inventory.report_shortfall() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  PERFORM orders.report_shortfall(NEW.book_id COLLATE "default");
  RETURN NULL;
END
$$;
CREATE TRIGGER report_shortfall AFTER INSERT ON inventory.adjustment FOR EACH ROW
  WHEN (NEW.free_after < 0 AND NEW.change < 0) EXECUTE FUNCTION inventory.report_shortfall();

-- The highest Raft term received (docs/adr/0008). Every call locks the row FOR SHARE, so raising
-- the term waits for the calls of the old term, and none of them commits afterwards.
CREATE TABLE inventory.fencing_token (
  only_row   boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  highest    bigint  NOT NULL,
  cluster_id text    NOT NULL DEFAULT ''  -- the only cluster whose calls are executed; empty: any
);
INSERT INTO inventory.fencing_token (highest) VALUES (0);

-- The state of each order. Rows are never deleted (P1). Updates are heap-only, which needs free
-- space on the page and no index on a changed column.
CREATE TABLE inventory.participant (
  order_id      text   COLLATE "C" PRIMARY KEY,
  state         text   NOT NULL CHECK (state IN ('prepared', 'voted_no', 'committed', 'aborted')),
  reason        text   NOT NULL DEFAULT '' CHECK ((reason <> '') = (state = 'voted_no')),
  fencing_token bigint NOT NULL,
  book_ids      text[] NOT NULL,  -- empty if Abort arrived before Prepare
  quantities    bigint[] NOT NULL,
  clock         bytea  NOT NULL,  -- the order's vector clock after inventory's last event
  changed_at    timestamptz NOT NULL DEFAULT now(),
  CHECK (cardinality(book_ids) = cardinality(quantities))
) WITH (fillfactor = 90);

-- The state transitions of inventory/participant.h.
CREATE FUNCTION inventory.is_legal_transition(from_state text, to_state text) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
  SELECT from_state = to_state
      OR (from_state = 'prepared' AND to_state IN ('committed', 'aborted'))
$$;

CREATE FUNCTION inventory.guard_participant() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF TG_OP = 'DELETE' OR NOT inventory.is_legal_transition(OLD.state, NEW.state)
     OR NEW.fencing_token < OLD.fencing_token OR NEW.order_id <> OLD.order_id
     OR NEW.book_ids <> OLD.book_ids OR NEW.quantities <> OLD.quantities THEN
    RAISE EXCEPTION 'participant rows only move forward' USING ERRCODE = 'check_violation';
  END IF;
  RETURN NEW;
END
$$;
CREATE TRIGGER guard BEFORE UPDATE OR DELETE ON inventory.participant
  FOR EACH ROW EXECUTE FUNCTION inventory.guard_participant();

-- The last statements of a call are sent together with the COMMIT, so the server must check their
-- row counts. The caller retries after the error.
CREATE FUNCTION inventory.check_row_count(expected bigint, written bigint) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
  IF written <> expected THEN
    RAISE EXCEPTION 'a row was inserted or updated concurrently' USING ERRCODE = 'serialization_failure';
  END IF;
END
$$;

-- Functions for the orchestrator.

-- Applies stock counts in the caller's transaction. Calls must not overlap. `numbers` are the copies
-- on hand at `counted_at`, or -1 for a book that was not counted. Unless `recount` is set, a number
-- equal to `listed` can only lower the stock, so that importing a file again does not restore shipped
-- copies. A `typed` count keeps `listed`, and thus that protection.
-- Returns the counted and the new books; free_before is NULL for a new one.
CREATE FUNCTION inventory.import_stock(
  book_ids text[], numbers bigint[], counted_at timestamptz DEFAULT NULL, recount boolean DEFAULT false,
  typed boolean DEFAULT false)
RETURNS TABLE (book_id text, free_before bigint, free_after bigint)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
  moment timestamptz;
BEGIN
  -- Locks in the order of rule P4. The next statements see the changes of earlier lock holders.
  PERFORM FROM inventory.stock s WHERE s.book_id = ANY (book_ids) ORDER BY s.book_id FOR UPDATE;
  moment := least(import_stock.counted_at, clock_timestamp());
  RETURN QUERY
  WITH counted AS (
    SELECT i.book_id, greatest(i.number, 0) AS copies, s.free, coalesce(s.initial, 0) AS initial,
           present.on_hand - coalesce(s.on_hand, 0) AS change,
           CASE WHEN i.number >= 0 THEN moment END AS at
    FROM unnest(book_ids, numbers) AS i (book_id, number)
    -- The second condition finds the rows by their key, however large the shop is.
    LEFT JOIN inventory.stock s ON s.book_id = i.book_id AND s.book_id = ANY (book_ids)
    CROSS JOIN LATERAL (
      SELECT greatest(i.number, 0) + coalesce(sum(a.copies), 0)::bigint AS on_hand
      FROM inventory.adjustment a
      WHERE a.book_id = s.book_id AND a.cause <> 'count' AND a.occurred_at > moment) present
    WHERE s.book_id IS NULL
       OR (i.number >= 0 AND (recount OR i.number <> s.listed OR present.on_hand < s.on_hand))),
  stored AS (
    INSERT INTO inventory.stock AS stock (book_id, listed, last_count, initial, counted_at)
    SELECT c.book_id, c.copies, c.copies, c.initial + c.change, c.at
    FROM counted c ORDER BY c.book_id COLLATE "C"
    ON CONFLICT (book_id) DO UPDATE
      SET listed = CASE WHEN typed THEN stock.listed ELSE excluded.listed END,
          last_count = excluded.last_count, initial = excluded.initial, counted_at = excluded.counted_at
    RETURNING stock.book_id, stock.free),
  noted AS (
    INSERT INTO inventory.adjustment (book_id, cause, copies, occurred_at, change, free_after)
    SELECT c.book_id, 'count', c.copies, moment, c.change, stored.free
    FROM counted c JOIN stored ON stored.book_id = c.book_id WHERE c.change <> 0)
  SELECT c.book_id, c.free, stored.free
  FROM counted c JOIN stored ON stored.book_id = c.book_id;
END
$$;

-- Adds to the copies on hand and to those committed (B6). The books must be distinct. A second call
-- for the same cause, reference and book violates adjustment_by_reference.
--
-- A parcel that was never sent was in the building all along. Its adjustment therefore has the time
-- of its shipment, and adds no copies to a count that was taken since.
CREATE FUNCTION inventory.adjust_stock(
  cause text, reference text, book_ids text[], on_hand_changes bigint[], committed_changes bigint[])
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
  shipped_at timestamptz;
BEGIN
  PERFORM FROM inventory.stock WHERE book_id = ANY (book_ids) ORDER BY book_id FOR UPDATE;  -- P4
  IF cause = 'never_sent' THEN
    SELECT a.occurred_at INTO shipped_at FROM inventory.adjustment a WHERE a.reference = reference;
  END IF;
  WITH lines AS (
    SELECT line.*, CASE WHEN s.counted_at >= shipped_at THEN 0 ELSE line.on_hand END - line.committed AS change
    FROM unnest(book_ids, on_hand_changes, committed_changes) AS line (book_id, on_hand, committed)
    JOIN inventory.stock s ON s.book_id = line.book_id AND s.book_id = ANY (book_ids)),
  adjusted AS (
    UPDATE inventory.stock s SET initial = s.initial + line.change, fulfilled = s.fulfilled - line.committed
    FROM lines line WHERE s.book_id = line.book_id AND s.book_id = ANY (book_ids)
    RETURNING s.book_id, line.on_hand, line.change, s.free)
  INSERT INTO inventory.adjustment (book_id, cause, reference, copies, occurred_at, change, free_after)
  SELECT book_id, cause, reference, on_hand, (SELECT coalesce(shipped_at, clock_timestamp())), change, free
  FROM adjusted;
END
$$;

-- Views for other services and `audit`.

CREATE VIEW inventory.published_stock AS
  SELECT book_id, free FROM inventory.stock;
CREATE VIEW inventory.published_counts AS
  SELECT book_id, greatest(on_hand, 0) AS on_hand, committed, greatest(free, 0) AS available, listed,
         last_count, counted_at
  FROM inventory.stock;
CREATE VIEW inventory.published_shortfalls AS
  SELECT book_id, on_hand, committed FROM inventory.published_counts
  WHERE committed > on_hand
    AND book_id = ANY (ARRAY(SELECT DISTINCT book_id FROM inventory.adjustment WHERE free_after < 0));
CREATE VIEW inventory.published_holds AS
  SELECT order_id, state, reason, fencing_token, changed_at FROM inventory.participant;

-- One row for each violated invariant.
CREATE VIEW inventory.published_audit AS
  WITH claimed AS (
    SELECT line.book_id,
           coalesce(sum(line.quantity) FILTER (WHERE p.state = 'prepared'), 0) AS held,
           coalesce(sum(line.quantity) FILTER (WHERE p.state = 'committed'), 0) AS sold
    FROM inventory.participant p, unnest(p.book_ids, p.quantities) AS line (book_id, quantity)
    WHERE p.state IN ('prepared', 'committed')
    GROUP BY line.book_id),
  adjusted AS (
    SELECT book_id, sum(change) AS counted_in FROM inventory.adjustment GROUP BY book_id),
  counted AS (
    SELECT book_id, s.free, s.held, s.sold, coalesce(a.counted_in, 0) AS counted_in,
           coalesce(c.held, 0) AS held_by_orders, coalesce(c.sold, 0) AS sold_to_orders
    FROM inventory.stock s FULL JOIN claimed c USING (book_id) LEFT JOIN adjusted a USING (book_id))
  SELECT 'stock' AS name, book_id AS subject,
         'free + held + sold = all that was counted in' AS expected,
         format('%s + %s + %s, counted in %s', free, held, sold, counted_in) AS found
  FROM counted
  WHERE (free + held + sold = counted_in AND least(held, sold) >= 0) IS NOT TRUE
  UNION ALL
  -- The last adjustment may have made `free` negative, but no order may have lowered it since.
  SELECT 'oversold', s.book_id, format('at least %s free', least(0, last.free_after)),
         format('%s', s.free)
  FROM inventory.stock s CROSS JOIN LATERAL (
    SELECT a.free_after FROM inventory.adjustment a WHERE a.book_id = s.book_id
    ORDER BY a.adjustment_id DESC LIMIT 1) last
  WHERE s.free < 0 AND s.free < last.free_after
  UNION ALL
  SELECT 'held', book_id, format('%s held by orders', held_by_orders), format('%s', held)
  FROM counted WHERE held IS DISTINCT FROM held_by_orders
  UNION ALL
  SELECT 'sold', book_id, format('%s sold to orders', sold_to_orders), format('%s', sold)
  FROM counted WHERE sold IS DISTINCT FROM sold_to_orders
  UNION ALL
  -- No row's fencing token may exceed the highest one received.
  SELECT 'fencing_token', order_id, format('at most %s, the highest seen', highest), format('%s', fencing_token)
  FROM inventory.participant, inventory.fencing_token WHERE fencing_token > highest
  UNION ALL
  SELECT 'fencing_token', 'inventory.participant', 'a guard against lower fencing tokens', 'none'
  WHERE NOT EXISTS (
    SELECT FROM pg_catalog.pg_trigger
    WHERE tgrelid = 'inventory.participant'::regclass AND tgname = 'guard' AND tgenabled <> 'D');

-- Inventory's part of an order; see orders.try_writes().
CREATE FUNCTION inventory.try_writes() RETURNS void LANGUAGE plpgsql SET lock_timeout = '1s' AS $$
DECLARE
  id text := 'ord_' || lpad(pg_backend_pid()::text, 26, '0');
BEGIN
  PERFORM FROM inventory.fencing_token WHERE false FOR SHARE;
  INSERT INTO inventory.participant (order_id, state, fencing_token, book_ids, quantities, clock)
  VALUES (id, 'prepared', 0, '{}', '{}', '');
  UPDATE inventory.participant SET state = 'committed' WHERE order_id = id;
  UPDATE inventory.stock SET held = held
  WHERE book_id = (SELECT book_id FROM inventory.stock ORDER BY book_id LIMIT 1 FOR UPDATE SKIP LOCKED);
  SET CONSTRAINTS ALL IMMEDIATE;
  RAISE SQLSTATE 'UNDO1';
EXCEPTION WHEN SQLSTATE 'UNDO1' THEN NULL;
END
$$;
