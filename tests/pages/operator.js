// Helpers for tests that use the admin console. The admin token is read from BOOKSTORE_TOKEN_FILE.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { accessible, newCard, visit } from './shopper.js';

export const TOKEN = () =>
  readFileSync(process.env.BOOKSTORE_TOKEN_FILE ?? new URL('../../var/admin.token', import.meta.url), 'utf8').trim();

export async function signIn(test, options) {
  const page = await visit(test, '/console', options);
  await page.getByLabel('Token').fill(TOKEN());
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByRole('button', { name: 'Sign out' }).waitFor();
  return page;
}

// Calls the admin API and returns the response's body, if it has one.
export async function adminApi(page, method, path, data) {
  const response = await page.request.fetch(`/admin/v1/${path}`, {
    method,
    data,
    headers: { Authorization: `Bearer ${TOKEN()}`, 'Idempotency-Key': crypto.randomUUID() },
  });
  assert.ok(response.ok(), `${method} ${path}: ${await response.text()}`);
  return response.status() === 204 ? undefined : response.json();
}

// Calls `read` until its result is truthy, and returns that result.
export async function eventually(page, read) {
  for (const deadline = Date.now() + 30_000; ; await page.waitForTimeout(100)) {
    const result = await read();
    if (result) return result;
    assert.ok(Date.now() < deadline, `timed out: ${read}`);
  }
}

// Places an order of a new shopper and returns the checkout's response once the order has `status`.
// `quantities` are by book id, and `fields` are added to the checkout.
export async function placeOrder(page, quantities, { status = 'completed', scenario, ...fields } = {}) {
  const unique = crypto.randomUUID();
  const clientAddress = `10.${crypto.getRandomValues(new Uint8Array(3)).join('.')}`;
  const response = await page.request.post('/v1/checkout', {
    headers: { 'Idempotency-Key': unique, 'X-Forwarded-For': clientAddress },
    data: {
      items: Object.entries(quantities).map(([book_id, quantity]) => ({ book_id, quantity })),
      customer: { name: 'Ada Reader', email: `${unique}@example.org` },
      billing_address: {
        line1: `Lindenstraße ${unique.slice(0, 6)}`,
        city: 'Berlin',
        postal_code: '10117',
        country: 'DE',
      },
      card: { number: newCard(scenario), expiry_month: 12, expiry_year: 2040, cvc: '123' },
      ...fields,
    },
  });
  assert.equal(response.status(), 202, await response.text());
  const order = await response.json();
  await eventually(page, async () => (await adminApi(page, 'GET', `orders/${order.id}`)).status === status);
  return order;
}

// Checks the page for horizontal overflow at phone, tablet and desktop width, and for axe-core
// violations. PICTURES=folder saves screenshots.
export async function checkLayout(page, name) {
  for (const width of [320, 768, 1280]) {
    await page.setViewportSize({ width, height: 900 });
    if (process.env.PICTURES)
      await page.screenshot({ path: `${process.env.PICTURES}/console-${name}-${width}.png`, fullPage: true });
    assert.equal(
      await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth),
      0,
      `overflow at ${width} px`,
    );
  }
  assert.deepEqual(await accessible(page), []);
}

// Read the fault injection state and post an action. The platform must run with `up --fault-injection`.
export const faultState = (page) => page.evaluate(() => fetch('/admin/v1/faults').then((response) => response.json()));
export const postFaultAction = (page, action) =>
  page.evaluate(
    (body) =>
      fetch('/admin/v1/faults', {
        method: 'POST',
        headers: { 'Content-Type': 'application/json', 'Bookstore-Console': '1' },
        body: JSON.stringify(body),
      }).then((response) => response.status),
    action,
  );
