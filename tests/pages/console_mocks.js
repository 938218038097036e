// Mocks of the admin API for the console tests. They cover states that are rare or hard to produce
// on a real platform.
export const TIMELINE_ID = 'ord_01MA638WQ4RZ0V6CM2JT5XKD9A';
const iso = (at) => new Date(at).toISOString();
const group = (orders, oldest_at = null) => ({ orders, oldest_at });

function roleOf(id, leader, unreachable) {
  if (unreachable) return 'unreachable';
  return id === leader ? 'leader' : 'follower';
}

// Without a leader, the last entry is not committed.
const logOf = (leader) => ({
  first: 184208,
  terms: [...Array(5).fill(39), ...Array(4).fill(40), ...Array(leader ? 7 : 8).fill(41)],
  committed: 184223,
});

const member = (id, leader, unreachable) => ({
  id,
  address: `127.0.0.1:720${id}`,
  role: roleOf(id, leader, unreachable),
  term: 41,
  last: 184223,
  committed: 184223,
  applied: 184223,
  behind: unreachable ? 3120 : 0,
  snapshot: 180000,
  log: unreachable ? null : logOf(leader),
  version: '0.3.0',
  problem: unreachable ? 'no connection' : '',
});

const cluster = (at, { leader = 1, unreachable = [], missing = [] }) => ({
  at: iso(at),
  leader,
  term: 41,
  quorum: 2,
  orders: { waiting: 0, executing: 0, needs_attention: 0 },
  issues: [],
  backup: {
    state: 'ok',
    message: 'the newest recoverable point is 12 s old',
    recoverable_at: iso(at - 12_000),
    age_seconds: 12,
  },
  members: [1, 2, 3].map((id) => member(id, leader, unreachable.includes(id))),
  services: ['verification', 'payment', 'inventory', 'postgresql', 'fraud', 'suggestions'].map((name) => ({
    name,
    needed: !['fraud', 'suggestions'].includes(name),
    code: missing.includes(name) ? 'unresponsive' : '',
    problem: missing.includes(name) ? 'no response' : '',
  })),
});

const second = (at, { accepted = 42, refused = 0, stuck = 1, reviews = 2, hasOrders = true }) => ({
  at: iso(at),
  window_ms: 1000,
  accepted,
  refused,
  median_ms: accepted ? 8 : null,
  p99_ms: accepted ? 41 : null,
  waiting: {
    accepted: { express: group(0), standard: group(3, iso(at - 4000)), economy: group(120, iso(at - 64_000)) },
    needs_attention: group(stuck, stuck ? iso(at - 960_000) : null),
    in_review: group(reviews, reviews ? iso(at - 90_000) : null),
    awaiting_payment: group(0),
    has_orders: hasOrders,
  },
});

const event = (type, data) => `event: ${type}\ndata: ${JSON.stringify(data)}\n\n`;

// Mocks the event stream. `scene(ago)` returns the state `ago` seconds earlier. Like the server,
// the mock replays its whole history on each connection.
export async function mockEvents(page, scene) {
  await page.route('**/admin/v1/events', (route) => {
    const now = Date.now();
    const messages = Array.from({ length: 120 }, (_, i) => 119 - i).map((ago) => {
      const at = now - 1000 * ago;
      return event('cluster', cluster(at, scene(ago))) + event('second', second(at, scene(ago)));
    });
    return route.fulfill({ contentType: 'text/event-stream', body: `retry: 1000\n\n${messages.join('')}` });
  });
}

export const SCENES = {
  healthy: () => ({}),
  'leader failure': (ago) => {
    if (ago > 60) return {};
    if (ago > 58) return { leader: null, unreachable: [1], accepted: 0, refused: 12 };
    return { leader: 2, unreachable: [1] };
  },
  'no quorum': (ago) => (ago > 30 ? {} : { leader: null, unreachable: [1, 3], accepted: 0, refused: 40 }),
  'payment down': (ago) => (ago > 20 ? {} : { missing: ['payment'], accepted: 0, refused: 40 }),
  'no order yet': () => ({ accepted: 0, stuck: 0, reviews: 0, hasOrders: false }),
};

// ---- Orders that need action ----

