// Formats numbers, times, durations and book conditions. Times are in the shop's time zone.
import { TZDate } from '@date-fns/tz';
import type { Schema } from '../shared/schema';
import { TIME_ZONE } from '../shared/time_zone';

const counts = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });

function timeFormat(options: Intl.DateTimeFormatOptions) {
  const byZone: Record<string, Intl.DateTimeFormat> = {};
  return (at: number | string) =>
    (byZone[TIME_ZONE] ??= new Intl.DateTimeFormat('en-GB', { ...options, timeZone: TIME_ZONE })).format(new Date(at));
}

export const count = (n: number) => counts.format(n);
export const plural = (n: number, one: string, many = `${one}s`) => `${count(n)} ${n === 1 ? one : many}`;
export const time = timeFormat({ hour: '2-digit', minute: '2-digit', second: '2-digit' });
export const date = timeFormat({ day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit' });
export const day = timeFormat({ dateStyle: 'medium' });
// Returns YYYY-MM-DD, the value of a date field.
export const isoDay = (atMs: number) => new TZDate(atMs, TIME_ZONE).toISOString().slice(0, 10);

// Returns the start of the day that is `daysLater` after `text` (YYYY-MM-DD).
export function startOfDay(text: string, daysLater = 0) {
  const [year, month, dayOfMonth] = text.split('-').map(Number);
  return new Date(new TZDate(year, month - 1, dayOfMonth + daysLater, TIME_ZONE).getTime());
}

export const joinNames = (names: string[]) => names.join(' and ');

// Formats a duration with a single unit: 7.6 ms, 480 ms, 0.6 s, 48 s, 14 min, 3 h, 2 days.
export function duration(ms: number): string {
  if (ms > 0 && ms < 0.1) return 'under 0.1 ms';
  if (ms < 10) return `${Number(ms.toFixed(1))} ms`;
  if (ms < 500) return `${Math.round(ms)} ms`;
  if (ms < 10_000) return `${(ms / 1000).toFixed(1)} s`;
  if (ms < 120_000) return `${Math.round(ms / 1000)} s`;
  if (ms < 7_200_000) return `${Math.floor(ms / 60_000)} min`;
  if (ms < 172_800_000) return `${Math.floor(ms / 3_600_000)} h`;
  return `${Math.floor(ms / 86_400_000)} days`;
}

export const BINDINGS: Record<Schema<'Binding'> | '', string> = {
  '': 'Unknown',
  hardcover: 'Hardcover',
  paperback: 'Paperback',
  board_book: 'Board book',
  spiral: 'Spiral-bound',
  leather: 'Leather-bound',
  audio: 'Audiobook',
  other: 'Other',
};

export const CONDITIONS: Record<Schema<'Condition'>, string> = {
  new: 'New',
  like_new: 'Used, like new',
  very_good: 'Used, very good',
  good: 'Used, good',
  acceptable: 'Used, acceptable',
  poor: 'Used, poor',
  used: 'Used',
};

// Returns " (used, good)" for a used copy and '' for a new book, to follow its title.
export const conditionSuffix = (condition: Schema<'Condition'> = 'new') =>
  condition === 'new' ? '' : ` (${CONDITIONS[condition].toLowerCase()})`;

const countries = new Intl.DisplayNames('en', { type: 'region' });
// A damaged order may have any text as its country.
export const countryName = (code: string) => (/^[A-Z]{2}$/.test(code) && countries.of(code)) || code;

export const percent = (basisPoints: number) => `${Math.round(basisPoints * 10) / 1000}%`;
