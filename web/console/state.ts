// The console's state and the messages of GET /admin/v1/events from which reduce.ts computes it.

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

export type News = { at: number } & (
  | { event: 'leading'; member: string; after: string; silent: boolean; vacant_ms: number }
  | { event: 'no_leader'; silent: string[] }
  | { event: 'gone'; name: string; member: boolean; code: string; problem: string }
  | { event: 'back'; name: string; member: boolean; away_ms: number; behind: number }
);

export interface State {
  heard_at: number; cluster: Cluster | null; seconds: Seen[]; lanes: Record<string, Stretch[]>; news: News[];
  led: { name: string; at: number } | null;  // who led when last anybody did
}
export const nothing: State = { heard_at: 0, cluster: null, seconds: [], lanes: {}, news: [], led: null };

export const KEPT_MS = 300_000;

// As its process is called in the logs.
export const nameOf = ({ id, address }: Pick<Member, 'id' | 'address'>) =>
  (id === 0 ? address : id === 1 ? 'executor' : `executor-${id}`);

export const leaderOf = (cluster: Cluster) => {
  const leader = cluster.members.find(({ role }) => role === 'leader');
  return leader ? nameOf(leader) : null;
};
export const quorumOf = ({ quorum, members }: Cluster) => quorum || Math.floor(members.length / 2) + 1;
export const isGone = ({ role }: Member) => role === 'silent';

// Since when somebody has been as they are.
export const since = (state: Pick<State, 'lanes'>, name: string) => state.lanes[name]?.at(-1);
