// Browser tests of the admin console. The admin token is read from BOOKSTORE_TOKEN_FILE.
import assert from 'node:assert/strict';
import test from 'node:test';
import {
  FAULT_STATE,
  REVIEW,
  SCENES,
  STUCK,
  TIMELINE_ID,
  mockEvents,
  mockFraud,
  mockOrders,
  mockSession,
  mockTimeline,
} from './console_mocks.js';
import { TOKEN, checkLayout, signIn } from './operator.js';
import { accessible, hasHeading, visit } from './shopper.js';

async function visitMocked(t, path, scene = 'healthy', options = {}) {
  return visit(t, path, {
    ...options,
    before: async (page) => {
      await mockSession(page, options.faultState, options.scopes);
      await mockEvents(page, SCENES[scene]);
      await mockOrders(page, options.onAction);
      await mockTimeline(page);
      await mockFraud(page);
    },
  });
}

test('the session survives a reload and ends on sign-out', async (t) => {
  const page = await visit(t, '/console');
  await page.getByLabel('Token').fill('0'.repeat(64));
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByText('This token is incorrect, expired or revoked.').waitFor();
  await page.getByLabel('Token').fill(TOKEN());
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByRole('link', { name: 'System' }).click();
  await page.locator('.health.ok, .health.wait').waitFor();
  assert.equal(await page.evaluate(() => document.cookie), '', 'the session cookie is HttpOnly');
  await page.getByText('orders/s').waitFor();
  await page.reload();
  await page.getByText('orders/s').waitFor();
  await page.getByRole('button', { name: 'Sign out' }).click();
  await hasHeading(page, 'Admin console');
  assert.equal(await page.evaluate(() => fetch('/admin/v1/cluster').then(({ status }) => status)), 401);
});

test('the audit log loads older entries and shows markup as text', async (t) => {
  const page = await visitMocked(t, '/console/audit-log');
  await page.getByText('Signed in as ada').waitFor();
  await page.getByRole('button', { name: 'Show older entries' }).click();
  await page.getByRole('cell', { name: '<img src=x>' }).waitFor();
  assert.equal(await page.locator('tbody tr').count(), 3);
});

test('a token without a scope gets an explanation instead of the controls', async (t) => {
  for (const [path, scope] of [
    ['orders', 'orders'],
    ['fraud', 'orders'],
    ['catalogue', 'catalogue'],
    ['import', 'catalogue'],
    ['faults', 'cluster'],
  ]) {
    const page = await visitMocked(t, `/console/${path}`, 'healthy', { scopes: ['read'], faultState: FAULT_STATE });
    await page.getByText(`needs the scope ${scope}, which the token ada does not have.`).first().waitFor();
    assert.equal(
      await page.locator('.decision, .drop, .in-place, .processes, .fraud .fields, .fraud .plain').count(),
      0,
    );
  }
  await (
    await visitMocked(t, '/console', 'healthy', { scopes: ['orders'] })
  )
    .getByText('The console needs the scope read')
    .waitFor();
});

test('the cluster page reports a leader failure, the new leader and the rejected checkouts', async (t) => {
  const page = await visitMocked(t, '/console/system', 'leader failure');
  await hasHeading(page, 'Orders are accepted. executor is down');
  await page.getByText('Backup: the newest recoverable point is 12 s old.').waitFor();
  await page.getByText('Leader executor stopped responding. executor-2 is the new leader.').waitFor();
  await page.getByText('24 checkouts rejected, not charged.').waitFor();
  assert.match(await page.title(), /^Orders are accepted/);
});

test('the first page separates currencies and leads to a problem of the system', async (t) => {
  const page = await visitMocked(t, '/console', 'leader failure');
  const figures = async (currency) =>
    (await page.getByRole('group', { name: `Sales in ${currency}` }).innerText()).replace(/\s+/g, ' ').trim();
  assert.equal(await figures('EUR'), 'Today -€20.00 0 orders, 1 refund This month €166.50 7 orders, 1 refund');
  assert.equal(await figures('GBP'), 'Today £0.00 0 orders This month £9.00 1 order');
  await page.locator('.notice', { hasText: 'executor is down' }).getByRole('link').click();
  await hasHeading(page, 'Orders are accepted. executor is down');
});

test('the cluster page opens while the shop’s settings are unavailable', async (t) => {
  const page = await visitMocked(t, '/console/system');
  await page.route('**/v1/shop', (route) => route.fulfill({ status: 503 }));
  await page.reload();
  await page.getByText('orders/s').waitFor();
});

