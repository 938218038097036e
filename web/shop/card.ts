// Formats and validates card input. The brand ranges are generated from the server's IIN table.
import ranges from 'tables/cards.json';
import { digitsOf, withAsciiDigits } from './digits';

// Display name, digit grouping and security code length by brand.
const BRANDS: Record<string, [name: string, groups?: number[], cvc?: number]> = {
  amex: ['American Express', [4, 6, 5], 4],
  diners: ['Diners Club', [4, 6, 4, 5]],
  discover: ['Discover'],
  elo: ['Elo'],
  hiper: ['Hiper'],
  hipercard: ['Hipercard'],
  jcb: ['JCB'],
  maestro: ['Maestro'],
  mastercard: ['Mastercard'],
  mir: ['Mir'],
  naranja: ['Naranja'],
  rupay: ['RuPay'],
  troy: ['Troy'],
  unionpay: ['UnionPay'],
  verve: ['Verve'],
  visa: ['Visa'],
};
const DEFAULT_GROUPS = [4, 4, 4, 4, 3];

export const brandName = (code = ''): string | undefined => BRANDS[code]?.[0];

// Returns the name, digit grouping and security code length for a possibly incomplete number. The
// name is empty until the leading digits identify the brand.
export function brandOf(digits: string) {
  const range = ranges.find(
    ([length, from, to]) =>
      digits.length >= length && +digits.slice(0, length) >= from && +digits.slice(0, length) <= to,
  );
  const amexByPrefix = /^3[47]/.test(digits) ? 'amex' : undefined;
  const [name = '', groups = DEFAULT_GROUPS, cvc = 3] = BRANDS[amexByPrefix ?? range?.[3] ?? ''] ?? [];
  return { name, groups, cvc };
}

// Groups the digits as they are printed on the card: "4242 4242 4242 4242".
export function formatCardNumber(text: string): string {
  const digits = digitsOf(text);
  let offset = 0;
  return brandOf(digits)
    .groups.map((size) => digits.slice(offset, (offset += size)))
    .filter(Boolean)
    .join(' ');
}

// Reduces a two- or four-digit year to two digits. Keeps an incomplete "20" or "203", which may
// become 2031.
function yearOf(digits: string) {
  if (!digits.startsWith('20')) return digits.slice(0, 2);
  return digits.length < 4 ? digits : digits.slice(2, 4);
}

// Normalises an expiry date: "4/29", "0429", "04 / 2029" and "2029-04" become "04 / 29". Any
// character separates month and year, because input methods replace "/" and "-" with others.
export function formatExpiry(text: string): string {
  const normalised = withAsciiDigits(text).trim();
  const [, isoYear, isoMonth] = /^(20\d\d)\D(\d\d)\D?$/.exec(normalised) ?? [];
  if (isoYear) return `${isoMonth} / ${isoYear.slice(2)}`;
  const [, typed, separator, rest] = /^(\d{1,2})\s*(\D?)(.*)$/.exec(normalised) ?? [];
  if (!typed) return '';
  const month = typed.length === 1 && (separator || typed > '1') ? `0${typed}` : typed;
  if (month.length < 2) return month;
  return `${month} / ${yearOf(rest.replace(/\D/g, ''))}`;
}

// Returns error codes by JSON pointer for the card errors that the browser can detect, so that they
// are shown together with other errors. The server validates the rest.
export function validateCard({
  number,
  expiry,
  cvc,
}: {
  number: string;
  expiry: string;
  cvc: string;
}): Record<string, string> {
  const digits = digitsOf(number);
  const sum = [...digits]
    .reverse()
    .reduce((total, digit, i) => total + (i % 2 ? [0, 2, 4, 6, 8, 1, 3, 5, 7, 9][+digit] : +digit), 0);
  const brand = brandOf(digits);
  const parsedExpiry = parseExpiry(expiry);
  return {
    // UnionPay numbers may have no check digit.
    ...(digits && sum % 10 && brand.name !== 'UnionPay' && { '/card/number': 'luhn_failed' }),
    ...(expiry && !parsedExpiry && { '/card/expiry': 'out_of_range' }),
    ...(parsedExpiry &&
      new Date(parsedExpiry.expiry_year, parsedExpiry.expiry_month, 2) < new Date() && { '/card/expiry': 'expired' }),
    ...(cvc && digits && digitsOf(cvc).length !== brand.cvc && { '/card/cvc': 'wrong_length' }),
  };
}

// Parses an expiry date in any form that formatExpiry() accepts. Returns undefined if it is incomplete or invalid.
export function parseExpiry(text: string): { expiry_month: number; expiry_year: number } | undefined {
  const [, month, year] = /^(0[1-9]|1[0-2]) \/ (\d\d)$/.exec(formatExpiry(text)) ?? [];
  return month ? { expiry_month: +month, expiry_year: 2000 + +year } : undefined;
}
