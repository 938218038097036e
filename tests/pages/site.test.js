// Tests of the pages without JavaScript, their metadata, and the shop's name and sub-path.
// BOOKSTORE_URL may have a path, and BOOKSTORE_SHOP_NAME is the platform's --shop-name.
import assert from 'node:assert/strict';
import test from 'node:test';
import { TOKEN } from './operator.js';
import { accessible, buy, fillIn, hasHeading, newShopper, visit } from './shopper.js';

const ROOT = `${process.env.BOOKSTORE_URL ?? 'http://localhost:8080'}/`;
const NAME = process.env.BOOKSTORE_SHOP_NAME ?? 'Bookstore';

// Opens a path below the shop's root. Fails the test if a request leaves the root or a file is missing.
async function open(t, path, options) {
  const wrong = [];
  const page = await visit(t, ROOT + path, {
    ignoreHTTPSErrors: true,
    ...options,
    before: (opened) => {
      opened.on('request', (request) => {
        if (!request.url().startsWith(ROOT)) wrong.push(request.url());
      });
      opened.on('response', (response) => {
        if (response.url().includes('/assets/') && response.status() >= 400) wrong.push(response.url());
      });
    },
  });
  t.after(() => assert.deepEqual(wrong, []));
  return page;
}

const linksOutsideRoot = (page) =>
  page
    .locator('a')
    .evaluateAll((links, root) => links.map(({ href }) => href).filter((href) => !href.startsWith(root)), ROOT);

test('without JavaScript, links lead from the home page to a book and its author', async (t) => {
  const page = await open(t, '', { javaScriptEnabled: false, locale: 'de-AT' });
  await hasHeading(page, NAME);
  await page.getByRole('link', { name: 'Weitere Bücher' }).click();
  const link = page.getByRole('listitem').getByRole('link').first();
  const title = await link.innerText();
  await link.click();
  await hasHeading(page, title);
  assert.equal(await page.title(), `${title} · ${NAME}`);
  await page.getByText(/EUR \d+\.\d\d · (Auf Lager|Ausverkauft)/).waitFor();
  await page.getByRole('main').getByRole('link').first().click();
  await page.getByRole('link', { name: title, exact: true }).first().waitFor();
});

test('the page that the server sends has no accessibility violation', async (t) => {
  const page = await open(t, 'help');
  await page.route('**/assets/*.js', (route) => route.abort());
  for (const path of ['', 'books/bk_0003', 'books/none']) {
    await page.goto(ROOT + path);
    await page.locator('main').evaluate((main) => {
      main.style.display = 'grid';
    });
    assert.deepEqual(await accessible(page), [], path);
  }
});

test("a purchase stays below the root, and the first page's canonical link is removed", async (t) => {
  const page = await open(t, 'books/bk_0003/');
  await page.getByRole('button', { name: 'Add to cart' }).click();
  assert.match(await page.locator('link[rel=canonical]').getAttribute('href'), /\/books\/bk_0003$/);
  assert.deepEqual(await linksOutsideRoot(page), []);
  await page.getByRole('link', { name: 'Go to the cart' }).click();
  await page.getByRole('link', { name: 'Check out' }).click();
  assert.equal(await page.locator('link[rel=canonical]').count(), 0);
  await fillIn(page, newShopper());
  await buy(page).click();
  await page.getByText('Paid, and ready to go out.').waitFor({ timeout: 30_000 });
  await page.reload();
  await page.getByText('Paid, and ready to go out.').waitFor();
  await page.getByRole('link', { name: NAME, exact: true }).click();
  await page.locator('.book').first().waitFor();
  assert.equal(await page.title(), NAME);
  assert.deepEqual(await linksOutsideRoot(page), []);
});

test('the console keeps its session and its event stream below the root', async (t) => {
  const page = await open(t, 'console');
  await page.getByLabel('Token').fill(TOKEN());
  const events = page.waitForResponse(`${ROOT}admin/v1/events`);
  await page.getByRole('button', { name: 'Sign in' }).click();
  assert.equal((await events).status(), 200);
  await page.getByRole('link', { name: 'Catalogue' }).click();
  await page.reload();
  await page.getByRole('button', { name: 'Sign out' }).waitFor();
  assert.ok((await page.title()).endsWith(`${NAME} console`));
  assert.deepEqual(await linksOutsideRoot(page), []);
});
