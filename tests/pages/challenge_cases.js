// Tests of a payment with a challenge (3-D Secure) that are the same for the sandbox and for Stripe
// (docs/protocol.md A9).
import assert from 'node:assert/strict';
import test from 'node:test';
import { allStorage, buy, hasHeading, sentOrders, storedState, totalsText, waitForTotal } from './shopper.js';

const challenge = (page) => page.getByRole('dialog');
const endChallenge = (page, name) => challenge(page).getByRole('button', { name }).click();
const cartOf = async (page) => {
  const { key, items } = (await storedState(page)).cart;
  return { key, items };
};

// `toCheckout(t)` returns a checkout with a filled-in address. `enterCard(page, kind)` enters an 'approved'
// or a 'challenged' card.
export function defineChallengeTests({ toCheckout, enterCard }) {
  async function toChallenge(t) {
    const page = await toCheckout(t);
    await enterCard(page, 'challenged');
    const cart = await cartOf(page);
    const orders = sentOrders(page);
    await waitForTotal(page);
    const totals = await totalsText(page);
    await buy(page).click();
    await challenge(page).waitFor({ timeout: 30_000 });
    return { page, cart, orders, totals };
  }

  async function payWithAnotherCard(page) {
    await page.getByRole('link', { name: 'Back to the checkout' }).click();
    assert.match(await page.getByLabel('Street and number').inputValue(), /Lombard Street/);
    await enterCard(page, 'approved');
    await buy(page).click();
    await hasHeading(page, 'Paid, and ready to go out.');
  }

  test('a challenge resumes after a reload, and passing it completes the order and empties the cart', async (t) => {
    const { page, cart, orders, totals } = await toChallenge(t);
    const check = page.waitForResponse(
      async (response) =>
        response.url().endsWith('/payment') && 'client_secret' in (await response.json().catch(() => ({}))),
    );
    await page.reload();
    const { client_secret: secret } = await (await check).json();
    await challenge(page).waitFor();
    assert.deepEqual(await cartOf(page), cart);
    assert.doesNotMatch(await page.locator('main').innerText(), /nothing was charged/i);
    assert.ok(!(await allStorage(page)).includes(secret));
    await endChallenge(page, 'Pass the check');
    await hasHeading(page, 'Paid, and ready to go out.');
    assert.equal(await totalsText(page), totals);
    assert.equal((await storedState(page)).cart, undefined);
    assert.deepEqual(
      orders.map(({ card, payment }) => [card, payment.method.slice(0, 3)]),
      [[undefined, 'pm_']],
    );
  });

  test('a failed challenge keeps the cart and the form, and another card completes the order', async (t) => {
    const { page, cart } = await toChallenge(t);
    await endChallenge(page, 'Fail the check');
    await hasHeading(page, 'Your bank could not confirm the payment.');
    await page.getByText('Nothing was charged. Your books are in the cart.').waitFor();
    assert.deepEqual(await cartOf(page), cart);
    await payWithAnotherCard(page);
  });

  test('an abandoned challenge prevents a second order until the shopper cancels it', async (t) => {
    const { page, cart } = await toChallenge(t);
    await page.goto('/help');
    await page.getByRole('alert').getByText('Your order is waiting for its payment.').waitFor();
    await page.goto('/cart/checkout');
    await page.locator('main').getByRole('link', { name: 'Pay or cancel' }).click();
    await endChallenge(page, 'Close');
    await page.getByRole('button', { name: 'Confirm the payment' }).click();
    await endChallenge(page, 'Close');
    await page.getByRole('button', { name: 'Cancel this order' }).click();
    await page.getByRole('button', { name: 'Yes, cancel it' }).click();
    await hasHeading(page, 'The payment was not completed.');
    assert.deepEqual(await cartOf(page), cart);
    await payWithAnotherCard(page);
  });

  test('an attempt that a reload interrupted is repeated with the same key and payment method', async (t) => {
    const page = await toCheckout(t);
    await enterCard(page, 'challenged');
    const sent = [];
    let available = false;
    await page.route('**/v1/checkout', (route) => {
      const request = route.request();
      if (request.method() === 'GET') return route.continue();
      sent.push(`${request.headers()['idempotency-key']} ${request.postDataJSON().payment.method}`);
      return available
        ? route.continue()
        : route.fulfill({ status: 503, json: { code: 'payment_unavailable', retryable: true, retry_after_ms: 300 } });
    });
    await buy(page).click();
    await page.getByText('Our checkout is held up').waitFor();
    await page.reload();
    await page.getByText(/You pay with the card ending in \d{4}/).waitFor({ timeout: 30_000 });
    available = true;
    await buy(page).click();
    await challenge(page).waitFor({ timeout: 30_000 });
    assert.ok(sent.length > 1);
    assert.equal(new Set(sent).size, 1);
  });
}