test('the impact of a fraud detection outage follows the active policy', async (t) => {
  const page = await visitMocked(t, '/console/breakers', 'leader failure');
  await page.getByText('every order needs manual review.').waitFor();
});

test('the time slider shows the cluster at a past time', async (t) => {
  const page = await visitMocked(t, '/console/system', 'leader failure');
  const leaderName = page.locator('.row.lead b');
  await leaderName.getByText('executor-2').waitFor();
  await page.getByLabel('Time shown').fill('-80');
  await leaderName.getByText('executor', { exact: true }).waitFor();
  await page.getByLabel('Time shown').press('End');
  await leaderName.getByText('executor-2').waitFor();
});

test('the book editor changes price and stock, and excludes, hides, puts back and deletes a book', async (t) => {
  const page = await signIn(t);
  await page.evaluate(() =>
    fetch('/admin/v1/catalogue/import?recount=true', {
      method: 'POST',
      headers: { 'Content-Type': 'text/csv', 'Bookstore-Console': '1' },
      body: 'id,title,price,currency,stock\none-of-a-kind,Quagga Husbandry,9,EUR,3\n',
    }),
  );
  await page.getByRole('link', { name: 'Catalogue' }).click();
  await page.getByLabel('Find a book').fill('quagga');
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: 'Change Quagga Husbandry' }).click();
  await page.getByLabel('Price in EUR').fill('much');
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('alert').waitFor();
  await page.getByLabel('Price in EUR').fill('12,50');
  await page.getByLabel('Current stock count').fill('0');
  assert.deepEqual(await accessible(page), []);
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('status').getByText('Quagga Husbandry: €12.50, sold out.').waitFor();
  await page.getByRole('button', { name: 'Change Quagga Husbandry' }).click();
  await page.getByRole('button', { name: 'Exclude from suggestions' }).click();
  await page.getByRole('status').getByText('Quagga Husbandry is excluded from all suggestions.').waitFor();
  await page.getByRole('button', { name: 'Change Quagga Husbandry' }).click();
  await page.getByRole('button', { name: 'Include in suggestions' }).click();
  await page.getByRole('status').getByText('Quagga Husbandry can be suggested again.').waitFor();
  await page.getByRole('button', { name: 'Change Quagga Husbandry' }).click();
  await page.getByRole('button', { name: 'Take off sale' }).click();
  await page.getByRole('button', { name: 'Take it off sale' }).click();
  await page.getByText('Quagga Husbandry is off sale.').waitFor();
  const shopStatus = async () => (await page.request.get('/v1/books/one-of-a-kind')).status();
  assert.equal(await shopStatus(), 404);
  await page.getByLabel('Status').selectOption('Off sale');
  await page.getByRole('cell', { name: 'Off sale' }).waitFor();
  await page.getByRole('button', { name: 'Change Quagga Husbandry' }).click();
  await page.getByRole('button', { name: 'Put back on sale' }).click();
  await page.getByText('No book matches.').waitFor();
  assert.equal(await shopStatus(), 200);
  await page.getByLabel('Status').selectOption('Any');
  await page.getByRole('button', { name: 'Change Quagga Husbandry' }).click();
  await page.getByRole('button', { name: 'Delete', exact: true }).click();
  await page.getByRole('button', { name: 'Delete it' }).click();
  await page.getByText('Quagga Husbandry is deleted.').waitFor();
  await page.getByText('No book matches.').waitFor();
});

// ISO 4217 gives HUF two decimals, while Chromium's Intl defaults to none.
test('a price in HUF is the same in the shop and in the console', async (t) => {
  const page = await signIn(t);
  const admin = (method, path, body) =>
    page.evaluate(
      ([url, request]) => fetch(url, request).then(({ ok }) => ok),
      [
        `/admin/v1/${path}`,
        { method, body, headers: { ...(body && { 'Content-Type': 'text/csv' }), 'Bookstore-Console': '1' } },
      ],
    );
  assert.ok(
    await admin(
      'POST',
      'catalogue/import?recount=true',
      'id,title,price,currency,stock\npriced-in-huf,Mangalica Husbandry,4990,HUF,3\n',
    ),
  );
  try {
    const shop = await visit(t, '/books/priced-in-huf');
    assert.match(await shop.locator('.price').textContent(), /^HUF\s4,990\.00$/);
    await shop.getByRole('button', { name: 'Add to cart' }).click();
    await shop.getByRole('link', { name: 'Go to the cart' }).click();
    await shop.getByRole('link', { name: 'Check out' }).click();
    await shop
      .locator('.totals')
      .getByText(/^HUF\s4,990\.00$/)
      .first()
      .waitFor();

    await page.getByRole('link', { name: 'Catalogue' }).click();
    await page.getByLabel('Find a book').fill('mangalica');
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: 'Change Mangalica Husbandry' }).click();
    assert.equal(await page.getByLabel('Price in HUF').inputValue(), '4990.00');
    await page.getByLabel('Price in HUF').fill('5490.50');
    await page.getByRole('button', { name: 'Save' }).click();
    await page
      .getByRole('status')
      .getByText(/HUF\s5,490\.50,/)
      .waitFor();
  } finally {
    await admin('DELETE', 'books/priced-in-huf');
  }
});