const total = { currency: 'EUR', minor: 7670 };
export const STUCK = {
  id: TIMELINE_ID,
  version: 3,
  status: 'needs_attention',
  reason: 'payment: capture_declined',
  created_at: '2026-12-19T02:51:38Z',
  updated_at: '2026-12-19T02:51:40Z',
  totals: { items: total, discount: { ...total, minor: 0 }, delivery: { ...total, minor: 0 }, taxes: [], grand: total },
  lines: [
    { title: 'Distributed Algorithms', quantity: 1 },
    { title: 'Flatland: A Romance of Many Dimensions', quantity: 2 },
  ],
  operator: {
    customer: { name: 'شهرزاد', email: 'shahrazad@example.org' },
    billing_address: { city: 'بغداد', country: 'IQ' },
    fraud: { score: 0.08, reasons: [] },
    review: null,
    executor: { decision: 'commit', retry_rejection: null, abort_rejection: null },
    actions: ['retry', 'abort'],
  },
};
export const REVIEW = {
  ...STUCK,
  id: 'ord_01MA63CJMGMCTACNSP2KSBT2QM',
  status: 'in_review',
  reason: null,
  operator: {
    ...STUCK.operator,
    fraud: { score: 0.62, reasons: ['card_country_differs', 'high_amount'] },
    review: { decide_until: '2026-12-26T02:51:38Z' },
    executor: null,
    actions: ['approve', 'decline'],
  },
};
const listed = ({ id, status, reason, version, updated_at, operator }) => ({
  id,
  status,
  reason,
  version,
  updated_at,
  created_at: updated_at,
  total,
  customer_name: operator.customer.name,
  fraud_score: operator.fraud.score,
  decide_until: null,
});

const scoring = (scorer, version, score, verdict, weights, forced_by = []) => ({
  scorer,
  version,
  score,
  verdict,
  forced_by,
  contributions: Object.entries(weights).map(([code, weight]) => ({ code, weight })),
});
const LABEL = {
  order_id: TIMELINE_ID,
  label: 'fraud',
  source: 'chargeback',
  known_at: '2026-12-20T12:00:00Z',
  recorded_by: 'ada',
};
const ORDER_FRAUD = {
  assessment: {
    active: scoring('rules', 'rules-5', 0.62, 'review', {
      confirmed_fraud_email: 0.5,
      card_country_differs: 0.3,
      high_amount: 0.1,
    }),
    shadow: scoring(
      'model',
      'model-2',
      0.314,
      'review',
      { network_frauds_7d: 2.41, card_attempts_1h: 0.8, amount: 0.35 },
      ['card_velocity'],
    ),
    subjects: ['card', 'email', 'address', 'network'],
  },
  label: LABEL,
};

// Mocks the lists of the fraud page.
export async function mockFraud(page) {
  const model = (version, state, error = null) => ({
    version,
    state,
    error,
    created_by: 'user:ada',
    created_at: LABEL.known_at,
  });
  const entry = {
    id: 7,
    list: 'block',
    subject: 'card',
    order_id: TIMELINE_ID,
    note: '<img src=x>',
    created_by: 'ada',
    expires_at: '2027-03-20T12:00:00Z',
    key_replaced: false,
  };
  const responses = {
    models: {
      rules_version: 'rules-5',
      items: [
        model('model-2', 'shadow'),
        model('model-1', 'active'),
        model('model-0', 'retired', '/features/0: unknown feature'),
      ],
    },
    lists: {
      items: [entry, { ...entry, id: 6, subject: 'network', order_id: null, note: '', key_replaced: true }],
      next_cursor: null,
    },
    labels: { items: [LABEL], next_cursor: null, fraud: 1, genuine: 0 },
  };
  for (const [path, json] of Object.entries(responses))
    await page.route(`**/admin/v1/fraud/${path}`, (route) => route.fulfill({ json }));
}

// Mocks the order routes. `onAction(order, request)` returns the response to a POST, as options for
// route.fulfill().
export async function mockOrders(page, onAction = () => ({ status: 500, json: {} })) {
  await page.route('**/admin/v1/orders?*', (route) => {
    const query = new URL(route.request().url()).searchParams;
    const found = ({ id, status }) =>
      query.has('q') ? id.endsWith(query.get('q')) : status === (query.get('state') ?? status);
    return route.fulfill({ json: { items: [STUCK, REVIEW].filter(found).map(listed), next_cursor: null } });
  });
  for (const order of [STUCK, REVIEW]) {
    await page.route(`**/admin/v1/orders/${order.id}`, (route) => route.fulfill({ json: order }));
    await page.route(`**/admin/v1/orders/${order.id}/*`, (route) => route.fulfill(onAction(order, route.request())));
    await page.route(`**/admin/v1/orders/${order.id}/fraud`, (route) => route.fulfill({ json: ORDER_FRAUD }));
  }
}

