// What does not work out, as a shopper meets it: a sentence at its field, the focus there, nothing lost.
import assert from 'node:assert/strict';
import test from 'node:test';
import { buy, fillIn, inCart, keptHere, newCard, toCheckout, visit } from './shopper.js';

const focused = (page) => page.evaluate(() => document.activeElement.labels?.[0]?.textContent ?? document.activeElement.className);
const typed = (page) => page.locator('form input').evaluateAll((fields) => fields.map(({ name, value }) => [name, value]));

const AT_A_FIELD = [
  ['a digit of the card is wrong', { 'Card number': '4242424242424241' }, 'Card number', 'One digit is not right. Compare it with your card.'],
  ['the card has expired', { 'Valid until': '0124' }, 'Valid until', 'This card has expired. Another one will do.'],
  ['the code has too few digits', { 'Security code': '12' }, 'Security code', 'The code of this card has 3 digits.'],
  ['the bank knows another code', { 'Card number': '4000000000000127' }, 'Security code', 'Your bank says this code is not right.'],
  ['a post code of nowhere', { Eircode: 'XXXX' }, 'Eircode', 'We do not know this Eircode. They look like D02 AF30.'],
  ['an address without @', { 'E-mail': 'ada.example.org' }, 'E-mail', 'This is not a whole e-mail address. They look like ada@example.org.'],
  ['an address that lacks its end', { 'E-mail': 'ada@example' }, 'E-mail', 'This is not a whole e-mail address. They look like ada@example.org.'],
  ['a card number as a name', { 'Full name': '4242 4242 4242 4242' }, 'Full name', 'This looks like a card number. It belongs further down.'],
];
for (const [what, fields, label, sentence] of AT_A_FIELD) {
  test(`${what}: it is said at the field, which has the focus`, async (t) => {
    const page = await toCheckout(t, { fields });
    const before = await typed(page);
    await buy(page).click();
    await page.getByText(sentence).waitFor();
    assert.ok((await focused(page)).startsWith(label), await focused(page));
    assert.deepEqual(await typed(page), before);
    const wrong = page.getByLabel(label);
    assert.match(await wrong.getAttribute('aria-describedby'), /error/);
    await wrong.press('End');
    await wrong.pressSequentially('1');
    assert.equal(await page.getByText(sentence).count(), 0);  // forgiven at the first key
  });
}

test('a region and a code that do not fit', async (t) => {
  const page = await toCheckout(t);
  await fillIn(page, { Country: 'US' });
  await fillIn(page, { City: 'Boston', State: 'Massachusetts', 'ZIP code': '94105' });
  await buy(page).click();
  await page.getByText('This ZIP code belongs to another region. Which of the two is right?').waitFor();
});

test('all that is missing is said at once, and the first field has the focus', async (t) => {
  const page = await visit(t);
  await inCart(page, 'Dune');
  await page.goto('/cart/checkout');
  await buy(page).click();
  await page.getByText('7 fields need another look.').waitFor();
  assert.equal(await focused(page), 'E-mail');
});

test('what is wrong with card and address is said at once', async (t) => {
  const page = await toCheckout(t, { fields: { 'E-mail': 'ada@example', Eircode: 'XXXX', 'Card number': '4242424242424241', 'Valid until': '0124' } });
  await buy(page).click();
  await page.getByText('4 fields need another look.').waitFor();
});

test('the year of the card in four digits, key by key', async (t) => {
  const page = await toCheckout(t);
  const until = page.getByLabel('Valid until');
  for (const [keys, shown] of [['11/2031', '11 / 31'], ['1131', '11 / 31'], ['4 / 2030', '04 / 30'], ['420', '04 / 20']]) {
    await until.fill('');
    await until.pressSequentially(keys);
    assert.equal(await until.inputValue(), shown);
  }
});

test('errors of the bill come up in the bill', async (t) => {
  const page = await toCheckout(t);
  await page.getByLabel('The bill has the same name and address').uncheck();
  const bill = page.locator('#bill');
  await bill.getByLabel('Name for the bill').fill('Grace Payer');
  await bill.getByLabel('Country').selectOption('DE');
  await bill.getByLabel('Street and number').fill('Unter den Linden 1');
  await bill.getByLabel('Postal code').fill('1');
  await bill.getByLabel('City').fill('Berlin');
  await buy(page).click();
  await bill.getByText('We do not know this postal code.').waitFor();
  assert.equal(await bill.locator('[aria-invalid]').getAttribute('name'), '/billing_address/postal_code');
});