test('an order action shows its effects first and its outcome afterwards', async (t) => {
  const sent = [];
  const onAction = (order, request) => {
    sent.push([
      request.url().split('/').at(-1),
      request.headers()['bookstore-console'],
      request.headers()['if-match'],
      request.postDataJSON(),
    ]);
    return order === STUCK
      ? { json: { ...order, status: 'failed', version: 4 } }
      : { status: 412, json: { title: 'The order has changed since it was read' } };
  };
  const page = await visitMocked(t, '/console/orders', 'healthy', { onAction });
  const stuck = page.locator('.case', { hasText: 'The provider declined the capture' });
  await stuck.getByText('The authorisation of €76.70 is voided. Nothing is charged.').waitFor();
  await stuck.getByLabel('Reason (recorded)').fill('customer request');
  await stuck.getByRole('button', { name: 'Abort the order' }).click();
  await stuck.getByText('Done: Abort the order. The order failed. Nothing is charged.').waitFor();

  const review = page.locator('.case', { hasText: 'fraud score 0.62' });
  await review.locator('summary').press('Enter');
  await review.getByText('card country differs from the address').waitFor();
  await review.getByRole('button', { name: 'Approve and charge €76.70' }).click();
  await review.getByText('Failed: The order has changed since it was read').waitFor();
  assert.deepEqual(sent, [
    ['abort', '1', `"${STUCK.version}"`, { reason: 'customer request' }],
    ['approve', '1', `"${REVIEW.version}"`, {}],
  ]);
});

test('an order that awaits its payment can be aborted', async (t) => {
  const page = await visitMocked(t, '/console', 'healthy', {
    onAction: (order) => ({ json: { ...order, status: 'rejected' } }),
  });
  await page.route(`**/admin/v1/orders/${STUCK.id}`, (route) =>
    route.fulfill({
      json: { ...STUCK, status: 'awaiting_payment', operator: { ...STUCK.operator, actions: ['abort'] } },
    }),
  );
  await page.goto(`/console/orders/${STUCK.id}`);
  await page.getByLabel('Reason (recorded)').fill('customer request');
  assert.deepEqual(await page.locator('.decision button').allInnerTexts(), ['Abort the order']);
  await page.getByRole('button', { name: 'Abort the order' }).click();
  await page.getByText('Done: Abort the order. The order is declined.').waitFor();
});

test('a reviewer sees the contributions of the rules and the model, and can decline as fraud', async (t) => {
  const sent = [];
  const onAction = (order, request) => {
    sent.push(request.postDataJSON());
    return { json: { ...order, status: 'rejected', warning: 'Record the label later.' } };
  };
  const page = await visitMocked(t, '/console/orders', 'healthy', { onAction });
  const review = page.locator('.case', { hasText: 'fraud score 0.62' });
  await review.locator('summary').press('Enter');
  await review.getByRole('row', { name: 'confirmed fraud for this e-mail address 0.50' }).waitFor();
  await review.getByText('Shadow model: 31 % probability of fraud, would review').waitFor();
  await review.getByText('Verdict forced regardless of the score: card velocity.').waitFor();
  await review.getByRole('row', { name: 'confirmed frauds for this network in 7 days 2.41' }).waitFor();
  await review.getByLabel('Reason (recorded)').fill('the cardholder denies it');
  await review.getByLabel('Label as confirmed fraud').check();
  await review.getByRole('button', { name: 'Decline' }).click();
  await review.getByText('Nothing is charged. Record the label later.').waitFor();
  assert.deepEqual(sent, [{ reason: 'the cardholder denies it', label: 'fraud' }]);
});

