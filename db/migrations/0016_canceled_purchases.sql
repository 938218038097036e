-- Bestsellers need five buyers, and canceled orders do not count (docs/adr/0019).
-- Owner: src/services/suggestions.

-- The minimum equals CoPurchaseConfig::buyers_min.
CREATE OR REPLACE VIEW suggestions.published_demand AS
  SELECT book_id, demand FROM suggestions.book_buyers WHERE buyers >= 5;

-- The orders that were canceled after their completion. The service deletes a row when it subtracts
-- the order, so a cancellation does not wait for the lock of purchase_cursor.
CREATE TABLE suggestions.cancellation (order_id text PRIMARY KEY);

CREATE FUNCTION suggestions.queue_cancellation() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  INSERT INTO suggestions.cancellation VALUES (NEW.order_id) ON CONFLICT DO NOTHING;
  NOTIFY orders_completed;
  RETURN NULL;
END
$$;
CREATE TRIGGER queue_cancellation AFTER UPDATE OF fulfilment ON orders.orders FOR EACH ROW
  WHEN (NEW.state = 'completed' AND NEW.fulfilment = 'canceled' AND OLD.fulfilment <> 'canceled')
  EXECUTE FUNCTION suggestions.queue_cancellation();

INSERT INTO suggestions.cancellation
  SELECT order_id FROM orders.orders WHERE state = 'completed' AND fulfilment = 'canceled';
