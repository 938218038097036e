// The parts of an order's total, and its payment.
import { money, type Money } from '../../shared/money';
import type { Order } from '../api';
import { date, percent } from '../format';

const PROVIDERS: Record<string, string> = { sandbox: 'Sandbox (no real money)', stripe: 'Stripe' };

const Part = ({ name, amount, sign = '' }: { name: string; amount: Money; sign?: string }) => (
  <tr>
    <th scope="row">{name}</th>
    <td className="number">
      {sign}
      {money(amount)}
    </td>
  </tr>
);

export function OrderPrices({ order: { totals, voucher, shipping_class } }: { order: Order }) {
  const { items, discount, delivery, grand, taxes, tax_included, tax_country } = totals;
  const taxRows = taxes.map(({ rate_basis_points: rate, net, tax }) => (
    <Part
      key={rate}
      name={`${tax_included ? 'Included tax' : 'Tax'}, ${[tax_country, percent(rate)].filter(Boolean).join(' ')} of ${money(net)}`}
      amount={tax}
    />
  ));
  return (
    <table className="price-parts" aria-label="Price">
      <tbody>
        <Part name="Books" amount={items} />
        {voucher && <Part name={`Voucher ${voucher}`} amount={discount} sign="−" />}
        <Part name={`Delivery, ${shipping_class}`} amount={delivery} />
        {!tax_included && taxRows}
        <tr className="total">
          <th scope="row">Total</th>
          <td className="number">{money(grand)}</td>
        </tr>
        {tax_included && taxRows}
      </tbody>
    </table>
  );
}

export const PayUntil = ({
  order: {
    status,
    operator: { pay_until },
  },
}: {
  order: Order;
}) =>
  status === 'awaiting_payment' &&
  pay_until && (
    <p>
      The card is not authorised yet. The order is rejected on {date(pay_until)} unless the shopper completes the
      payment.
    </p>
  );

export const PaymentResolution = ({
  order: {
    operator: { payment_resolution: resolution },
  },
}: {
  order: Order;
}) =>
  resolution && (
    <p>
      The payment was resolved on {date(resolution.resolved_at)}: {money(resolution.captured)} captured,{' '}
      {money(resolution.refunded)} refunded, {money(resolution.written_off)} written off.
    </p>
  );

export const PaymentProvider = ({
  order: {
    operator: { payment_provider: name, payment_intent },
  },
}: {
  order: Order;
}) =>
  name && (
    <details>
      <summary>Payment provider: {PROVIDERS[name] ?? name}</summary>
      <p className="wrap">Payment id: {payment_intent ? <code>{payment_intent}</code> : 'none yet'}</p>
    </details>
  );