// ---- Order timeline ----

// An orchestrator calls two checkers concurrently. One does not reply.
const send = (clock, event, host = 'orchestrator-1') => ({ host, event, clock });
export const EVENTS = [
  send({ 'orchestrator-1': 1 }, 'send CheckCard'),
  send({ 'orchestrator-1': 2 }, 'send Init'),
  send({ 'orchestrator-1': 1, verification: 1 }, 'recv CheckCard', 'verification'),
  send({ 'orchestrator-1': 2, fraud: 1 }, 'recv Init', 'fraud'),
  send({ 'orchestrator-1': 1, verification: 2 }, 'send CheckCard reply', 'verification'),
  send({ 'orchestrator-1': 3, verification: 2 }, 'recv CheckCard reply (verification)'),
  send({ 'orchestrator-1': 4, verification: 2 }, 'Init failed CANCELLED (fraud)'),
  send({ 'orchestrator-1': 5, verification: 2 }, 'in_review'),
];
// An earlier attempt ended after its first call.
const FIRST = EVENTS.slice(0, 1);
const LOG = [
  {
    at: '2026-12-19T02:51:39.120Z',
    service: 'orchestrator',
    level: 'warning',
    event: 'call_failed',
    text: `peer=fraud method=Init order_id=${TIMELINE_ID} status="DEADLINE_EXCEEDED"`,
  },
  {
    at: '2026-12-19T02:51:39.300Z',
    service: 'fraud',
    level: 'warning',
    event: 'supervisor',
    text: 'killed by signal 9 (Killed); restarting in 71 ms',
  },
];

export async function mockTimeline(page) {
  await page.route(`**/admin/v1/orders/${TIMELINE_ID}/timeline`, (route) =>
    route.fulfill({
      json: {
        order_id: TIMELINE_ID,
        hosts: { 'orchestrator-1': 'receives and validates the order', fraud: 'scores the fraud risk' },
        checked_attempt: 2,
        complete: false,
        cleaned_up: true,
        missing: [{ host: 'fraud', events: 1 }],
        events: EVENTS,
      },
    }),
  );
  await page.route(`**/admin/v1/orders/${TIMELINE_ID}/attempts`, (route) =>
    route.fulfill({ json: { items: [{ attempt: 1, missing: [], events: FIRST }] } }),
  );
  await page.route(`**/admin/v1/orders/${TIMELINE_ID}/log`, (route) =>
    route.fulfill({ json: { items: LOG, available: true } }),
  );
}

// ---- Session, breakers, leaders and fault injection ----

const FAULTS = ['kill', 'freeze', 'cut_off', 'slow'];
const process = (name, fault = null) => ({
  name,
  running: true,
  exits: 0,
  possible: name === 'postgres' ? FAULTS.filter((one) => one !== 'cut_off') : FAULTS,
  fault,
  remaining_ms: fault ? 12_000 : 0,
});
export const FAULT_STATE = () => ({
  processes: [
    'executor',
    'executor-2',
    'executor-3',
    'fraud',
    'inventory',
    'orchestrator',
    'payment',
    'postgres',
    'suggestions',
    'verification',
  ].map((name) => process(name, name === 'payment' ? 'freeze' : null)),
  orders: { per_second: 5, accepted: 1204, rejected: 2, retries: 31, waiting: 6 },
  audit: {
    at: iso(Date.now() - 2000),
    completed: 1190,
    in_flight: 14,
    lost: 0,
    charged_wrongly: 0,
    oversold: 0,
    other: 0,
    findings: [],
  },
});

