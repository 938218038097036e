// Tests of the checkout with Stripe configured, which the suite `stripe` runs. A stub replaces Stripe.js
// under the shop's real Content-Security-Policy. Its API calls go to localstripe at STRIPE_DOUBLE_URL.
import assert from 'node:assert/strict';
import test from 'node:test';
import { defineChallengeTests } from './challenge_cases.js';
import { accessible, addToCart, allStorage, buy, fillIn, hasHeading, newShopper, sentOrders, visit, waitForTotal } from './shopper.js';

const CARDS = { approved: '4242424242424242', challenged: '4000002760003184', declined: '4000000000000341' };
const SCRIPT_URL = 'https://js.stripe.com/dahlia/stripe.js';
const CARD_FRAME = '<!doctype html><html lang="en"><title>Card</title><label>Card number <input></label></html>';

// Runs in the page. Like Stripe.js, it keeps the card in a frame of another origin and throws if
// createPaymentMethod() is called without submit(). `window.stripeOptions` records the options.
function stripeStub() {
  const post = (path, body) => fetch(`https://api.stripe.com${path}`, { method: 'POST', body: JSON.stringify(body) }).then((response) => response.json());
  const element = (tag, properties) => Object.assign(document.createElement(tag), properties);
  window.Stripe = (key, { locale }) => ({
    elements(options) {
      window.stripeOptions = { key, locale, ...options };
      const frame = element('iframe', { src: 'https://js.stripe.com/card.html', title: 'Card' });
      return {
        create: () => ({ on() {}, update() {}, mount: (node) => node.append(frame), destroy: () => frame.remove() }),
        update: (changes) => Object.assign(window.stripeOptions, changes),
        async submit() {
          this.submitted = true;
          return {};
        },
      };
    },
    createPaymentMethod({ elements, params }) {
      if (!elements.submitted) throw new Error('elements.submit() must be called first');
      elements.submitted = false;
      window.stripeOptions.params = params;
      return post('/payment_method', {});
    },
    async handleNextAction({ clientSecret }) {
      const dialog = document.body.appendChild(element('dialog'));
      dialog.showModal();
      const success = await new Promise((resolve) => {
        for (const [textContent, result] of [['Pass the check', true], ['Fail the check', false], ['Close']]) dialog.append(element('button', { textContent, onclick: () => resolve(result) }));
      });
      dialog.remove();
      return success === undefined ? { error: { type: 'api_connection_error' } } : post('/challenge', { client_secret: clientSecret, success });
    },
  });
}

async function callDouble(path, parameters) {
  const response = await fetch(process.env.STRIPE_DOUBLE_URL + path, { method: 'POST', headers: { Authorization: 'Bearer sk_test_123' }, body: new URLSearchParams(parameters) });
  return response.json();
}

const cardField = (page) => page.frameLocator('iframe[title=Card]').getByLabel('Card number');

async function serveStripe(page) {
  const reply = (route, json) => route.fulfill({ json, headers: { 'Access-Control-Allow-Origin': '*' } });
  await page.route(SCRIPT_URL, (route) => route.fulfill({ contentType: 'text/javascript', body: `(${stripeStub})()` }));
  await page.route('https://js.stripe.com/card.html', (route) => route.fulfill({ contentType: 'text/html', body: CARD_FRAME }));
  await page.route('https://api.stripe.com/payment_method', async (route) => {
    const number = await cardField(page).inputValue();
    if (!number) return reply(route, { error: { type: 'validation_error', message: 'Your card number is incomplete.' } });
    const card = { 'card[number]': number, 'card[exp_month]': 12, 'card[exp_year]': new Date().getFullYear() + 2, 'card[cvc]': '123' };
    return reply(route, { paymentMethod: await callDouble('/v1/payment_methods', { type: 'card', ...card }) });
  });
  await page.route('https://api.stripe.com/challenge', async (route) => {
    const result = route.request().postDataJSON();
    return reply(route, { paymentIntent: await callDouble(`/v1/payment_intents/${result.client_secret.split('_secret_')[0]}/_authenticate`, result) });
  });
}

