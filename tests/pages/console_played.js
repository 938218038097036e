// A platform that is played for the console: what happens seldom, or only to others, can be looked at.
export const TIMELINE_ID = 'ord_01MA638WQ4RZ0V6CM2JT5XKD9A';
const iso = (at) => new Date(at).toISOString();
const group = (orders, oldest_at = null) => ({ orders, oldest_at });

const member = (id, leader, silent) => ({
  id, address: `127.0.0.1:720${id}`, role: silent ? 'silent' : id === leader ? 'leader' : 'follower', term: 41, last: 184223,
  committed: 184223, applied: 184223, behind: silent ? 3120 : 0, snapshot: 180000, version: '0.3.0', problem: silent ? 'no connection' : '', sync_p99_ms: silent ? 0 : 3.1,
});

const cluster = (at, { leader = 1, silent = [], missing = [] }) => ({
  at: iso(at), leader, term: 41, quorum: 2, orders: { waiting: 0, executing: 0, needs_attention: 0 }, why: [],
  members: [1, 2, 3].map((id) => member(id, leader, silent.includes(id))),
  services: ['verification', 'payment', 'inventory', 'postgresql', 'fraud', 'suggestions']
    .map((name) => ({ name, needed: !['fraud', 'suggestions'].includes(name), code: missing.includes(name) ? 'no_answer' : '', problem: missing.includes(name) ? 'it does not answer' : '' })),
});

const second = (at, { accepted = 42, refused = 0, stuck = 1, reviews = 2, ever = true }) => ({
  at: iso(at), over_ms: 1000, accepted, refused, median_ms: accepted ? 8 : null, p99_ms: accepted ? 41 : null,
  waiting: {
    accepted: { express: group(0), standard: group(3, iso(at - 4000)), economy: group(120, iso(at - 64_000)) },
    needs_attention: group(stuck, stuck ? iso(at - 960_000) : null), in_review: group(reviews, reviews ? iso(at - 90_000) : null), ever_an_order: ever,
  },
});

const event = (type, data) => `event: ${type}\ndata: ${JSON.stringify(data)}\n\n`;

// `scene(ago)` says how things stood so many seconds ago. Each connection hears all of it, as from the server.
export async function playEvents(page, scene) {
  await page.route('**/admin/v1/events', (route) => {
    const now = Date.now();
    const told = Array.from({ length: 120 }, (_, i) => 119 - i).map((ago) => {
      const at = now - 1000 * ago;
      return event('cluster', cluster(at, scene(ago))) + event('second', second(at, scene(ago)));
    });
    return route.fulfill({ contentType: 'text/event-stream', body: `retry: 1000\n\n${told.join('')}` });
  });
}

export const SCENES = {
  calm: () => ({}),
  'a leader dies': (ago) => (ago > 60 ? {} : ago > 58 ? { leader: null, silent: [1], accepted: 0, refused: 12 } : { leader: 2, silent: [1] }),
  'nobody can decide': (ago) => (ago > 30 ? {} : { leader: null, silent: [1, 3], accepted: 0, refused: 40 }),
  'payment is gone': (ago) => (ago > 20 ? {} : { missing: ['payment'], accepted: 0, refused: 40 }),
  'no order yet': () => ({ accepted: 0, stuck: 0, reviews: 0, ever: false }),
};

// ---- Orders that need a person -------------------------------------------------------------------------

const total = { currency: 'EUR', minor: 7670 };
export const STUCK = {
  id: TIMELINE_ID, version: 3, status: 'needs_attention', reason: 'payment: capture_refused', created_at: '2026-12-19T02:51:38Z', updated_at: '2026-12-19T02:51:40Z',
  totals: { grand: total }, lines: [{ title: 'Distributed Algorithms', quantity: 1 }, { title: 'Flatland: A Romance of Many Dimensions', quantity: 2 }],
  operator: {
    customer: { name: 'شهرزاد', email: 'shahrazad@example.org' }, billing_address: { city: 'بغداد', country: 'IQ' }, fraud: { score: 0.08, reasons: [] },
    review: null, executor: { decision: 'commit', retry_refusal: null, abort_refusal: null }, actions: ['retry', 'abort'],
  },
};
export const REVIEW = {
  ...STUCK, id: 'ord_01MA63CJMGMCTACNSP2KSBT2QM', status: 'in_review', reason: null,
  operator: { ...STUCK.operator, fraud: { score: 0.62, reasons: ['card_country_differs', 'high_amount'] }, review: { decide_until: '2026-12-26T02:51:38Z' }, executor: null, actions: ['approve', 'decline'] },
};
const listed = ({ id, status, reason, version, updated_at, operator }) => ({
  id, status, reason, version, updated_at, created_at: updated_at, total, customer_name: operator.customer.name, fraud_score: operator.fraud.score, decide_until: null,
});

// `decided` is asked what becomes of a POST: the order, or {status, json} of a refusal.
export async function playOrders(page, decided = () => ({ status: 500, json: {} })) {
  await page.route('**/admin/v1/orders?*', (route) => {
    const asked = new URL(route.request().url()).searchParams;
    const found = ({ id, status }) => (asked.has('q') ? id.endsWith(asked.get('q')) : status === asked.get('state'));
    return route.fulfill({ json: { items: [STUCK, REVIEW].filter(found).map(listed), next_cursor: null } });
  });
  for (const order of [STUCK, REVIEW]) {
    await page.route(`**/admin/v1/orders/${order.id}`, (route) => route.fulfill({ json: order }));
    await page.route(`**/admin/v1/orders/${order.id}/*`, (route) => route.fulfill(decided(order, route.request())));
  }
}

