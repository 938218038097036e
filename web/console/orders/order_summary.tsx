// Summary of an order: state, lines, price, payment, customer and addresses.
import { money } from '../../shared/money';
import type { Order } from '../api';
import { conditionSuffix, date } from '../format';
import type { Fulfilment } from '../fulfilment/types';
import { useResource } from '../requests';
import type { Address } from './action_effects';
import { OrderPrices, PayUntil, PaymentProvider, PaymentResolution } from './order_prices';
import { statusText } from './order_status';

const formatAddress = ({ line1, line2, postal_code, city, region, country }: Address) =>
  [line1, line2, postal_code, city, region, country].filter(Boolean).join(', ');

export function OrderSummary({ order }: { order: Order }) {
  const {
    status,
    created_at,
    totals,
    lines,
    operator: { customer, billing_address, shipping_address, anonymised_at },
  } = order;
  // Shares its request with OrderFulfilment.
  const fulfilment = useResource<Fulfilment>(`/admin/v1/orders/${order.id}/fulfilment`, {
    enabled: status === 'completed',
  }).data;
  return (
    <section className="order-summary" aria-label="Order summary">
      <p>
        <b>{fulfilment?.trial ? 'Trial order' : statusText(status, order.fulfilment)}</b>, {money(totals.grand)},
        ordered on {date(created_at)}
      </p>
      <PayUntil order={order} />
      <ul>
        {lines.map(({ quantity, title, condition, book_id }, i) => (
          <li key={i}>
            {quantity} × <bdi>{title}</bdi>
            {condition && `${conditionSuffix(condition)}, ${book_id}`}
          </li>
        ))}
      </ul>
      <OrderPrices order={order} />
      <PaymentProvider order={order} />
      <PaymentResolution order={order} />
      {anonymised_at ? (
        <p>
          Personal data removed on {date(anonymised_at)}. Country: {billing_address.country}
        </p>
      ) : (
        <p>
          <bdi>{customer.name}</bdi>,{' '}
          <a href={`mailto:${customer.email.split('@').map(encodeURIComponent).join('@')}`}>{customer.email}</a>,{' '}
          <bdi>{formatAddress(billing_address)}</bdi>
        </p>
      )}
      {shipping_address && !anonymised_at && (
        <p>
          Ships to <bdi>{shipping_address.name}</bdi>, <bdi>{formatAddress(shipping_address)}</bdi>
        </p>
      )}
    </section>
  );
}
