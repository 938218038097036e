// Tests of the home page, sorting, reloads, works, availability, delivery and suggestions.
import assert from 'node:assert/strict';
import test from 'node:test';
import { adminApi, checkLayout, eventually } from './operator.js';
import { addToCart, buy, hasHeading, storedState, toCheckout, visit } from './shopper.js';

const euros = (minor) => ({ currency: 'EUR', minor });
const region = (page, name) => page.getByRole('region', { name, exact: true });
const books = (page) => page.locator('#books .book');
const textOf = async (locator) => (await locator.innerText()).replace(/\s+/g, ' ');

// Replaces members of the real responses to `url`.
const amend = (page, url, changes) =>
  page.route(url, async (route) => {
    const body = await (await route.fetch()).json();
    await route.fulfill({ json: { ...body, ...changes(body) } });
  });

// ---- Lists ----

test('the home page shows the introduction and highlights until the list is filtered', async (t) => {
  const page = await visit(t, '/', {
    before: (empty) =>
      Promise.all([
        amend(empty, '**/v1/shop', () => ({ introduction: { de: 'Willkommen', en: 'Welcome in' } })),
        amend(empty, '**/v1/highlights?*', ({ new_books }) => ({ picks: new_books.slice(0, 2), bestsellers: [] })),
        amend(empty, '**/v1/books?*', () => ({
          counts: {
            language: [
              { value: 'und', count: 9 },
              { value: 'en', count: 5 },
            ],
          },
        })),
      ]),
  });
  await page.getByText('Welcome in').waitFor();
  await region(page, 'Our picks').waitFor();
  assert.deepEqual(await page.locator('main section h2').allTextContents(), ['Our picks', 'New books', 'All books']);
  await checkLayout(page, 'highlights');
  await page.locator('.filters a').first().click();
  await page.waitForURL('**/?language=en');
  await region(page, 'Our picks').waitFor({ state: 'detached' });
  assert.equal(await page.evaluate(() => scrollY), 0);
});

test('the rows of the sample start with different books, and the home and book pages do not shift', async (t) => {
  const layoutShift = (page) =>
    page.evaluate(() => {
      const observer = new PerformanceObserver(() => {});
      observer.observe({ type: 'layout-shift', buffered: true });
      return observer.takeRecords().reduce((sum, { value }) => sum + value, 0);
    });
  // The rows arrive only after the page has drawn its other content, which they must not move.
  const delayed = (page) =>
    page.route(/\/(highlights|similar)\?/, async (route) => {
      await page.locator('#books .book, .one-book h1').first().waitFor();
      await page.evaluate(
        () =>
          new Promise((resolve) => {
            requestAnimationFrame(() => requestAnimationFrame(resolve));
          }),
      );
      await route.continue();
    });
  for (const viewport of [
    { width: 1280, height: 900 },
    { width: 390, height: 844 },
  ]) {
    const home = await visit(t, '/', { viewport, before: delayed });
    const starts = [];
    for (const name of ['Our picks', 'New books', 'Bestsellers', 'All books'])
      starts.push(await region(home, name).locator('.book h3').first().innerText());
    assert.equal(new Set(starts).size, 4, `${starts}`);
    const book = await visit(t, '/books/bk_0134', { viewport, before: delayed });
    await book.getByRole('link', { name: 'The Lord of the Rings' }).waitFor();
    // "Good" in the Core Web Vitals.
    for (const page of [home, book]) {
      const shift = await layoutShift(page);
      assert.ok(shift < 0.1, `${page.url()} shifts by ${shift} at ${viewport.width} px`);
    }
  }
});

test('the sort order, the loaded pages and the scroll position survive a reload', async (t) => {
  const page = await visit(t);
  await Promise.all([
    page.waitForResponse(/v1\/books\?sort=-price/),
    page.getByLabel('Sort by').selectOption('Highest price'),
  ]);
  await page.getByRole('button', { name: 'Show more' }).click();
  const book = books(page).nth(40);
  await book.scrollIntoViewIfNeeded();
  const [text, offset] = [await textOf(book), await page.evaluate(() => scrollY)];
  // The highlights arrive last and move the list.
  await page.route('**/v1/highlights?*', (route) => book.waitFor().then(() => route.continue()));
  await page.reload();
  await region(page, 'New books').waitFor();
  await eventually(page, async () => Math.abs((await page.evaluate(() => scrollY)) - offset) < 5);
  assert.equal(await textOf(book), text);
  assert.equal(await page.getByLabel('Sort by').inputValue(), '-price');
});

test('related books are listed apart from the matches and are not counted', async (t) => {
  const page = await visit(t, '/?q=ursula+le+guin');
  await region(page, 'Related books').waitFor();
  const matches = (await books(page).count()) - (await region(page, 'Related books').locator('.book').count());
  assert.equal(await textOf(page.locator('.search [role=status]')), `${matches} books`);
  await checkLayout(page, 'related');
});

