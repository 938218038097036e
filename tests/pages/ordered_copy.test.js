// Tests that every view of an order names the copy that was bought, as it was at the time of sale.
import assert from 'node:assert/strict';
import test from 'node:test';
import { adminApi, checkLayout, signIn } from './operator.js';
import { accessible, buy, fillIn, newShopper, visit, waitForTotal } from './shopper.js';

const ID = `meadow-${Date.now()}`;
const COPY = {
  title: 'The Salt Meadow',
  authors: ['Mara Lind'],
  series: { name: 'Coasts', volume: '2' },
  publisher: 'Kestrel',
  edition: '2nd',
  binding: 'hardcover',
  language: 'pl',
  isbn13: '9780306406157',
  condition: 'good',
  condition_note: 'Water-stained.',
  price: { currency: 'EUR', minor: 400 },
};
const ENGLISH =
  'Mara Lind · Coasts, volume 2 · Kestrel · Edition: 2nd · Hardcover · Polish · ISBN 9780306406157 · Used, good · Water-stained.';
const GERMAN =
  'Mara Lind · Coasts, Band 2 · Kestrel · Auflage: 2nd · Gebunden · Polnisch · ISBN 9780306406157 · Gebraucht, gut · Water-stained.';

const shows = (scope, text) => scope.getByText(text).first().waitFor();

test('cart, order, receipt, packing and refund describe the copy alike, also after an edit', async (t) => {
  const owner = await signIn(t);
  await adminApi(owner, 'POST', 'books', { ...COPY, id: ID, stock: 1 });
  const shopper = await visit(t, `/books/${ID}`);
  await shopper.getByRole('button', { name: 'Add to cart' }).click();
  await shopper.goto('/cart');
  await shows(shopper, ENGLISH);
  assert.deepEqual(await accessible(shopper), []);
  await shopper.goto('/cart/checkout');
  await shows(shopper, ENGLISH);
  await fillIn(shopper, newShopper());
  await waitForTotal(shopper);
  await buy(shopper).click();
  const receipt = shopper.getByRole('link', { name: /receipt/i });
  await receipt.or(shopper.getByRole('button', { name: /receipt/i })).waitFor();
  const orderId = shopper.url().split('/').at(-1);

  await adminApi(owner, 'PUT', `books/${ID}`, { title: 'Other', price: COPY.price, status: 'off_sale' });
  await shopper.reload();
  await shows(shopper, ENGLISH);
  await owner.goto('/console/packing');
  await shows(owner.locator('.parcel', { hasText: orderId.slice(-8) }), ENGLISH);
  await owner.goto(`/console/orders/${orderId}`);
  await shows(owner.getByRole('region', { name: 'Order summary' }), ENGLISH);
  await owner.getByRole('button', { name: 'Refund', exact: true }).click();
  await owner.getByText('Some books').click();
  await shows(owner, `€4.00 each · ${ENGLISH}`);
  await checkLayout(owner, 'ordered-copy');

  const german = await visit(t, `/orders/${orderId}`, {
    locale: 'de-DE',
    storageState: await shopper.context().storageState(),
  });
  await shows(german, GERMAN);
  await owner.goto(`/admin/v1/orders/${orderId}/receipt?language=de`);
  await shows(owner, GERMAN);
});
