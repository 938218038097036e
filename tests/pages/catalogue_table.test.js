// Tests of the console's table of books, against the real services.
import assert from 'node:assert/strict';
import test from 'node:test';
import { adminApi, checkLayout, signIn } from './operator.js';

const euros = (minor) => ({ currency: 'EUR', minor });
const button = (page, name) => page.getByRole('button', { name, exact: true });
const outcome = (page, text) => page.locator('.last-change').getByText(text).waitFor();
const firstRow = (page, text) =>
  page.locator('main[aria-busy=false] tbody tr:first-child', { hasText: text }).waitFor();
const BOOKS = [
  { id: 'table-a', title: 'Tapir Atlas', subtitle: 'Maps', price: euros(900), stock: 8 },
  { id: 'table-b', title: 'Tapir Ballads', price: euros(400), stock: 1, condition: 'good' },
];

async function withBooks(t, work) {
  const page = await signIn(t);
  for (const book of BOOKS) await adminApi(page, 'POST', 'books', book);
  await page.goto('/console/catalogue?q=tapir');
  try {
    await work(page);
  } finally {
    for (const { id } of BOOKS) await adminApi(page, 'DELETE', `books/${id}`);
  }
}

test('the table has pages, and a new order starts at the first one', async (t) => {
  const page = await signIn(t);
  const idAt = async (query) => (await adminApi(page, 'GET', `books?${query}`)).items[0].book.id;
  await page.getByRole('link', { name: 'Catalogue' }).click();
  for (const [name, query] of [
    ['Next', 'cursor=25'],
    ['Next', 'cursor=50'],
    ['Previous', 'cursor=25'],
    ['Price', 'sort=price'],
    ['Price', 'sort=-price'],
  ]) {
    await button(page, name).click();
    await firstRow(page, await idAt(query));
  }
  await checkLayout(page, 'catalogue');
});

test('the filters stay after a reload', (t) =>
  withBooks(t, async (page) => {
    await firstRow(page, 'Tapir Atlas');
    await page.getByLabel('Stock', { exact: true }).selectOption('low');
    await page.reload();
    await firstRow(page, 'Tapir Ballads');
    await page.getByLabel('New or used').selectOption('new');
    await page.getByText('No book matches.').waitFor();
  }));

test('price and stock are saved in place and keep the other fields and the focus', (t) =>
  withBooks(t, async (page) => {
    for (const [label, bad, good, text] of [
      ['Price of Tapir Atlas', '1.250', '12,5', '€12.50, 8 copies'],
      ['Copies on hand of Tapir Atlas', '9780306406157', '0', '€12.50, sold out'],
    ]) {
      const input = page.getByLabel(label);
      await input.fill(bad);
      await input.press('Enter');
      await page
        .getByRole('alert')
        .getByText(/^Must be/)
        .waitFor();
      await checkLayout(page, 'catalogue-error');
      await input.fill(good);
      await button(page, 'Save').click();
      await outcome(page, text);
      await input.and(page.locator(':focus')).waitFor();
    }
    const { price, on_hand, subtitle } = await adminApi(page, 'GET', 'books/table-a');
    assert.deepEqual([price, on_hand, subtitle], [euros(1250), 0, 'Maps']);
  }));

test('a price that changed elsewhere is replaced only by a second save', (t) =>
  withBooks(t, async (page) => {
    const input = page.getByLabel('Price of Tapir Atlas');
    await input.fill('10');
    await adminApi(page, 'PUT', 'books/table-a', { ...BOOKS[0], price: euros(2000) });
    await input.press('Enter');
    await page.getByText('The price has changed to €20.00.').waitFor();
    await input.press('Enter');
    await outcome(page, '€10.00');
  }));

test('a large image is reduced, shown in the shop and can be removed', (t) =>
  withBooks(t, async (page) => {
    const upload = async (buffer) => {
      const [chooser] = await Promise.all([
        page.waitForEvent('filechooser'),
        button(page, 'Upload cover of Tapir Atlas').click(),
      ]);
      await chooser.setFiles({ name: 'cover.png', mimeType: 'image/png', buffer });
    };
    await upload(Buffer.from('not an image'));
    await outcome(page, 'Choose a JPEG, PNG or WebP image.');
    const url = await page.evaluate(() =>
      Object.assign(document.createElement('canvas'), { width: 1600, height: 2400 }).toDataURL(),
    );
    await upload(Buffer.from(url.split(',')[1], 'base64'));
    await page.locator('img.cover').evaluate((image) => image.decode());
    const { cover } = await (await page.request.get('/v1/books/table-a')).json();
    assert.deepEqual([cover.width, cover.height], [800, 1200]);
    page.once('dialog', (dialog) => dialog.accept());
    await button(page, 'Remove cover of Tapir Atlas').click();
    await page.locator('img.cover').waitFor({ state: 'detached' });
  }));