test('the order page shows the stored reasons while fraud detection is unavailable', async (t) => {
  const page = await visitMocked(t, '/console');
  await page.route(`**/${REVIEW.id}/fraud`, (route) =>
    route.fulfill({ status: 503, json: { title: 'Fraud detection is unavailable' } }),
  );
  await page.goto(`/console/orders/${REVIEW.id}`);
  await page.getByText('cannot be loaded: Fraud detection is unavailable').waitFor();
  await page.getByText('Reasons: card country differs from the address; high amount.').waitFor();
});

test('the fraud page shows only the error of a section that could not be loaded', async (t) => {
  const page = await visitMocked(t, '/console/fraud');
  await page.route('**/admin/v1/fraud/**', (route) => route.fulfill({ status: 503, json: { detail: 'It is down.' } }));
  await page.reload();
  for (const name of ['Scoring', 'Block and allow lists', 'Labels']) {
    const section = page.getByRole('region', { name, exact: true });
    await section.getByText('It is down.').waitFor();
    assert.equal(await section.locator('> *').count(), 2, `${name} has only its heading and the error`);
  }
});

test('the fraud page shows why a promotion is refused and returns to the rules', async (t) => {
  const page = await visitMocked(t, '/console/fraud');
  await page.route('**/fraud/models/model-2/promote', (route) =>
    route.fulfill({ status: 409, json: { detail: 'It has not beaten model-1.' } }),
  );
  await page.route('**/fraud/models/demote', (route) => route.fulfill({ json: { previous_version: 'model-1' } }));
  await page.getByRole('button', { name: 'Promote model-2' }).click();
  await page.getByRole('button', { name: 'Use the model' }).click();
  await page.getByText('Failed: It has not beaten model-1.').waitFor();
  assert.equal(
    await page.getByRole('button', { name: 'Promote model-0' }).count(),
    0,
    'an invalid model cannot be promoted',
  );
  await page.getByRole('button', { name: 'Return to the rules' }).click();
  await page.getByRole('button', { name: 'Use the rules' }).click();
  await page.getByText('The rules score orders again.').waitFor();
});

test('the replicated log shows an uncommitted entry and the last known logs of unreachable members', async (t) => {
  const page = await visitMocked(t, '/console/system', 'no quorum');
  const logs = page.getByRole('region', { name: 'Replicated log' });
  await logs.getByRole('row', { name: 'executor-2' }).getByRole('cell', { name: 'term 41, uncommitted' }).waitFor();
  await logs.getByRole('rowheader', { name: /executor-3 unreachable, log as of/ }).waitFor();
});

test('the timeline is navigable by keyboard along hosts and messages', async (t) => {
  const page = await visitMocked(t, `/console/orders/${TIMELINE_ID}#timeline`);
  await page.getByText('1 event of fraud is missing.').waitFor();
  const selected = page.getByLabel('Selected event').getByRole('heading');
  await page.getByRole('listbox').press('Home');
  await selected.getByText('orchestrator-1: send CheckCard', { exact: true }).waitFor();
  await page.getByRole('listbox').press('ArrowRight');
  await selected.getByText('verification: recv CheckCard').waitFor();
  await page.getByRole('listbox').press('Escape');
  await page.getByText('Hover over an event').waitFor();
  await page.getByText('Attempt 2 as a table').click();
  await page.getByRole('button', { name: 'Init failed' }).click();
  await selected.getByText('orchestrator-1: Init failed').waitFor();
});

test('the timeline explains its hosts and marks a failed call', async (t) => {
  const page = await visitMocked(t, `/console/orders/${TIMELINE_ID}#timeline`);
  await page.getByText('What the columns stand for').click();
  await page.getByText('scores the fraud risk').waitFor();
  await page.locator('.event.failed').waitFor();
});

test('a selected event shows its service’s log and its counterpart in the previous attempt', async (t) => {
  const page = await visitMocked(t, `/console/orders/${TIMELINE_ID}#timeline`);
  const details = page.getByLabel('Selected event');
  await page.getByText('Attempt 2 as a table').click();
  await page.getByRole('button', { name: 'Init failed' }).click();
  await details.locator('li:not(.soft)', { hasText: 'method=Init' }).waitFor();
  await page.getByText('Compare the last two').click();
  await page.getByRole('listbox', { name: 'Events of attempt 1' }).press('Home');
  await details.getByText('The same step is circled in the other attempt.').waitFor();
  assert.equal(await page.getByRole('region', { name: 'Attempt 2', exact: true }).locator('.counterpart').count(), 1);
});

