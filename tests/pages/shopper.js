// A browser with somebody in front of it, and what they do in every story.
// BOOKSTORE_URL names the running platform, CHROMIUM the browser.
import { execFileSync } from 'node:child_process';
import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import { AxeBuilder } from '@axe-core/playwright';
import { chromium } from 'playwright-core';

const SHOP = process.env.BOOKSTORE_URL ?? 'http://localhost:8080';
const executablePath = process.env.CHROMIUM ?? execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim();

let browser;
export const launch = (options) => chromium.launch({ executablePath, args: ['--disable-background-networking'], ...options });
before(async () => { browser = await launch(); });
after(() => browser.close());

// Somebody who has never been here, or whose browser has `kept` something; `before` gets the page while it
// is still empty. A page that throws, or that breaks its own Content-Security-Policy, fails the story.
export async function visit(test, path = '/', { kept, before: prepare, using = browser, ...options } = {}) {
  const from = `10.${number() % 250}.${number() % 250}.${number() % 250}`;  // the platform believes its own machine
  const context = await using.newContext({ baseURL: SHOP, extraHTTPHeaders: { 'X-Forwarded-For': from }, viewport: { width: 1280, height: 900 }, locale: 'en-IE', reducedMotion: 'reduce',
    ...kept && { storageState: { cookies: [], origins: [{ origin: new URL(SHOP).origin, localStorage: [{ name: 'bookstore', value: JSON.stringify(kept) }] }] } },
    ...options,
  });
  context.setDefaultTimeout(10_000);
  const complaints = [];
  context.on('weberror', (error) => complaints.push(error.error().stack));
  context.on('console', (message) => { if (message.text().includes('Content Security Policy')) complaints.push(message.text()); });
  test.after(async () => {
    await context.close();
    assert.deepEqual(complaints, []);
  });
  const page = await context.newPage();
  await prepare?.(page);
  await page.goto(path);
  return page;
}

export async function inCart(page, ...titles) {
  for (const title of titles) {
    await page.goto(`/?${new URLSearchParams({ q: title })}`);
    await page.getByRole('link', { name: title, exact: true }).first().click();
    await page.getByRole('button', { name: 'Add to cart' }).click();
    await page.getByText('In your cart').waitFor();
  }
}

// Somebody new each time, as the fraud rules count.
const number = () => Math.floor(Math.random() * 1e9);
export const ada = () => ({
  'E-mail': `ada.${number()}@example.org`, 'Full name': 'Ada Reader', Country: 'IE', 'Street and number': `${number() % 900} Lombard Street`,
  'Town or city': 'Dublin', Eircode: 'D02 AF30', 'Card number': newCard(), 'Valid until': '1230', 'Security code': '123',
});

// By label, as a person finds a field. Tests type at once what a person types key by key.
export async function fillIn(page, fields) {
  for (const [label, value] of Object.entries(fields)) {
    const field = page.getByLabel(label);
    if (label === 'Country' || label === 'State') await field.selectOption(value);
    else await field.fill(value);
  }
}

export const buy = (page) => page.getByRole('button', { name: /^Buy for/ });

export async function toCheckout(test, { titles = ['Dune'], fields = {}, options } = {}) {
  const page = await visit(test, '/', options);
  await inCart(page, ...titles);
  await page.getByRole('link', { name: 'Go to the cart' }).click();
  await page.getByRole('link', { name: 'Check out' }).click();
  await fillIn(page, { ...ada(), ...fields });
  return page;
}

export const heading = (page) => page.getByRole('heading', { level: 1 });

export async function hasHeading(page, text) {
  await page.getByRole('heading', { level: 1, name: text }).waitFor();
}

// What axe-core finds, as a list that a person can read.
export async function accessible(page) {
  const { violations } = await new AxeBuilder({ page }).analyze();
  return violations.flatMap(({ id, nodes }) => nodes.map(({ target, failureSummary }) => `${id}: ${target} ${failureSummary}`));
}

export const keptHere = (page) => page.evaluate(() => JSON.parse(localStorage.getItem('bookstore') ?? '{}'));

// A Visa number that nobody had before: the fraud rules count cards. With a scenario of the sandbox
// (src/services/payment/README.md) it is one of those cards.
export function newCard(scenario = '') {
  const digits = scenario ? `40000099${scenario}` : '424242';
  const body = digits + Array.from({ length: 15 - digits.length }, () => Math.floor(Math.random() * 10)).join('');
  const sum = [...body].reverse().reduce((all, digit, i) => all + (i % 2 ? +digit : [0, 2, 4, 6, 8, 1, 3, 5, 7, 9][+digit]), 0);
  return body + (10 - sum % 10) % 10;
}
export const DECLINED = '14';
export const SLOW = '03';
