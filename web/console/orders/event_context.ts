// Finds the context of a selected timeline event: the same step in another attempt, and the related
// log lines. Has no side effects.
import type { Schema } from '../../shared/schema';
import { actionOf, type PlacedEvent } from './causality';

export type LogLine = Schema<'LogLine'>;

// Maps a vector clock host to its service name in the logs. "executor-1.3" is the third incarnation
// of member 1, whose process is "executor". A single orchestrator is "orchestrator-1" in clocks and
// "orchestrator" in logs.
export function serviceOf(host: string, services: string[]): string {
  const process = host.split(/[.#]/)[0];
  return services.includes(process) ? process : process.replace(/-1$/, '');
}

// Ignores the instance numbers of the host and the peer.
const step = ({ host, event }: PlacedEvent) => `${host.replace(/[-.#].*/, '')} ${event.replace(/-\d+\)$/, ')')}`;

// Returns the event in `others` with the same name, kind of host and occurrence number, or null.
export function counterpartOf(event: PlacedEvent, own: PlacedEvent[], others: PlacedEvent[]): PlacedEvent | null {
  const nth = own.filter((each) => step(each) === step(event)).indexOf(event);
  return others.filter((each) => step(each) === step(event))[nth] ?? null;
}

const field = (line: LogLine, name: string) => new RegExp(`(?:^| )${name}=(\\S+)`).exec(line.text)?.[1];

// Returns true if the log line names the event or the same RPC method.
export function isRelated(line: LogLine, placed: PlacedEvent): boolean {
  const event = actionOf(placed);
  const call = event.replace(/^(send|recv) /, '').replace(/ (reply|failed).*$/, '');
  return line.event === event || field(line, 'method') === call;
}
