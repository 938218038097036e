// Tests of the sandbox's challenge (3-D Secure), and of the cart while an order awaits its payment.
import assert from 'node:assert/strict';
import test from 'node:test';
import { defineChallengeTests } from './challenge_cases.js';
import { ID, MINE, ORDER, mockOrder } from './order_mock.js';
import {
  CHALLENGE_CARD,
  accessible,
  buy,
  fillIn,
  hasHeading,
  newCard,
  newShopper,
  storedState,
  toCheckout,
  visit,
} from './shopper.js';

defineChallengeTests({
  toCheckout,
  enterCard: (page, kind) =>
    fillIn(page, {
      'Card number': kind === 'challenged' ? CHALLENGE_CARD : newCard(),
      'Valid until': '1230',
      'Security code': '123',
    }),
});

const item = (quantity) => ({ book_id: 'bk_0267', quantity });
// The shopper has added two copies since the order was placed.
const UNPAID = {
  placed: [{ ...MINE.placed[0], items: [item(1)], awaitsPayment: true }],
  cart: { key: MINE.placed[0].key, items: [item(3)] },
};

test('an authorisation removes only the ordered copies from the cart and replaces its key', async (t) => {
  let order = { ...ORDER, status: 'awaiting_payment' };
  const page = await visit(t, `/orders/${ID}`, {
    kept: UNPAID,
    before: async (empty) => {
      await mockOrder(empty, () => order);
      await empty.route('**/payment', (route) =>
        route.fulfill({ json: { status: 'action_required', client_secret: 'secret' } }),
      );
    },
  });
  await page.getByRole('dialog').waitFor();
  assert.deepEqual(await accessible(page), []);
  assert.deepEqual((await storedState(page)).cart, UNPAID.cart);
  order = { ...order, status: 'in_review', version: order.version + 1 };
  await hasHeading(page, 'We are reviewing your order.');
  const { cart } = await storedState(page);
  assert.deepEqual(cart.items, [item(2)]);
  assert.notEqual(cart.key, UNPAID.cart.key);
  assert.equal(await page.getByRole('dialog').count(), 0);
});

test('an unpaid order that the server no longer has does not block the checkout', async (t) => {
  await buy(await visit(t, '/cart/checkout', { kept: UNPAID })).waitFor();
});

test('a browser that has lost its unpaid order is led to it instead of ordering again', async (t) => {
  const page = await toCheckout(t, { fields: { 'Card number': CHALLENGE_CARD } });
  await buy(page).click();
  await page.getByRole('dialog').waitFor({ timeout: 30_000 });
  const other = await visit(t, '/cart/checkout', { kept: { ...(await storedState(page)), placed: [] } });
  await fillIn(other, newShopper());
  await buy(other).click();
  await other.locator('main').getByRole('link', { name: 'Pay or cancel' }).click();
  assert.equal(other.url(), page.url());
});
