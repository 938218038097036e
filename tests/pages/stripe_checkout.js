// Tests of the checkout with Stripe configured, which the suite `stripe` runs. A stub replaces Stripe.js
// under the shop's real Content-Security-Policy. Its API calls go to localstripe at STRIPE_DOUBLE_URL.
import assert from 'node:assert/strict';
import test from 'node:test';
import { defineChallengeTests } from './challenge_cases.js';
import {
  accessible,
  addToCart,
  allStorage,
  buy,
  fillIn,
  hasHeading,
  newShopper,
  returnToTab,
  sentOrders,
  visit,
  waitForTotal,
} from './shopper.js';

const CARDS = { approved: '4242424242424242', challenged: '4000002760003184', declined: '4000000000000341' };
const TITLE = 'A Test Book'; // Imported by the suite, with enough copies.
const SCRIPT_URL = 'https://js.stripe.com/dahlia/stripe.js';
const CARD_FRAME = '<!doctype html><html lang="en"><title>Card</title><label>Card number <input></label></html>';

// The ways in which a script can attach a node to an empty parent, and remove it. Stripe.js uses the first.
const DOM_METHODS = {
  'appendChild and removeChild': [
    (parent, node) => parent.appendChild(node),
    (node) => node.parentNode.removeChild(node),
  ],
  'insertBefore and textContent': [
    (parent, node) => parent.insertBefore(node, null),
    (node) => {
      node.parentNode.textContent = '';
    },
  ],
  'append and remove': [(parent, node) => parent.append(node), (node) => node.remove()],
  'prepend and innerHTML': [
    (parent, node) => parent.prepend(node),
    (node) => {
      node.parentNode.innerHTML = '';
    },
  ],
  'insertAdjacentElement and outerHTML': [
    (parent, node) => parent.insertAdjacentElement('beforeend', node),
    (node) => {
      node.outerHTML = '';
    },
  ],
  'before and adoptNode': [
    (parent, node) => parent.appendChild(new Text()).before(node),
    (node) => document.adoptNode(node),
  ],
  'after and a move': [
    (parent, node) => parent.appendChild(new Text()).after(node),
    (node) => document.createElement('div').appendChild(node),
  ],
  replaceChild: [
    (parent, node) => parent.replaceChild(node, parent.appendChild(new Text())),
    (node) => node.parentNode.replaceChild(new Text(), node),
  ],
  replaceChildren: [(parent, node) => parent.replaceChildren(node), (node) => node.parentNode.replaceChildren()],
  replaceWith: [(parent, node) => parent.appendChild(new Text()).replaceWith(node), (node) => node.replaceWith()],
  Range: [
    (parent, node) => {
      const range = new Range();
      range.selectNodeContents(parent);
      range.insertNode(node);
    },
    (node) => {
      const range = new Range();
      range.selectNode(node);
      range.deleteContents();
    },
  ],
};