test('sold out while somebody typed', async (t) => {
  const page = await toCheckout(t, { titles: ['Dune', 'Cosmos'] });
  const { cart } = await keptHere(page);
  await page.route('**/v1/checkout', (route) => route.fulfill({ status: 409, json: {
    code: 'out_of_stock', status: 409, retryable: false, errors: [{ pointer: '/items/0/quantity', code: 'out_of_stock', detail: '“Dune” is sold out.' }],
  } }));
  await page.route(`**/v1/books/${cart.items[0].book_id}`, async (route) => {
    const answer = await route.fetch();
    await route.fulfill({ response: answer, json: { ...await answer.json(), available: 0 } });
  });
  const before = await buy(page).textContent();
  await buy(page).click();
  await page.getByText('“Dune” is sold out.').waitFor();
  await page.waitForFunction((old) => document.querySelector('form button').textContent !== old, before);  // the rest can be bought
  await page.getByRole('link', { name: 'Change the cart' }).click();
  await page.getByText('Sold out since you put it in. The others can be bought.').waitFor();
});

test('more copies than there are: the cart takes what is there', async (t) => {
  const page = await visit(t, '/cart', {
    kept: { placed: [], cart: { key: '0123456789abcdef', items: [{ book_id: 'bk_0267', quantity: 99 }] } },
    before: (empty) => empty.route('**/v1/books/*', async (route) => {
      const answer = await route.fetch();
      await route.fulfill({ response: answer, json: { ...await answer.json(), available: 2 } });
    }),
  });
  await page.getByText('Only 2 left, so we changed 99 to 2.').waitFor();
  assert.equal(await page.getByLabel('Copies of The Left Hand of Darkness').inputValue(), '2');
});

test('a cart in two currencies says so before a card is typed', async (t) => {
  const page = await visit(t, '/cart', {
    kept: { placed: [], cart: { key: '0123456789abcdef', items: [{ book_id: 'bk_0267', quantity: 1 }, { book_id: 'bk_0022', quantity: 1 }] } },
    before: (empty) => empty.route('**/v1/books/bk_0022', async (route) => {
      const answer = await route.fetch();
      const book = await answer.json();
      await route.fulfill({ response: answer, json: { ...book, price: { ...book.price, currency: 'CHF' } } });
    }),
  });
  await page.getByText('An order is paid in one currency.').waitFor();
  assert.equal(await page.getByRole('link', { name: 'Check out' }).count(), 0);
});

test('a price that has changed is shown before it is paid', async (t) => {
  const page = await toCheckout(t);
  let asked = 0;
  await page.route('**/v1/checkout', (route) => {
    const { expected_total: total } = route.request().postDataJSON();
    const body = { ...route.request().postDataJSON(), expected_total: { ...total, minor: total.minor - 100 } };
    return asked++ ? route.continue() : route.continue({ postData: JSON.stringify(body) });  // as if it had been cheaper
  });
  await buy(page).click();
  await page.getByText('A price has changed. Nothing was ordered.').waitFor();
  await buy(page).click();
  await page.waitForURL('**/orders/*');
});

test('a busy shop: the page waits, and buys when there is room', async (t) => {
  const page = await toCheckout(t);
  let asked = 0;
  await page.route('**/v1/checkout', (route) => (asked++ ? route.continue()
    : route.fulfill({ status: 429, json: { code: 'queue_full', status: 429, retryable: true, retry_after_ms: 500 } })));
  await buy(page).click();
  await page.getByText('Many people are buying right now. Nothing was ordered yet.').waitFor();
  await page.waitForURL('**/orders/*');
});

test('an outage is not called a crowd', async (t) => {
  const page = await toCheckout(t);
  let asked = 0;
  await page.route('**/v1/checkout', (route) => (asked++ ? route.continue()
    : route.fulfill({ status: 503, json: { code: 'payment_unavailable', status: 503, retryable: true, retry_after_ms: 500 } })));
  await buy(page).click();
  await page.getByText('Our checkout is held up for a moment. Nothing was ordered yet.').waitFor();
  await page.waitForURL('**/orders/*');
});

test('an order that looks like fraud is refused without a reproach', async (t) => {
  const page = await toCheckout(t, { titles: ['Dom Casmurro'], fields: { 'E-mail': 'xy@mailinator.com', 'Card number': newCard() } });
  await page.route('**/v1/checkout', (route) => {
    const body = route.request().postDataJSON();
    return route.continue({ postData: JSON.stringify({ ...body, items: [{ ...body.items[0], quantity: 99 }], expected_total: null }) });
  });
  await buy(page).click();
  await page.getByText('We cannot take this order. Nothing was charged.').waitFor();
});

test('no connection: the shelf stays, and comes back to life', async (t) => {
  const page = await visit(t);
  await page.getByText(/\d+ books/).waitFor();
  await page.context().setOffline(true);
  await page.getByLabel('Find a book').fill('whale');
  await page.getByText('No answer from the shop just now. These are the books from before.').waitFor();
  await page.context().setOffline(false);
  await page.getByRole('link', { name: /Moby-Dick/ }).waitFor();
});
