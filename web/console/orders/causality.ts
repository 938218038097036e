// Computes the happened-before relation and the layout of a space-time diagram (Lamport, 1978) from
// vector clocks. Has no side effects.
//
// For each host, an event's clock counts the events of that host in its causal past, the event
// itself included. Wall-clock time is not used, because hosts' clocks can disagree.
import type { Schema } from '../../shared/schema';

// An event as returned by GET /v1/orders/{id}/timeline.
export type Event = Schema<'TimelineEvent'>;
export type Relation = 'same' | 'before' | 'after' | 'concurrent';

export interface PlacedEvent extends Event {
  column: number;
  row: number;
  number: number; // Sequence number on its host.
  previous: PlacedEvent | null;
  next: PlacedEvent | null; // Neighbours on the same host.
  from: PlacedEvent[];
  to: PlacedEvent[]; // Sources of incoming and targets of outgoing messages.
}
export interface Layout {
  hosts: string[];
  rows: number;
  events: PlacedEvent[];
  messages: { from: PlacedEvent; to: PlacedEvent }[];
}

// Compares two events: 'before' means that `a` happened before `b`.
export function relation(a: Event, b: Event): Relation {
  if (a.host === b.host && ownCount(a) === ownCount(b)) return 'same';
  if (ownCount(a) <= (b.clock[a.host] ?? 0)) return 'before';
  if (ownCount(b) <= (a.clock[b.host] ?? 0)) return 'after';
  return 'concurrent';
}

// Assigns a column to each host and a row to each event, and returns the events in causal order.
// Rows follow the longest causal chain, so concurrent events can share a row and every message
// points downwards.
export function layout(events: Event[]): Layout {
  const placed = events
    .map((event): PlacedEvent => ({
      ...event,
      number: ownCount(event),
      column: 0,
      row: 0,
      previous: null,
      next: null,
      from: [],
      to: [],
    }))
    .sort((a, b) => clockSum(a) - clockSum(b)); // The clock sum grows along every causal chain.

  const byName = new Map(placed.map((event) => [name(event.host, event.number), event]));
  for (const event of placed) {
    event.previous = byName.get(name(event.host, event.number - 1)) ?? null;
    if (event.previous) event.previous.next = event;
    event.from = sendersOf(event, byName);
    for (const sender of event.from) sender.to.push(event);
    event.row = 1 + Math.max(-1, ...[event.previous, ...event.from].map((cause) => cause?.row ?? -1));
  }
  // Shortens arrows: move each cause down to its first effect.
  for (const event of [...placed].reverse()) {
    const effects = [event.next, ...event.to].filter((effect): effect is PlacedEvent => effect !== null);
    if (effects.length > 0) event.row = Math.min(...effects.map((effect) => effect.row)) - 1;
  }

  const messages = placed.flatMap((to) => to.from.map((from) => ({ from, to })));
  const hosts = orderHosts([...new Set(placed.map((event) => event.host))], messages);
  for (const event of placed) event.column = hosts.indexOf(event.host);
  return { hosts, rows: 1 + Math.max(-1, ...placed.map((event) => event.row)), events: placed, messages };
}

// Returns an event's text without the peer that a caller's event names, as in "send Init (fraud)".
export const actionOf = ({ event }: Event) => event.replace(/ \(\S+\)$/, '');

const ownCount = (event: Event) => event.clock[event.host];
const name = (host: string, number: number) => `${host} ${number}`;
const clockSum = (event: Event) => Object.values(event.clock).reduce((sum, count) => sum + count, 0);

// Returns the events whose messages `event` received: the latest ones that are in its clock but not
// in that of its predecessor on the same host.
function sendersOf(event: PlacedEvent, byName: Map<string, PlacedEvent>): PlacedEvent[] {
  const before = event.previous?.clock ?? {};
  const candidates = Object.entries(event.clock)
    .filter(([host, count]) => host !== event.host && count > (before[host] ?? 0))
    .map(([host, count]) => byName.get(name(host, count)))
    .filter((sender): sender is PlacedEvent => sender !== undefined);
  return candidates.filter((one) => !candidates.some((other) => relation(one, other) === 'before'));
}

// Orders the columns by local search to minimise the total arrow length.
function orderHosts(hosts: string[], messages: Layout['messages']): string[] {
  const length = (order: string[]) =>
    messages.reduce((sum, { from, to }) => sum + Math.abs(order.indexOf(from.host) - order.indexOf(to.host)), 0);
  let best = hosts; // Starts in order of first appearance. The first host stays first.
  for (let shorter = true; shorter;) {
    const moved = best.slice(1).flatMap((host) =>
      best.slice(1).map((_, i) => {
        const others = best.filter((other) => other !== host);
        return [...others.slice(0, i + 1), host, ...others.slice(i + 1)];
      }),
    );
    const next = moved.reduce((least, order) => (length(order) < length(least) ? order : least), best);
    shorter = next !== best;
    best = next;
  }
  return best;
}
