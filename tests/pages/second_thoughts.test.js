// The shop is held up, and the shopper does not sit still: nothing is bought that the page no longer shows.
import assert from 'node:assert/strict';
import test from 'node:test';
import { DECLINED, accessible, buy, fillIn, hasHeading, keptHere, launch, newCard, toCheckout, visit } from './shopper.js';

// Every order is refused until `shop.open`. Questions about a key reach the real server.
async function heldUp(t, at) {
  const page = at ?? await toCheckout(t);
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
async function onItsWay(t, fields) {
  const page = await toCheckout(t, { fields });
  let leave;
  const left = new Promise((resolve) => { leave = resolve; });
  await page.route('**/v1/checkout', (route) => (route.request().method() === 'GET' ? route.continue() : leave(route)));
  await buy(page).click();
  const route = await left;
  return { page, request: route.request(), arrive: () => route.continue() };
}

const stopped = (page) => page.getByText('We have stopped trying. Nothing was ordered.').waitFor();
const notPlaced = (page) => page.getByText('Your order was not placed, and nothing was charged.').waitFor();
const stop = (page) => page.getByRole('button', { name: 'Stop trying' }).click();
const deliver = (page, request) => page.request.post('/v1/checkout', { headers: request.headers(), data: request.postData() });

async function anotherTab(page, path) {
  const other = await page.context().newPage();
  await other.goto(path);
  return other;
}

const toCart = (page) => page.getByRole('link', { name: 'Back to the cart' }).click();

test('who leaves the checkout does not buy behind their back', async (t) => {
  const { page, shop } = await heldUp(t);
  await toCart(page);
  await hasHeading(page, 'Cart');
  shop.open = true;
  await notPlaced(page);
  assert.deepEqual(shop.orders, []);
  assert.equal((await keptHere(page)).cart.items.length, 1);
});

test('an address is corrected after a stop, and the order goes there', async (t) => {
  const { page, shop } = await heldUp(t);
  assert.equal(await page.getByLabel('Street and number').isDisabled(), true);
  await stop(page);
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
  const other = await anotherTab(page, '/cart');
  await other.getByLabel('Copies of Dune').fill('2');
  await other.keyboard.press('Tab');
  await stopped(page);
  await page.getByText('Your cart was changed meanwhile.').waitFor();
  await notPlaced(other);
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
  await stop(page);
  await hasHeading(page, 'Paid, and ready to go out.');
});

test('a reload that overtakes its order waits for it', async (t) => {
  const { page, request } = await onItsWay(t);
  await Promise.all([page.waitForResponse((answer) => answer.url().endsWith('/v1/checkout') && answer.status() === 404), page.reload()]);
  await deliver(page, request);
  await hasHeading(page, 'Paid, and ready to go out.');
});

test('who goes to another site and comes back has not bought', async (t) => {
  const using = await launch({ ignoreDefaultArgs: ['--disable-back-forward-cache'] });
  const at = await toCheckout(t, { options: { using } }).finally(() => t.after(() => using.close()));
  const { page, shop } = await heldUp(t, at);
  await page.goto('/healthz');
  shop.open = true;
  // Playwright loses sight of a page that comes out of that cache.
  const other = await anotherTab(page, '/help');
  await page.evaluate(() => history.back());
  await notPlaced(other);
  assert.deepEqual(shop.orders, []);
});

test('a second tab shows what the first one is sending, and follows it to the order', async (t) => {
  const { page, shop } = await heldUp(t);
  const other = await anotherTab(page, '/cart/checkout');
  await other.getByText('Another tab is placing this order.').waitFor();
  await other.getByText(/Ada Reader, \d+ Lombard Street/).waitFor();
  assert.deepEqual(await accessible(other), []);
  shop.open = true;
  await hasHeading(other, 'Paid, and ready to go out.');
  assert.equal(shop.orders.length, 1);
});

test('a stop in one tab stops all', async (t) => {
  const { page } = await heldUp(t);
  const other = await anotherTab(page, '/cart/checkout');
  await stop(other);
  await Promise.all([stopped(page), stopped(other)]);
});

test('a tab that died without a word is not waited for for ever', async (t) => {
  const { page } = await heldUp(t);
  const asItWas = await keptHere(page);
  const other = await visit(t, '/cart', { kept: asItWas });
  await other.getByText('Another tab is placing your order.').waitFor();
  await other.clock.setFixedTime(Date.now() + 60_000);
  await notPlaced(other);
});

test('any page finds the order of a closed tab, with the address that was sent', async (t) => {
  const { page, request } = await onItsWay(t);
  const other = await anotherTab(page, '/orders');
  await other.getByText('Another tab is placing your order.').waitFor();
  await deliver(other, request);
  await page.close({ runBeforeUnload: true });
  await other.locator('main li', { hasText: 'Dune' }).waitFor();
  await other.getByRole('link', { name: 'See what you ordered' }).click();
  await other.getByText('Lombard Street').waitFor();
});

test('a checkout that waits shows what was sent, whatever becomes of the cart', async (t) => {
  const { page } = await onItsWay(t);
  const sent = await page.getByLabel('What you buy').innerText();
  const other = await anotherTab(page, '/cart');
  await other.getByLabel('Copies of Dune').fill('4');
  await other.keyboard.press('Tab');
  await page.getByText('We are finding out').waitFor();
  assert.equal(await page.getByLabel('What you buy').innerText(), sent);
});

test('a shop that says nothing can be stopped, and the stop promises no more than it can', async (t) => {
  const { page, arrive } = await onItsWay(t);
  await page.getByText('This takes longer than usual.').waitFor();
  await stop(page);
  await page.getByText('may still become an order, and is then charged').waitFor();
  await arrive();
  await hasHeading(page, 'Paid, and ready to go out.');
});

test('the refusal of the first card is not taken for that of the second', async (t) => {
  const page = await toCheckout(t, { fields: { 'Card number': newCard(DECLINED) } });
  await buy(page).click();
  await page.getByRole('link', { name: 'Pay with another card' }).click();
  await fillIn(page, { 'Card number': newCard(), 'Valid until': '1230', 'Security code': '123' });
  await heldUp(t, page);
  await stop(page);
  await stopped(page);
});

test('a bank that says no is heard on any page, and its order knows when it was made up for', async (t) => {
  const { page, arrive } = await onItsWay(t, { 'Card number': newCard(DECLINED) });
  await toCart(page);
  await arrive();
  await page.getByText('Your order did not work out, and nothing was charged for it.').waitFor();
  assert.equal(await page.getByLabel('Copies of Dune').inputValue(), '1');
  await page.unroute('**/v1/checkout');
  await page.getByRole('link', { name: 'Check out' }).click();
  await fillIn(page, { 'Card number': newCard(), 'Valid until': '1230', 'Security code': '123' });
  await buy(page).click();
  await hasHeading(page, 'Paid, and ready to go out.');
  await page.getByText('An earlier order did not work out').waitFor();
  await page.getByRole('link', { name: 'See why' }).click();
  await page.getByText('You have ordered these books again since.').waitFor();
  assert.doesNotMatch(await page.locator('main').innerText(), /back in the cart|another card/);
});

test('a slip in a form that was left is not called a fault of the shop', async (t) => {
  const { page, arrive } = await onItsWay(t, { 'Card number': '4242424242424241' });
  await toCart(page);
  await arrive();
  await page.getByRole('link', { name: 'See why' }).click();
  await page.getByText('Something about the card was not right.').waitFor();
});