// Fails the test if a page before the checkout contacts Stripe, or if any request has a card number.
async function toCheckout(t, prepare) {
  const requests = [];
  const page = await visit(t, '/', { before: async (empty) => {
    empty.setDefaultTimeout(60_000);  // A payment passes through the double and all services.
    empty.on('request', (request) => requests.push(`${request.url()} ${JSON.stringify(request.headers())} ${request.postData()}`));
    await serveStripe(empty);
    await prepare?.(empty);
  } });
  t.after(() => assert.deepEqual(requests.filter((text) => Object.values(CARDS).some((number) => text.includes(number))), []));
  await addToCart(page, 'Dune');
  await page.getByRole('link', { name: 'Go to the cart' }).click();
  await page.getByRole('link', { name: 'Check out' }).waitFor();
  assert.deepEqual(requests.filter((text) => text.includes('stripe.com')), []);
  await page.getByRole('link', { name: 'Check out' }).click();
  const { 'Card number': _number, 'Valid until': _expiry, 'Security code': _code, ...address } = newShopper();
  await fillIn(page, address);
  return page;
}

// After a scroll, Chromium briefly routes mouse events by the previous layout, so a click on the button
// could go to the card's frame.
async function enterCard(page, kind) {
  await cardField(page).fill(CARDS[kind]);
  await buy(page).evaluate((button) => {
    window.buttonReached = false;
    button.addEventListener('mousemove', () => { window.buttonReached = true; }, { once: true });
  });
  for (let tries = 0; !await page.evaluate(() => window.buttonReached); tries += 1) {
    assert.ok(tries < 500, 'the mouse does not reach the order button');
    await buy(page).hover({ position: { x: 20 + tries % 2, y: 10 } });
  }
}

defineChallengeTests({ toCheckout, enterCard });

test('the Payment Element replaces the card fields and follows the total', async (t) => {
  const page = await toCheckout(t);
  const orders = sentOrders(page);
  await cardField(page).waitFor();
  assert.equal(await page.locator('[name^="/card/"]').or(page.getByText('test cards')).count(), 0);
  assert.deepEqual(await accessible(page), []);
  await page.getByLabel('Express').check();
  await buy(page).click();
  await page.getByText('Your card number is incomplete.').waitFor();
  await enterCard(page, 'approved');
  await buy(page).click();
  await hasHeading(page, 'Paid, and ready to go out.');
  const [{ expected_total: total, customer, billing_address: address }, ...others] = orders;
  assert.deepEqual(others, []);
  assert.deepEqual(await page.evaluate(() => window.stripeOptions), {
    key: 'pk_test_123', locale: 'en', mode: 'payment', amount: total.minor, currency: 'eur', captureMethod: 'manual', paymentMethodCreation: 'manual',
    paymentMethodTypes: ['card'], appearance: { theme: 'stripe' }, params: { billing_details: { ...customer, address } },
  });
  assert.ok(!(await allStorage(page)).includes(CARDS.approved));
  await page.reload();
  await hasHeading(page, 'Paid, and ready to go out.');
  assert.equal(await page.evaluate(() => window.Stripe), undefined);
});

test('a rejected checkout keeps the card in the Payment Element', async (t) => {
  const page = await toCheckout(t);
  await enterCard(page, 'approved');
  await page.route('**/v1/checkout', (route) => route.fulfill({ status: 409, json: { code: 'total_mismatch', retryable: false } }), { times: 1 });
  await buy(page).click();
  await page.getByText('A price has changed.').waitFor();
  assert.equal(await cardField(page).inputValue(), CARDS.approved);
  await buy(page).click();
  await hasHeading(page, 'Paid, and ready to go out.');
});

test('a declined card keeps the cart, and another card completes the order', async (t) => {
  const page = await toCheckout(t);
  await enterCard(page, 'declined');
  await buy(page).click();
  await hasHeading(page, 'Your bank declined the payment.');
  await page.getByRole('link', { name: 'Pay with another card' }).click();
  await enterCard(page, 'approved');
  await buy(page).click();
  await hasHeading(page, 'Paid, and ready to go out.');
});

test('if Stripe.js does not load, the checkout states so and sends no order', async (t) => {
  const page = await toCheckout(t, (empty) => empty.route(SCRIPT_URL, (route) => route.abort(), { times: 1 }));
  const orders = sentOrders(page);
  await page.getByText('We could not load the card form from Stripe.').waitFor();
  await waitForTotal(page);
  await buy(page).click();
  await page.getByText('The card form has not loaded.').waitFor();
  assert.deepEqual(orders, []);
  await page.getByRole('link', { name: 'Reload the page' }).click();
  await cardField(page).waitFor();
  assert.equal(await page.getByLabel('Full name').inputValue(), 'Ada Reader');
});
