// Unit tests of the alignment of the members' Raft logs.
import assert from 'node:assert/strict';
import test from 'node:test';
import { load } from './load.js';

const { cellAt, logColumns, logRows } = await load('console/system/log_grid.ts');

const endingAt = (last) => ({ first: last - 1, terms: [2, 3], committed: last - 1 });
const member = (id, role, log) => ({ id, address: `a:${id}`, role, log, snapshot: 0 });

test('a cell tells committed, uncommitted, compacted and missing entries apart', () => {
  assert.deepEqual(
    [5, 6, 7, 8, 9].map((index) => cellAt(endingAt(8), 5, index)),
    [
      { kind: 'snapshot' },
      { kind: 'earlier' },
      { kind: 'committed', term: 2 },
      { kind: 'uncommitted', term: 3 },
      { kind: 'absent' },
    ],
  );
});

test('the columns include the end of a log that is far behind, and stay bounded', () => {
  const columns = logColumns([{ log: endingAt(9000) }, { log: endingAt(8999) }, { log: endingAt(50) }]);
  assert.deepEqual(columns.slice(0, 5), [48, 49, 50, null, 8985]);
  assert.equal(columns.length, 20);
});

test('short, empty and unreported logs have no columns before index 1', () => {
  assert.deepEqual(logColumns([{ log: endingAt(2) }]), [1, 2]);
  assert.deepEqual(logColumns([{ log: { first: 1, terms: [], committed: 0 } }, { log: null }]), []);
});

test('only an unreachable member keeps its last known log', () => {
  const sample = (at) => ({ at, cluster: { members: [1, 2].map((id) => member(id, 'follower', endingAt(at))) } });
  const cluster = {
    members: [member(1, 'unreachable', null), member(2, 'follower'), member(3, 'foreign', endingAt(4))],
  };
  const rows = logRows({ cluster, seconds: [sample(10), sample(20), { at: 30, cluster }] });
  assert.deepEqual(
    rows.map(({ log, seenAt }) => [log, seenAt]),
    [
      [endingAt(20), 20],
      [null, undefined],
    ],
  );
});