// ---- An order whose story is known -----------------------------------------------------------------------

// An orchestrator asks two checkers side by side; one never answers.
const send = (clock, event, host = 'orchestrator-1') => ({ host, event, clock });
export const EVENTS = [
  send({ 'orchestrator-1': 1 }, 'send CheckBilling'),
  send({ 'orchestrator-1': 2 }, 'send ScoreOrder'),
  send({ 'orchestrator-1': 1, verification: 1 }, 'recv CheckBilling', 'verification'),
  send({ 'orchestrator-1': 2, fraud: 1 }, 'recv ScoreOrder', 'fraud'),
  send({ 'orchestrator-1': 1, verification: 2 }, 'send CheckBilling reply', 'verification'),
  send({ 'orchestrator-1': 3, verification: 2 }, 'recv CheckBilling reply'),
  send({ 'orchestrator-1': 4, verification: 2 }, 'ScoreOrder failed'),
  send({ 'orchestrator-1': 5, verification: 2 }, 'in_review'),
];
// An earlier attempt died after its first question.
const FIRST = EVENTS.slice(0, 1);
const LOG = [
  { at: '2026-12-19T02:51:39.120Z', service: 'orchestrator', level: 'warning', event: 'call_failed', text: `peer=fraud method=ScoreOrder order_id=${TIMELINE_ID} status="DEADLINE_EXCEEDED"` },
  { at: '2026-12-19T02:51:39.300Z', service: 'fraud', level: 'warning', event: 'supervisor', text: 'killed by signal 9 (Killed); starting it again in 71 ms' },
];

export async function playTimeline(page) {
  await page.route(`**/v1/orders/${TIMELINE_ID}/timeline`, (route) => route.fulfill({
    json: { order_id: TIMELINE_ID, checked_attempt: 2, complete: false, cleaned_up: true, missing: [{ host: 'fraud', events: 1 }], events: EVENTS },
  }));
  await page.route(`**/admin/v1/orders/${TIMELINE_ID}/attempts`, (route) => route.fulfill({ json: { items: [{ attempt: 1, missing: [], events: FIRST }] } }));
  await page.route(`**/admin/v1/orders/${TIMELINE_ID}/log`, (route) => route.fulfill({ json: { items: LOG } }));
}

// ---- Signed in, on a platform where people buy or on one that may be broken ------------------------------

const FAULTS = ['kill', 'freeze', 'cut_off', 'slow'];
const process = (name, fault = null) => ({ name, runs: true, ended: 0, possible: name === 'postgres' ? FAULTS.filter((one) => one !== 'cut_off') : FAULTS, fault, left_ms: fault ? 12_000 : 0 });
export const PLAY = () => ({
  processes: ['executor', 'executor-2', 'executor-3', 'fraud', 'inventory', 'orchestrator', 'payment', 'postgres', 'suggestions', 'verification'].map((name) => process(name, name === 'payment' ? 'freeze' : null)),
  orders: { a_second: 5, promised: 1204, refused: 2, again: 31, waiting: 6 },
  audit: { at: iso(Date.now() - 2000), completed: 1190, under_way: 14, lost: 0, charged_wrongly: 0, oversold: 0, other: 0, findings: [] },
});

const BREAKERS = ['verification', 'payment', 'fraud-1', 'fraud-2', 'suggestions', 'executor'].map((name, i) => ({
  target: name.replace(/-\d$/, ''), work: 'checkout', name, address: `127.0.0.1:${name === 'executor' ? 7201 : 7101 + i}`, state: 'closed', since: null, calls: 40, failures: 0, slow: 0, refused: 0, trial_in_ms: null, changes: [],
}));
const trip = (ago) => ({ at: iso(Date.now() - ago), state: 'open', calls: 20, failures: 14, slow: 3, last_error: 'DEADLINE_EXCEEDED: no answer in time' });
const open = (breaker) => ({ ...breaker, state: 'open', since: iso(Date.now() - 94_000), calls: 3, failures: 3, refused: 512, trial_in_ms: 4200,
  changes: [trip(2_400_000), { ...trip(2_100_000), state: 'closed', last_error: '' }, trip(94_000)] });
const leaders = () => [
  { at: iso(Date.now() - 3_000_000), leader: 1, term: 40, after: null, vacant_ms: 0 },
  { at: iso(Date.now() - 60_000), leader: 2, term: 41, after: 1, vacant_ms: 730 },
];

export async function playSession(page, play = null) {
  await page.route('**/admin/v1/session', (route) => route.fulfill({ status: 204 }));
  await page.route('**/admin/v1/play', (route) => route.fulfill(play ? { json: play() }
    : { status: 403, json: { code: 'not_for_breaking', title: 'This platform was not started to be broken', detail: 'People may buy here.' } }));
  await page.route('**/admin/v1/breakers', (route) => route.fulfill({ json: { items: [BREAKERS[0], open(BREAKERS[1]), open(BREAKERS[2]), ...BREAKERS.slice(3)] } }));
  await page.route('**/admin/v1/policy', (route) => route.fulfill({ json: { policy: { calls: { fraud: { checkout: { without_it: 'review' } } } } } }));
  await page.route('**/admin/v1/leaders', (route) => route.fulfill({ json: { items: leaders() } }));
}
