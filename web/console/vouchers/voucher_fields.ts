// Converts between a voucher of the admin API and the texts of its form. Has no side effects.
import { money, plain } from '../../shared/money';
import type { Complete, Schema } from '../../shared/schema';
import { isoDay, percent, startOfDay } from '../format';
import { minorUnits, narrow } from '../parse';

export type Voucher = Schema<'Voucher'>;
type IgnoredByServer = 'id' | 'version' | 'status' | 'uses' | 'created_at';
export type VoucherInput = Complete<Omit<Schema<'VoucherInput'>, IgnoredByServer>>;
// The part that the form holds as texts.
type TextInput = Omit<VoucherInput, 'used_only' | 'disabled' | 'excluded_books'>;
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
export function inputOf(texts: Texts, original: Partial<Voucher>): { input: TextInput; errors: FieldErrors } {
  const errors: FieldErrors = {};
  const currency = narrow(texts.currency).toUpperCase();
  const amountIn = (name: 'value' | 'minimum') => {
    const minor = minorUnits(texts[name], currency);
    if (!minor)
      errors[name] = `Must be an amount such as ${plain({ currency, minor: 1250 })}, without thousands separators.`;
    return { currency, minor: minor ?? 0 };
  };
  const percentage = () => {
    const points = basisPointsOf(texts.value);
    if (!points) errors.value = 'Must be a number from 0.01 to 100.';
    return points;
  };
  const expiry = () => {
    if (texts.lastDay === lastDayOf(original.expires_at)) return original.expires_at;
    if (!texts.lastDay) return undefined;
    const end = endOfDay(texts.lastDay);
    if (end.getTime() > Date.now()) return end.toISOString();
    errors.lastDay = 'Must be today or later.';
    return undefined;
  };
  const usesMax = narrow(texts.usesMax);
  if (!/^\d*$/.test(usesMax)) errors.usesMax = 'Must be a whole number.';
  const input: TextInput = {
    code: narrow(texts.code) || undefined,
    amount: texts.kind === 'amount' ? amountIn('value') : undefined,
    percentage_basis_points: texts.kind === 'amount' ? undefined : percentage(),
    minimum: narrow(texts.minimum) ? amountIn('minimum') : undefined,
    uses_max: usesMax ? Number(usesMax) : undefined,
    expires_at: expiry(),
  };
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
