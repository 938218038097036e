// Tests of search, filters, back navigation, the book page and the cart.
import assert from 'node:assert/strict';
import test from 'node:test';
import { addToCart, hasHeading, storedState, visit } from './shopper.js';

const searchBox = (page) => page.getByLabel('Find a book');

test('search updates on each keystroke and matches word prefixes', async (t) => {
  const page = await visit(t);
  await searchBox(page).pressSequentially('urs', { delay: 60 });
  await page.getByRole('link', { name: 'The Left Hand of Darkness' }).waitFor();
  assert.equal(new URL(page.url()).search, '?q=urs');
  await searchBox(page).pressSequentially('ula le guin');
  await page.waitForURL('**/?q=ursula+le+guin');
  await page.getByRole('link', { name: 'A Wizard of Earthsea' }).waitFor();
});

test('a corrected search says that the typed words found nothing', async (t) => {
  const page = await visit(t, '/?q=the+hobit');
  await page.getByText('Nothing found for “the hobit”. 1 book for “the hobbit”.').waitFor();
  await searchBox(page).fill('a whale that a captain pursues to his ruin');
  await page.getByText('Closest matches', { exact: true }).waitFor();
});

for (const [subject, path, api] of [
  ['search', '/?q=left+hand+of+darkness', /v1\/books\?q=/],
  ['book page', '/books/bk_0267', '**/v1/books/bk_0267'],
]) {
  test(`a rate-limited ${subject} is requested again and not shown as missing`, async (t) => {
    const limitOnce = (page) =>
      page.route(api, (route) => route.fulfill({ status: 429, json: { code: 'rate_limited', retryable: true } }), {
        times: 1,
      });
    const page = await visit(t, path, { before: limitOnce });
    await page.getByText('We cannot reach the shop').first().waitFor();
    await page
      .getByRole(subject === 'search' ? 'link' : 'heading', { name: 'The Left Hand of Darkness' })
      .first()
      .waitFor();
  });
}

test('a filter count equals the number of results', async (t) => {
  const page = await visit(t);
  const filter = page.getByRole('navigation', { name: 'Filters' }).getByRole('link', { name: /^French \d+$/ });
  const expectedCount = (await filter.textContent()).match(/\d+/)[0];
  await filter.focus();
  await page.keyboard.press('Enter');
  await page.getByText(`${expectedCount} books`).waitFor();
  assert.equal(await page.locator('#books .book').count(), +expectedCount);
  assert.match(await page.evaluate(() => document.activeElement.textContent), /^French/);
  await page.getByRole('link', { name: /^French.*remove/ }).click();
  await page.waitForURL(/\/$/);
});

test('the total and filter counts come from a single request', async (t) => {
  const page = await visit(t, '/help');
  const requests = [];
  await page.route('**/v1/books?*', async (route) => {
    requests.push(route.request().url());
    const response = await (await route.fetch()).json();
    await route.fulfill({
      json: {
        ...response,
        total: 98765,
        counts: {
          language: [
            { value: 'en', count: 60000 },
            { value: 'fr', count: 5 },
          ],
          subject: [],
          max_price: [{ value: '1000', count: 12 }],
          in_stock: [],
        },
      },
    });
  });
  await page.goto('/');
  await page.getByText('98,765 books').waitFor();
  await page.getByRole('link', { name: 'Up to €10 12' }).waitFor();
  assert.equal(requests.length, 1);
});

test('empty results name the filter to remove', async (t) => {
  const page = await visit(t, '/?subject=computing&language=et');
  await page.getByText('No books match these filters.').waitFor();
  await page.getByRole('link', { name: 'Without “Estonian”' }).click();
  await page.locator('#books .book').first().waitFor();
});

test('Back restores the results and the scroll position', async (t) => {
  const page = await visit(t);
  await page.getByRole('button', { name: 'Show more' }).click();
  const link = page.locator('#books .book a').nth(40);
  await link.scrollIntoViewIfNeeded();
  const title = await link.textContent();
  const scrollPosition = await page.evaluate(() => scrollY);
  await link.click();
  await hasHeading(page, title);
  assert.equal(await page.evaluate(() => scrollY), 0);
  await page.goBack();
  await link.waitFor();
  assert.equal(await link.textContent(), title);
  assert.ok(Math.abs((await page.evaluate(() => scrollY)) - scrollPosition) < 5);
});

test('the book page lists similar books with prices and reasons', async (t) => {
  const page = await visit(t, '/books/bk_0267');
  const similar = page.getByRole('region', { name: 'Similar books' });
  await similar.getByText('By the same author').first().waitFor();
  assert.equal(await similar.getByText(/^€/).count(), await similar.locator('.book').count());
  await similar.getByRole('link', { name: 'The Dispossessed' }).click();
  await hasHeading(page, 'The Dispossessed');
});

test('the cart survives a browser restart, and a removal can be undone', async (t) => {
  const page = await visit(t);
  await addToCart(page, 'Dune', 'Cosmos');
  const state = await page.context().storageState();
  const reopened = await visit(t, '/cart', { storageState: state });
  await reopened.getByRole('button', { name: 'Remove Dune' }).click();
  await reopened.getByText('Dune was removed from your cart.').waitFor();
  await reopened.keyboard.press('Enter'); // The undo button has the focus.
  await reopened.getByLabel('Copies of Dune').waitFor();
  assert.deepEqual(await reopened.locator('.line h2').allTextContents(), ['Dune', 'Cosmos']);
  await reopened.getByRole('button', { name: 'One copy more of Dune' }).click();
  assert.equal(await reopened.getByLabel('Copies of Dune').inputValue(), '2');
  await reopened.getByRole('link', { name: 'Cart 3' }).waitFor();
});

test('stored data can be cleared and restored', async (t) => {
  const page = await visit(t);
  await addToCart(page, 'Dune');
  await page.getByRole('link', { name: 'How buying works' }).click();
  await page.getByRole('button', { name: 'Remove my data from this browser' }).click();
  await page.getByText('Your data has been removed from this browser.').waitFor();
  assert.deepEqual(await storedState(page), { placed: [] });
  await page.getByRole('button', { name: 'Put it back' }).click();
  await page.getByRole('link', { name: 'Cart 1' }).waitFor();
});