test('the offers of a work share a tile and link to each other, without sold copies', async (t) => {
  const page = await visit(t, '/help');
  const author = `Quokka ${Date.now()}`;
  const offers = [
    ['new', 2000, 5],
    ['good', 800, 1],
    ['good', 900, 1],
    ['good', 100, 0],
  ];
  for (const [condition, minor, stock] of offers) {
    await adminApi(page, 'POST', 'books', {
      id: `work-${minor}-${Date.now()}`,
      title: `Tales of ${author}`,
      authors: [author],
      condition,
      price: euros(minor),
      stock,
    });
  }
  await page.goto(`/?${new URLSearchParams({ author })}`);
  await books(page).getByText('2 used from €8.00').waitFor();
  assert.equal(await books(page).count(), 1);
  await books(page).getByRole('link').click();
  await region(page, 'Other formats and copies').waitFor();
  assert.equal(await region(page, 'Other formats and copies').getByRole('link').count(), 2);
});

// ---- Book page ----

test('a book page states the edition, the pages and the delivery to a served country', async (t) => {
  const page = await visit(t, '/books/bk_0267', {
    before: (empty) => amend(empty, '**/v1/books/bk_0267', () => ({ edition: 'Second', page_count: 304 })),
  });
  assert.match(
    await textOf(region(page, 'Delivery to Ireland')),
    /Standard 3 to 7 working days · free from €50.00 €4.90/,
  );
  assert.match(await textOf(page.locator('.facts')), /Edition Second Pages 304/);
  await amend(page, '**/v1/shop', () => ({ countries: ['AT', 'DE'] }));
  await page.reload();
  assert.match(await textOf(region(page, 'Delivery to Germany')), /Standard 2 to 4 working days Free/);
});

test('a book that cannot be bought states why', async (t) => {
  const page = await visit(t, '/help', { timezoneId: 'America/Los_Angeles' });
  for (const [text, fields] of Object.entries({
    'On sale from 1 March 2099': { on_sale_date: '2099-03-01' },
    'Not in stock': { supplier_availability: 'available' },
    'Out of print': { supplier_availability: 'out_of_print' },
    'Sold out': { supplier_availability: 'available', condition: 'good' },
  })) {
    await amend(page, '**/v1/books/bk_0267', () => ({ available: 0, ...fields }));
    await page.goto('/books/bk_0267');
    await page.locator('.buy').getByText(text).waitFor();
    assert.equal(await page.getByRole('button', { name: 'Add to cart' }).count(), 0);
  }
});

// ---- Suggestions ----

// Presses the first suggestion's button twice, which must add one copy. Returns the cart's items.
async function addSuggestion(page) {
  const first = region(page, 'You may also like').locator('.book').first();
  for (const part of ['.cover', '.number', '.reason']) await first.locator(part).waitFor();
  await first.getByRole('button', { name: 'Add to cart' }).click();
  await page.keyboard.press('Enter');
  await first.getByRole('button', { name: 'Added' }).and(page.locator(':focus')).waitFor();
  const { items } = (await storedState(page)).cart;
  assert.deepEqual([items.at(-1).title, items.at(-1).quantity], [await first.locator('h3').textContent(), 1]);
  return items;
}

test('a suggestion in the cart is added with one click', async (t) => {
  const page = await visit(t, '/help');
  await addToCart(page, 'The Dispossessed');
  await page.getByRole('link', { name: 'Go to the cart' }).click();
  assert.equal((await addSuggestion(page)).length, 2);
  await checkLayout(page, 'cart-suggestions');
});

test('a purchase needs no optional request, and its confirmation offers the suggestions of the order', async (t) => {
  const before = (empty) =>
    empty.route(/\/(suggestions|similar|highlights|delivery)\?/, (route) => route.fulfill({ status: 503, json: {} }));
  const page = await toCheckout(t, { titles: ['The Dispossessed'], options: { before } });
  await buy(page).click();
  await hasHeading(page, /^Paid/);
  assert.equal((await addSuggestion(page)).length, 1);
  await checkLayout(page, 'order-suggestions');
});

// ---- Test helpers ----

test('a route handler that outlives its test does not fail the file', async (t) => {
  let onFetched;
  const fetched = new Promise((resolve) => {
    onFetched = resolve;
  });
  const page = await visit(t, '/help');
  await page.route('**/v1/shop', async (route) => {
    const response = await route.fetch();
    const closed = page.context().waitForEvent('close');
    onFetched();
    await closed;
    await response.json();
  });
  await page.evaluate(() => {
    fetch('/v1/shop').catch(() => {});
  });
  await fetched;
});
