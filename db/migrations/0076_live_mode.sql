-- Has a row once the shop has started in Stripe's live mode. The sample books were withdrawn then,
-- and are not loaded again (docs/adr/0103). Owner: src/domain/catalogue.
CREATE TABLE catalogue.live_mode (
  only_row   boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  started_at timestamptz NOT NULL DEFAULT now()
);
