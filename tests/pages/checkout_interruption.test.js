// Tests of a delayed checkout that the shopper stops, leaves or changes (ADR 53). The browser must
// never order anything that the page no longer shows.
import assert from 'node:assert/strict';
import test from 'node:test';
import {
  DECLINED,
  accessible,
  buy,
  fillIn,
  hasHeading,
  launch,
  newCard,
  storedState,
  toCheckout,
  visit,
} from './shopper.js';

// Submits a checkout that gets 503 until `shop.open` is set. Status queries reach the real server.
async function submitWhileUnavailable(t, existingPage) {
  const page = existingPage ?? (await toCheckout(t));
  const shop = { open: false, orders: [] };
  await page.route('**/v1/checkout', (route) => {
    if (route.request().method() === 'GET') return route.continue();
    if (!shop.open)
      return route.fulfill({
        status: 503,
        json: { code: 'payment_unavailable', status: 503, retryable: true, retry_after_ms: 300 },
      });
    shop.orders.push(route.request().postDataJSON());
    return route.continue();
  });
  await buy(page).click();
  await page.getByText('Our checkout is held up').waitFor();
  return { page, shop };
}

// Submits a checkout and holds its request in flight until `arrive()` is called.
async function submitAndHoldRequest(t, fields) {
  const page = await toCheckout(t, { fields });
  let onRequest;
  const intercepted = new Promise((resolve) => {
    onRequest = resolve;
  });
  await page.route('**/v1/checkout', (route) =>
    route.request().method() === 'GET' ? route.continue() : onRequest(route),
  );
  await buy(page).click();
  const route = await intercepted;
  return { page, request: route.request(), arrive: () => route.continue() };
}

const waitUntilStopped = (page) => page.getByText('We have stopped trying. Nothing was ordered.').waitFor();
const waitUntilNotPlaced = (page) => page.getByText('Your order was not placed, and nothing was charged.').waitFor();
const stop = (page) => page.getByRole('button', { name: 'Stop trying' }).click();
const deliver = (page, request) =>
  page.request.post('/v1/checkout', { headers: request.headers(), data: request.postData() });

async function anotherTab(page, path) {
  const other = await page.context().newPage();
  await other.goto(path);
  return other;
}

const toCart = (page) => page.getByRole('link', { name: 'Back to the cart' }).click();

test('leaving the checkout stops the retries', async (t) => {
  const { page, shop } = await submitWhileUnavailable(t);
  await toCart(page);
  await hasHeading(page, 'Cart');
  shop.open = true;
  await waitUntilNotPlaced(page);
  assert.deepEqual(shop.orders, []);
  assert.equal((await storedState(page)).cart.items.length, 1);
});

test('an address corrected after a stop is used for the order', async (t) => {
  const { page, shop } = await submitWhileUnavailable(t);
  assert.equal(await page.getByLabel('Street and number').isDisabled(), true);
  await stop(page);
  await waitUntilStopped(page);
  shop.open = true;
  await fillIn(page, { 'Street and number': '99 Corrected Road' });
  await buy(page).click();
  await page.waitForURL('**/orders/*');
  assert.equal(shop.orders.length, 1);
  assert.match(JSON.stringify(shop.orders), /99 Corrected Road/);
});

test('changing the cart in another tab stops the attempt', async (t) => {
  const { page } = await submitWhileUnavailable(t);
  const other = await anotherTab(page, '/cart');
  await other.getByLabel('Copies of Dune').fill('2');
  await other.keyboard.press('Tab');
  await waitUntilStopped(page);
  await page.getByText('Your cart was changed meanwhile.').waitFor();
  await waitUntilNotPlaced(other);
});

// Browsers pass changes of localStorage between tabs asynchronously. Until the returned function is called,
// `page` reads the state as it was.
async function delayChangesOfOtherTabs(page) {
  await page.evaluate(() => {
    const { getItem } = Storage.prototype;
    const outdated = localStorage.getItem('bookstore');
    Storage.prototype.getItem = function (key) {
      return key === 'bookstore' && !window.isUpToDate ? outdated : getItem.call(this, key);
    };
  });
  return () => page.evaluate(() => (window.isUpToDate = true));
}

