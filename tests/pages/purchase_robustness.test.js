// Tests of the cart and the checkout when the catalogue changes, storage fails, input arrives through an
// input method or autofill, or the language is German. Books are mocked, except where an order is placed.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ID, MINE, ORDER, mockOrder } from './order_mock.js';
import { accessible, buy, fillIn, hasHeading, newShopper, storedState, toCheckout, visit } from './shopper.js';

const euros = (minor) => ({ currency: 'EUR', minor });
const book = (id, title, more) => ({
  id,
  title,
  authors: ['Ines Varga'],
  language: 'en',
  subjects: [],
  description: '',
  price: euros(800),
  condition: 'new',
  available: 400,
  ...more,
});

// Returns a quote for the mocked books, with free delivery.
function quoteOf({ items }, books) {
  const lines = items.map(({ book_id, quantity }) => ({ book_id, quantity, unit_price: books[book_id].price }));
  const sum = euros(lines.reduce((all, { quantity, unit_price }) => all + quantity * unit_price.minor, 0));
  return {
    lines,
    shipping_class: 'standard',
    delivery_options: [],
    totals: { items: sum, delivery: euros(0), taxes: [], grand: sum },
  };
}

// Opens `path` with a cart that holds each book `quantity` times. The test can then change `books`; a
// number is returned as an error status.
async function openCart(t, path, list, { quantity = 1, ...options } = {}) {
  const books = Object.fromEntries(list.map((entry) => [entry.id, entry]));
  const items = list.map(({ id, title, price, condition }) => ({ book_id: id, quantity, title, price, condition }));
  const before = async (page) => {
    await page
      .context()
      .route('**/v1/quotes', (route) => route.fulfill({ json: quoteOf(route.request().postDataJSON(), books) }));
    await page.context().route('**/v1/books/*', (route) => {
      const found = books[route.request().url().split('/').pop()];
      return route.fulfill(typeof found === 'number' ? { status: found, json: {} } : { json: found });
    });
  };
  const page = await visit(t, path, {
    ...options,
    before,
    kept: { placed: [], cart: { key: '0123456789abcdef', items } },
  });
  await page.locator('.total').getByText(/\d/).waitFor();
  return { page, books };
}

const checkOut = (page) => page.getByRole('link', { name: 'Check out' }).click();
const listedChange = (page, text) => page.locator('form .changes').getByText(text).waitFor();

// ---- Changes to the cart ----

test('the checkout names every book that changed after the cart was shown', async (t) => {
  const { page, books } = await openCart(
    t,
    '/cart',
    ['Alder', 'Birch', 'Cedar', 'Elm', 'Fir', 'Hazel'].map((title) => book(title, title)),
    { quantity: 3 },
  );
  books.Alder.available = 0;
  books.Birch = 404;
  Object.assign(books.Cedar, { available: 2, price: euros(950) });
  books.Elm.condition = 'good';
  books.Fir.price = { currency: 'SEK', minor: 800 };
  await checkOut(page);
  await listedChange(page, 'Alder: Sold out, so it is not part of this order.');
  await listedChange(page, 'Birch: We no longer sell it.');
  await listedChange(page, 'Cedar: Only 2 left, so we changed 3 to 2. Costs €1.50 more than when you added it.');
  await listedChange(page, /^Elm: Its condition has changed/);
  await listedChange(page, /^Fir: Costs SEK\s8\.00 now\. It was €8\.00/);
  assert.doesNotMatch(await page.locator('.changes').innerText(), /Hazel/);
  assert.match(await page.locator('.summary li', { hasText: 'Elm' }).innerText(), /Used/);
  assert.deepEqual(await accessible(page), []);
});

test('a note or binding that changed after the book was added is listed', async (t) => {
  const { page, books } = await openCart(t, '/cart', [
    book('a', 'Alder', { condition: 'good', condition_note: 'Foxed.' }),
    book('b', 'Birch', { binding: 'hardcover' }),
  ]);
  for (const id of ['a', 'b']) {
    await page.goto(`/books/${id}`);
    await page.getByRole('button', { name: 'Add to cart' }).click();
  }
  books.a.condition_note = 'Spine broken.';
  books.b.binding = 'spiral';
  await page.goto('/cart/checkout');
  await listedChange(page, /^Alder: The note on this copy .*“Spine broken.”/);
  await listedChange(page, /^Birch: Its binding .*“Spiral-bound”/);
});

