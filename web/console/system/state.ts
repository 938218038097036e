// The console's state and the messages of GET /admin/v1/events from which reduce.ts computes it.
import type { Schema } from '../../shared/schema';

export type Member = Schema<'ClusterMember'>;
export type Service = Cluster['services'][number];
export type Cluster = Schema<'Cluster'> & Schema<'ClusterEvent'>;
export type OrderCount = Schema<'WaitingOrders'>;
export type Second = Schema<'SecondEvent'>;
export type Message = { type: 'cluster'; data: Cluster } | { type: 'second'; data: Second };

export type LaneKind = 'lead' | 'up' | 'learn' | 'down';
// A period with a constant state. `startUnknown` means that the state already held when observation
// began.
export interface Interval {
  kind: LaneKind;
  from: number;
  to: number;
  startUnknown: boolean;
}
// One second of checkout statistics, with the cluster status at that time.
export interface Sample extends Omit<Second, 'at'> {
  at: number;
  cluster: Cluster;
}

// A change that is listed under "Recent events".
export type Update = { at: number } & (
  | { event: 'leader_changed'; member: string; after: string; unreachable: boolean; leaderless_ms: number }
  | { event: 'quorum_lost'; unreachable: string[] }
  | { event: 'down'; name: string; member: boolean; code: string; problem: string }
  | { event: 'recovered'; name: string; member: boolean; downtime_ms: number; behind: number }
);

export interface State {
  received_at: number;
  cluster: Cluster | null;
  seconds: Sample[];
  lanes: Record<string, Interval[]>;
  updates: Update[];
  // The most recent leader, and when it was last observed.
  lastLeader: { name: string; at: number } | null;
}
export const INITIAL_STATE: State = {
  received_at: 0,
  cluster: null,
  seconds: [],
  lanes: {},
  updates: [],
  lastLeader: null,
};

// Length of the history that the console keeps.
export const HISTORY_MS = 300_000;

// Returns the member's process name, as used in the logs.
export function nameOf({ id, address }: Pick<Member, 'id' | 'address'>) {
  if (id === 0) return address;
  return id === 1 ? 'executor' : `executor-${id}`;
}

export const leaderOf = (cluster: Cluster) => {
  const leader = cluster.members.find(({ role }) => role === 'leader');
  return leader ? nameOf(leader) : null;
};
export const quorumOf = ({ quorum, members }: Cluster) => quorum || Math.floor(members.length / 2) + 1;
export const isDown = ({ role }: Member) => role === 'unreachable';

// Returns the process's current interval, or undefined if it has none.
export const currentInterval = (state: Pick<State, 'lanes'>, name: string) => state.lanes[name]?.at(-1);
