// Aligns the ends of the members' Raft logs by index. Has no side effects.
import { isDown, type Member, type State } from './state';

type Log = NonNullable<Member['log']>;

export interface LogRow {
  member: Member;
  log: Log | null;
  snapshot: number; // The index of the last entry in the member's snapshot.
  seenAt?: number; // Set if the member is unreachable and `log` is its last known one.
}

// 'earlier' is an entry that the member has, but that precedes those which it reports.
export type Cell = { kind: 'committed' | 'uncommitted'; term: number } | { kind: 'snapshot' | 'earlier' | 'absent' };

const LONGEST_LOG_COLUMNS = 16;
const OTHER_LOG_COLUMNS = 3;

export const lastIndexOf = ({ first, terms }: Log) => first + terms.length - 1;

// Returns a row for each member. The log of another cluster's member is not comparable, so it has none.
export function logRows({ cluster, seconds }: Pick<State, 'cluster' | 'seconds'>): LogRow[] {
  const rowOf = (member: Member): LogRow => {
    const hasLog = ({ address, log, role }: Member) => address === member.address && log && role !== 'foreign';
    const sample = isDown(member) ? seconds.findLast((second) => second.cluster.members.some(hasLog)) : undefined;
    const { log = null, snapshot } = sample?.cluster.members.find(hasLog) ?? member;
    return { member, log, snapshot, seenAt: sample?.at };
  };
  return (cluster?.members ?? []).filter(({ role }) => role !== 'foreign').map(rowOf);
}

// Returns the indexes to draw, in ascending order, with null for a range that is left out. They include the end of every
// log, however far it is behind.
export function logColumns(rows: LogRow[]): (number | null)[] {
  const ends = rows.flatMap(({ log }) => (log ? [lastIndexOf(log)] : []));
  const longest = Math.max(...ends);
  const indexes = ends.flatMap((end) =>
    Array.from({ length: end === longest ? LONGEST_LOG_COLUMNS : OTHER_LOG_COLUMNS }, (_, back) => end - back),
  );
  return [...new Set(indexes)]
    .filter((index) => index > 0)
    .sort((a, b) => a - b)
    .flatMap((index, i, sorted) => (i > 0 && index > sorted[i - 1] + 1 ? [null, index] : [index]));
}

export function cellAt(log: Log, snapshot: number, index: number): Cell {
  if (index > lastIndexOf(log)) return { kind: 'absent' };
  if (index < log.first) return { kind: index <= snapshot ? 'snapshot' : 'earlier' };
  return { kind: index <= log.committed ? 'committed' : 'uncommitted', term: log.terms[index - log.first] };
}
