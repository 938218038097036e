// Unit tests of the console's logic: causality, health summary and recent events.
import assert from 'node:assert/strict';
import test from 'node:test';
import { load } from './load.js';

const { layout, relation } = await load('console/orders/causality.ts');
const { summarizeHealth } = await load('console/system/health_summary.ts');
const { INITIAL_STATE } = await load('console/system/state.ts');
const { reduce } = await load('console/system/reduce.ts');
const { describeUpdate } = await load('console/system/updates.ts');

// ---- Causality ----

const event = (host, name, clock) => ({ host, event: name, clock });

// a calls b and c concurrently. b replies; c does not.
const fanOut = [
  event('a', 'send X', { a: 1 }),
  event('a', 'send Y', { a: 2 }),
  event('b', 'recv X', { a: 1, b: 1 }),
  event('c', 'recv Y', { a: 2, c: 1 }),
  event('b', 'send X reply', { a: 1, b: 2 }),
  event('a', 'recv X reply', { a: 3, b: 2 }),
];

test('relation orders only causally related events', () => {
  const [sendX, sendY, recvX, recvY, , reply] = fanOut;
  assert.equal(relation(sendX, reply), 'before');
  assert.equal(relation(reply, sendX), 'after');
  assert.equal(relation(recvX, recvY), 'concurrent');
  assert.equal(relation(recvX, sendY), 'concurrent');
  assert.equal(relation(recvX, recvX), 'same');
});

test('layout infers messages from clocks and draws them downwards', () => {
  const { messages } = layout(fanOut);
  assert.deepEqual(
    messages.map(({ from, to }) => `${from.event} → ${to.event}`).sort(),
    ['send X reply → recv X reply', 'send X → recv X', 'send Y → recv Y'].sort(),
  );
  for (const { from, to } of messages) assert.ok(from.row < to.row);
});

test('layout is independent of input order', () => {
  const places = (events) =>
    Object.fromEntries(layout(events).events.map(({ host, number, row }) => [`${host} ${number}`, row]));
  assert.deepEqual(places([...fanOut].reverse()), places(fanOut));
  assert.deepEqual(layout([]), { hosts: [], rows: 0, events: [], messages: [] });
});

// ---- Health summary ----

const START = Date.parse('2026-12-19T03:08:00Z');

// Returns the state after the given snapshots. Each has its time `s` in seconds, the leader, the
// unreachable members and the missing services.
function stateAfter(...snapshots) {
  return snapshots.reduce(
    (
      state,
      {
        s,
        leader = 1,
        unreachable = [],
        missing = [],
        code = 'failing',
        problem = 'no response',
        warnings = [],
        forced_open = [],
        refused = 0,
        accepted = 40,
        hasOrders = true,
        backup = 'ok',
        findings = {},
      },
    ) => {
      const at = new Date(START + 1000 * s).toISOString();
      const roleOf = (id) => {
        if (unreachable.includes(id)) return 'unreachable';
        return id === leader ? 'leader' : 'follower';
      };
      const members = [1, 2, 3].map((id) => ({
        id,
        address: `m${id}`,
        term: 1,
        last: 9,
        behind: 0,
        problem: '',
        role: roleOf(id),
      }));
      const services = ['payment', 'fraud'].map((name) => ({
        name,
        needed: name === 'payment',
        code: missing.includes(name) ? code : '',
        problem: missing.includes(name) ? problem : '',
      }));
      const none = { orders: 0, oldest_at: null };
      const waiting = { accepted: { express: none }, needs_attention: none, in_review: none, has_orders: hasOrders };
      const next = reduce(state, {
        type: 'cluster',
        data: {
          at,
          leader,
          term: 1,
          quorum: 2,
          members,
          services,
          warnings,
          forced_open,
          backup: { state: backup },
          ...findings,
        },
      });
      return reduce(next, {
        type: 'second',
        data: { at, window_ms: 1000, accepted, refused, median_ms: 5, p99_ms: 9, waiting },
      });
    },
    INITIAL_STATE,
  );
}
const summary = (...snapshots) => summarizeHealth(stateAfter(...snapshots), START + 1000 * snapshots.at(-1).s);
const seconds = (n, more) => Array.from({ length: n }, (_, s) => ({ s, ...more }));

test('the summary gives the level and advice for each kind of failure', () => {
  assert.equal(summary({ s: 0 }).level, 'ok');
  assert.equal(summary({ s: 0, hasOrders: false }).headline, 'Ready for the first order');
  assert.equal(summary({ s: 0, unreachable: [3] }).level, 'wait');
  assert.match(summary({ s: 0, unreachable: [3] }).advice, /None yet/);
  assert.match(summary(...seconds(302, { unreachable: [3] })).advice, /Find out why/);
  assert.equal(summary({ s: 0, leader: null, unreachable: [1, 3] }).headline, 'Checkout is paused');
  assert.equal(summary({ s: 0, missing: ['fraud'] }).level, 'wait', 'orders continue unscored');
  assert.equal(summary({ s: 0, missing: ['payment'] }).headline, 'Orders are delayed');
  assert.equal(summary({ s: 0, missing: ['payment'], accepted: 0, refused: 9 }).headline, 'Checkout is down');
  assert.match(
    summary({ s: 0, accepted: 0, refused: 9 }).advice,
    /cluster why/,
    'rejections although all processes are healthy',
  );
  assert.equal(
    summary({ s: 0 }, { s: 1, accepted: 0, refused: 1 }).level,
    'ok',
    'a single rejection among many orders',
  );
});

