// End-to-end checkout tests: keyboard use, duplicate submission, lost responses, reloads and
// declines.
import assert from 'node:assert/strict';
import test from 'node:test';
import {
  DECLINED,
  SLOW_CAPTURE,
  addToCart,
  allStorage,
  buy,
  fillIn,
  hasHeading,
  newCard,
  newShopper,
  sentOrders,
  storedState,
  toCheckout,
  visit,
  waitForTotal,
} from './shopper.js';

const orderIdOf = (page) => /\/orders\/(ord_\w{26})$/.exec(page.url())?.[1];

// Waits until the order page shows the order as paid and returns the order id.
async function waitUntilPaid(page) {
  await hasHeading(page, 'Paid, and ready to go out.');
  const order = orderIdOf(page);
  assert.ok(order, page.url());
  return order;
}

test('checkout works with the keyboard alone', async (t) => {
  const page = await visit(t);
  const { keyboard } = page;
  const focused = () =>
    page.evaluate(
      () =>
        document.activeElement.textContent ||
        document.activeElement.getAttribute('aria-label') ||
        document.activeElement.name,
    );
  const tabTo = async (text) => {
    for (let presses = 0; presses < 40; presses++) {
      if ((await focused()).startsWith(text)) return;
      await keyboard.press('Tab');
    }
    assert.fail(`40 Tab presses did not reach ${text}`);
  };
  await tabTo('q');
  await keyboard.type('left hand of dark');
  await page.getByRole('link', { name: 'The Left Hand of Darkness' }).waitFor();
  await keyboard.press('Enter'); // Moves the focus past the filters.
  await tabTo('The Left Hand of Darkness');
  await keyboard.press('Enter');
  await hasHeading(page, 'The Left Hand of Darkness');
  await tabTo('Add to cart');
  await keyboard.press('Enter');
  await tabTo('Go to the cart');
  await keyboard.press('Enter');
  await hasHeading(page, 'Cart');
  await tabTo('Check out');
  await keyboard.press('Enter');
  await hasHeading(page, 'Check out');
  const shopper = newShopper();
  await tabTo('/customer/email');
  for (const value of [
    shopper['E-mail'],
    'Ada Reader',
    'Ireland',
    shopper['Street and number'],
    '',
    'Dublin',
    '',
    'D02 AF30',
  ]) {
    await keyboard.type(value);
    await keyboard.press('Tab');
  }
  await tabTo('/card/number');
  for (const value of [shopper['Card number'], '430', '123']) {
    await keyboard.type(value);
    await keyboard.press('Tab');
  }
  await waitForTotal(page);
  await tabTo('Order with obligation to pay');
  await keyboard.press('Enter');
  await waitUntilPaid(page);
});

test('a double click sends one request', async (t) => {
  const page = await toCheckout(t);
  const sent = sentOrders(page);
  await buy(page).dblclick();
  await waitUntilPaid(page);
  assert.equal(sent.length, 1);
  assert.equal((await storedState(page)).cart, undefined);
});

test('two tabs with the same cart create one order', async (t) => {
  const page = await toCheckout(t);
  const other = await page.context().newPage();
  await other.goto('/cart/checkout');
  await fillIn(other, { ...newShopper(), 'Card number': newCard() });
  await buy(page).click();
  const order = await waitUntilPaid(page);
  await other.getByText('There is already an order for this cart.').waitFor();
  await other.getByRole('link', { name: 'See the order' }).click();
  assert.equal(await waitUntilPaid(other), order);
});

test('a lost response is retried with the same idempotency key', async (t) => {
  const page = await toCheckout(t);
  const keys = [];
  await page.route('**/v1/checkout', async (route) => {
    keys.push(route.request().headers()['idempotency-key']);
    const response = await route.fetch(); // The server receives the order.
    // The first response is dropped.
    return keys.length === 1 ? route.abort('connectionreset') : route.fulfill({ response: response });
  });
  await buy(page).click();
  await page.getByText('The connection broke while you were ordering.').waitFor();
  await waitUntilPaid(page);
  assert.deepEqual(keys, [keys[0], keys[0]]);
});

// Reloads the page after the server accepted the order but before the response arrives.
// `respondToQuery` handles the following GET /v1/checkout.
async function reloadDuringCheckout(t, respondToQuery) {
  const page = await toCheckout(t);
  let order;
  await page.route('**/v1/checkout', async (route) => {
    if (route.request().method() === 'GET') return respondToQuery(route, order);
    order = await (await route.fetch()).json();
    // The route is never fulfilled, so the page gets no response.
  });
  await buy(page).click();
  await page.getByRole('button', { name: 'Placing your order' }).waitFor();
  await assert.doesNotReject(async () => {
    while (!order) await page.waitForTimeout(20);
  });
  const card = (await page.getByLabel('Card number').inputValue()).replaceAll(' ', '');
  const stored = await allStorage(page);
  assert.ok(
    stored.includes('Lombard Street') && !stored.replaceAll(' ', '').includes(card),
    'browser storage must contain the address but not the card number',
  );
  await page.reload();
  return { page, order: () => order };
}

