// Formats amounts of money. The number of decimals comes from the server's ISO 4217 table
// (src/common/money/money.cc). Intl's own number is a display convention that differs from ISO 4217 for HUF,
// RSD, IQD and others, and between browsers.
import type { Schema } from './schema';
import DECIMALS from 'tables/currencies.json';
import { LOCALE } from './locale';

// `minor` is an integer in the minor unit of the ISO 4217 currency.
export type Money = Schema<'Money'>;

export const decimalsOf = (currency: string) => DECIMALS[currency] ?? 2; // the same default as base::format_money
const major = ({ currency, minor }: Money) => minor / 10 ** decimalsOf(currency);

const formats = new Map<string, Intl.NumberFormat>();

function format(amount: Money, decimals: number): string {
  const { currency } = amount;
  const key = `${LOCALE} ${currency} ${decimals}`;
  let cached = formats.get(key);
  if (!cached)
    formats.set(
      key,
      (cached = new Intl.NumberFormat(LOCALE, {
        style: 'currency',
        currency,
        minimumFractionDigits: decimals,
        maximumFractionDigits: decimals,
      })),
    );
  return cached.format(major(amount));
}

// Returns the exact amount in the reader's locale: "€15.99", "¥1,200".
export const money = (amount: Money) => format(amount, decimalsOf(amount.currency));

// Like money(), but omits the decimals of a whole amount: "€15". Never rounds.
export const shortMoney = (amount: Money) => (Number.isInteger(major(amount)) ? format(amount, 0) : money(amount));

// Returns the amount for an input field: "15.99".
export const plain = (amount: Money) => major(amount).toFixed(decimalsOf(amount.currency));
