// Summary of an order: state, lines, price, payment, customer and addresses.
import { money } from '../../shared/money';
import type { Order } from '../api';
import { countryName, date } from '../format';
import { LineName } from '../offer';
import type { Fulfilment } from '../fulfilment/types';
import { useResource } from '../requests';
import type { Address } from './action_effects';
import { OrderPrices, PayUntil, PaymentProvider, PaymentResolution } from './order_prices';
import { statusText } from './order_status';

const formatAddress = ({ line1, line2, postal_code, city, region, country }: Address) =>
  [line1, line2, postal_code, city, region, countryName(country)].filter(Boolean).join(', ');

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
        {lines.map((line) => (
          <li key={line.book_id}>
            {line.quantity} × <LineName line={line} />
          </li>
        ))}
      </ul>
      <OrderPrices order={order} />
      <PaymentResolution order={order} />
      {anonymised_at ? (
        <p>
          Personal data removed on {date(anonymised_at)}. Country: {countryName(billing_address.country)}
        </p>
      ) : (
        <dl className="parties">
          <dt>Buyer</dt>
          <dd>
            <bdi>{customer.name}</bdi>,{' '}
            <a href={`mailto:${customer.email.split('@').map(encodeURIComponent).join('@')}`}>{customer.email}</a>
          </dd>
          <dt>{shipping_address ? 'Billing address' : 'Ships to'}</dt>
          <dd>
            <bdi>{formatAddress(billing_address)}</bdi>
          </dd>
          {shipping_address && (
            <>
              <dt>Ships to</dt>
              <dd>
                <bdi>{shipping_address.name}</bdi>, <bdi>{formatAddress(shipping_address)}</bdi>
              </dd>
            </>
          )}
        </dl>
      )}
      <PaymentProvider order={order} />
    </section>
  );
}