// Runs in the page. Like Stripe.js, it keeps the card in a frame of another origin and throws if
// createPaymentMethod() is called without submit(). `window.stripeOptions` records the options. With
// `window.walletSelected`, submit() opens the wallet's payment sheet.
function stripeStub(attach, detach) {
  const post = (path, body) =>
    fetch(`https://api.stripe.com${path}`, { method: 'POST', body: JSON.stringify(body) }).then((response) =>
      response.json(),
    );
  const element = (tag, properties) => Object.assign(document.createElement(tag), properties);
  async function showDialog(content, buttons) {
    const dialog = element('dialog');
    dialog.append(content);
    attach(document.body.appendChild(element('div')), dialog);
    dialog.showModal();
    const choice = await new Promise((resolve) => {
      for (const [textContent, result] of buttons)
        dialog.append(element('button', { textContent, onclick: () => resolve(result) }));
    });
    detach(dialog);
    return choice;
  }
  function showPaymentSheet() {
    // Stricter than Chromium's user activation, which lasts for seconds, because Safari's does not.
    if (window.event?.type !== 'submit' || !navigator.userActivation.isActive)
      throw new Error('the payment sheet needs a user activation');
    return showDialog(element('output', { textContent: window.stripeOptions.amount }), [
      ['Pay', true],
      ['Close', false],
    ]);
  }
  window.Stripe = (key, { locale }) => ({
    elements(options) {
      window.stripeOptions = { key, locale, ...options };
      const frame = element('iframe', { src: 'https://js.stripe.com/card.html', title: 'Card' });
      return {
        create(_type, { wallets }) {
          window.stripeOptions.wallets = wallets;
          return { on() {}, update() {}, mount: (node) => attach(node, frame), destroy: () => detach(frame) };
        },
        update: (changes) => Object.assign(window.stripeOptions, changes),
        async submit() {
          this.submitted = !window.walletSelected || (await showPaymentSheet());
          return this.submitted
            ? {}
            : { error: { type: 'validation_error', message: 'The payment sheet was closed.' } };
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
      const success = await showDialog(element('iframe', { title: 'Bank' }), [
        ['Pass the check', true],
        ['Fail the check', false],
        ['Close'],
      ]);
      return success === undefined
        ? { error: { type: 'api_connection_error' } }
        : post('/challenge', { client_secret: clientSecret, success });
    },
  });
}

async function callDouble(path, parameters) {
  const response = await fetch(process.env.STRIPE_DOUBLE_URL + path, {
    method: 'POST',
    headers: { Authorization: 'Bearer sk_test_123' },
    body: new URLSearchParams(parameters),
  });
  return response.json();
}

const cardField = (page) => page.frameLocator('iframe[title=Card]').getByLabel('Card number');

async function serveStripe(page, [attach, detach]) {
  const reply = (route, json) => route.fulfill({ json, headers: { 'Access-Control-Allow-Origin': '*' } });
  await page.route(SCRIPT_URL, (route) =>
    route.fulfill({ contentType: 'text/javascript', body: `(${stripeStub})(${attach}, ${detach})` }),
  );
  await page.route('https://js.stripe.com/card.html', (route) =>
    route.fulfill({ contentType: 'text/html', body: CARD_FRAME }),
  );
  await page.route('https://api.stripe.com/payment_method', async (route) => {
    const number = await cardField(page).inputValue();
    if (!number)
      return reply(route, { error: { type: 'validation_error', message: 'Your card number is incomplete.' } });
    const card = {
      'card[number]': number,
      'card[exp_month]': 12,
      'card[exp_year]': new Date().getFullYear() + 2,
      'card[cvc]': '123',
    };
    return reply(route, { paymentMethod: await callDouble('/v1/payment_methods', { type: 'card', ...card }) });
  });
  await page.route('https://api.stripe.com/challenge', async (route) => {
    const result = route.request().postDataJSON();
    return reply(route, {
      paymentIntent: await callDouble(
        `/v1/payment_intents/${result.client_secret.split('_secret_')[0]}/_authenticate`,
        result,
      ),
    });
  });
}

// Fails the test if a page before the checkout contacts Stripe, if any request has a card number, or if
// the page logs an exception, as React does with those that it catches.
async function toCheckout(t, { prepare, methods = Object.values(DOM_METHODS)[0] } = {}) {
  const exceptions = [];
  const requests = [];
  const page = await visit(t, '/', {
    before: async (empty) => {
      empty.setDefaultTimeout(60_000); // A payment passes through the double and all services.
      empty.on('request', (request) =>
        requests.push(`${request.url()} ${JSON.stringify(request.headers())} ${request.postData()}`),
      );
      empty.on('console', (message) => {
        if (/(Error|Exception):/.test(message.text())) exceptions.push(message.text());
      });
      await serveStripe(empty, methods);
      await prepare?.(empty);
    },
  });
  t.after(() =>
    assert.deepEqual(
      requests.filter((text) => Object.values(CARDS).some((number) => text.includes(number))),
      [],
    ),
  );
  t.after(() => assert.deepEqual(exceptions, []));
  await addToCart(page, TITLE);
  await page.getByRole('link', { name: 'Go to the cart' }).click();
  await page.getByRole('link', { name: 'Check out' }).waitFor();
  assert.deepEqual(
    requests.filter((text) => text.includes('stripe.com')),
    [],
  );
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
    button.addEventListener(
      'mousemove',
      () => {
        window.buttonReached = true;
      },
      { once: true },
    );
  });
  for (let tries = 0; !(await page.evaluate(() => window.buttonReached)); tries += 1) {
    assert.ok(tries < 500, 'the mouse does not reach the order button');
    await buy(page).hover({ position: { x: 20 + (tries % 2), y: 10 } });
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
    key: 'pk_test_123',
    locale: 'en',
    mode: 'payment',
    amount: total.minor,
    currency: 'eur',
    captureMethod: 'manual',
    paymentMethodCreation: 'manual',
    paymentMethodTypes: ['card'],
    appearance: { theme: 'stripe' },
    params: { billing_details: { ...customer, address } },
    wallets: { applePay: 'auto', googlePay: 'auto', link: 'never' },
  });
  assert.ok(!(await allStorage(page)).includes(CARDS.approved));
  await page.reload();
  await hasHeading(page, 'Paid, and ready to go out.');
  assert.equal(await page.evaluate(() => window.Stripe), undefined);
});

