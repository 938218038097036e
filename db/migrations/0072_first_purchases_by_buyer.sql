-- A buyer is named after the first order, so the primary key already finds the purchases of that
-- order. Only the purchases of later orders need an entry in the index by order.
-- Owner: src/services/suggestions.
CREATE INDEX purchase_by_later_order ON suggestions.purchase (order_id) WHERE order_id <> buyer;
DROP INDEX suggestions.purchase_by_order;

CREATE OR REPLACE FUNCTION suggestions.forget_purchases(order_ids text[], names text[]) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  -- Waits for a batch that is being counted. A later batch sees that the orders are anonymised.
  PERFORM FROM suggestions.purchase_cursor FOR UPDATE;
  DELETE FROM suggestions.purchase WHERE buyer = ANY (order_ids) AND order_id = buyer;
  DELETE FROM suggestions.purchase WHERE order_id = ANY (order_ids) AND order_id <> buyer;
  DELETE FROM suggestions.buyer_name WHERE name = ANY (names);
  -- A buyer is named after the first order, which would link that order to the buyer's later ones.
  WITH renamed AS MATERIALIZED (
    SELECT old, gen_random_uuid()::text AS new FROM unnest(order_ids) AS old),
  purchases AS (
    UPDATE suggestions.purchase SET buyer = renamed.new FROM renamed
    WHERE buyer = renamed.old AND buyer = ANY (order_ids))
  UPDATE suggestions.buyer_name SET buyer = renamed.new FROM renamed
  WHERE buyer = renamed.old AND buyer = ANY (order_ids);
END
$$;
