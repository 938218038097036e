// What the console reckons, without a browser: who is woken and for what, and what happened before what.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { pathToFileURL } from 'node:url';

const folder = mkdtempSync(join(tmpdir(), 'console-'));
after(() => rmSync(folder, { recursive: true }));
const names = ['causality', 'judge', 'state', 'reduce', 'news'];
execFileSync('esbuild', [...names.map((name) => new URL(`../../web/console/${name}.ts`, import.meta.url).pathname),
  '--bundle', '--format=esm', '--out-extension:.js=.mjs', `--outdir=${folder}`, '--log-level=warning']);
const [{ layout, relation }, { judge }, { nothing }, { reduce }, { tell }] = await Promise.all(names.map((name) => import(pathToFileURL(join(folder, `${name}.mjs`)))));

// ---- Causality --------------------------------------------------------------------------------------------

const event = (host, name, clock) => ({ host, event: name, clock });

// a asks b and c at once; b answers, c never does.
const asked = [
  event('a', 'send X', { a: 1 }),
  event('a', 'send Y', { a: 2 }),
  event('b', 'recv X', { a: 1, b: 1 }),
  event('c', 'recv Y', { a: 2, c: 1 }),
  event('b', 'send X reply', { a: 1, b: 2 }),
  event('a', 'recv X reply', { a: 3, b: 2 }),
];

test('two events are ordered only where one knows of the other', () => {
  const [sendX, sendY, recvX, recvY, , reply] = asked;
  assert.equal(relation(sendX, reply), 'before');
  assert.equal(relation(reply, sendX), 'after');
  assert.equal(relation(recvX, recvY), 'concurrent');
  assert.equal(relation(recvX, sendY), 'concurrent');
  assert.equal(relation(recvX, recvX), 'same');
});

test('messages are found without being named, and run downwards', () => {
  const { messages } = layout(asked);
  assert.deepEqual(messages.map(({ from, to }) => `${from.event} → ${to.event}`).sort(),
    ['send X reply → recv X reply', 'send X → recv X', 'send Y → recv Y'].sort());
  for (const { from, to } of messages) assert.ok(from.row < to.row);
});

test('the order in which events come in changes nothing', () => {
  const places = (events) => Object.fromEntries(layout(events).events.map(({ host, number, row }) => [`${host} ${number}`, row]));
  assert.deepEqual(places([...asked].reverse()), places(asked));
  assert.deepEqual(layout([]), { hosts: [], rows: 0, events: [], messages: [] });
});

// ---- The verdict --------------------------------------------------------------------------------------------

const START = Date.parse('2026-12-19T03:08:00Z');

// Looks a second apart; each names who leads, who is silent and which services are missing.
function seen(...looks) {
  return looks.reduce((state, { s, leader = 1, silent = [], missing = [], code = 'failing', problem = 'no answer', remarks = [], switched_off = [], refused = 0, accepted = 40, ever = true }) => {
    const at = new Date(START + 1000 * s).toISOString();
    const members = [1, 2, 3].map((id) => ({ id, address: `m${id}`, term: 1, last: 9, behind: 0, problem: '', sync_p99_ms: 3, role: silent.includes(id) ? 'silent' : id === leader ? 'leader' : 'follower' }));
    const services = ['payment', 'fraud'].map((name) => ({ name, needed: name === 'payment', code: missing.includes(name) ? code : '', problem: missing.includes(name) ? problem : '' }));
    const none = { orders: 0, oldest_at: null };
    const waiting = { accepted: { express: none }, needs_attention: none, in_review: none, ever_an_order: ever };
    const next = reduce(state, { type: 'cluster', data: { at, leader, term: 1, quorum: 2, members, services, remarks, switched_off } });
    return reduce(next, { type: 'second', data: { at, over_ms: 1000, accepted, refused, median_ms: 5, p99_ms: 9, waiting } });
  }, nothing);
}
const verdict = (...looks) => judge(seen(...looks), START + 1000 * looks.at(-1).s);
const seconds = (n, more) => Array.from({ length: n }, (_, s) => ({ s, ...more }));

