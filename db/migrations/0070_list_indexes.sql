-- Indexes for the order list's fulfilment filter and for the sales export. Each holds the completed
-- orders that another index lacks, so completing an order writes to neither.

-- The complement of the unshipped orders in orders_to_pack.
CREATE INDEX orders_by_fulfilment ON orders.orders (fulfilment, order_id)
  WHERE state = 'completed' AND (fulfilment <> 'unshipped' OR anonymised_at IS NOT NULL);

-- The complement of orders_with_personal_data.
CREATE INDEX orders_anonymised_sales ON orders.orders (updated_at)
  WHERE state = 'completed' AND anonymised_at IS NOT NULL;
