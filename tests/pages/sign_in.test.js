// Tests of signing in to the console, also again after the session has ended.
import assert from 'node:assert/strict';
import test from 'node:test';
import { TOKEN, adminApi, checkLayout, signIn } from './operator.js';
import { hasHeading, returnToTab, visit } from './shopper.js';

const dialog = (page) => page.getByRole('dialog', { name: 'Sign in again' });
const button = (page, name) => page.getByRole('button', { name, exact: true });
const field = (page, label) => page.locator('.book-form').getByLabel(label, { exact: true });
const expireSession = (page) => page.context().clearCookies();

async function submitToken(form, token = TOKEN()) {
  await form.getByLabel('Token').fill(token);
  await form.getByRole('button', { name: 'Sign in' }).click();
}

async function openCatalogue(t) {
  const page = await signIn(t);
  await page.getByRole('link', { name: 'Catalogue' }).click();
  await page.locator('tbody tr').first().waitFor();
  return page;
}

async function findBook(page, query) {
  await page.getByLabel('Find a book').fill(query);
  await page.keyboard.press('Enter');
}

test('the form has the fields of a login, and accepts a value that was set without key events', async (t) => {
  const page = await visit(t, '/console');
  await page.getByLabel('Token').evaluate((input, token) => (input.value = token), TOKEN());
  const purposes = await page
    .locator('form[method=post] input')
    .evaluateAll((all) => all.map((input) => input.autocomplete));
  assert.deepEqual(purposes, ['username', 'current-password']);
  await button(page, 'Sign in').click();
  await button(page, 'Sign out').waitFor();
});

test('a half-typed book survives the end of the session, and is saved only when asked again', async (t) => {
  const page = await openCatalogue(t);
  await button(page, 'Add a book').click();
  await field(page, 'Title').fill('Typed Before Lunch');
  await page
    .locator('.book-form')
    .getByLabel(/^Price/)
    .fill('7');
  await expireSession(page);
  await button(page, 'Save').click();
  await dialog(page).waitFor();
  await checkLayout(page, 'sign-in-again');
  for (let i = 0; i < 3; ++i) await page.keyboard.press('Escape');
  await submitToken(dialog(page), '0'.repeat(64));
  await dialog(page).getByText('This token is incorrect, expired or revoked.').waitFor();
  await submitToken(dialog(page));
  await dialog(page).waitFor({ state: 'detached' });

  await page.getByText('The request was refused, because the session had ended.').waitFor();
  assert.equal(await field(page, 'Title').inputValue(), 'Typed Before Lunch');
  await page.keyboard.press('Enter'); // The focus is on Save again.
  const [, id] = (await page.getByText(/^Added as /).innerText()).match(/^Added as (\S+)\./);
  await adminApi(page, 'DELETE', `books/${id}`);
});

test('a read waits without further requests, and continues after a sign-in in another tab', async (t) => {
  const page = await openCatalogue(t);
  await page.clock.install();
  await expireSession(page);
  await findBook(page, 'Dune');
  await dialog(page).waitFor();
  const requests = [];
  page.on('request', (request) => request.url().includes('/admin/') && requests.push(request.url()));
  await page.getByLabel('Token').press('a');
  await page.clock.runFor(180_000);
  assert.deepEqual(requests, []);

  const other = await page.context().newPage();
  await other.goto('/console');
  await submitToken(other);
  await button(other, 'Sign out').waitFor();
  await returnToTab(page);
  await dialog(page).waitFor({ state: 'detached' });
  await page.locator('tbody tr:first-child', { hasText: 'Dune' }).waitFor();
});

test('the shop and the page of a book open in another tab, beside unsaved input', async (t) => {
  const page = await openCatalogue(t);
  await findBook(page, 'Middlemarch');
  await page
    .locator('tbody tr:first-child', { hasText: 'Middlemarch' })
    .getByRole('button', { name: /^Change/ })
    .click();
  await field(page, 'Title').fill('Unsaved');
  const open = async (name) =>
    (await Promise.all([page.waitForEvent('popup'), page.getByRole('link', { name }).click()]))[0];
  await hasHeading(await open('View in the shop'), 'Middlemarch');
  assert.equal(new URL((await open('View shop')).url()).pathname, '/');
  await checkLayout(page, 'book-link');
});
