// Browser tests of the owner's work after a payment, against the real services and the sandbox.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { adminApi, checkLayout, eventually, placeOrder, signIn } from './operator.js';
import { mockTimeZone } from './shopper.js';

const button = (scope, name) => scope.getByRole('button', { name, exact: true });
const field = (scope, name) => scope.getByRole('textbox', { name, exact: true });
const outcome = (page, text) => page.locator('.last-change').getByText(text).waitFor();
const refunds = (page) => page.getByRole('list', { name: 'Refunds' });
const fulfilmentOf = (page, { id }) => adminApi(page, 'GET', `orders/${id}/fulfilment`);
const sandbox = (page, { id }, event, amount) => adminApi(page, 'POST', `orders/${id}/sandbox`, { event, amount });
const errorOf = (input) => input.and(input.page().locator('[aria-invalid=true]')).locator('+ .error').innerText();

// Each run has its own two books, so that their prices and stock are known.
const [ATLAS, HERBAL] = ['atlas', 'herbal'].map((name) => `${name}-${Date.now()}`);
const ISBN = '9783161484100';
let booksAdded;

async function signInWithBooks(t) {
  const page = await signIn(t);
  const add = (id, title, minor, more) =>
    adminApi(page, 'POST', 'books', { id, title, price: { currency: 'EUR', minor }, stock: 100, ...more });
  await (booksAdded ??= add(ATLAS, 'Okapi Atlas', 1000, { isbn13: ISBN, condition: 'good' }).then(() =>
    add(HERBAL, 'Okapi Herbal', 750),
  ));
  return page;
}

async function openNewOrder(t, quantities = { [ATLAS]: 2, [HERBAL]: 1 }) {
  const page = await signInWithBooks(t);
  const order = await placeOrder(page, quantities);
  await page.goto(`/console/orders/${order.id}`);
  return { page, order };
}

async function reviewAmount(page, amount) {
  await button(page, 'Refund').click();
  await page.getByText('An amount').click();
  await field(page, 'Amount in EUR').fill(amount);
  await field(page, 'Reason').fill('Damaged cover');
  await button(page, 'Review refund').click();
}

// Follows the order's entry in the to-do list, once the server lists it.
async function openTask(page, { id }, task, text) {
  await eventually(page, async () =>
    (await adminApi(page, 'GET', 'tasks')).items.some((order) => order.id === id && order.task === task),
  );
  await page.goto('/console');
  await page.getByRole('link', { name: `${text}: order ${id.slice(-8)}` }).click();
}

test('a trial order of a live shop is not shown as one to pack', async (t) => {
  const { page, order } = await openNewOrder(t);
  const fulfilment = await fulfilmentOf(page, order);
  await page.route(`**/orders/${order.id}/fulfilment`, (route) =>
    route.fulfill({ json: { ...fulfilment, trial: true } }),
  );
  await page.reload();
  await page.getByRole('region', { name: 'Order summary' }).getByText('Trial order').waitFor();
});