test('a retry does not undo a change of the cart that has not reached its tab yet', async (t) => {
  const { page, shop } = await submitWhileUnavailable(t);
  const other = await anotherTab(page, '/cart');
  await other.getByLabel('Copies of Dune').fill('2');
  const catchUp = await delayChangesOfOtherTabs(page);
  await other.keyboard.press('Tab');
  await page.waitForRequest('**/v1/checkout', { timeout: 30_000 }); // The backoff can have grown to 10 s.
  await catchUp();
  assert.equal((await storedState(page)).cart.items[0].quantity, 2);
  await waitUntilStopped(page);
  assert.deepEqual(shop.orders, []);
});

test('an attempt does not resume after a day of suspension', async (t) => {
  const { page } = await submitWhileUnavailable(t);
  await page.clock.setFixedTime(Date.now() + 86_400_000);
  await waitUntilStopped(page);
});

test('an order that arrives late is announced and removes only its own books from the cart', async (t) => {
  const { page, arrive } = await submitAndHoldRequest(t);
  await toCart(page);
  await page.getByText('Your order has not been confirmed yet.').waitFor();
  await page.getByLabel('Copies of Dune').fill('3');
  await page.keyboard.press('Tab');
  await arrive();
  const alert = page.getByText('Your order reached us after you had left the checkout.');
  await alert.waitFor();
  assert.equal((await storedState(page)).cart.items[0].quantity, 2);
  await page.goto('/cart/checkout');
  await page.getByRole('link', { name: 'See what you ordered' }).click();
  await hasHeading(page, 'Paid, and ready to go out.');
  await page.getByRole('link', { name: /^Cart/ }).click();
  await hasHeading(page, 'Cart');
  assert.equal(await alert.count(), 0);
});

test('a stop after a lost response finds the order', async (t) => {
  const page = await toCheckout(t);
  await page.route('**/v1/checkout', async (route) => {
    if (route.request().method() === 'GET') return route.continue();
    await route.fetch();
    return route.abort('connectionreset');
  });
  await buy(page).click();
  await stop(page);
  await hasHeading(page, 'Paid, and ready to go out.');
});

test('a status query that overtakes the order request is repeated', async (t) => {
  const { page, request } = await submitAndHoldRequest(t);
  await Promise.all([
    page.waitForResponse((response) => response.url().endsWith('/v1/checkout') && response.status() === 404),
    page.reload(),
  ]);
  await deliver(page, request);
  await hasHeading(page, 'Paid, and ready to go out.');
});

test('a page restored from the back/forward cache does not resume sending', async (t) => {
  const using = await launch({ ignoreDefaultArgs: ['--disable-back-forward-cache'] });
  const existingPage = await toCheckout(t, { options: { using } }).finally(() => t.after(() => using.close()));
  const { page, shop } = await submitWhileUnavailable(t, existingPage);
  await page.goto('/healthz');
  shop.open = true;
  // Playwright cannot track a page restored from the back/forward cache, so check in another tab.
  const other = await anotherTab(page, '/help');
  await page.evaluate(() => history.back());
  await waitUntilNotPlaced(other);
  assert.deepEqual(shop.orders, []);
});

test('a second tab shows the pending attempt and redirects to the order', async (t) => {
  const { page, shop } = await submitWhileUnavailable(t);
  const other = await anotherTab(page, '/cart/checkout');
  await other.getByText('Another tab is placing this order.').waitFor();
  await other.getByText(/Ada Reader, \d+ Lombard Street/).waitFor();
  assert.deepEqual(await accessible(other), []);
  shop.open = true;
  await other.waitForURL('**/orders/*', { timeout: 30_000 }); // The first tab's backoff can have grown to 10 s.
  await hasHeading(other, 'Paid, and ready to go out.');
  assert.equal(shop.orders.length, 1);
});