test('the advice is to wait only if the service restarts automatically', () => {
  const advice = (code) => summary({ s: 0, missing: ['payment'], code, problem: 'something new' }).advice;
  assert.match(advice('unreachable'), /^None yet/);
  assert.match(advice('unresponsive'), /hangs for 60 s is restarted/);
  assert.match(advice('forced_open'), /under Breakers/);
  assert.match(advice('failing'), /something new/);
  assert.equal(summary({ s: 0, warnings: ['failure policy: invalid'] }).level, 'wait');
});

test('checkout is reported down even in a second without traffic', () => {
  assert.equal(summary({ s: 0, missing: ['payment'], accepted: 0 }).headline, 'Checkout is down');
});

test('rejections during an outage raise no alarm after it ends', () => {
  const rejecting = { accepted: 0, refused: 3 };
  const outage = [
    { s: 0, missing: ['payment'], ...rejecting },
    { s: 1, ...rejecting },
  ];
  assert.equal(summary(...outage, { s: 2, accepted: 0 }).level, 'ok');
  assert.equal(summary(...outage, { s: 2, ...rejecting }).level, 'bad');
});

test('the advice for a forced-open breaker is not to restart', () => {
  const forcedOpen = { s: 0, leader: null, unreachable: [1, 2, 3], forced_open: ['executor/background'] };
  assert.match(summary(forcedOpen).advice, /^No restart is needed/);
  assert.equal(summary({ s: 0, accepted: 0, forced_open: ['executor/checkout'] }).headline, 'Checkout is down');
  assert.equal(summary({ s: 0, forced_open: ['inventory/execution'] }).headline, 'Orders are delayed');
});

test('an election raises an alarm only if it takes too long', () => {
  const leaderless = [{ s: 0 }, ...seconds(9, { leader: null }).slice(1)];
  assert.equal(summary(...leaderless.slice(0, 3)).headline, 'Electing a new leader');
  assert.equal(summary(...leaderless).level, 'bad');
});

test('a cluster that never had a leader is not reported as an election', () => {
  assert.equal(summary(...seconds(9, { leader: null })).level, 'bad');
});

test('the level is ok only if the cluster reports no issue', () => {
  const closed = { closed: { code: 'log_older', reason: 'run reconcile' } };
  assert.equal(summary({ s: 0, leader: null, findings: closed }).headline, 'Checkout is closed');
  assert.equal(summary({ s: 0, findings: { leader_conflict: true } }).level, 'bad');
  assert.equal(summary({ s: 0, findings: { issues: ['member 2 has diverged'] } }).level, 'wait');
});

test('the summary reports an impaired backup and a drill, and claims no disks', () => {
  for (const backup of ['ok', 'none', 'external', 'starting', 'unknown'])
    assert.equal(summary({ s: 0, backup }).headline, 'Orders are accepted');
  for (const backup of ['stale', 'unreachable', 'wal_gap', 'failing'])
    assert.equal(summary({ s: 0, backup }).level, 'bad');
  for (const leader of [1, null]) assert.doesNotMatch(summary({ s: 0, leader }).detail, /disk/);
  assert.equal(summary({ s: 0, leader: null, backup: 'drill' }).headline, 'This is a restore drill');
});

test('the level is unknown without recent data', () => {
  assert.equal(summarizeHealth(stateAfter({ s: 0 }), START + 6000).level, 'unknown');
  assert.equal(summarizeHealth(INITIAL_STATE, START).level, 'unknown');
});

// ---- Recent events ----

const updateTexts = (...snapshots) => stateAfter(...snapshots).updates.map((one) => describeUpdate(one, 0));

test('a leader failure and the following election form one event', () => {
  assert.deepEqual(
    updateTexts({ s: 0 }, { s: 1, leader: null, unreachable: [1] }, { s: 2, leader: 2, unreachable: [1] }),
    [
      'Leader executor stopped responding. executor-2 is the new leader. No leader for at most 2.0 s: no checkouts rejected.',
    ],
  );
  assert.match(updateTexts({ s: 0 }, { s: 1, leader: 3 })[0], /^Leader executor stepped down/);
});

test('a follower failure that breaks the quorum is not reported as harmless', () => {
  assert.doesNotMatch(updateTexts({ s: 0, unreachable: [2] }, { s: 1, unreachable: [2, 3] }).join(), /no interruption/);
});

test('failures and recoveries are reported with the downtime', () => {
  assert.deepEqual(updateTexts({ s: 0 }, { s: 1, unreachable: [3] }, { s: 2, unreachable: [3] }, { s: 4 }), [
    'executor-3 stopped responding. It was not the leader, so there was no interruption.',
    'executor-3 recovered after 3.0 s.',
  ]);
  assert.deepEqual(
    updateTexts({ s: 0 }, { s: 1, missing: ['payment'], code: 'unreachable', problem: 'it cannot be reached' }),
    ['payment is down: it cannot be reached.'],
  );
  assert.match(updateTexts({ s: 0 }, { s: 1, missing: ['payment'], code: 'forced_open' })[0], /^payment is disabled/);
});

test('a gap in the stream yields no events, and replayed messages are ignored', () => {
  const later = stateAfter({ s: 0 }, { s: 60, leader: 2, unreachable: [1] });
  assert.deepEqual(later.updates, []);
  assert.equal(later.lanes.executor.at(-1).startUnknown, true);
  assert.equal(stateAfter({ s: 0 }, { s: 1 }, { s: 0 }, { s: 1 }, { s: 2 }).seconds.length, 3);
});