for (const hosts of [10, 16]) {
  test(`a timeline with ${hosts} hosts does not widen the page`, async (t) => {
    const page = await visitMocked(t, '/console');
    const events = Array.from({ length: hosts }, (_, n) => ({
      host: `host-${n}`,
      event: 'received',
      clock: { [`host-${n}`]: 1 },
    }));
    await page.route('**/timeline', (route) =>
      route.fulfill({ json: { order_id: TIMELINE_ID, checked_attempt: 2, cleaned_up: true, missing: [], events } }),
    );
    await page.goto(`/console/orders/${TIMELINE_ID}#timeline`);
    await page.getByRole('listbox', { name: 'Events of attempt 2' }).waitFor();
    await checkLayout(page, `timeline-${hosts}`);
    await page.getByText('Compare the last two').click();
    await checkLayout(page, `two-timelines-${hosts}`);
  });
}

test('an open breaker shows its cause, duration and impact', async (t) => {
  const page = await visitMocked(t, '/console/breakers');
  const payment = page.getByRole('listitem').filter({ hasText: 'payment open, blocking calls' });
  await payment
    .getByText(/^for 9\d s: 14 of 20 calls failed, 3 took over a second. 512 calls rejected. Next probe in 4.2 s.$/)
    .waitFor();
  await payment.getByText('Impact: new orders are rejected, not charged.').waitFor();
  const fraud = page.getByRole('listitem').filter({ hasText: 'fraud-1 open, blocking calls' });
  await fraud.getByText('Impact: calls go to another instance.').waitFor();
  await payment.getByText('2 outages in the last hour').press('Enter');
  await payment.getByText('DEADLINE_EXCEEDED: deadline exceeded').first().waitFor();
});

test('an operator can force a breaker open', async (t) => {
  const page = await visitMocked(t, '/console/breakers');
  const requests = [];
  await page.route('**/admin/v1/breakers/*/*/*', (route) => {
    requests.push([route.request().url(), route.request().postDataJSON()]);
    return route.fulfill({ json: {} });
  });
  const fraud = page.getByRole('listitem').filter({ hasText: 'fraud-2 closed, passing calls' });
  await fraud.getByText('Override for all instances of fraud').click();
  await fraud.getByLabel('Reason (logged)').fill('new rules');
  await fraud.getByRole('button', { name: 'Force open' }).click();
  await fraud.getByText('Done.').waitFor();
  assert.deepEqual(
    requests.map(([url, body]) => [new URL(url).pathname, body]),
    [['/admin/v1/breakers/fraud/checkout/forced_open', { reason: 'new rules' }]],
  );
});

test('order search reports no match and opens a single match', async (t) => {
  const page = await visitMocked(t, '/console/orders');
  await page.getByLabel('Find an order').fill('lind');
  await page.getByRole('button', { name: 'Find' }).click();
  await page.getByText('No order matches “lind”.').waitFor();
  await page.getByLabel('Find an order').fill('2QM');
  await page.getByRole('button', { name: 'Find' }).click();
  await page.getByRole('region', { name: 'Order summary' }).getByText('To review').waitFor();
});

test('order search continues in older orders and keeps the focus on the results', async (t) => {
  const page = await visitMocked(t, '/console/orders');
  const older = {
    id: 'ord_1',
    status: 'completed',
    total: { minor: 999, currency: 'EUR' },
    customer_name: 'Ada Lind',
    created_at: '2026-01-02T03:04:05Z',
  };
  await page.route('**/admin/v1/orders?*q=lind*', (route) =>
    route.fulfill({
      json: route.request().url().endsWith('&cursor=ord_2')
        ? { items: [older], next_cursor: null }
        : { items: [], next_cursor: 'ord_2' },
    }),
  );
  await page.getByLabel('Find an order').fill('lind');
  await page.getByRole('button', { name: 'Find' }).click();
  await page.getByText('No recent order matches “lind”.').waitFor();
  await page.getByRole('button', { name: 'Search older orders' }).press('Enter');
  await page
    .locator('[role=status]:focus')
    .getByRole('link', { name: /Ada Lind/ })
    .waitFor();
});

test('the cluster page lists the leader changes of the last hour', async (t) => {
  const page = await visitMocked(t, '/console/system', 'leader failure');
  await page.getByRole('row', { name: /executor-2 term 41 after executor; no leader for at most 0.7 s/ }).waitFor();
});

