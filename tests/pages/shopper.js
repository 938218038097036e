// Playwright helpers for the browser tests: they open the shop and act as a shopper. BOOKSTORE_URL
// is the URL of a running platform and CHROMIUM the path of the browser.
import { execFileSync } from 'node:child_process';
import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import { AxeBuilder } from '@axe-core/playwright';
import { chromium } from 'playwright-core';

const BASE_URL = process.env.BOOKSTORE_URL ?? 'http://localhost:8080';
const executablePath =
  process.env.CHROMIUM ?? execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim();
// The hash of `body {}`. Playwright inserts this style for a screenshot in Firefox, which reports a violation.
const SCREENSHOT_STYLE = 'sha256-YjaKGiklmzC6wjXA513HAMmzus8VE61XCOT+SmwNZWA=';

let browser;
export const launch = (options) =>
  chromium.launch({ executablePath, args: ['--disable-background-networking'], ...options });
before(async () => {
  browser = await launch();
});
after(() => browser.close());

// Closing a context disposes of the responses that running route handlers still read, so their errors
// are ignored from here on. Each page closes first, because removing a route sends the requests it holds.
async function closeContext(context) {
  for (const page of context.pages()) {
    await page.close();
    await page.unrouteAll({ behavior: 'ignoreErrors' }).catch(() => {}); // Takes effect, but reports the closed page.
  }
  await context.close();
}

// Opens `path` in a new browser context and returns the page. `kept` is the initial localStorage
// state, `before` is called with the page before navigation, and `using` selects another browser.
// An uncaught exception or a Content-Security-Policy violation fails the test.
export async function visit(test, path = '/', { kept, before: prepare, using = browser, ...options } = {}) {
  // The platform trusts X-Forwarded-For from localhost.
  const clientAddress = `10.${randomNumber() % 250}.${randomNumber() % 250}.${randomNumber() % 250}`;
  const context = await using.newContext({
    baseURL: BASE_URL,
    extraHTTPHeaders: { 'X-Forwarded-For': clientAddress },
    viewport: { width: 1280, height: 900 },
    locale: 'en-IE',
    reducedMotion: 'reduce',
    ...(kept && {
      storageState: {
        cookies: [],
        origins: [
          { origin: new URL(BASE_URL).origin, localStorage: [{ name: 'bookstore', value: JSON.stringify(kept) }] },
        ],
      },
    }),
    ...options,
  });
  context.setDefaultTimeout(10_000);
  const pageErrors = [];
  context.on('weberror', (error) => {
    if (!error.error().stack?.includes(SCREENSHOT_STYLE)) pageErrors.push(error.error().stack);
  });
  context.on('console', (message) => {
    if (message.text().includes('Content Security Policy')) pageErrors.push(message.text());
  });
  test.after(async () => {
    await closeContext(context);
    assert.deepEqual(pageErrors, []);
  });
  const page = await context.newPage();
  await prepare?.(page);
  await page.goto(path);
  return page;
}

// Replaces the time zone in the shop's settings.
export async function mockTimeZone(page, time_zone) {
  const shop = await (await page.request.get('/v1/shop')).json();
  await page.route('**/v1/shop', (route) => route.fulfill({ json: { ...shop, time_zone } }));
}

export async function addToCart(page, ...titles) {
  for (const title of titles) {
    await page.goto(`/?${new URLSearchParams({ q: title })}`);
    await page.getByRole('link', { name: title, exact: true }).first().click();
    await page.getByRole('button', { name: 'Add to cart' }).click();
    await page.getByText('In your cart').waitFor();
  }
}

// Each shopper gets random details, because the fraud rules count orders that share them.
const randomNumber = () => Math.floor(Math.random() * 1e9);
export const newShopper = () => ({
  'E-mail': `ada.${randomNumber()}@example.org`,
  'Full name': 'Ada Reader',
  Country: 'IE',
  'Street and number': `${randomNumber() % 900} Lombard Street`,
  'Town or city': 'Dublin',
  Eircode: 'D02 AF30',
  'Card number': newCard(),
  'Valid until': '1230',
  'Security code': '123',
});

// Fills fields by label. Sets each value at once, without individual key events.
export async function fillIn(page, fields) {
  for (const [label, value] of Object.entries(fields)) {
    const field = page.getByLabel(label);
    if (label === 'Country' || label === 'State') await field.selectOption(value);
    else await field.fill(value);
  }
}

// Returns the locator of the order button.
export const buy = (page) => page.getByRole('button', { name: /^Order with obligation to pay/ });

// Opens the shop, adds `titles` to the cart and fills in the checkout form. `fields` overrides
// individual values and `options` is passed to visit().
export async function toCheckout(test, { titles = ['Dune'], fields = {}, options } = {}) {
  const page = await visit(test, '/', options);
  await addToCart(page, ...titles);
  await page.getByRole('link', { name: 'Go to the cart' }).click();
  await page.getByRole('link', { name: 'Check out' }).click();
  await fillIn(page, { ...newShopper(), ...fields });
  return page;
}

// Returns the rows of the totals as text: "Subtotal €16.00 Delivery Free … Total €16.00".
export const totalsText = async (page) => (await page.locator('.totals').innerText()).replace(/\s+/g, ' ');

// Waits until the order button has a current total.
export const waitForTotal = (page) => page.locator('form [type=submit][aria-disabled=false]').waitFor();

// Returns a list that receives the body of every order that the page sends.
export function sentOrders(page) {
  const bodies = [];
  page.on('request', (request) => {
    if (request.method() === 'POST' && request.url().endsWith('/v1/checkout')) bodies.push(request.postDataJSON());
  });
  return bodies;
}

// Returns everything in the page's local and session storage as one string.
export const allStorage = (page) => page.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }]));

export const returnToTab = (page) => page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));

export const heading = (page) => page.getByRole('heading', { level: 1 });

export async function hasHeading(page, text) {
  await page.getByRole('heading', { level: 1, name: text }).waitFor();
}

// Returns the axe-core violations as readable strings; empty if there are none.
export async function accessible(page) {
  const { violations } = await new AxeBuilder({ page }).analyze();
  return violations.flatMap(({ id, nodes }) =>
    nodes.map(({ target, failureSummary }) => `${id}: ${target} ${failureSummary}`),
  );
}

export const storedState = (page) => page.evaluate(() => JSON.parse(localStorage.getItem('bookstore') ?? '{}'));

// Returns a random Visa number, because the fraud rules count orders per card. `scenario` selects a
// scenario of the payment sandbox (src/services/payment/README.md).
export function newCard(scenario = '') {
  const digits = scenario ? `40000099${scenario}` : '424242';
  const body = digits + Array.from({ length: 15 - digits.length }, () => Math.floor(Math.random() * 10)).join('');
  const sum = [...body]
    .reverse()
    .reduce((all, digit, i) => all + (i % 2 ? +digit : [0, 2, 4, 6, 8, 1, 3, 5, 7, 9][+digit]), 0);
  return body + ((10 - (sum % 10)) % 10);
}
export const DECLINED = '14';
export const SLOW_CAPTURE = '09';
export const CHALLENGE_CARD = '4000000000003220';
