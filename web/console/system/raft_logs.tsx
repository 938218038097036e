// The last entries of each member's Raft log, drawn as in RaftScope: a row per member and a box per entry.
import { useEffect, useRef } from 'react';
import { count, time } from '../format';
import { cellAt, lastIndexOf, logColumns, logRows, type Cell, type LogRow } from './log_grid';
import { isDown, nameOf, type State } from './state';

const PLACEHOLDERS = {
  snapshot: { short: 'S', full: 'in the snapshot' },
  earlier: { short: '·', full: 'earlier entry' },
  absent: { short: '', full: 'no entry' },
};

// Screen readers get the full text.
const Abbreviated = ({ short, full, className }: { short: string; full: string; className?: string }) => (
  <>
    <span className={className} title={full} aria-hidden>
      {short}
    </span>
    <span className="visually-hidden">{full}</span>
  </>
);

function Entry({ cell }: { cell: Cell }) {
  if (!('term' in cell)) return <Abbreviated {...PLACEHOLDERS[cell.kind]} />;
  const { kind, term } = cell;
  return <Abbreviated className={`entry ${kind} shade-${term % 3}`} short={`${term}`} full={`term ${term}, ${kind}`} />;
}

function MemberLog({ row: { member, log, snapshot, seenAt }, columns }: { row: LogRow; columns: (number | null)[] }) {
  return (
    <tr>
      <th scope="row">
        {nameOf(member)}
        <small>
          {member.role.replace('_', ' ')}
          {!isDown(member) && `, term ${member.term}`}
          {seenAt !== undefined && `, log as of ${time(seenAt)}`}
        </small>
        {log && (
          <small>
            commit {count(log.committed)}, last {count(lastIndexOf(log))}
          </small>
        )}
      </th>
      {log ? (
        columns.map((index, position) => (
          <td key={position} className={index === log.committed ? 'commit-index' : undefined}>
            {index !== null && <Entry cell={cellAt(log, snapshot, index)} />}
          </td>
        ))
      ) : (
        <td colSpan={columns.length}>This member has not reported its entries.</td>
      )}
    </tr>
  );
}

function IndexLabel({ index }: { index: number | null }) {
  if (index === null) return <Abbreviated short="⋯" full="omitted indexes" />;
  return <Abbreviated short={index < 10_000 ? `${index}` : `…${`${index}`.slice(-3)}`} full={`index ${index}`} />;
}

export function RaftLogs({ state }: { state: State }) {
  const rows = logRows(state);
  const columns = logColumns(rows);
  const isEmpty = columns.length === 0;
  const scroller = useRef<HTMLDivElement>(null);
  // A narrow screen starts at the newest entries.
  useEffect(() => {
    scroller.current?.scrollTo({ left: scroller.current.scrollWidth });
  }, [isEmpty]);
  if (isEmpty) return null;
  return (
    <section className="raft-logs" aria-labelledby="raft-logs-title">
      <h2 id="raft-logs-title">Replicated log</h2>
      <div ref={scroller} className="scroll" tabIndex={0} role="region" aria-label="Last log entries of each member">
        <table>
          <thead>
            <tr>
              <th scope="col">Index</th>
              {columns.map((index, position) => (
                <th key={position} scope="col">
                  <IndexLabel index={index} />
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <MemberLog key={`${row.member.id} ${row.member.address}`} row={row} columns={columns} />
            ))}
          </tbody>
        </table>
      </div>
      <p className="soft">
        Each box is an entry and shows its term. Solid boxes are committed, and the bar marks the member’s commit index.
        Dashed boxes are not yet known to be committed. S is an entry in a snapshot, and a dot is another earlier entry.
        The members are sampled at slightly different times, so under load a follower can appear ahead.
      </p>
    </section>
  );
}
