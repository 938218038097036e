// Applies one message of GET /admin/v1/events to the console's state. Has no side effects.
import { updatesBetween } from './updates';
import {
  HISTORY_MS,
  leaderOf,
  nameOf,
  type Cluster,
  type LaneKind,
  type Member,
  type Message,
  type State,
} from './state';

const UPDATES_MAX = 50;
const GAP_MS = 5_000; // After a longer gap between messages, the state in between is unknown.

const KINDS: Record<Member['role'], LaneKind> = {
  leader: 'lead',
  follower: 'up',
  learner: 'learn',
  non_member: 'learn',
  starting: 'learn',
  lost_entries: 'learn',
  refused: 'down',
  foreign: 'down',
  unreachable: 'down',
};

// Returns the new state. Ignores messages that were already applied, because the server replays its
// history after a reconnect.
export function reduce(state: State, { type, data }: Message): State {
  const at = Date.parse(data.at);
  if (type === 'second') {
    if (!state.cluster || at <= (state.seconds.at(-1)?.at ?? 0)) return state;
    const seconds = [...state.seconds, { ...data, at, cluster: state.cluster }].filter(
      (second) => second.at > at - HISTORY_MS,
    );
    return { ...state, received_at: at, seconds };
  }
  if (at <= Date.parse(state.cluster?.at ?? '0')) return state;
  const lanes = extend(state.lanes, data, at);
  const leader = leaderOf(data);
  const next = {
    ...state,
    received_at: at,
    cluster: data,
    lanes,
    lastLeader: leader ? { name: leader, at } : state.lastLeader,
  };
  const contiguous = state.cluster && at - Date.parse(state.cluster.at) < GAP_MS;
  if (!contiguous) return next;
  const updates = [...state.updates, ...updatesBetween(state, next, at)]
    .filter((one) => one.at > at - HISTORY_MS)
    .slice(-UPDATES_MAX);
  return { ...next, updates };
}

// Extends each process's lane, a list of intervals with a constant state, to `now`.
function extend(lanes: State['lanes'], { members, services }: Cluster, now: number): State['lanes'] {
  const kinds: [string, LaneKind][] = [
    ...members.map((member): [string, LaneKind] => [nameOf(member), KINDS[member.role]]),
    ...services.map(({ name, problem }): [string, LaneKind] => [name, problem ? 'down' : 'up']),
  ];
  return Object.fromEntries(
    kinds.map(([name, kind]) => {
      const lane = (lanes[name] ?? []).filter(({ to }) => to > now - HISTORY_MS);
      const last = lane.at(-1);
      const startUnknown = !last || now - last.to > GAP_MS;
      if (!last || startUnknown) return [name, [...lane, { kind, from: now, to: now, startUnknown }]];
      const extended = [...lane.slice(0, -1), { ...last, to: now }];
      return [name, last.kind === kind ? extended : [...extended, { kind, from: now, to: now, startUnknown }]];
    }),
  );
}