const BREAKERS = ['verification', 'payment', 'fraud-1', 'fraud-2', 'suggestions', 'executor'].map((name, i) => ({
  target: name.replace(/-\d$/, ''),
  traffic_class: 'checkout',
  name,
  address: `127.0.0.1:${name === 'executor' ? 7201 : 7101 + i}`,
  state: 'closed',
  since: null,
  calls: 40,
  failures: 0,
  slow: 0,
  rejected: 0,
  probe_in_ms: null,
  changes: [],
}));
const trip = (ago) => ({
  at: iso(Date.now() - ago),
  state: 'open',
  calls: 20,
  failures: 14,
  slow: 3,
  last_error: 'DEADLINE_EXCEEDED: deadline exceeded',
});
const open = (breaker) => ({
  ...breaker,
  state: 'open',
  since: iso(Date.now() - 94_000),
  calls: 3,
  failures: 3,
  rejected: 512,
  probe_in_ms: 4200,
  changes: [trip(2_400_000), { ...trip(2_100_000), state: 'closed', last_error: '' }, trip(94_000)],
});
const leaders = () => [
  { at: iso(Date.now() - 3_000_000), leader: 1, term: 40, previous_leader: null, leaderless_ms: 0 },
  { at: iso(Date.now() - 60_000), leader: 2, term: 41, previous_leader: 1, leaderless_ms: 730 },
];

const auditEntry = (id, action, target, result) => ({
  id,
  at: iso(Date.now()),
  actor: 'token:ada',
  client_address: '2001:db8::1',
  action,
  target,
  result,
});
const auditPage = (older) =>
  older
    ? { items: [auditEntry(1, 'book.delete', '<img src=x>', 'failed')], next_cursor: null }
    : {
        items: [
          auditEntry(3, 'order.abort', TIMELINE_ID, 'ok'),
          auditEntry(2, 'breaker.set', 'fraud/checkout/forced_open', 'denied'),
        ],
        next_cursor: '2',
      };

const salesDay = (day, orders, minor, currency = 'EUR') => ({
  day,
  orders,
  refunds: minor < 0 ? 1 : 0,
  total: { currency, minor },
});
const SOLD = [{ book_id: 'dune', title: 'Dune', copies: 5, available: 2 }];
const SALES = {
  today: '2026-12-19',
  days: [salesDay(2, 3, 6650), salesDay(2, 1, 900, 'GBP'), salesDay(11, 4, 12_000), salesDay(19, 0, -2000)],
  bestsellers: SOLD,
  low_stock: SOLD,
};
const STOCKED = {
  book: { id: 'dune', title: 'Dune', authors: ['Frank Herbert'], price: { currency: 'EUR', minor: 1299 } },
  on_hand: 3,
  committed: 1,
  available: 2,
};

// Mocks a signed-in session. `faultState` returns the fault injection state; null disables fault
// injection.
export async function mockSession(page, faultState = null, scopes = ['read', 'orders', 'catalogue', 'cluster']) {
  await page.route('**/admin/v1/session', (route) => route.fulfill({ json: { name: 'ada', scopes } }));
  await page.route('**/admin/v1/audit-log*', (route) =>
    route.fulfill({ json: auditPage(route.request().url().endsWith('?cursor=2')) }),
  );
  await page.route('**/admin/v1/faults', (route) =>
    route.fulfill(
      faultState
        ? { json: faultState() }
        : {
            status: 403,
            json: {
              code: 'not_for_breaking',
              title: 'Fault injection is disabled on this platform',
              detail: 'Start a separate platform that has it enabled.',
            },
          },
    ),
  );
  await page.route('**/admin/v1/breakers', (route) =>
    route.fulfill({ json: { items: [BREAKERS[0], open(BREAKERS[1]), open(BREAKERS[2]), ...BREAKERS.slice(3)] } }),
  );
  await page.route('**/admin/v1/policy', (route) =>
    route.fulfill({ json: { policy: { calls: { fraud: { checkout: { fallback: 'review' } } } } } }),
  );
  await page.route('**/admin/v1/tasks', (route) =>
    route.fulfill({
      json: { to_pack: 4, in_review: 2, needs_attention: 1, shortfalls: [], items: [], next_cursor: null },
    }),
  );
  await page.route('**/admin/v1/messages?*', (route) =>
    route.fulfill({ json: { items: [], next_cursor: null, smtp_configured: true } }),
  );
  await page.route('**/admin/v1/sales/summary', (route) => route.fulfill({ json: SALES }));
  await page.route('**/admin/v1/books?*', (route) => route.fulfill({ json: { items: [STOCKED], next_cursor: null } }));
  await page.route('**/admin/v1/leaders', (route) => route.fulfill({ json: { items: leaders() } }));
}