test('an offer that changes while the checkout is open is ordered only after a second click', async (t) => {
  const { page, books } = await openCart(t, '/cart/checkout', [book('a', 'Alder')]);
  await fillIn(page, newShopper());
  let orders = 0;
  await page.route('**/v1/checkout', () => {
    orders++;
  });
  Object.assign(books.a, { condition: 'poor', condition_note: 'Loose pages.' });
  await buy(page).click();
  await page.getByRole('alert').getByText('The description of a book has changed. Nothing was ordered.').waitFor();
  await listedChange(page, /^Alder: Its condition has changed/);
  await page.locator('.summary').getByText('Used, poor · Loose pages.').waitFor();
  assert.equal(orders, 0);
  await Promise.all([page.waitForRequest('**/v1/checkout'), buy(page).click()]);
});

test('a sold-out book that returns to the order is announced', async (t) => {
  const { page, books } = await openCart(t, '/cart', [book('a', 'Alder', { available: 0 }), book('b', 'Birch')], {
    quantity: 2,
  });
  await page.waitForFunction(() => localStorage.getItem('bookstore').includes('reducedTo'));
  books.a.available = 9;
  await page.goto('/cart/checkout');
  await listedChange(page, 'Alder: It is back in stock, so your order includes 2 copies again.');
});

test('a 403 from a proxy does not drop a book', async (t) => {
  const { page, books } = await openCart(t, '/cart', [book('a', 'Alder'), book('b', 'Birch')]);
  books.a = 403;
  await checkOut(page);
  await page.getByText('We cannot reach the shop right now.').waitFor();
  assert.equal(await buy(page).getAttribute('aria-disabled'), 'true');
  assert.match(await page.locator('.summary').innerText(), /Alder\s+Ines Varga\s+€8\.00\s+Birch\s+Ines Varga\s+€8\.00/);
});

test('a change from another tab is announced at the checkout', async (t) => {
  const { page } = await openCart(t, '/cart/checkout', [book('a', 'Alder')]);
  const other = await page.context().newPage();
  await other.goto('/cart');
  await other.getByRole('button', { name: 'One copy more of Alder' }).click();
  await listedChange(page, 'Your cart has changed since you opened this page.');
  await listedChange(page, 'Alder: 2 copies.');
});

test('a typed quantity is used, or the page states why not', async (t) => {
  const { page } = await openCart(t, '/cart', [book('a', 'Alder')]);
  const field = page.getByLabel('Copies of Alder');
  const enter = async (text) => {
    await field.selectText();
    await field.pressSequentially(text);
    await field.press('Enter');
  };
  for (const [typed, shown, note] of [
    ['１７', '17', /^$/],
    ['٢٣', '23', /^$/],
    ['2.5', '23', /not changed/],
    ['-4', '23', /not changed/],
    ['350', '99', /at most 99 copies.*350 to 99/],
  ]) {
    await enter(typed);
    assert.equal(await field.inputValue(), shown, typed);
    assert.match(await page.locator('.what [aria-live]').innerText(), note, typed);
  }
  await enter('0');
  await page.getByText('Alder was removed from your cart.').waitFor();
  await page.getByRole('button', { name: 'Put it back' }).click();
  await checkOut(page);
  await listedChange(page, 'so we changed 350 to 99');
});

test('a cart with more books than an order can hold cannot proceed to checkout', async (t) => {
  const items = Array.from({ length: 101 }, (_, i) => ({ book_id: `b${i}`, quantity: 1 }));
  // Replaces fetch(), because a hundred intercepted requests are slow.
  const before = (blankPage) =>
    blankPage.addInitScript(
      (atlas) => {
        const { fetch } = window;
        window.fetch = async (url, options) =>
          url.includes('/v1/books/') ? Response.json(atlas) : fetch(url, options);
      },
      book('a', 'Atlas'),
    );
  const page = await visit(t, '/cart', { before, kept: { placed: [], cart: { key: '0123456789abcdef', items } } });
  await page.getByText('An order can hold at most 100 different books.').waitFor({ timeout: 60_000 }); // Drawing the covers takes long on a busy machine.
  assert.equal(await page.getByRole('link', { name: 'Check out' }).count(), 0);
});