test('who is woken, and for what', () => {
  assert.equal(verdict({ s: 0 }).level, 'well');
  assert.equal(verdict({ s: 0, ever: false }).headline, 'Ready for the first order');
  assert.equal(verdict({ s: 0, silent: [3] }).level, 'wait');
  assert.match(verdict({ s: 0, silent: [3] }).todo, /Nothing yet/);
  assert.match(verdict(...seconds(302, { silent: [3] })).todo, /Find out why/);
  assert.equal(verdict({ s: 0, leader: null, silent: [1, 3] }).headline, 'The shop is paused');
  assert.equal(verdict({ s: 0, missing: ['fraud'] }).level, 'wait', 'orders go on, but unscored');
  assert.equal(verdict({ s: 0, missing: ['payment'] }).headline, 'Orders wait');
  assert.equal(verdict({ s: 0, missing: ['payment'], accepted: 0, refused: 9 }).headline, 'Nobody can buy');
  assert.match(verdict({ s: 0, accepted: 0, refused: 9 }).todo, /cluster why/, 'all answer, and yet');
  assert.equal(verdict({ s: 0 }, { s: 1, accepted: 0, refused: 1 }).level, 'well', 'one of many');
});

test('nobody is told to wait for what does not come back by itself', () => {
  const todo = (code) => verdict({ s: 0, missing: ['payment'], code, problem: 'something new' }).todo;
  assert.match(todo('unreachable'), /^Nothing yet/);
  assert.match(todo('no_answer'), /kill -9/);
  assert.match(todo('switched_off'), /under Breakers/);
  assert.match(todo('failing'), /something new/);
  assert.equal(verdict({ s: 0, remarks: ['failure policy: spoiled'] }).level, 'wait');
});

test('a closed shop is closed in a second without shoppers, too', () => {
  assert.equal(verdict({ s: 0, missing: ['payment'], accepted: 0 }).headline, 'Nobody can buy');
});

test('the refusals of an outage are no alarm once it is over', () => {
  const closed = { accepted: 0, refused: 3 };
  const over = [{ s: 0, missing: ['payment'], ...closed }, { s: 1, ...closed }];
  assert.equal(verdict(...over, { s: 2, accepted: 0 }).level, 'well');
  assert.equal(verdict(...over, { s: 2, ...closed }).level, 'bad');
});

test('nobody is told to restart what a person has switched off', () => {
  const unasked = { s: 0, leader: null, silent: [1, 2, 3], switched_off: ['executor/background'] };
  assert.match(verdict(unasked).todo, /^Restart nothing/);
  assert.equal(verdict({ s: 0, accepted: 0, switched_off: ['executor/checkout'] }).headline, 'Nobody can buy');
  assert.equal(verdict({ s: 0, switched_off: ['inventory/execution'] }).headline, 'Orders wait');
});

test('an election is no alarm until it takes too long', () => {
  const vacant = [{ s: 0 }, ...seconds(9, { leader: null }).slice(1)];
  assert.equal(verdict(...vacant.slice(0, 3)).headline, 'Choosing a new leader');
  assert.equal(verdict(...vacant).level, 'bad');
});

test('a page that hears nothing does not claim that all is well', () => {
  assert.equal(judge(seen({ s: 0 }), START + 6000).level, 'unknown');
  assert.equal(judge(nothing, START).level, 'unknown');
});

// ---- What happened --------------------------------------------------------------------------------------------

const told = (...looks) => seen(...looks).news.map((one) => tell(one, 0));

test('a change of leader is one story, not two', () => {
  assert.deepEqual(told({ s: 0 }, { s: 1, leader: null, silent: [1] }, { s: 2, leader: 2, silent: [1] }),
    ['executor, which led, stopped answering. executor-2 leads since. The shop was without a leader for at most 2.0 s: nobody was turned away.']);
  assert.match(told({ s: 0 }, { s: 1, leader: 3 })[0], /^executor, which led, handed over/);
});

test('the follower with whom the majority goes is not said to pause nothing', () => {
  assert.doesNotMatch(told({ s: 0, silent: [2] }, { s: 1, silent: [2, 3] }).join(), /nothing paused/);
});

test('who goes and comes back is told with how long it was away', () => {
  assert.deepEqual(told({ s: 0 }, { s: 1, silent: [3] }, { s: 2, silent: [3] }, { s: 4 }),
    ['executor-3 stopped answering. It did not lead, so nothing paused.', 'executor-3 is back after 3.0 s.']);
  assert.deepEqual(told({ s: 0 }, { s: 1, missing: ['payment'], code: 'unreachable', problem: 'it cannot be reached' }), ['payment is gone: it cannot be reached.']);
  assert.match(told({ s: 0 }, { s: 1, missing: ['payment'], code: 'switched_off' })[0], /^payment is switched off/);
});

test('what nobody saw is not told, and what is heard twice counts once', () => {
  const later = seen({ s: 0 }, { s: 60, leader: 2, silent: [1] });
  assert.deepEqual(later.news, []);
  assert.equal(later.lanes.executor.at(-1).guessed, true);
  assert.equal(seen({ s: 0 }, { s: 1 }, { s: 0 }, { s: 1 }, { s: 2 }).seconds.length, 3);
});
