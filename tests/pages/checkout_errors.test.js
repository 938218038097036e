// Tests of checkout errors: the message appears at its field, that field gets the focus, and no
// input is lost.
import assert from 'node:assert/strict';
import test from 'node:test';
import { addToCart, buy, fillIn, newCard, storedState, toCheckout, visit, waitForTotal } from './shopper.js';

const focused = (page) =>
  page.evaluate(() => document.activeElement.labels?.[0]?.textContent ?? document.activeElement.className);
const formValues = (page) =>
  page.locator('form input').evaluateAll((fields) => fields.map(({ name, value }) => [name, value]));

const FIELD_ERROR_CASES = [
  [
    'wrong card digit',
    { 'Card number': '4242424242424241' },
    'Card number',
    'One digit is not right. Compare it with your card.',
  ],
  ['expired card', { 'Valid until': '0124' }, 'Valid until', 'This card has expired. Please use another one.'],
  ['short security code', { 'Security code': '12' }, 'Security code', 'The code of this card has 3 digits.'],
  [
    'security code declined by the bank',
    { 'Card number': '4000000000000127' },
    'Security code',
    'Your bank did not accept this code.',
  ],
  [
    'invalid postal code',
    { Eircode: 'XXXX' },
    'Eircode',
    'We do not recognise this Eircode. It should look like D02 AF30.',
  ],
  [
    'e-mail address without @',
    { 'E-mail': 'ada.example.org' },
    'E-mail',
    'Enter a complete e-mail address, such as ada@example.org.',
  ],
  [
    'e-mail address without a top-level domain',
    { 'E-mail': 'ada@example' },
    'E-mail',
    'Enter a complete e-mail address, such as ada@example.org.',
  ],
  [
    'card number in the name field',
    { 'Full name': '4242 4242 4242 4242' },
    'Full name',
    'This looks like a card number. It belongs further down.',
  ],
];
for (const [condition, fields, label, message] of FIELD_ERROR_CASES) {
  test(`${condition}: the field shows the message and gets the focus`, async (t) => {
    const page = await toCheckout(t, { fields });
    await waitForTotal(page);
    const before = await formValues(page);
    await buy(page).click();
    await page.getByText(message).waitFor();
    assert.ok((await focused(page)).startsWith(label), await focused(page));
    assert.deepEqual(await formValues(page), before);
    const field = page.getByLabel(label);
    assert.match(await field.getAttribute('aria-describedby'), /error/);
    await field.press('End');
    await field.pressSequentially('1');
    // The first keystroke clears the error.
    assert.equal(await page.getByText(message).count(), 0);
  });
}

test('a postal code of another region is reported', async (t) => {
  const page = await toCheckout(t);
  await fillIn(page, { Country: 'US' });
  await fillIn(page, { City: 'Boston', State: 'Massachusetts', 'ZIP code': '94105' });
  await buy(page).click();
  await page.getByText('This ZIP code belongs to another region. Which of the two is right?').waitFor();
});

test('all missing fields are reported together, and the first gets the focus', async (t) => {
  const page = await visit(t);
  await addToCart(page, 'Dune');
  await page.goto('/cart/checkout');
  await buy(page).click();
  await page.getByText('7 fields need correcting.').waitFor();
  assert.equal(await focused(page), 'E-mail');
});

test('card and address errors are reported together', async (t) => {
  const page = await toCheckout(t, {
    fields: { 'E-mail': 'ada@example', Eircode: 'XXXX', 'Card number': '4242424242424241', 'Valid until': '0124' },
  });
  await buy(page).click();
  await page.getByText('4 fields need correcting.').waitFor();
});

test('the expiry field accepts two- and four-digit years typed key by key', async (t) => {
  const page = await toCheckout(t);
  const until = page.getByLabel('Valid until');
  for (const [keys, shown] of [
    ['11/2031', '11 / 31'],
    ['1131', '11 / 31'],
    ['4 / 2030', '04 / 30'],
    ['420', '04 / 20'],
  ]) {
    await until.fill('');
    await until.pressSequentially(keys);
    assert.equal(await until.inputValue(), shown);
  }
});

test('billing address errors appear in the billing section', async (t) => {
  const page = await toCheckout(t);
  await page.getByLabel('The bill has the same name and address').uncheck();
  const bill = page.locator('#bill');
  await bill.getByLabel('Billing name').fill('Grace Payer');
  await bill.getByLabel('Country').selectOption('DE');
  await bill.getByLabel('Street and number').fill('Unter den Linden 1');
  await bill.getByLabel('Postal code').fill('1');
  await bill.getByLabel('City').fill('Berlin');
  await buy(page).click();
  await bill.getByText('We do not recognise this postal code.').waitFor();
  assert.equal(await bill.locator('[aria-invalid]').getAttribute('name'), '/billing_address/postal_code');
});

test('a book that sells out during checkout is removed from the total', async (t) => {
  const page = await toCheckout(t, { titles: ['Dune', 'Cosmos'] });
  const { cart } = await storedState(page);
  await page.route('**/v1/checkout', (route) =>
    route.fulfill({
      status: 409,
      json: {
        code: 'out_of_stock',
        status: 409,
        retryable: false,
        errors: [{ pointer: '/items/0/quantity', code: 'out_of_stock', detail: '“Dune” is sold out.' }],
      },
    }),
  );
  await page.route(`**/v1/books/${cart.items[0].book_id}`, async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response: response, json: { ...(await response.json()), available: 0 } });
  });
  await waitForTotal(page);
  const before = await buy(page).textContent();
  await buy(page).click();
  await page.getByText('Dune: Sold out, so it is not part of this order.').waitFor();
  // The total now covers the remaining book.
  await waitForTotal(page);
  assert.notEqual(await buy(page).textContent(), before);
  await page.getByRole('link', { name: 'Change the cart' }).click();
  await page.getByText('Sold out since you added it. You can still buy the other books.').waitFor();
});