test('the cart and the order show the condition of a used copy', async (t) => {
  const { page } = await openCart(t, '/cart', [
    book('a', 'Alder', { condition: 'very_good', condition_note: 'Name on the flyleaf.' }),
  ]);
  assert.match(await page.locator('.line').innerText(), /very good[^]*Name on the flyleaf/i);
  const order = { ...ORDER, lines: [{ ...ORDER.lines[0], condition: 'acceptable' }] };
  const orderPage = await visit(t, `/orders/${ID}`, {
    kept: MINE,
    before: (blankPage) => mockOrder(blankPage, () => order),
  });
  await orderPage
    .locator('.summary')
    .getByText(/acceptable/i)
    .waitFor();
});

// ---- Storage ----

// Runs in the page. Makes every write to the named storage areas fail.
function failWrites(names) {
  const { setItem } = Storage.prototype;
  Storage.prototype.setItem = function (...values) {
    if (names.some((name) => window[name] === this)) throw new DOMException('full', 'QuotaExceededError');
    setItem.apply(this, values);
  };
}

test('a purchase keeps its key and token if all storage fails after the form is filled in', async (t) => {
  const page = await toCheckout(t, { fields: { 'E-mail': `ｉｎｅｓ${Date.now()}＠example.org` } });
  const { key } = (await storedState(page)).cart;
  await page.evaluate(failWrites, ['localStorage', 'sessionStorage']);
  const keys = [];
  await page.route('**/v1/checkout', async (route) => {
    const response = await route.fetch();
    return keys.push(route.request().headers()['idempotency-key']) === 1
      ? route.abort('connectionreset')
      : route.fulfill({ response });
  });
  await buy(page).click();
  await hasHeading(page, 'Paid, and ready to go out.');
  assert.deepEqual(keys, [key, key]);
  assert.match(
    await page.locator('main').innerText(),
    /Please keep the link[^]*Dune[^]*Dublin.*Ireland[^]*ines\d+@example\.org/,
  );
});

test('with full local storage the cart survives a reload and leaves newer data of other tabs alone', async (t) => {
  const { page } = await openCart(t, '/cart', [book('a', 'Alder')]);
  const more = () => page.getByRole('button', { name: 'One copy more' }).click();
  await page.evaluate(failWrites, ['localStorage']);
  await more();
  await page.getByText('This browser cannot save your cart').waitFor();
  await page.evaluate(() => localStorage.removeItem('bookstore'));
  await page.reload();
  await page.evaluate((state) => localStorage.setItem('bookstore', JSON.stringify(state)), MINE);
  await more();
  assert.equal(await page.getByLabel('Copies of Alder').inputValue(), '3');
  assert.deepEqual(await storedState(page), MINE);
});

test('damaged stored data is ignored', async (t) => {
  const page = await visit(t, '/cart', { kept: { placed: null, cart: { items: 7 } } });
  await page.getByText('Nothing in it yet.').waitFor();
});

// ---- Form input ----

test('card fields accept an input method and digits of other scripts', async (t) => {
  const { page } = await openCart(t, '/cart/checkout', [book('a', 'Alder')]);
  const session = await page.context().newCDPSession(page);
  for (const [label, text, shown] of [
    ['Card number', '５５５５５５５５５５５５４４４４', '5555 5555 5555 4444'],
    ['Valid until', '１・３１', '01 / 31'],
    ['Security code', '９０７', '907'],
  ]) {
    await page.getByLabel(label).focus();
    for (let end = 1; end <= text.length; end++)
      await session.send('Input.imeSetComposition', {
        text: text.slice(0, end),
        selectionStart: end,
        selectionEnd: end,
      });
    await session.send('Input.insertText', { text });
    assert.equal(await page.getByLabel(label).inputValue(), shown);
  }
  await page.getByLabel('Card number').fill('٥١٠٥۱۰۵۱०५१०');
  assert.equal(await page.getByLabel('Card number').inputValue(), '5105 1051 0510');
});

