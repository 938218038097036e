// The shop is held up, and the shopper does not sit still: nothing is bought that the page no longer shows.
import assert from 'node:assert/strict';
import test from 'node:test';
import { buy, fillIn, hasHeading, keptHere, toCheckout } from './shopper.js';

// Every order is refused until `shop.open`. Questions about a key reach the real server.
async function heldUp(t) {
  const page = await toCheckout(t);
  const shop = { open: false, orders: [] };
  await page.route('**/v1/checkout', (route) => {
    if (route.request().method() === 'GET') return route.continue();
    if (!shop.open) return route.fulfill({ status: 503, json: { code: 'payment_unavailable', status: 503, retryable: true, retry_after_ms: 300 } });
    shop.orders.push(route.request().postDataJSON());
    return route.continue();
  });
  await buy(page).click();
  await page.getByText('Our checkout is held up').waitFor();
  return { page, shop };
}

// The order has left the browser, and reaches the shop at `arrive()`.
async function onItsWay(t) {
  const page = await toCheckout(t);
  let leave;
  const left = new Promise((resolve) => { leave = resolve; });
  await page.route('**/v1/checkout', (route) => (route.request().method() === 'GET' ? route.continue() : leave(route)));
  await buy(page).click();
  const route = await left;
  return { page, request: route.request(), arrive: () => route.continue() };
}

const stopped = (page) => page.getByText('We have stopped trying. Nothing was ordered.').waitFor();
const toCart = (page) => page.getByRole('link', { name: 'Back to the cart' }).click();

test('who leaves the checkout does not buy behind their back', async (t) => {
  const { page, shop } = await heldUp(t);
  await toCart(page);
  await hasHeading(page, 'Cart');
  shop.open = true;
  await page.waitForFunction(() => !JSON.parse(localStorage.bookstore).cart?.sentAt);
  assert.deepEqual(shop.orders, []);
  assert.equal((await keptHere(page)).cart.items.length, 1);
});

test('an address is corrected after a stop, and the order goes there', async (t) => {
  const { page, shop } = await heldUp(t);
  assert.equal(await page.getByLabel('Street and number').isDisabled(), true);
  await page.getByRole('button', { name: 'Stop trying' }).click();
  await stopped(page);
  shop.open = true;
  await fillIn(page, { 'Street and number': '99 Corrected Road' });
  await buy(page).click();
  await page.waitForURL('**/orders/*');
  assert.equal(shop.orders.length, 1);
  assert.match(JSON.stringify(shop.orders), /99 Corrected Road/);
});

test('a cart that is changed in another tab is not bought as it was', async (t) => {
  const { page } = await heldUp(t);
  const other = await page.context().newPage();
  await other.goto('/cart');
  await other.getByLabel('Copies of Dune').fill('2');
  await other.keyboard.press('Tab');
  await stopped(page);
});

test('a laptop that is opened the next day does not buy', async (t) => {
  const { page } = await heldUp(t);
  await page.clock.setFixedTime(Date.now() + 86_400_000);
  await stopped(page);
});

test('an order that could not be called back is told on every page, and takes only its own books', async (t) => {
  const { page, arrive } = await onItsWay(t);
  await toCart(page);
  await page.getByText('An order of yours has had no answer yet.').waitFor();
  await page.getByLabel('Copies of Dune').fill('3');
  await page.keyboard.press('Tab');
  await arrive();
  const told = page.getByText('Your order reached us after you had left the checkout.');
  await told.waitFor();
  assert.equal((await keptHere(page)).cart.items[0].quantity, 2);
  await page.goto('/cart/checkout');
  await page.getByRole('link', { name: 'See what you ordered' }).click();
  await hasHeading(page, 'Paid, and ready to go out.');
  await page.getByRole('link', { name: /^Cart/ }).click();
  await hasHeading(page, 'Cart');
  assert.equal(await told.count(), 0);
});

test('a stop after a lost answer finds the order', async (t) => {
  const page = await toCheckout(t);
  await page.route('**/v1/checkout', async (route) => {
    if (route.request().method() === 'GET') return route.continue();
    await route.fetch();
    return route.abort('connectionreset');
  });
  await buy(page).click();
  await page.getByRole('button', { name: 'Stop trying' }).click();
  await hasHeading(page, 'Paid, and ready to go out.');
});

test('a reload that overtakes its order waits for it', async (t) => {
  const { page, request } = await onItsWay(t);
  await Promise.all([page.waitForResponse((answer) => answer.url().endsWith('/v1/checkout') && answer.status() === 404), page.reload()]);
  await page.request.post('/v1/checkout', { headers: request.headers(), data: request.postData() });
  await hasHeading(page, 'Paid, and ready to go out.');
});
