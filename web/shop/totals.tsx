// The parts of a price, for the checkout and the order page.
import type { OrderTotals, Quote } from './api';
import { t } from './messages';
import { LOCALE } from '../shared/locale';
import { money, type Money } from '../shared/money';

export const daysText = (min: number, max: number) =>
  t(min === max ? 'delivery.days' : 'delivery.days_range', { min, count: max });
export const deliveryPrice = (price: Money) => (price.minor ? money(price) : t('delivery.free'));
export const deliveryTerms = ({ price, days_min, days_max, free_from }: Quote['delivery_options'][number]) =>
  daysText(days_min, days_max) +
  (free_from && price.minor > 0 ? ` · ${t('delivery.free_from', { amount: money(free_from) })}` : '');

const percent = (basisPoints: number) =>
  (basisPoints / 10_000).toLocaleString(LOCALE, { style: 'percent', maximumFractionDigits: 3 });

const Part = ({ name, value, className }: { name: string; value: string; className?: string }) => (
  <div className={className}>
    <dt>{name}</dt>
    <dd className="number">{value}</dd>
  </div>
);

export function Totals({ totals, voucher }: { totals: OrderTotals; voucher?: string }) {
  const { items, discount, delivery, taxes, tax_included: included, grand } = totals;
  return (
    <dl className="totals">
      <Part name={t('cart.subtotal')} value={money(items)} />
      {voucher && <Part name={t('totals.discount', { code: voucher })} value={`−${money(discount)}`} />}
      <Part name={t('checkout.delivery')} value={deliveryPrice(delivery)} />
      {taxes.map(({ rate_basis_points: rate, tax }) => (
        <Part
          key={rate}
          className={included ? 'soft' : undefined}
          name={t(included ? 'totals.tax_included' : 'totals.tax_added', { rate: percent(rate) })}
          value={money(tax)}
        />
      ))}
      <Part className="total" name={t('totals.total')} value={money(grand)} />
    </dl>
  );
}
