// Tests of the order page against a mocked order: live updates, cancellation and connection loss.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ID, MINE, ORDER, mockOrder } from './order_mock.js';
import { hasHeading, mockTimeZone, storedState, totalsText, visit } from './shopper.js';

// Opens the page of a mocked order. `update` changes the order and increments its version.
async function openOrder(t, first, kept = MINE, options = {}) {
  let order = { ...ORDER, ...first };
  const page = await visit(t, `/orders/${ID}`, {
    ...options,
    kept,
    before: (blankPage) => mockOrder(blankPage, () => order),
  });
  return {
    page,
    update: (next) => {
      order = { ...order, version: order.version + 1, ...next };
      return order;
    },
  };
}

test('the page shows each status change', async (t) => {
  const { page, update } = await openOrder(t, { status: 'in_review' });
  await hasHeading(page, 'We are reviewing your order.');
  update({ status: 'accepted' });
  await hasHeading(page, 'Thank you. Your order is safe with us.');
  update({ status: 'executing' });
  await hasHeading(page, 'We are setting your books aside.');
  assert.equal(
    await page
      .locator('[aria-current=step]')
      .textContent()
      .then((text) => text.startsWith('Being set aside and paid')),
    true,
  );
  update({ status: 'completed' });
  await hasHeading(page, 'Paid, and ready to go out.');
});

test('the first step is "Ordered" only once the order is accepted', async (t) => {
  const { page, update } = await openOrder(t, { status: 'submitting' });
  assert.match(await page.locator('[aria-current=step]').textContent(), /^On its way to us/);
  update({ status: 'accepted' });
  await page.locator('[aria-current=step]', { hasText: 'Ordered' }).waitFor();
});

test('the checkout does not call the order of its cart bought, because it may not be accepted', async (t) => {
  const kept = { ...MINE, cart: { key: MINE.placed[0].key, items: [{ book_id: 'bk_0267', quantity: 1 }] } };
  const page = await visit(t, '/cart/checkout', {
    kept,
    before: (blankPage) => mockOrder(blankPage, () => ({ ...ORDER, status: 'rejected', reason: 'card_declined' })),
  });
  assert.equal(
    await page.locator('.empty p').textContent(),
    'There is already an order for this cart. Please check its status.',
  );
  await page.getByRole('link', { name: 'See the order' }).click();
  await hasHeading(page, 'Your bank declined the payment.');
});

test('the page shows the parts of the total and the delivery time', async (t) => {
  const { page } = await openOrder(t, {});
  assert.equal(
    await totalsText(page),
    'Subtotal €52.47 Voucher WINTER −€14.94 Delivery €3.95 Includes 7% tax €2.71 Total €41.48',
  );
  await page.getByText('2 to 4 working days').waitFor();
});

test('times are formatted for the browser locale', async (t) => {
  for (const [locale, time] of [
    ['de-DE', '17:42'],
    ['en-US', '5:42 PM'],
  ]) {
    const { page } = await openOrder(t, { status: 'completed' }, MINE, { locale, timezoneId: 'UTC' });
    await page.locator('.steps time', { hasText: time }).first().waitFor();
  }
});

test('the page shows the short order number, and times in the shop’s time zone', async (t) => {
  const { page } = await openOrder(t, { status: 'completed' }, MINE, { locale: 'en-US', timezoneId: 'Asia/Tokyo' });
  await mockTimeZone(page, 'America/New_York');
  await page.reload();
  await page.locator('.steps time', { hasText: '12:42 PM EST' }).first().waitFor();
  await page.getByText('5R7V9XBD', { exact: true }).waitFor();
});

test('the page is updated while long polls are rate-limited', async (t) => {
  const { page, update } = await openOrder(t, { status: 'accepted' });
  await page.route(`**/v1/orders/${ID}`, (route) =>
    route.request().headers().prefer
      ? route.fulfill({ status: 429, json: { code: 'rate_limited' } })
      : route.fallback(),
  );
  update({ status: 'executing' });
  await hasHeading(page, 'We are setting your books aside.');
  update({ status: 'completed' });
  await hasHeading(page, 'Paid, and ready to go out.');
});

test('orders older than 30 days and their credentials are deleted from the browser', async (t) => {
  const old = { ...MINE.placed[0], at: new Date(Date.now() - 31 * 24 * 3600_000).toISOString() };
  const page = await visit(t, '/help', { kept: { placed: [old], token: 'expired', secret: 'expired' } });
  await hasHeading(page, 'How buying works');
  assert.deepEqual(await storedState(page), { placed: [] });
});

