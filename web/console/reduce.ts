// Applies one message of GET /admin/v1/events to the console's state. Pure: (state, message) → state.
import { newsOf } from './updates';
import { KEPT_MS, leaderOf, nameOf, type Cluster, type Kind, type Member, type Message, type State } from './state';

const NEWS_MAX = 50;
const GAP_MS = 5_000;  // nobody looked in between, so nothing is known of it

const KINDS: Record<Member['role'], Kind> = { leader: 'lead', follower: 'work', learner: 'learn', outside: 'learn', silent: 'gone' };

// The same again after a broken connection changes nothing: the server begins with what it has kept.
export function reduce(state: State, { type, data }: Message): State {
  const at = Date.parse(data.at);
  if (type === 'second') {
    if (!state.cluster || at <= (state.seconds.at(-1)?.at ?? 0)) return state;
    const seconds = [...state.seconds, { ...data, at, cluster: state.cluster }].filter((second) => second.at > at - KEPT_MS);
    return { ...state, heard_at: at, seconds };
  }
  if (at <= Date.parse(state.cluster?.at ?? '0')) return state;
  const lanes = extend(state.lanes, data, at);
  const leader = leaderOf(data);
  const next = { ...state, heard_at: at, cluster: data, lanes, led: leader ? { name: leader, at } : state.led };
  const known = state.cluster && at - Date.parse(state.cluster.at) < GAP_MS;
  if (!known) return next;
  const news = [...state.news, ...newsOf(state, next, at)].filter((one) => one.at > at - KEPT_MS).slice(-NEWS_MAX);
  return { ...next, news };
}

// A lane is a process' life: stretches of one kind.
function extend(lanes: State['lanes'], { members, services }: Cluster, now: number): State['lanes'] {
  const kinds: [string, Kind][] = [
    ...members.map((member): [string, Kind] => [nameOf(member), KINDS[member.role]]),
    ...services.map(({ name, problem }): [string, Kind] => [name, problem ? 'gone' : 'work']),
  ];
  return Object.fromEntries(kinds.map(([name, kind]) => {
    const lane = (lanes[name] ?? []).filter(({ to }) => to > now - KEPT_MS);
    const last = lane.at(-1);
    const guessed = !last || now - last.to > GAP_MS;
    if (!last || guessed) return [name, [...lane, { kind, from: now, to: now, guessed }]];
    const lived = [...lane.slice(0, -1), { ...last, to: now }];
    return [name, last.kind === kind ? lived : [...lived, { kind, from: now, to: now, guessed }]];
  }));
}
