-- The parts of an order's total (ADR 88). They are written with the order and never computed again.
-- They are NULL for an order of an earlier version, whose total is the sum of its lines.
-- The constraints are NOT VALID because every existing row is NULL, so a scan under the lock would
-- prove nothing.
ALTER TABLE orders.orders
  ADD COLUMN tax_included      boolean,  -- in the unit prices and discounts of its lines
  ADD COLUMN tax_country       text,     -- whose rates were applied
  ADD COLUMN delivery_days_min integer,  -- working days, as shown to the shopper
  ADD COLUMN delivery_days_max integer,
  ADD CONSTRAINT price_terms_are_complete CHECK (
    num_nulls(tax_included, tax_country, delivery_days_min, delivery_days_max) IN (0, 4)
    AND delivery_days_min BETWEEN 0 AND delivery_days_max) NOT VALID;

-- goods_minor and delivery_minor include their tax. Over all lines they sum to orders.total_minor.
ALTER TABLE orders.order_line
  ADD COLUMN discount_minor     bigint,
  ADD COLUMN rate_basis_points  integer,
  ADD COLUMN goods_minor        bigint,
  ADD COLUMN goods_tax_minor    bigint,
  ADD COLUMN delivery_minor     bigint,
  ADD COLUMN delivery_tax_minor bigint,
  ADD CONSTRAINT price_parts_are_consistent CHECK (
    num_nulls(discount_minor, rate_basis_points, goods_minor, goods_tax_minor, delivery_minor,
              delivery_tax_minor) IN (0, 6)
    AND discount_minor >= 0 AND rate_basis_points >= 0
    AND goods_tax_minor BETWEEN 0 AND goods_minor
    AND delivery_tax_minor BETWEEN 0 AND delivery_minor
    AND quantity * unit_price_minor - discount_minor
        IN (goods_minor, goods_minor - goods_tax_minor)) NOT VALID;