test('cancelling needs confirmation, and the books can be returned to the cart once', async (t) => {
  const { page, update } = await openOrder(t, { status: 'in_review' });
  await page.route(`**/v1/orders/${ID}/cancel`, (route) => route.fulfill({ json: update({ status: 'canceled' }) }));
  await page.getByRole('button', { name: 'Cancel this order' }).click();
  assert.equal(await page.evaluate(() => document.activeElement.textContent), 'Keep it');
  await page.getByRole('button', { name: 'Yes, cancel it' }).click();
  await hasHeading(page, 'Cancelled.');
  await page.getByRole('button', { name: 'Put the books back in the cart' }).click();
  await hasHeading(page, 'Cart');
  assert.equal((await storedState(page)).cart.items.length, ORDER.lines.length);
  const quantities = (await storedState(page)).cart.items.map(({ quantity }) => quantity);
  await page.goBack();
  await page.getByRole('button', { name: 'Put the books back in the cart' }).click();
  await hasHeading(page, 'Cart');
  assert.deepEqual(
    (await storedState(page)).cart.items.map(({ quantity }) => quantity),
    quantities,
  );
});

test('a cancellation with an unknown outcome is retried', async (t) => {
  const { page, update } = await openOrder(t, { status: 'accepted' });
  let unavailable = true;
  await page.route(`**/v1/orders/${ID}/cancel`, (route) =>
    route.fulfill(
      unavailable
        ? { status: 503, json: { code: 'outcome_unknown', status: 503, retryable: true } }
        : { json: update({ status: 'canceled' }) },
    ),
  );
  await page.getByRole('button', { name: 'Cancel this order' }).click();
  await page.getByRole('button', { name: 'Yes, cancel it' }).click();
  await page.getByText('We do not know yet whether it is cancelled.').waitFor();
  unavailable = false;
  await hasHeading(page, 'Cancelled.');
  assert.equal(await page.getByText(/We do not know yet|still active/).count(), 0);
});

test('the page is not blank if the server is unresponsive after checkout', async (t) => {
  const page = await visit(t, `/orders/${ID}`, {
    kept: MINE,
    before: (blankPage) => blankPage.route(`**/v1/orders/${ID}`, () => {}),
  });
  await hasHeading(page, 'Your order has reached us.');
  await page.getByText('We cannot reach the shop right now.').waitFor();
});

test('a cancellation during the execution is retried until the order is paid', async (t) => {
  const { page, update } = await openOrder(t, { status: 'executing' });
  let executing = true;
  await page.route(`**/v1/orders/${ID}/cancel`, (route) =>
    route.fulfill(
      executing
        ? { status: 409, json: { code: 'order_executing', status: 409, retryable: true } }
        : { json: update({ fulfilment: { status: 'canceled' } }) },
    ),
  );
  await page.getByRole('button', { name: 'Cancel this order' }).click();
  await page.getByRole('button', { name: 'Yes, cancel it' }).click();
  await page.getByText('We are still trying').waitFor();
  update({ status: 'completed' });
  executing = false;
  await hasHeading(page, 'Cancelled.');
  await page.getByText('We refund the full amount.').waitFor();
});

test('the page shows the last update time while offline and then reconnects', async (t) => {
  const { page, update } = await openOrder(t, { status: 'accepted' });
  await hasHeading(page, 'Thank you. Your order is safe with us.');
  await page.route(`**/v1/orders/${ID}`, (route) => route.abort());
  update({ status: 'executing' }); // Completes the long poll that is in flight.
  await page.getByText('We cannot reach the shop right now. This is how things stood at').waitFor();
  const order = update({ status: 'completed' });
  await page.unroute(`**/v1/orders/${ID}`);
  await mockOrder(page, () => order);
  await hasHeading(page, 'Paid, and ready to go out.');
  assert.equal(await page.getByText('We cannot reach the shop right now.').count(), 0);
});

test('the books of a failed order are merged into the current cart', async (t) => {
  const kept = {
    placed: [{ ...MINE.placed[0], items: [{ book_id: 'bk_0267', quantity: 1 }] }],
    cart: {
      key: 'another key of its own',
      items: [
        { book_id: 'bk_0267', quantity: 1 },
        { book_id: 'bk_0094', quantity: 1 },
      ],
    },
  };
  const { page } = await openOrder(t, { status: 'failed', reason: 'out_of_stock' }, kept);
  await hasHeading(page, 'Sorry, a book has just sold out.');
  const { cart } = await storedState(page);
  assert.deepEqual(cart, {
    key: 'another key of its own',
    items: [
      { book_id: 'bk_0267', quantity: 2 },
      { book_id: 'bk_0094', quantity: 1 },
    ],
  });
});

test('reordered books of a rejected order do not return to the cart', async (t) => {
  const items = [
    { book_id: 'bk_0267', quantity: 1 },
    { book_id: 'bk_0094', quantity: 1 },
  ];
  const later = { id: 'ord_later', at: MINE.placed[0].at, key: 'its own', books: ['bk_0267'] };
  const { page } = await openOrder(t, { status: 'rejected' }, { placed: [later, { ...MINE.placed[0], items }] });
  await hasHeading(page, 'We could not take this order.');
  assert.deepEqual((await storedState(page)).cart.items, items.slice(1));
});
