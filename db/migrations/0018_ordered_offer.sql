-- An order line keeps what distinguished its offer at the time of sale (orders::Offer). The lines
-- of earlier orders have empty values. Owner: src/shop/orders.
ALTER TABLE orders.order_line
  ADD COLUMN subtitle       text   NOT NULL DEFAULT '',
  ADD COLUMN authors        text[] NOT NULL DEFAULT '{}',
  ADD COLUMN series         text   NOT NULL DEFAULT '',
  ADD COLUMN volume         text   NOT NULL DEFAULT '',
  ADD COLUMN publisher      text   NOT NULL DEFAULT '',
  ADD COLUMN edition        text   NOT NULL DEFAULT '',
  ADD COLUMN binding        text   NOT NULL DEFAULT '',
  ADD COLUMN language       text   NOT NULL DEFAULT '',
  ADD COLUMN isbn13         text   NOT NULL DEFAULT '',
  ADD COLUMN condition_note text   NOT NULL DEFAULT '';