test('a reload during checkout recovers the order and the customer token', async (t) => {
  const { page, order } = await reloadDuringCheckout(t, (route) => route.continue());
  assert.equal(await waitUntilPaid(page), order().id);
  await page.locator('main').getByText('Dune').first().waitFor();
  assert.equal((await storedState(page)).token, order().customer_token);
});

test('an order shows only its status in another browser and after the data is removed', async (t) => {
  const page = await toCheckout(t);
  await buy(page).click();
  const id = await waitUntilPaid(page);
  await page.locator('main').getByText('Dune').first().waitFor();
  const help = await page.context().newPage();
  await help.goto('/help');
  await help.getByRole('button', { name: 'Remove my data from this browser' }).click();
  assert.deepEqual(await storedState(help), { placed: [] });
  await page.bringToFront();
  for (const stranger of [page, await visit(t, `/orders/${id}`)]) {
    await stranger.getByText('use the browser that placed the order').waitFor();
    await hasHeading(stranger, 'Paid, and ready to go out.');
    assert.doesNotMatch(await stranger.locator('main').textContent(), /Dune|Lombard|ending in|€/);
  }
});

test('a reload during checkout restores the form if no order exists', async (t) => {
  const { page } = await reloadDuringCheckout(t, (route) =>
    route.fulfill({ status: 404, json: { code: 'no_such_purchase', status: 404, retryable: false } }),
  );
  await page.getByText('Your order had not arrived when you left the checkout. Nothing was charged.').waitFor();
  assert.equal(await page.getByLabel('Full name').inputValue(), 'Ada Reader');
  assert.equal(await page.getByLabel('Card number').inputValue(), '');
});

test('a reload during checkout without the status query does not order twice', async (t) => {
  const { page, order } = await reloadDuringCheckout(t, (route) =>
    route.fulfill({ status: 405, json: { code: 'method_not_allowed', status: 405 } }),
  );
  await page.getByText('This page was closed while your order was on its way.').waitFor();
  await page.unroute('**/v1/checkout');
  // A different card.
  await fillIn(page, { 'Card number': newCard(), 'Valid until': '1230', 'Security code': '123' });
  await buy(page).click();
  await page.getByText('An earlier try reached us after all').waitFor();
  await page.getByRole('link', { name: 'See the order' }).click();
  assert.equal(await waitUntilPaid(page), order().id);
  // Only the order's customer sees the titles.
  await page.locator('main').getByText('Dune').first().waitFor();
  assert.equal((await storedState(page)).cart, undefined);
});

test('a decline restores the cart, and a second card completes the order', async (t) => {
  const page = await toCheckout(t, { fields: { 'Card number': newCard(DECLINED) } });
  const { key } = (await storedState(page)).cart;
  await buy(page).click();
  await hasHeading(page, 'Your bank declined the payment.');
  assert.equal((await storedState(page)).cart.key, key);
  await page.getByRole('link', { name: 'Pay with another card' }).click();
  assert.equal((await page.getByLabel('Street and number').inputValue()) !== '', true);
  await fillIn(page, { 'Card number': newCard(), 'Valid until': '1230', 'Security code': '123' });
  await buy(page).click();
  await waitUntilPaid(page);
  assert.equal((await storedState(page)).cart, undefined);
});

test('the order page updates during a slow capture', async (t) => {
  const page = await toCheckout(t, { fields: { 'Card number': newCard(SLOW_CAPTURE) } });
  await buy(page).click();
  await hasHeading(page, 'We are setting your books aside.');
  await waitUntilPaid(page);
});

test('an order link on another device shows only the status', async (t) => {
  const page = await toCheckout(t);
  await buy(page).click();
  const order = await waitUntilPaid(page);
  const other = await visit(t, `/orders/${order}`);
  await hasHeading(other, 'Paid, and ready to go out.');
  const text = await other.locator('main').textContent();
  for (const secret of ['Dune', '€', 'Lombard', 'Visa']) assert.ok(!text.includes(secret), `${secret} in ${text}`);
});

test('the order history and the cart survive page loads', async (t) => {
  const page = await toCheckout(t, { titles: ['Dune', 'Cosmos'] });
  await buy(page).click();
  await waitUntilPaid(page);
  await page.goto('/orders');
  await page.getByText('Ready to go out').waitFor();
  assert.match(await page.locator('main li').textContent(), /Dune, Cosmos/);
  await addToCart(page, 'The Waste Land');
  await page.goto('/cart');
  await page.getByRole('heading', { name: 'The Waste Land' }).waitFor();
});
