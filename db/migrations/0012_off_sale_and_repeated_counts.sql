-- The books that have left the catalogue. Prepare holds no copy of them. Their stock is unchanged,
-- because paid orders are still shipped and a book can be added again. A column of inventory.stock
-- would make an import lock those rows twice, and so not in the order of rule P4.
CREATE TABLE inventory.off_sale (book_id text COLLATE "C" PRIMARY KEY);

CREATE FUNCTION inventory.track_off_sale() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF TG_OP = 'DELETE' THEN
    INSERT INTO inventory.off_sale VALUES (OLD.book_id) ON CONFLICT DO NOTHING;
  ELSE
    DELETE FROM inventory.off_sale WHERE book_id = NEW.book_id;
  END IF;
  RETURN NULL;
END
$$;
CREATE TRIGGER track_off_sale AFTER INSERT OR DELETE ON catalogue.book FOR EACH ROW
  EXECUTE FUNCTION inventory.track_off_sale();

INSERT INTO inventory.off_sale
  SELECT book_id FROM inventory.stock EXCEPT SELECT book_id FROM catalogue.book;

-- The time of a later count that repeated `listed` and was not applied. It makes earlier counts
-- outdated. It is not stored as counted_at, from which adjust_stock() concludes that on_hand already
-- includes a parcel that was never sent.
ALTER TABLE inventory.stock ADD COLUMN repeated_at timestamptz;

CREATE OR REPLACE VIEW inventory.published_counts AS
  SELECT book_id, greatest(on_hand, 0) AS on_hand, committed, greatest(free, 0) AS available, listed,
         last_count, greatest(counted_at, repeated_at) AS counted_at
  FROM inventory.stock;

-- Applies stock counts in the caller's transaction. Calls must not overlap. `numbers` are the copies
-- on hand at `counted_at`, or -1 for a book that was not counted. Unless `recount` is set, a number
-- equal to `listed` can only lower the stock, so that importing a file again does not restore shipped
-- copies. A `typed` count keeps `listed`, and thus that protection.
-- Returns the counted and the new books; free_before is NULL for a new one.
CREATE OR REPLACE FUNCTION inventory.import_stock(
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
  WITH given AS (
    SELECT i.book_id, greatest(i.number, 0) AS copies, s.free, coalesce(s.initial, 0) AS initial,
           present.on_hand - coalesce(s.on_hand, 0) AS change,
           CASE WHEN i.number >= 0 THEN moment END AS at,
           s.book_id IS NULL OR recount OR i.number <> s.listed OR present.on_hand < s.on_hand AS applies
    FROM unnest(book_ids, numbers) AS i (book_id, number)
    -- The second condition finds the rows by their key, however large the shop is.
    LEFT JOIN inventory.stock s ON s.book_id = i.book_id AND s.book_id = ANY (book_ids)
    CROSS JOIN LATERAL (
      SELECT greatest(i.number, 0) + coalesce(sum(a.copies), 0)::bigint AS on_hand
      FROM inventory.adjustment a
      WHERE a.book_id = s.book_id AND a.cause <> 'count' AND a.occurred_at > moment) present
    WHERE s.book_id IS NULL OR i.number >= 0),
  counted AS (SELECT * FROM given WHERE applies),
  -- A repeated number that agrees with the copies on hand confirms them, like any other count.
  repeated AS (
    UPDATE inventory.stock s
    SET repeated_at = moment, counted_at = CASE WHEN g.change = 0 THEN moment ELSE s.counted_at END
    FROM given g
    WHERE NOT g.applies AND s.book_id = g.book_id AND s.book_id = ANY (book_ids)
      AND moment > greatest(s.counted_at, s.repeated_at, '-infinity')),
  stored AS (
    INSERT INTO inventory.stock AS stock (book_id, listed, last_count, initial, counted_at)
    SELECT c.book_id, c.copies, c.copies, c.initial + c.change, c.at
    FROM counted c ORDER BY c.book_id COLLATE "C"
    ON CONFLICT (book_id) DO UPDATE
      SET listed = CASE WHEN typed THEN stock.listed ELSE excluded.listed END,
          last_count = excluded.last_count, initial = excluded.initial, counted_at = excluded.counted_at,
          repeated_at = NULL
    RETURNING stock.book_id, stock.free),
  noted AS (
    INSERT INTO inventory.adjustment (book_id, cause, copies, occurred_at, change, free_after)
    SELECT c.book_id, 'count', c.copies, moment, c.change, stored.free
    FROM counted c JOIN stored ON stored.book_id = c.book_id WHERE c.change <> 0)
  SELECT c.book_id, c.free, stored.free
  FROM counted c JOIN stored ON stored.book_id = c.book_id;
END
$$;