test('paid orders are listed express first, printed, and shipped in full or in part', async (t) => {
  const page = await signInWithBooks(t);
  const earlier = await placeOrder(page, { [HERBAL]: 1 }, { shipping_class: 'express' });
  const later = await placeOrder(page, { [ATLAS]: 2, [HERBAL]: 1 }, { shipping_class: 'express' });
  await placeOrder(page, { [HERBAL]: 1 });
  await page.reload();
  await page.getByRole('link', { name: /orders to pack/ }).click();
  const [first, second] = [earlier, later].map(({ id }) => page.locator('.parcel', { hasText: id.slice(-8) }));
  assert.match(
    await second.innerText(),
    new RegExp(
      `Express.*2 ×\\s+Okapi Atlas\\s+ISBN ${ISBN} · Used, good\\s+Item ${ATLAS}.*Ada Reader.*10117 Berlin\\s+Germany`,
      's',
    ),
  );
  const isExpress = (await page.locator('.parcel .heading').allInnerTexts()).map((text) => text.includes('Express'));
  assert.equal(isExpress.lastIndexOf(true) + 1, isExpress.indexOf(false));

  await second.getByRole('checkbox').check();
  for (const name of ['Print pick list', 'Print packing slips']) {
    const link = page.getByRole('link', { name });
    assert.ok((await link.getAttribute('href')).endsWith(`?orders=${later.id}`));
    const [printed] = await Promise.all([page.context().waitForEvent('page'), link.click()]);
    await printed.getByText('Okapi Atlas').waitFor();
    await printed.close();
  }

  await button(first, 'Record shipment').click();
  await page.keyboard.type('DHL');
  await field(first, 'Tracking number').fill('JJD000001');
  await field(first, 'Tracking link').fill('javascript:alert(1)');
  await page.keyboard.press('Enter');
  assert.match(await errorOf(field(first, 'Tracking link')), /http/);
  await field(first, 'Tracking link').fill('https://carrier.example/track?id=JJD000001');
  await page.keyboard.press('Enter');
  await outcome(page, '1 copy shipped with DHL');
  assert.equal(await first.count(), 0);

  await button(second, 'Record shipment').click();
  await page.keyboard.type('JJD000002');
  await second.getByLabel('Ship only some').check();
  await field(second, `Okapi Atlas · ISBN ${ISBN} · Used, good`).fill('3');
  await page.keyboard.press('Enter');
  assert.equal(
    await errorOf(field(second, `Okapi Atlas · ISBN ${ISBN} · Used, good`)),
    'Must be a number from 0 to 2.',
  );
  await checkLayout(page, 'packing');
  await field(second, `Okapi Atlas · ISBN ${ISBN} · Used, good`).fill('1');
  await page.keyboard.press('Enter');
  await second.getByText('partly shipped').waitFor();
  const {
    shipments: [{ carrier, tracking_url }],
    lines,
  } = await fulfilmentOf(page, later);
  assert.deepEqual(
    [carrier, tracking_url, lines.map(({ to_ship }) => to_ship)],
    ['DHL', 'https://carrier.example/track?id=JJD000002', [1, 0]],
  );
});

test('a withdrawal is refunded by line with the previewed amount, and the rest in full', async (t) => {
  const { page, order } = await openNewOrder(t);
  const stock = async () => (await adminApi(page, 'GET', `books/${ATLAS}`)).available;
  await button(page, 'Record shipment').click();
  await field(page, 'Carrier').fill('DHL');
  await button(page, 'Mark as shipped').click();
  await outcome(page, '3 copies shipped');
  await page.request.post(`/v1/orders/${order.id}/withdrawal`, {
    data: { note: '<b>Wrong edition</b>' },
    headers: { Authorization: `Bearer ${order.customer_token}` },
  });
  await openTask(page, order, 'withdrawal', 'Refund a withdrawal');
  await page.getByText('<b>Wrong edition</b>').waitFor();
  const stockBefore = await stock();

  await button(page, 'Refund').click();
  await page.getByText('Some books').click();
  await field(page, 'Okapi Atlas, returned').fill('2');
  await button(page, 'Review refund').click();
  await button(page, 'Refund €20.00').waitFor();
  await field(page, 'Okapi Atlas, returned').fill('1');
  assert.equal(await button(page, 'Refund €20.00').count(), 0, 'an edit removes the preview');
  await button(page, 'Review refund').click();
  await page.getByText('€10.00, including €0.66 tax').waitFor();
  await checkLayout(page, 'refund');
  await button(page, 'Refund €10.00').click();
  await refunds(page).getByText('Refunded').waitFor();
  await button(page, 'Close the withdrawal').waitFor();
  assert.equal(await stock(), stockBefore + 1);

  await button(page, 'Refund').click();
  await field(page, 'Reason').fill('Goodwill');
  await button(page, 'Review refund').click();
  await button(page, `Refund €${((order.totals.grand.minor - 1000) / 100).toFixed(2)}`).click();
  await page.getByText('The withdrawal is closed.').waitFor();
  assert.deepEqual([(await fulfilmentOf(page, order)).refundable.minor, await stock()], [0, stockBefore + 1]);
  assert.equal(await button(page, 'Refund').count(), 0);
});