test('all delivery fields share one autofill section, and values filled without events are sent', async (t) => {
  const { page } = await openCart(t, '/cart/checkout', [book('a', 'Alder')]);
  const sections = await page
    .locator('form fieldset')
    .first()
    .locator('input, select')
    .evaluateAll((fields) => fields.map((field) => field.getAttribute('autocomplete').split(' ')[0]));
  assert.deepEqual([...new Set(sections)], ['shipping']);
  await fillIn(page, { ...newShopper(), 'Valid until': '' });
  await page.route('**/v1/checkout', () => {});
  // Set at submission, because the render that follows a late quote would restore the field's old value.
  await page.getByLabel('Valid until').evaluate((field) =>
    window.addEventListener(
      'submit',
      () => {
        field.value = '2032-07';
      },
      { capture: true },
    ),
  );
  const [request] = await Promise.all([page.waitForRequest('**/v1/checkout'), buy(page).click()]);
  const { expiry_month, expiry_year } = request.postDataJSON().card;
  assert.deepEqual([expiry_month, expiry_year], [7, 2032]);
});

test('the preselected country follows the first language of the browser', async (t) => {
  const { page } = await openCart(t, '/cart/checkout', [book('a', 'Alder')]);
  for (const [languages, country] of [
    [['cs', 'en-US'], 'CZ'],
    [['fr', 'fr-CA'], 'CA'],
    [['es-419'], ''],
    [[], ''],
  ]) {
    const tab = await page.context().newPage();
    await tab.addInitScript((list) => Object.defineProperty(navigator, 'languages', { value: list }), languages);
    await tab.goto('/cart/checkout');
    assert.equal(await tab.getByLabel('Country').inputValue(), country, `${languages}`);
    await tab.close();
  }
});

// ---- German ----

test('the German checkout translates countries, amounts and the errors of the server', async (t) => {
  const { page } = await openCart(
    t,
    '/cart/checkout',
    [book('a', 'Alder'), book('b', 'Birch', { available: 0 }), book('c', 'Cedar')],
    { locale: 'de-DE' },
  );
  assert.equal(await page.getByLabel('Land').locator(':checked').innerText(), 'Deutschland');
  const values = {
    email: 'ines@example.org',
    name: 'Ines Varga',
    line1: 'Ulmenweg 4',
    postal_code: '1',
    city: 'Kiel',
    number: '5555555555554444',
    expiry: '1231',
    cvc: '907',
  };
  for (const [name, value] of Object.entries(values)) await page.locator(`[name$="/${name}"]`).fill(value);
  const errors = [
    ['/billing_address/postal_code', 'invalid'],
    ['/billing_address/city', 'newer_code'],
    ['/items/1/book_id', 'unknown_book'],
  ].map(([pointer, code]) => ({ pointer, code, detail: 'English detail' }));
  await page.route('**/v1/checkout', (route) =>
    route.fulfill({ status: 422, json: { code: 'validation_failed', retryable: false, errors } }),
  );
  await page.getByRole('button', { name: /^Zahlungspflichtig bestellen: 16,00\s€$/ }).click();
  await page.getByText('Bitte korrigieren Sie 2 Felder.').waitFor();
  const text = await page.locator('form').innerText();
  assert.match(
    text,
    /Beispiel für das Feld „Postleitzahl“ ist \d{5}[^]*Bitte prüfen Sie dieses Feld[^]*„Cedar“ führen wir nicht mehr/,
  );
  assert.doesNotMatch(text, /English detail/);
});

test('the address form of every country has a label for each field', async (t) => {
  const { page } = await openCart(t, '/cart/checkout', [book('a', 'Alder')]);
  const unlabelled = await page.getByLabel('Country').evaluate(async (select) => {
    const found = [];
    for (const { value } of select.options) {
      select.value = value;
      select.dispatchEvent(new Event('change', { bubbles: true }));
      await Promise.resolve();
      const labels = [...document.querySelectorAll('.address label')];
      if (labels.length < 3 || labels.some((label) => !/^\p{L}/u.test(label.textContent))) found.push(value);
    }
    return found;
  });
  assert.deepEqual(unlabelled, []);
});