test('a rejected checkout keeps the card in the Payment Element', async (t) => {
  const page = await toCheckout(t);
  await enterCard(page, 'approved');
  await page.route(
    '**/v1/checkout',
    (route) => route.fulfill({ status: 409, json: { code: 'total_mismatch', retryable: false } }),
    { times: 1 },
  );
  await buy(page).click();
  await page.getByText('A price has changed.').waitFor();
  assert.equal(await cardField(page).inputValue(), CARDS.approved);
  await buy(page).click();
  await hasHeading(page, 'Paid, and ready to go out.');
});

// Also fails if a part of the previous page remains.
async function showsOnly(page, title) {
  await hasHeading(page, title);
  assert.deepEqual(await page.locator('h1').allTextContents(), [title]);
  assert.equal(await page.locator('iframe, dialog').count(), 0);
}

for (const [name, methods] of Object.entries(DOM_METHODS)) {
  test(`with ${name}, a declined card keeps the cart, and another card completes the order`, async (t) => {
    const page = await toCheckout(t, { methods });
    await enterCard(page, 'declined');
    await buy(page).click();
    await showsOnly(page, 'Your bank declined the payment.');
    await page.getByRole('link', { name: 'Pay with another card' }).click();
    await enterCard(page, 'approved');
    await buy(page).click();
    await showsOnly(page, 'Paid, and ready to go out.');
  });

  test(`with ${name}, a checkout that is left and entered again passes a challenge`, async (t) => {
    const page = await toCheckout(t, { methods });
    await cardField(page).waitFor();
    await page.goBack();
    await showsOnly(page, 'Cart');
    await page.getByRole('link', { name: 'Check out' }).click();
    await enterCard(page, 'challenged');
    await buy(page).click();
    await page.getByRole('button', { name: 'Pass the check' }).click();
    await showsOnly(page, 'Paid, and ready to go out.');
  });
}

// ---- Apple Pay and Google Pay ----

const sheetButton = (page, name) => page.getByRole('dialog').getByRole('button', { name });

// The stub's wallet holds the card of the card field.
async function toPaymentSheet(t) {
  const page = await toCheckout(t);
  await page.evaluate(() => {
    window.walletSelected = true;
  });
  await enterCard(page, 'approved');
  await buy(page).click();
  await sheetButton(page, 'Pay').waitFor();
  return { page, orders: sentOrders(page) };
}

test('a closed payment sheet orders nothing, and the next one shows the total that is ordered', async (t) => {
  const { page, orders } = await toPaymentSheet(t);
  const amount = async () => Number(await page.locator('dialog output').textContent());
  const standard = await amount();
  await sheetButton(page, 'Close').click();
  await page.getByText('The payment sheet was closed.').waitFor();
  await page.getByLabel('Express').check();
  await waitForTotal(page);
  await buy(page).press('Enter');
  const express = await amount();
  await sheetButton(page, 'Pay').click();
  await showsOnly(page, 'Paid, and ready to go out.');
  assert.ok(express > standard);
  assert.deepEqual(
    orders.map((order) => order.expected_total.minor),
    [express],
  );
});

test('a payment sheet that hid the page orders before the quote is renewed', async (t) => {
  const { page } = await toPaymentSheet(t);
  await page.route('**/v1/quotes', () => {
    /* The response is withheld. */
  });
  await Promise.all([page.waitForRequest('**/v1/quotes'), returnToTab(page)]);
  await sheetButton(page, 'Pay').click();
  await showsOnly(page, 'Paid, and ready to go out.');
});

const changeResponses = (page, url, change) =>
  page.route(url, async (route) => route.fulfill({ json: change(await (await route.fetch()).json()) }));

test('a total that changes behind the payment sheet is not ordered', async (t) => {
  const { page, orders } = await toPaymentSheet(t);
  await changeResponses(page, '**/v1/quotes', (quote) => ({
    ...quote,
    totals: { ...quote.totals, grand: { currency: 'EUR', minor: 9900 } },
  }));
  await returnToTab(page);
  await page.locator('.totals').getByText('€99.00').waitFor();
  await sheetButton(page, 'Pay').click();
  await page.getByText('Please check the total first.').waitFor();
  assert.deepEqual(orders, []);
});

test('a book whose condition changes behind the payment sheet is not ordered', async (t) => {
  const { page, orders } = await toPaymentSheet(t);
  await changeResponses(page, '**/v1/books/*', (book) => ({ ...book, condition: 'good' }));
  await sheetButton(page, 'Pay').click();
  await page.getByText('The description of a book has changed.').waitFor();
  assert.deepEqual(orders, []);
});

// ---- Loading ----

test('if Stripe.js does not load, the checkout states so and sends no order', async (t) => {
  const page = await toCheckout(t, {
    prepare: (empty) => empty.route(SCRIPT_URL, (route) => route.abort(), { times: 1 }),
  });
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