test('with fault injection disabled, the page offers no faults and explains how to enable it', async (t) => {
  const page = await visitMocked(t, '/console/faults');
  await page.getByText('./bookstore up --fault-injection --state var-faults --http 8090').waitFor();
  assert.equal(await page.getByRole('button', { name: /^Kill/ }).count(), 0);
  assert.equal(await page.getByRole('link', { name: 'Faults' }).count(), 0);
});

const NEW_ID = `test-${Date.now()}`; // An id that no catalogue contains.
const CSV_FILE = {
  name: 'spring.csv',
  mimeType: 'text/csv',
  buffer: Buffer.from(
    `id,title,authors,language,price,currency,stock\n${NEW_ID},Notes,Ada Lovelace,en,12.90,EUR,3\nwrong,No Price,Nobody,en,much,EUR,1\n`,
  ),
};

// The dry run uses the real server. The import is mocked, so that the catalogue stays unchanged.
test('a CSV file is validated line by line and imported after confirmation', async (t) => {
  const page = await signIn(t);
  await page.getByRole('link', { name: 'Catalogue' }).click();
  await page.getByRole('link', { name: 'Import and export' }).click();
  const choose = page.getByLabel('Choose a file');
  await choose.setInputFiles({ ...CSV_FILE, name: 'books.xlsx', buffer: Buffer.from('PK\x03\x04 no text at all') });
  await page.getByText(/^books.xlsx: .*ZIP archive/).waitFor();
  await choose.setInputFiles(CSV_FILE);
  await page
    .getByRole('heading', { name: 'spring.csv: 1 line of 2 failed validation. Nothing has changed yet.' })
    .waitFor();
  await page
    .getByRole('region', { name: 'Errors' })
    .getByRole('row', { name: /^3 .*price/ })
    .waitFor();
  assert.equal(await page.evaluate((id) => fetch(`/v1/books/${id}`).then(({ status }) => status), NEW_ID), 404);

  const done = {
    dry_run: false,
    inserted: 1,
    changed: 0,
    unchanged: 0,
    refused: 1,
    recounted: 0,
    problems: [],
    changes: [],
    recounts: [],
    ignored_columns: [],
    warning: '',
  };
  await page.route('**/catalogue/import?dry_run=false*', (route) => route.fulfill({ json: done }));
  await page.getByRole('button', { name: 'Import 1 line, skip 1' }).click();
  await page.getByText('Imported: 1 new, 0 changed, 0 recounted.').waitFor();
  await page.getByText('1 line skipped.').waitFor();
});

const VIEWS = {
  ...Object.fromEntries(Object.keys(SCENES).map((scene) => [scene, ['/console/system', scene, '.charts']])),
  'orders that need action': ['/console/orders', 'healthy', '.decision'],
  overview: ['/console', 'leader failure', 'canvas'],
  catalogue: ['/console/catalogue', 'healthy', '.in-place'],
  import: ['/console/import', 'healthy', '.drop'],
  fraud: ['/console/fraud', 'healthy', '.upload'],
  breakers: ['/console/breakers', 'healthy', '.breaker'],
  'fault injection': ['/console/faults', 'leader failure', '.processes', FAULT_STATE],
  'fault injection disabled': ['/console/faults', 'healthy', '.notice'],
  'audit log': ['/console/audit-log', 'healthy', 'tbody tr'],
  'order timeline': [`/console/orders/${TIMELINE_ID}#timeline`, 'healthy', '.event'],
};
const { PICTURES } = process.env;

for (const colorScheme of ['light', 'dark']) {
  for (const [name, [path, scene, selector, faultState]] of Object.entries(VIEWS)) {
    test(`${name}, ${colorScheme}: no horizontal overflow and no axe-core violations`, async (t) => {
      const page = await visitMocked(t, path, scene, { colorScheme, faultState });
      await page.locator(selector).first().waitFor();
      for (const width of [320, 768, 1920]) {
        await page.setViewportSize({ width, height: 900 });
        const overflow = await page.evaluate(
          () => document.documentElement.scrollWidth - document.documentElement.clientWidth,
        );
        if (PICTURES)
          await page.screenshot({
            path: `${PICTURES}/console-${name.replace(/\W+/g, '-')}-${colorScheme}-${width}.png`,
            fullPage: true,
          });
        assert.equal(overflow, 0, `${overflow} px of overflow at ${width} px`);
        if (width === (colorScheme === 'light' ? 1920 : 320))
          assert.deepEqual(await accessible(page), [], `at ${width} px`);
      }
    });
  }
}