test('the cart limits the quantity to the available stock', async (t) => {
  const page = await visit(t, '/cart', {
    kept: { placed: [], cart: { key: '0123456789abcdef', items: [{ book_id: 'bk_0267', quantity: 99 }] } },
    before: (blankPage) =>
      blankPage.route('**/v1/books/*', async (route) => {
        const response = await route.fetch();
        await route.fulfill({ response: response, json: { ...(await response.json()), available: 2 } });
      }),
  });
  await page.getByText('Only 2 left, so we changed 99 to 2.').waitFor();
  assert.equal(await page.getByLabel('Copies of The Left Hand of Darkness').inputValue(), '2');
});

test('a cart in two currencies cannot proceed to checkout', async (t) => {
  const page = await visit(t, '/cart', {
    kept: {
      placed: [],
      cart: {
        key: '0123456789abcdef',
        items: [
          { book_id: 'bk_0267', quantity: 1 },
          { book_id: 'bk_0022', quantity: 1 },
        ],
      },
    },
    before: (blankPage) =>
      blankPage.route('**/v1/books/bk_0022', async (route) => {
        const response = await route.fetch();
        const book = await response.json();
        await route.fulfill({ response: response, json: { ...book, price: { ...book.price, currency: 'CHF' } } });
      }),
  });
  await page.getByText('An order is paid in one currency.').waitFor();
  assert.equal(await page.getByRole('link', { name: 'Check out' }).count(), 0);
});

test('a price change must be confirmed before payment', async (t) => {
  const page = await toCheckout(t);
  let requests = 0;
  await page.route('**/v1/checkout', (route) => {
    const { expected_total: total } = route.request().postDataJSON();
    const body = { ...route.request().postDataJSON(), expected_total: { ...total, minor: total.minor - 100 } };
    // Simulates a price increase.
    return requests++ ? route.continue() : route.continue({ postData: JSON.stringify(body) });
  });
  await buy(page).click();
  await page.getByText('A price has changed. Nothing was ordered.').waitFor();
  await buy(page).click();
  await page.waitForURL('**/orders/*');
});

test('checkout retries after 429 and shows the busy notice', async (t) => {
  const page = await toCheckout(t);
  let noticeSeen = false;
  await page.route('**/v1/checkout', (route) =>
    noticeSeen
      ? route.continue()
      : route.fulfill({ status: 429, json: { code: 'queue_full', status: 429, retryable: true, retry_after_ms: 500 } }),
  );
  await buy(page).click();
  await page.getByText('Many people are buying right now. Nothing was ordered yet.').waitFor();
  noticeSeen = true;
  await page.waitForURL('**/orders/*');
});

test('checkout retries after a rate limit and names the network as the cause', async (t) => {
  const page = await toCheckout(t);
  let noticeSeen = false;
  await page.route('**/v1/checkout', (route) =>
    noticeSeen
      ? route.continue()
      : route.fulfill({
          status: 429,
          json: { code: 'rate_limited', status: 429, retryable: true, retry_after_ms: 500 },
        }),
  );
  await buy(page).click();
  await page.getByText('Many orders are coming from your network right now. Nothing was ordered yet.').waitFor();
  noticeSeen = true;
  await page.waitForURL('**/orders/*');
});

test('checkout retries after 503 and shows the outage notice', async (t) => {
  const page = await toCheckout(t);
  let noticeSeen = false;
  await page.route('**/v1/checkout', (route) =>
    noticeSeen
      ? route.continue()
      : route.fulfill({
          status: 503,
          json: { code: 'payment_unavailable', status: 503, retryable: true, retry_after_ms: 500 },
        }),
  );
  await buy(page).click();
  await page.getByText('Our checkout is held up for a moment. Nothing was ordered yet.').waitFor();
  noticeSeen = true;
  await page.waitForURL('**/orders/*');
});

test('a fraud rejection shows a neutral message', async (t) => {
  const page = await toCheckout(t, {
    titles: ['Dom Casmurro'],
    fields: { 'E-mail': 'xy@mailinator.com', 'Card number': newCard() },
  });
  await page.route('**/v1/checkout', (route) => {
    const body = route.request().postDataJSON();
    return route.continue({
      postData: JSON.stringify({ ...body, items: [{ ...body.items[0], quantity: 99 }], expected_total: null }),
    });
  });
  await buy(page).click();
  await page.getByText('We cannot take this order. Nothing was charged.').waitFor();
});

test('search keeps its results while offline and then recovers', async (t) => {
  const page = await visit(t);
  await page.getByText(/\d+ books/).waitFor();
  await page.context().setOffline(true);
  await page.getByLabel('Find a book').fill('whale');
  await page.getByText('We cannot reach the shop right now. These are the previous results.').waitFor();
  await page.context().setOffline(false);
  await page.getByRole('link', { name: /Moby-Dick/ }).waitFor();
});

test('a closed checkout is reported after one request, and the button works again later', async (t) => {
  const page = await toCheckout(t);
  await page.route(
    '**/v1/checkout',
    (route) =>
      route.fulfill({
        status: 503,
        json: { code: 'checkout_closed', status: 503, retryable: true, retry_after_ms: 300 },
      }),
    { times: 1 },
  );
  await buy(page).click();
  await page.getByText('Our checkout is closed for the moment.').waitFor();
  await buy(page).click();
  await page.waitForURL('**/orders/*');
});
