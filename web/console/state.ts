// What the console knows, from the messages of GET /admin/v1/events. Pure: (state, message) → state.
import { newsOf, type News } from './news';

export interface Member {
  id: number; address: string; role: 'leader' | 'follower' | 'learner' | 'outside' | 'silent';
  term: number; last: number; behind: number; problem: string; sync_p99_ms: number;
}
export interface Service { name: string; code: string; problem: string; needed: boolean }
export interface Cluster { at: string; leader: number | null; term: number; quorum: number; members: Member[]; services: Service[]; remarks?: string[]; switched_off?: string[] }
export interface Group { orders: number; oldest_at: string | null }
export interface Second {
  at: string; over_ms: number; accepted: number; refused: number; median_ms: number | null; p99_ms: number | null;
  waiting: { accepted: Record<string, Group>; needs_attention: Group; in_review: Group; ever_an_order: boolean } | null;
}
export type Message = { type: 'cluster'; data: Cluster } | { type: 'second'; data: Second };

export type Kind = 'lead' | 'work' | 'learn' | 'gone';
// `guessed`: it was so when somebody began to look, perhaps for long.
export interface Stretch { kind: Kind; from: number; to: number; guessed: boolean }
// With the cluster as it was then, to look back at.
export interface Seen extends Omit<Second, 'at'> { at: number; cluster: Cluster }

export interface State {
  heard_at: number; cluster: Cluster | null; seconds: Seen[]; lanes: Record<string, Stretch[]>; news: News[];
  led: { name: string; at: number } | null;  // who led when last anybody did
}
export const nothing: State = { heard_at: 0, cluster: null, seconds: [], lanes: {}, news: [], led: null };

export const KEPT_MS = 300_000;
const NEWS_MAX = 50;
const GAP_MS = 5_000;  // nobody looked in between, so nothing is known of it

// As its process is called in the logs.
export const nameOf = ({ id, address }: Pick<Member, 'id' | 'address'>) =>
  (id === 0 ? address : id === 1 ? 'executor' : `executor-${id}`);

export const leaderOf = (cluster: Cluster) => {
  const leader = cluster.members.find(({ role }) => role === 'leader');
  return leader ? nameOf(leader) : null;
};
export const quorumOf = ({ quorum, members }: Cluster) => quorum || Math.floor(members.length / 2) + 1;
export const isGone = ({ role }: Member) => role === 'silent';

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

// Since when somebody has been as they are.
export const since = (state: Pick<State, 'lanes'>, name: string) => state.lanes[name]?.at(-1);
