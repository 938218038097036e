// An order that takes its time: followed, cancelled, lost from sight.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ID, MINE, ORDER, play } from './played.js';
import { hasHeading, keptHere, visit } from './shopper.js';

async function follow(t, first, kept = MINE, options = {}) {
  let order = { ...ORDER, ...first };
  const page = await visit(t, `/orders/${ID}`, { ...options, kept, before: (empty) => play(empty, () => order) });
  return { page, becomes: (next) => { order = { ...order, version: order.version + 1, ...next }; return order; } };
}

test('each change is told as it happens', async (t) => {
  const { page, becomes } = await follow(t, { status: 'in_review' });
  await hasHeading(page, 'Somebody is looking at your order.');
  becomes({ status: 'accepted' });
  await hasHeading(page, 'Thank you. Your order is safe with us.');
  becomes({ status: 'executing' });
  await hasHeading(page, 'We are setting your books aside.');
  assert.equal(await page.locator('[aria-current=step]').textContent().then((text) => text.startsWith('Being set aside and paid')), true);
  becomes({ status: 'completed' });
  await hasHeading(page, 'Paid, and ready to go out.');
});

test('times are written as the reader is used to', async (t) => {
  for (const [locale, time] of [['de-DE', '17:42'], ['en-US', '5:42 PM']]) {
    const { page } = await follow(t, { status: 'completed' }, MINE, { locale, timezoneId: 'UTC' });
    await page.locator('.steps time', { hasText: time }).first().waitFor();
  }
});

test('events are followed where the server has them', async (t) => {
  const { page } = await follow(t, { status: 'accepted' });
  const events = ['accepted', 'executing', 'completed'].map((status, i) => `id: ${i}\ndata: ${JSON.stringify({ ...ORDER, status, version: 5 + i })}\n\n`);
  await page.route(`**/v1/orders/${ID}/events`, (route) => route.fulfill({ contentType: 'text/event-stream', body: events.join('') }));
  await page.reload();
  await hasHeading(page, 'Paid, and ready to go out.');
});

test('an order is cancelled after one question, and its books can go back', async (t) => {
  const { page, becomes } = await follow(t, { status: 'in_review' });
  await page.route(`**/v1/orders/${ID}/cancel`, (route) => route.fulfill({ json: becomes({ status: 'canceled' }) }));
  await page.getByRole('button', { name: 'Cancel this order' }).click();
  assert.equal(await page.evaluate(() => document.activeElement.textContent), 'Keep it');
  await page.getByRole('button', { name: 'Yes, cancel it' }).click();
  await hasHeading(page, 'Cancelled.');
  await page.getByRole('button', { name: 'Put the books back in the cart' }).click();
  await hasHeading(page, 'Cart');
  assert.equal((await keptHere(page)).cart.items.length, ORDER.lines.length);
  const once = (await keptHere(page)).cart.items.map(({ quantity }) => quantity);
  await page.goBack();
  await page.getByRole('button', { name: 'Put the books back in the cart' }).click();
  await hasHeading(page, 'Cart');
  assert.deepEqual((await keptHere(page)).cart.items.map(({ quantity }) => quantity), once);
});

test('a cancellation without an answer is neither done nor failed, and is tried again', async (t) => {
  const { page, becomes } = await follow(t, { status: 'accepted' });
  let silent = true;
  await page.route(`**/v1/orders/${ID}/cancel`, (route) => route.fulfill(silent
    ? { status: 503, json: { code: 'outcome_unknown', status: 503, retryable: true } } : { json: becomes({ status: 'canceled' }) }));
  await page.getByRole('button', { name: 'Cancel this order' }).click();
  await page.getByRole('button', { name: 'Yes, cancel it' }).click();
  await page.getByText('We do not know yet whether it is cancelled.').waitFor();
  silent = false;
  await hasHeading(page, 'Cancelled.');
  assert.equal(await page.getByText(/We do not know yet|goes on/).count(), 0);
});

test('a shop that falls silent right after the purchase leaves no empty page', async (t) => {
  const page = await visit(t, `/orders/${ID}`, { kept: MINE, before: (empty) => empty.route(`**/v1/orders/${ID}{,/events}`, () => {}) });
  await hasHeading(page, 'Your order has reached us.');
  await page.getByText('No answer from the shop just now.').waitFor();
});

test('too late to cancel', async (t) => {
  const { page, becomes } = await follow(t, { status: 'accepted' });
  await page.route(`**/v1/orders/${ID}/cancel`, (route) => {
    becomes({ status: 'executing' });
    return route.fulfill({ status: 409, json: { code: 'action_refused', status: 409, retryable: false } });
  });
  await page.getByRole('button', { name: 'Cancel this order' }).click();
  await page.getByRole('button', { name: 'Yes, cancel it' }).click();
  await page.getByText('Too late to cancel: your books are already being set aside.').waitFor();
  await hasHeading(page, 'We are setting your books aside.');
});

test('without a connection the page says since when, and goes on by itself', async (t) => {
  const { page, becomes } = await follow(t, { status: 'accepted' });
  await hasHeading(page, 'Thank you. Your order is safe with us.');
  await page.route(`**/v1/orders/${ID}`, (route) => route.abort());
  becomes({ status: 'executing' });  // ends the question that is under way
  await page.getByText('No answer from the shop just now. This is how things stood at').waitFor();
  const order = becomes({ status: 'completed' });
  await page.unroute(`**/v1/orders/${ID}`);
  await play(page, () => order);
  await hasHeading(page, 'Paid, and ready to go out.');
  assert.equal(await page.getByText('No answer from the shop just now.').count(), 0);
});

test('what came to nothing is put to what is in the cart by now', async (t) => {
  const kept = { placed: [{ ...MINE.placed[0], items: [{ book_id: 'bk_0267', quantity: 1 }] }], cart: { key: 'another key of its own', items: [{ book_id: 'bk_0267', quantity: 1 }, { book_id: 'bk_0094', quantity: 1 }] } };
  const { page } = await follow(t, { status: 'failed', reason: 'out_of_stock' }, kept);
  await hasHeading(page, 'Somebody was faster.');
  const { cart } = await keptHere(page);
  assert.deepEqual(cart, { key: 'another key of its own', items: [{ book_id: 'bk_0267', quantity: 2 }, { book_id: 'bk_0094', quantity: 1 }] });
});

test('what was ordered again meanwhile does not come back into the cart', async (t) => {
  const items = [{ book_id: 'bk_0267', quantity: 1 }, { book_id: 'bk_0094', quantity: 1 }];
  const later = { id: 'ord_later', at: MINE.placed[0].at, key: 'its own', books: ['bk_0267'] };
  const { page } = await follow(t, { status: 'rejected' }, { placed: [later, { ...MINE.placed[0], items }] });
  await hasHeading(page, 'We could not take this order.');
  assert.deepEqual((await keptHere(page)).cart.items, items.slice(1));
});
