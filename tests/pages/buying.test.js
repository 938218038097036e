// A book is bought: by keyboard alone, once, and whatever happens on the way.
import assert from 'node:assert/strict';
import test from 'node:test';
import { DECLINED, SLOW, ada, buy, fillIn, hasHeading, inCart, keptHere, newCard, toCheckout, visit } from './shopper.js';

const orderIn = (page) => /\/orders\/(ord_\w{26})$/.exec(page.url())?.[1];

async function paid(page) {
  await hasHeading(page, 'Paid, and ready to go out.');
  const order = orderIn(page);
  assert.ok(order, page.url());
  return order;
}

test('a book is bought by keyboard alone', async (t) => {
  const page = await visit(t);
  const { keyboard } = page;
  const focused = () => page.evaluate(() => document.activeElement.textContent || document.activeElement.getAttribute('aria-label') || document.activeElement.name);
  const tabTo = async (text) => {
    for (let presses = 0; presses < 40; presses++) {
      if ((await focused()).startsWith(text)) return;
      await keyboard.press('Tab');
    }
    assert.fail(`Tab never came to ${text}`);
  };
  await tabTo('q');
  await keyboard.type('left hand of dark');
  await page.getByRole('link', { name: 'The Left Hand of Darkness' }).waitFor();
  await keyboard.press('Enter');  // past the filters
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
  const shopper = ada();
  await tabTo('/customer/email');
  for (const value of [shopper['E-mail'], 'Ada Reader', 'Ireland', shopper['Street and number'], '', 'Dublin', '', 'D02 AF30', null, shopper['Card number'], '430', '123']) {
    if (value !== null) await keyboard.type(value);
    await keyboard.press('Tab');
  }
  await tabTo('Buy for');
  await keyboard.press('Enter');
  await paid(page);
});

test('two presses of the button buy once', async (t) => {
  const page = await toCheckout(t);
  let sent = 0;
  page.on('request', (request) => { if (request.method() === 'POST') sent++; });
  await buy(page).dblclick();
  await paid(page);
  assert.equal(sent, 1);
  assert.equal((await keptHere(page)).cart, undefined);
});

test('two tabs buy one cart once', async (t) => {
  const page = await toCheckout(t);
  const other = await page.context().newPage();
  await other.goto('/cart/checkout');
  await fillIn(other, { ...ada(), 'Card number': newCard() });
  await buy(page).click();
  const order = await paid(page);
  await other.getByText('This cart has been bought.').waitFor();
  await other.getByRole('link', { name: 'See the order' }).click();
  assert.equal(await paid(other), order);
});

test('when the answer is lost, the page finds out by itself', async (t) => {
  const page = await toCheckout(t);
  const keys = [];
  await page.route('**/v1/checkout', async (route) => {
    keys.push(route.request().headers()['idempotency-key']);
    const answer = await route.fetch();  // the order arrives …
    return keys.length === 1 ? route.abort('connectionreset') : route.fulfill({ response: answer });  // … and nobody hears of it
  });
  await buy(page).click();
  await page.getByText('The connection broke while you were ordering.').waitFor();
  await paid(page);
  assert.deepEqual(keys, [keys[0], keys[0]]);
});

// What GET /v1/checkout may say after a reload, and what the shopper then sees.
async function reloadedWhileBuying(t, answerLater) {
  const page = await toCheckout(t);
  let order;
  await page.route('**/v1/checkout', async (route) => {
    if (route.request().method() === 'GET') return answerLater(route, order);
    order = await (await route.fetch()).json();
    // The answer never comes: the page is gone before.
  });
  await buy(page).click();
  await page.getByRole('button', { name: 'Placing your order' }).waitFor();
  await assert.doesNotReject(async () => { while (!order) await page.waitForTimeout(20); });
  const card = (await page.getByLabel('Card number').inputValue()).replaceAll(' ', '');
  const stored = await page.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }]));
  assert.ok(stored.includes('Lombard Street') && !stored.replaceAll(' ', '').includes(card), 'a card number is never stored');
  await page.reload();
  return { page, order: () => order };
}

test('a reload in the middle leads to the order', async (t) => {
  const { page, order } = await reloadedWhileBuying(t, (route, known) => route.fulfill({ status: 200, json: known }));
  assert.equal(await paid(page), order().id);
});

test('a reload in the middle, and the order never arrived', async (t) => {
  const { page } = await reloadedWhileBuying(t, (route) => route.fulfill({ status: 404, json: { code: 'no_such_purchase', status: 404, retryable: false } }));
  await page.getByText('Your order had not arrived when you left the checkout. Nothing was charged.').waitFor();
  assert.equal(await page.getByLabel('Full name').inputValue(), 'Ada Reader');
  assert.equal(await page.getByLabel('Card number').inputValue(), '');
});

test('a reload in the middle, and the server cannot tell', async (t) => {
  const { page, order } = await reloadedWhileBuying(t, (route) => route.fulfill({ status: 405, json: { code: 'method_not_allowed', status: 405 } }));
  await page.getByText('This page was closed while your order was on its way.').waitFor();
  await page.unroute('**/v1/checkout');
  await fillIn(page, { 'Card number': newCard(), 'Valid until': '1230', 'Security code': '123' });  // another card than before
  await buy(page).click();
  await page.getByText('You have already bought this cart.').waitFor();
  await page.getByRole('link', { name: 'See the order' }).click();
  assert.equal(await paid(page), order().id);
  await page.locator('main').getByText('Dune').first().waitFor();  // shown to its customer alone
  assert.equal((await keptHere(page)).cart, undefined);
});

test('a declined card brings the books back, and another one buys them', async (t) => {
  const page = await toCheckout(t, { fields: { 'Card number': newCard(DECLINED) } });
  const { key } = (await keptHere(page)).cart;
  await buy(page).click();
  await hasHeading(page, 'Your bank said no.');
  assert.equal((await keptHere(page)).cart.key, key);
  await page.getByRole('link', { name: 'Pay with another card' }).click();
  assert.equal(await page.getByLabel('Street and number').inputValue() !== '', true);
  await fillIn(page, { 'Card number': newCard(), 'Valid until': '1230', 'Security code': '123' });
  await buy(page).click();
  await paid(page);
  assert.equal((await keptHere(page)).cart, undefined);
});

test('an order is followed while it goes on', async (t) => {
  const page = await toCheckout(t, { fields: { 'Card number': newCard(SLOW) } });
  await buy(page).click();
  await hasHeading(page, 'We are setting your books aside.');
  await paid(page);
});

test('a link on another device shows the state alone', async (t) => {
  const page = await toCheckout(t);
  await buy(page).click();
  const order = await paid(page);
  const other = await visit(t, `/orders/${order}`);
  await hasHeading(other, 'Paid, and ready to go out.');
  const text = await other.locator('main').textContent();
  for (const secret of ['Dune', '€', 'Lombard', 'Visa']) assert.ok(!text.includes(secret), `${secret} in ${text}`);
});

test('the cart outlives the page, and knows its orders', async (t) => {
  const page = await toCheckout(t, { titles: ['Dune', 'Cosmos'] });
  await buy(page).click();
  await paid(page);
  await page.goto('/orders');
  await page.getByText('Ready to go out').waitFor();
  assert.match(await page.locator('main li').textContent(), /Dune, Cosmos/);
  await inCart(page, 'The Waste Land');
  await page.goto('/cart');
  await page.getByRole('heading', { name: 'The Waste Land' }).waitFor();
});
