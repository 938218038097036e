-- The privileges of each service's role (docs/adr/0065). `up` and `migrate` run this file in one
-- transaction after the migrations. It is idempotent. Each variable is the name of an existing role, as in
--   psql --single-transaction -v orchestrator=ROLE -v executor=ROLE ... -f db/privileges.sql
--
-- A role has privileges on the tables of its own schemas only. In other schemas it gets views named
-- published_* and SECURITY DEFINER functions. No role may own or create an object: a restore makes
-- the database's owner the owner of every function.

REVOKE ALL ON ALL TABLES IN SCHEMA
  catalogue, orders, operators, executor, inventory, payment, sandbox, suggestions, fraud
  FROM :"orchestrator", :"executor", :"inventory", :"payment", :"suggestions", :"fraud";
REVOKE ALL ON ALL FUNCTIONS IN SCHEMA
  catalogue, orders, operators, executor, inventory, payment, sandbox, suggestions, fraud
  FROM :"orchestrator", :"executor", :"inventory", :"payment", :"suggestions", :"fraud";

-- Every role may call a function, unless it is SECURITY DEFINER. A restore resets functions to the
-- server's default, which can be either.
DO $$
DECLARE
  routine regprocedure;
  definer boolean;
BEGIN
  FOR routine, definer IN SELECT oid, prosecdef FROM pg_proc WHERE pronamespace::regnamespace::text IN (
    'catalogue', 'orders', 'operators', 'executor', 'inventory', 'payment', 'sandbox', 'suggestions', 'fraud')
  LOOP
    EXECUTE format(CASE WHEN definer THEN 'REVOKE ALL ON FUNCTION %s FROM PUBLIC'
                        ELSE 'GRANT EXECUTE ON FUNCTION %s TO PUBLIC' END, routine);
  END LOOP;
END
$$;

-- Every service waits for the schema version that it was built with.
GRANT SELECT ON public.schema_migration
  TO :"orchestrator", :"executor", :"inventory", :"payment", :"suggestions", :"fraud";

-- Orchestrator.
GRANT USAGE ON SCHEMA catalogue, orders, operators, executor, inventory, payment, suggestions, fraud
  TO :"orchestrator";
GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA catalogue, orders TO :"orchestrator";
GRANT USAGE ON ALL SEQUENCES IN SCHEMA catalogue, orders TO :"orchestrator";
GRANT SELECT ON executor.published_cluster, inventory.published_stock, inventory.published_counts,
  inventory.published_shortfalls TO :"orchestrator";
GRANT SELECT (order_id) ON inventory.published_holds TO :"orchestrator";
GRANT SELECT ON fraud.published_records, suggestions.published_demand TO :"orchestrator";
GRANT SELECT (order_id, provider, intent_id) ON payment.published_payments TO :"orchestrator";
GRANT SELECT ON payment.published_discrepancies, payment.published_resolutions TO :"orchestrator";
GRANT EXECUTE ON FUNCTION orders.request_refund_sync, inventory.adjust_stock TO :"orchestrator";
GRANT SELECT ON operators.token, operators.backup_state TO :"orchestrator";
GRANT SELECT, INSERT ON operators.audit_entry, operators.ended_session TO :"orchestrator";
GRANT EXECUTE ON FUNCTION catalogue.refresh_vocabulary, operators.register_file_token,
  operators.delete_expired, inventory.import_stock, payment.forget_cards,
  payment.try_writes_as_owner, suggestions.forget_purchases TO :"orchestrator";

-- Order executor.
GRANT USAGE ON SCHEMA executor, orders, inventory, payment TO :"executor";
GRANT SELECT, UPDATE ON executor.cluster TO :"executor";
GRANT SELECT, INSERT, UPDATE ON executor.member, orders.published_events TO :"executor";
GRANT SELECT, UPDATE (state, reason, revision, updated_at, executor_index, clock,
  completed_transaction, submit_bytes) ON orders.published_executions TO :"executor";
GRANT SELECT ON orders.published_lines, orders.published_forced_breakers, inventory.published_holds,
  payment.published_payments TO :"executor";
GRANT EXECUTE ON FUNCTION executor.fence_participants TO :"executor";

-- Inventory.
GRANT USAGE ON SCHEMA inventory TO :"inventory";
GRANT SELECT, UPDATE (highest) ON inventory.fencing_token TO :"inventory";
GRANT SELECT, UPDATE ON inventory.stock TO :"inventory";
GRANT SELECT ON inventory.off_sale TO :"inventory";
GRANT SELECT, INSERT, UPDATE ON inventory.participant TO :"inventory";

-- Payment, which also runs the sandbox provider.
GRANT USAGE ON SCHEMA payment, sandbox, orders, executor TO :"payment";
GRANT SELECT, UPDATE (highest) ON payment.fencing_token TO :"payment";
GRANT SELECT, INSERT, UPDATE ON payment.participant, payment.ledger TO :"payment";
GRANT SELECT, INSERT, UPDATE ON payment.refund_attempt TO :"payment";
GRANT SELECT, INSERT, UPDATE ON payment.resolution TO :"payment";
GRANT SELECT, INSERT, UPDATE, DELETE ON payment.vault TO :"payment";
GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA sandbox TO :"payment";
GRANT SELECT ON orders.published_order_states, executor.published_cluster TO :"payment";
GRANT SELECT ON orders.published_disputes, orders.published_unmatched_refunds TO :"payment";
GRANT EXECUTE ON FUNCTION orders.request_refund_sync TO :"payment";
GRANT EXECUTE ON FUNCTION executor.close_checkout TO :"payment";

-- Suggestions.
GRANT USAGE ON SCHEMA suggestions, catalogue, orders, inventory TO :"suggestions";
GRANT SELECT ON catalogue.published_today, catalogue.published_exclusions TO :"suggestions";
GRANT EXECUTE ON FUNCTION suggestions.drop_vector_index, suggestions.create_vector_index
  TO :"suggestions";
GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA suggestions TO :"suggestions";
GRANT USAGE ON ALL SEQUENCES IN SCHEMA suggestions TO :"suggestions";
GRANT SELECT ON catalogue.published_books, inventory.published_stock, orders.published_purchases
  TO :"suggestions";

-- Fraud detection.
GRANT USAGE ON SCHEMA fraud, orders TO :"fraud";
GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA fraud TO :"fraud";
GRANT SELECT ON orders.published_order_times, orders.published_retention_clock TO :"fraud";
GRANT USAGE ON ALL SEQUENCES IN SCHEMA fraud TO :"fraud";