test('a refund whose response is lost is recorded once, also if it is edited and sent again', async (t) => {
  const { page, order } = await openNewOrder(t);
  const confirmAndLoseResponse = async (name) => {
    await button(page, name).waitFor();
    await page.route('**/refunds', (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await button(page, name).click();
    await page.getByText('It is not known whether this was saved.').waitFor();
  };
  await reviewAmount(page, '1,000');
  assert.match(await errorOf(field(page, 'Amount in EUR')), /without thousands separators/);
  await field(page, 'Amount in EUR').fill('999');
  await button(page, 'Review refund').click();
  await page.locator('.error').filter({ hasNotText: 'thousands' }).waitFor();
  await field(page, 'Amount in EUR').fill('4,35');
  await button(page, 'Review refund').click();
  await confirmAndLoseResponse('Refund €4.35');
  await button(page, 'Refund €4.35').click();
  await refunds(page).getByText('Refunded').waitFor();

  await reviewAmount(page, '2');
  await confirmAndLoseResponse('Refund €2.00');
  await field(page, 'Reason').fill('Another reason');
  await button(page, 'Review refund').click();
  await outcome(page, 'the order has changed');
  await refunds(page).getByText('€2.00').waitFor();
  assert.deepEqual(
    (await fulfilmentOf(page, order)).refunds.map(({ amount }) => amount.minor),
    [435, 200],
  );
});

test('a shipment of an order that was canceled meanwhile is rejected with an explanation', async (t) => {
  const { page, order } = await openNewOrder(t);
  await button(page, 'Record shipment').click();
  await field(page, 'Carrier').fill('DHL');
  await page.request.post(`/v1/orders/${order.id}/cancel`, {
    headers: { Authorization: `Bearer ${order.customer_token}` },
  });
  await button(page, 'Mark as shipped').click();
  await outcome(page, 'the order has changed');
  await refunds(page).getByText('Canceled by the customer').waitFor();
  assert.equal(await button(page, 'Mark as shipped').count(), 0);
});

test('a failed refund is a task until it is sent again, assigned or paid outside', async (t) => {
  const { page, order } = await openNewOrder(t);
  const fail = async () => {
    await refunds(page).getByText('Refunded').waitFor();
    await sandbox(page, order, 'fail_refund');
    await openTask(page, order, 'refund_failed', 'Repeat a failed refund');
  };
  await reviewAmount(page, '5');
  await button(page, 'Refund €5.00').click();
  await fail();
  await page.getByText('You still owe this amount.').waitFor();
  await button(page, 'Send the refund again').click();
  await fail();
  await sandbox(page, order, 'dashboard_refund', 500);
  await openTask(page, order, 'unmatched_refund', 'Record a refund that was made at the provider');
  await page.getByText('Record the provider’s refund first.').waitFor();
  await checkLayout(page, 'failed-refund');
  await page.getByRole('button', { name: 'Assign to the refund of' }).click();
  await fail();
  page.once('dialog', (dialog) => dialog.accept());
  await button(page, 'Mark as paid outside').click();
  await refunds(page).getByText('Paid outside the shop').waitFor();
  assert.equal((await fulfilmentOf(page, order)).refunded.minor, 500);
});

test('a refund made at the provider is booked, and a dispute blocks shipping', async (t) => {
  const page = await signInWithBooks(t);
  const order = await placeOrder(page, { [HERBAL]: 1 }, { shipping_class: 'express' });
  await sandbox(page, order, 'dashboard_refund', 300);
  await openTask(page, order, 'unmatched_refund', 'Record a refund that was made at the provider');
  await button(page, 'Book as a new refund').click();
  await page.getByText('An amount').click();
  await page.getByLabel('For', { exact: true }).selectOption('Okapi Herbal');
  await button(page, 'Review refund').click();
  await button(page, 'Book €3.00').click();
  await refunds(page).getByText('For Okapi Herbal').waitFor();
  await refunds(page).getByText('€3.00').waitFor();
  await sandbox(page, order, 'open_dispute');
  await openTask(page, order, 'dispute', 'Respond to a dispute');
  await page.getByText('Shipments and refunds are blocked').waitFor();
  assert.deepEqual(await page.locator('.fulfilment').getByRole('button').allInnerTexts(), ['Change e-mail address']);
  await page.getByRole('link', { name: 'Packing', exact: true }).click();
  await page
    .locator('.parcel', { hasText: order.id.slice(-8) })
    .getByText('Do not ship')
    .waitFor();
  await page.getByRole('link', { name: 'Overview' }).click();
  await page.getByRole('link', { name: 'Respond to a dispute' }).first().waitFor();
  await checkLayout(page, 'tasks');
  await sandbox(page, order, 'lose_dispute');
  await openTask(page, order, 'dispute_lost', 'Ship or refund the books after a lost dispute');
  page.once('dialog', (dialog) => dialog.accept());
  await button(page, 'End the order').click();
  await outcome(page, 'The order is ended.');
  const { status, refunded } = await fulfilmentOf(page, order);
  assert.deepEqual([status, refunded.minor], ['canceled', 300]);
});

test('a refund made at the provider is booked for the missing book, which leaves the packing list', async (t) => {
  const { page, order } = await openNewOrder(t);
  await sandbox(page, order, 'dashboard_refund', 750);
  await openTask(page, order, 'unmatched_refund', 'Record a refund that was made at the provider');
  await button(page, 'Book as a new refund').click();
  await field(page, 'Okapi Herbal, not shipped').fill('1');
  await button(page, 'Review refund').click();
  await page.getByText('is recorded as refunded. No money is sent.').waitFor();
  await checkLayout(page, 'booking');
  await button(page, 'Book €7.50').click();
  await outcome(page, 'A refund of €7.50 is recorded.');
  const { lines, refunded } = await fulfilmentOf(page, order);
  assert.deepEqual([lines.map(({ to_ship }) => to_ship), refunded.minor], [[2, 0], 750]);
});

test('a dispute suspends the advice to pay a failed refund, and its loss lowers what is owed', async (t) => {
  const { page, order } = await openNewOrder(t);
  await reviewAmount(page, '5');
  await button(page, 'Refund €5.00').click();
  await refunds(page).getByText('Refunded').waitFor();
  await sandbox(page, order, 'fail_refund');
  await sandbox(page, order, 'open_dispute', 200);
  await openTask(page, order, 'dispute', 'Respond to a dispute');
  await refunds(page).getByText('Pay nothing until the dispute is decided.').waitFor();
  await sandbox(page, order, 'lose_dispute');
  await openTask(page, order, 'refund_failed', 'Repeat a failed refund');
  await refunds(page).getByText('The bank has returned €2.00 of it, which leaves €3.00.').waitFor();
  await checkLayout(page, 'disputed-refund');
  page.once('dialog', (dialog) => dialog.accept());
  await button(page, 'Mark as paid outside').click();
  await outcome(page, 'The refund of €3.00 is marked');
  await refunds(page).getByText('Returned by the bank').waitFor();
});

test('after a partial dispute, the owner states what it was about and can ship the rest', async (t) => {
  const { page, order } = await openNewOrder(t);
  await sandbox(page, order, 'open_inquiry', 750);
  await sandbox(page, order, 'lose_dispute');
  await openTask(page, order, 'dispute_lost', 'Ship or refund the books after a lost dispute');
  await button(page, 'Refund').click();
  await page.getByText('Some books').click();
  await field(page, 'Okapi Herbal, not shipped').fill('1');
  await field(page, 'Reason').fill('Missing');
  await button(page, 'Review refund').click();
  await page.getByText('Choose whether the dispute was about').waitFor();
  for (const [choice, amount] of [
    ['No, about something else', '€7.50'],
    ['Yes, deduct it', '€0.00'],
  ]) {
    await page.getByText(choice).click();
    await button(page, 'Review refund').click();
    await button(page, `Refund ${amount}`).waitFor();
  }
  await checkLayout(page, 'partial-dispute');
  await button(page, 'Refund €0.00').click();
  await refunds(page).getByText('Returned by the bank').waitFor();
  await button(page, 'Record shipment').waitFor();
});

test('a canceled order that keeps its delivery price is a task', async (t) => {
  const page = await signInWithBooks(t);
  const order = await placeOrder(page, { [HERBAL]: 1 }, { shipping_class: 'express' });
  await page.goto(`/console/orders/${order.id}`);
  await button(page, 'Refund').click();
  await page.getByText('Some books').click();
  await field(page, 'Okapi Herbal, not shipped').fill('1');
  await field(page, 'Reason').fill('Missing');
  await button(page, 'Review refund').click();
  await button(page, 'Refund €7.50').click();
  await openTask(page, order, 'refund_due', 'Return the money for canceled or returned books');
  await page.getByText('Nothing was shipped, but you still have').waitFor();
  await checkLayout(page, 'refund-due');
});

test('a lost parcel is voided, its recipient is corrected, and the missing copy is a task', async (t) => {
  const book = { id: `last-${Date.now()}`, title: 'Last Okapi', price: { currency: 'EUR', minor: 900 }, stock: 1 };
  const page = await signIn(t);
  await adminApi(page, 'POST', 'books', book);
  const order = await placeOrder(page, { [book.id]: 1 });
  await page.goto(`/console/orders/${order.id}`);
  const enter = async (label, text) => {
    await field(page, label).fill(text);
    await page.keyboard.press('Enter');
  };
  await button(page, 'Record shipment').click();
  await enter('Carrier', 'DHL');
  await button(page, 'Edit tracking').click();
  await enter('Tracking number', 'JJD000009');
  await page.getByText('JJD000009').waitFor();
  page.once('dialog', (dialog) => dialog.accept());
  await button(page, 'Void as lost').click();
  await button(page, 'Change recipient').click();
  await enter('Postal code', '1');
  assert.ok(await errorOf(field(page, 'Postal code')));
  await checkLayout(page, 'recipient');
  await enter('Postal code', '10999');
  await page.locator('dt:text-is("Ships to") + dd', { hasText: '10999' }).waitFor();
  await button(page, 'Change e-mail address').click();
  await enter('E-mail address', 'ada?bcc=eve@example.org');
  assert.equal(
    await page.getByRole('link', { name: 'ada?bcc' }).getAttribute('href'),
    'mailto:ada%3Fbcc%3Deve@example.org',
  );
  await page.goto('/console');
  await page.getByRole('link', { name: 'Obtain or refund 1 missing copy: Last Okapi' }).first().waitFor();
  await checkLayout(page, 'shortfall');
});

test('an order with a differing capture is resolved and can then be shipped', async (t) => {
  const page = await signInWithBooks(t);
  const order = await placeOrder(page, { [HERBAL]: 1 }, { scenario: '13', status: 'needs_attention' });
  await page.goto(`/console/orders/${order.id}`);
  await button(page, 'Resolve and complete the order').waitFor();
  await checkLayout(page, 'resolve');
  await button(page, 'Resolve and complete the order').click();
  await page.getByText('The payment was resolved on').waitFor();
  await button(page, 'Record shipment').waitFor();
});

test('the order list keeps its filters in the URL, and the export has presets for two months', async (t) => {
  const page = await signInWithBooks(t);
  const { id } = await placeOrder(page, { [HERBAL]: 1 });
  await page.getByRole('link', { name: /^Orders(?! are )/ }).click();
  const row = page.getByRole('row', { name: id.slice(-8) });
  await row.getByText('To pack').waitFor();
  await page.getByLabel('Status').selectOption('Shipped');
  await row.waitFor({ state: 'detached' });
  await page.getByLabel('Status').selectOption('To pack');
  await page.getByLabel('Ordered until').fill('2020-01-31');
  await page.reload();
  await page.getByText('No order matches these filters.').waitFor();
  await page.getByLabel('Ordered until').fill('');
  await row.waitFor();

  await page.getByText('Export sales, tax and refunds').click();
  await checkLayout(page, 'orders');
  const exported = async () => {
    const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Export as CSV').click()]);
    return readFileSync(await download.path(), 'utf8');
  };
  assert.ok(!(await exported()).includes(id), 'last month is preselected');
  await page.getByText('This month').click();
  assert.ok((await exported()).includes(id));

  await mockTimeZone(page, 'America/New_York');
  await page.reload();
  await page.getByText('Export sales, tax and refunds').click();
  await page.getByText('This month').click();
  await page.clock.setFixedTime('2028-04-01T02:00:00Z');
  await page.getByText('Last month').click();
  assert.deepEqual(
    [await page.getByLabel('First day').inputValue(), await page.getByLabel('Last day').inputValue()],
    ['2028-02-01', '2028-02-29'],
  );
});

test('a read-only token sees orders but no actions', async (t) => {
  const { page } = await openNewOrder(t);
  await page.route('**/admin/v1/session', (route) => route.fulfill({ json: { name: 'ada', scopes: ['read'] } }));
  for (const [path, text] of [
    [page.url(), 'Packing slip'],
    ['/console/packing', 'Print pick list'],
  ]) {
    await page.goto(path);
    await page.getByText(text).waitFor();
    await page.getByText('needs the scope orders').first().waitFor();
    assert.deepEqual(await page.getByRole('button', { name: /ship|refund/i }).allInnerTexts(), []);
  }
});
