-- Vouchers (docs/adr/0089). Owner: src/domain/shop/vouchers.
CREATE TABLE orders.voucher (
  voucher_id              bigint  GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  code                    text    NOT NULL UNIQUE CHECK (code ~ '^[A-Z0-9_-]{6,32}$'),
  -- Of the amount and the minimum. Empty if the voucher applies in every currency.
  currency                text    NOT NULL DEFAULT '' CHECK (currency ~ '^([A-Z]{3})?$'),
  amount_minor            bigint  NOT NULL DEFAULT 0 CHECK (amount_minor >= 0),
  percentage_basis_points integer NOT NULL DEFAULT 0
                                  CHECK (percentage_basis_points BETWEEN 0 AND 10000),
  minimum_minor           bigint  NOT NULL DEFAULT 0 CHECK (minimum_minor >= 0),
  expires_at              timestamptz CHECK (isfinite(expires_at)),
  uses_max                bigint  CHECK (uses_max BETWEEN 1 AND 100000),  -- NULL: no limit
  excluded_book_ids       text[]  NOT NULL DEFAULT '{}' CHECK (
                            cardinality(excluded_book_ids) <= 500
                            AND array_position(excluded_book_ids, NULL) IS NULL),
  disabled                boolean NOT NULL DEFAULT false,
  revision                bigint  NOT NULL DEFAULT 1,
  created_at              timestamptz NOT NULL DEFAULT now(),
  CHECK ((amount_minor > 0) <> (percentage_basis_points > 0)),
  CHECK (currency <> '' OR (amount_minor = 0 AND minimum_minor = 0))
);

-- Not a foreign key, which would make every order lock its voucher's row.
ALTER TABLE orders.orders ADD COLUMN voucher_code text;

-- One row per use of a voucher. An order that ends unsold leaves the view, which frees its use.
CREATE VIEW orders.voucher_use AS
  SELECT voucher_code FROM orders.orders
  WHERE voucher_code IS NOT NULL AND state NOT IN ('rejected', 'failed', 'canceled');
CREATE INDEX orders_using_voucher ON orders.orders (voucher_code)
  WHERE voucher_code IS NOT NULL AND state NOT IN ('rejected', 'failed', 'canceled');
