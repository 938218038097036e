// Parses the numbers that an operator types. Has no side effects.
import { decimalsOf } from '../shared/money';

// Input methods produce full-width digits, letters and punctuation.
export const narrow = (text: string) => text.normalize('NFKC').replace('−', '-').trim();

// Parses "12", "12.5" or "12,50". Returns null for thousands separators, which could be mistaken for decimals.
export function minorUnits(text: string, currency: string): number | null {
  const [, whole, fraction = ''] = /^(\d{1,12})(?:[.,](\d+))?$/.exec(narrow(text)) ?? [];
  const decimals = decimalsOf(currency);
  return whole === undefined || fraction.length > decimals ? null : Number(whole + fraction.padEnd(decimals, '0'));
}
