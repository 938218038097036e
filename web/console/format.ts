// Formats counts, times and durations for the console.
const counts = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const clock = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit', second: '2-digit' });
const dayAndTime = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit' });
const dayAndYear = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium' });

export const count = (n: number) => counts.format(n);
export const plural = (n: number, one: string, many = `${one}s`) => `${count(n)} ${n === 1 ? one : many}`;
export const time = (at: number | string) => clock.format(new Date(at));
export const date = (at: number | string) => dayAndTime.format(new Date(at));
export const day = (at: number | string) => dayAndYear.format(new Date(at));
export const shortId = (orderId: string) => `…${orderId.slice(-6)}`;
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
