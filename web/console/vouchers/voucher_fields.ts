// Converts between a voucher of the admin API and the texts of its form. Has no side effects.
import { money, plain } from '../../shared/money';
import type { Schema } from '../../shared/schema';
import { isoDay, percent, startOfDay } from '../format';
import { minorUnits, narrow } from '../parse';

export type Voucher = Schema<'Voucher'>;
export type VoucherInput = Schema<'VoucherInput'>;
export type ExcludedBook = Schema<'ExcludedBook'>;

// `kind` is 'percentage' or 'amount', and `lastDay` is YYYY-MM-DD in the shop's time zone.
export type Texts = Record<'code' | 'kind' | 'value' | 'currency' | 'minimum' | 'lastDay' | 'usesMax', string>;
export type FieldErrors = Partial<Record<keyof Texts | 'books', string>>;

export const discountOf = ({ amount, percentage_basis_points = 0 }: Voucher) =>
  amount ? money(amount) : percent(percentage_basis_points);

// Returns the last moment at which the voucher is valid.
export const lastValidMs = (expiresAt: string) => Date.parse(expiresAt) - 1;

const lastDayOf = (expiresAt?: string) => (expiresAt ? isoDay(lastValidMs(expiresAt)) : '');
const endOfDay = (day: string) => startOfDay(day, 1);

export const textsOf = (voucher: Partial<Voucher>, defaultCurrency: string): Texts => ({
  code: voucher.code ?? '',
  kind: voucher.amount ? 'amount' : 'percentage',
  value: voucher.amount ? plain(voucher.amount) : `${(voucher.percentage_basis_points ?? 0) / 100 || ''}`,
  currency: (voucher.amount ?? voucher.minimum)?.currency ?? defaultCurrency,
  minimum: voucher.minimum ? plain(voucher.minimum) : '',
  lastDay: lastDayOf(voucher.expires_at),
  usesMax: `${voucher.uses_max ?? ''}`,
});

function basisPointsOf(text: string) {
  const [, whole, fraction = ''] = /^(\d{1,3})(?:[.,](\d{1,2}))?\s*%?$/.exec(narrow(text)) ?? [];
  const points = Number(whole + fraction.padEnd(2, '0'));
  return points >= 1 && points <= 10_000 ? points : undefined;
}

// Returns the voucher to send, and the fields that could not be read. An unchanged last day keeps
// the exact time of `original`.
export function inputOf(texts: Texts, original: Partial<Voucher>): { input: VoucherInput; errors: FieldErrors } {
  const errors: FieldErrors = {};
  const currency = narrow(texts.currency).toUpperCase();
  const amountIn = (name: 'value' | 'minimum') => {
    const minor = minorUnits(texts[name], currency);
    if (!minor)
      errors[name] = `Must be an amount such as ${plain({ currency, minor: 1250 })}, without thousands separators.`;
    return { currency, minor: minor ?? 0 };
  };
  const input: VoucherInput = { code: narrow(texts.code) || undefined };
  if (texts.kind === 'amount') input.amount = amountIn('value');
  else if (!(input.percentage_basis_points = basisPointsOf(texts.value)))
    errors.value = 'Must be a number from 0.01 to 100.';
  if (narrow(texts.minimum)) input.minimum = amountIn('minimum');
  if (narrow(texts.usesMax)) {
    input.uses_max = Number(narrow(texts.usesMax));
    if (!/^\d+$/.test(narrow(texts.usesMax))) errors.usesMax = 'Must be a whole number.';
  }
  if (texts.lastDay === lastDayOf(original.expires_at)) input.expires_at = original.expires_at;
  else if (texts.lastDay && !(endOfDay(texts.lastDay).getTime() > Date.now()))
    errors.lastDay = 'Must be today or later.';
  else if (texts.lastDay) input.expires_at = endOfDay(texts.lastDay).toISOString();
  return { input, errors };
}

const FIELDS: Record<string, keyof FieldErrors> = {
  code: 'code',
  minimum: 'minimum',
  expires_at: 'lastDay',
  uses_max: 'usesMax',
  excluded_books: 'books',
};

// Assigns the server's errors to fields.
export const fieldErrorsOf = (errors: Schema<'FieldError'>[]): FieldErrors =>
  Object.fromEntries(
    errors.map(({ pointer, detail = 'Is not valid.' }) => [
      pointer.endsWith('/currency') ? 'currency' : (FIELDS[pointer.split('/')[1]] ?? 'value'),
      detail,
    ]),
  );