test('a stop in one tab applies to all tabs', async (t) => {
  const { page } = await submitWhileUnavailable(t);
  const other = await anotherTab(page, '/cart/checkout');
  await stop(other);
  await Promise.all([waitUntilStopped(page), waitUntilStopped(other)]);
});

test('the attempt of a crashed tab is resolved when its lease expires', async (t) => {
  const { page } = await submitWhileUnavailable(t);
  const state = await storedState(page);
  const other = await visit(t, '/cart', { kept: state });
  await other.getByText('Another tab is placing your order.').waitFor();
  await other.clock.setFixedTime(Date.now() + 60_000);
  await waitUntilNotPlaced(other);
});

test('any page finds the order of a closed tab, with the address that was sent', async (t) => {
  const { page, request } = await submitAndHoldRequest(t);
  const other = await anotherTab(page, '/orders');
  await other.getByText('Another tab is placing your order.').waitFor();
  await deliver(other, request);
  await page.close({ runBeforeUnload: true });
  await other.locator('main li', { hasText: 'Dune' }).waitFor();
  await other.getByRole('link', { name: 'See what you ordered' }).click();
  await other.getByText('Lombard Street').waitFor();
});

test('a pending checkout shows the submitted lines after the cart changes', async (t) => {
  const { page } = await submitAndHoldRequest(t);
  const sent = await page.getByLabel('Order summary').innerText();
  const other = await anotherTab(page, '/cart');
  await other.getByLabel('Copies of Dune').fill('4');
  await other.keyboard.press('Tab');
  await page.getByText('We are finding out').waitFor();
  assert.equal(await page.getByLabel('Order summary').innerText(), sent);
});

test('a stop with a request in flight warns that the order may still be placed', async (t) => {
  const { page, arrive } = await submitAndHoldRequest(t);
  await page.getByText('This takes longer than usual.').waitFor();
  await stop(page);
  await page.getByText('may still become an order, and is then charged').waitFor();
  await arrive();
  await hasHeading(page, 'Paid, and ready to go out.');
});

test('the decline of the first card is not attributed to the second attempt', async (t) => {
  const page = await toCheckout(t, { fields: { 'Card number': newCard(DECLINED) } });
  await buy(page).click();
  await page.getByRole('link', { name: 'Pay with another card' }).click();
  await fillIn(page, { 'Card number': newCard(), 'Valid until': '1230', 'Security code': '123' });
  await submitWhileUnavailable(t, page);
  await stop(page);
  await waitUntilStopped(page);
});

test('a decline is announced on any page, and the failed order mentions the reorder', async (t) => {
  const { page, arrive } = await submitAndHoldRequest(t, { 'Card number': newCard(DECLINED) });
  await toCart(page);
  await arrive();
  await page.getByText('Your order could not be completed, and nothing was charged for it.').waitFor();
  assert.equal(await page.getByLabel('Copies of Dune').inputValue(), '1');
  await page.unroute('**/v1/checkout');
  await page.getByRole('link', { name: 'Check out' }).click();
  await fillIn(page, { 'Card number': newCard(), 'Valid until': '1230', 'Security code': '123' });
  await buy(page).click();
  await hasHeading(page, 'Paid, and ready to go out.');
  await page.getByText('An earlier order could not be completed').waitFor();
  await page.getByRole('link', { name: 'See why' }).click();
  await page.getByText('You have ordered these books again since.').waitFor();
  assert.doesNotMatch(await page.locator('main').innerText(), /in the cart|another card/);
});

test('a card error after leaving the checkout is reported as a card error', async (t) => {
  const { page, arrive } = await submitAndHoldRequest(t, { 'Card number': '4242424242424241' });
  await toCart(page);
  await arrive();
  await page.getByRole('link', { name: 'See why' }).click();
  await page.getByText('Something about the card was not right.').waitFor();
});
