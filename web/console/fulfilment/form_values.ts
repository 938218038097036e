// Converts the texts of the shipment and refund forms to requests. Has no side effects.
import { plain } from '../../shared/money';
import { isoDay } from '../format';
import { minorUnits, narrow } from '../parse';

// Texts and error messages by the name of the field.
export type Texts = Record<string, string>;

// One quantity field: `available` copies of a book can be shipped or refunded.
export interface QuantityRow {
  name: string;
  book_id: string;
  available: number;
  returned?: boolean;
}

// Returns the rows with a quantity above 0, in the order of the request's `lines`. An empty field is 0.
export function readQuantities<Row extends QuantityRow>(rows: Row[], textOf: (row: Row) => string) {
  const errors: Texts = {};
  const chosen = rows.flatMap((row) => {
    const text = narrow(textOf(row));
    if (!/^\d*$/.test(text) || Number(text) > row.available)
      errors[row.name] = `Must be a number from 0 to ${row.available}.`;
    return Number(text) > 0 ? [{ ...row, quantity: Number(text) }] : [];
  });
  return { chosen, errors };
}

// Returns the error of a row's field. The server names the row by its position in `sent`.
export function quantityError(errors: Texts, row: QuantityRow, sent: QuantityRow[]): string | undefined {
  const line = `/lines/${sent.findIndex(({ name }) => name === row.name)}`;
  return errors[row.name] ?? errors[`${line}/quantity`] ?? errors[`${line}/book_id`] ?? errors[line];
}

export function readAmount(text: string, currency: string): { amount?: number; errors: Texts } {
  const amount = minorUnits(text, currency);
  return amount
    ? { amount, errors: {} }
    : {
        errors: {
          '/amount': `Must be an amount such as ${plain({ currency, minor: 1250 })}, without thousands separators.`,
        },
      };
}

export interface Tracking {
  carrier: string;
  number: string;
  url: string;
}

// Returns the link for a new parcel, if the previous parcel of the same carrier had its number in its link.
export function trackingUrlFor(previous: Tracking, carrier: string, number: string): string {
  const [before, after] = [previous.number, number.trim()].map(encodeURIComponent);
  // A short number could match another part of the link.
  const applies = carrier.trim() === previous.carrier && before.length >= 6 && after && previous.url.includes(before);
  return applies ? previous.url.split(before).join(after) : '';
}

// Returns the first and last day (YYYY-MM-DD) of the month that is `offset` months after the shop's current one.
export function monthRange(offset: number) {
  const today = new Date(isoDay(Date.now()));
  const dayOf = (month: number, day: number) =>
    new Date(Date.UTC(today.getUTCFullYear(), today.getUTCMonth() + month, day)).toISOString().slice(0, 10);
  return { from: dayOf(offset, 1), to: dayOf(offset + 1, 0) };
}
