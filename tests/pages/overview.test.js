// Tests of the console's first page, against the real services.
import assert from 'node:assert/strict';
import test from 'node:test';
import { adminApi, checkLayout, placeOrder, signIn } from './operator.js';

test('the sales of today and this month equal the export, and low stock leads to the book', async (t) => {
  const page = await signIn(t);
  const id = `overview-${Date.now()}`;
  await adminApi(page, 'POST', 'books', { id, title: id, price: { currency: 'EUR', minor: 300 }, stock: 6 });
  const order = await placeOrder(page, { [id]: 4 });
  const { version } = await adminApi(page, 'GET', `orders/${order.id}/fulfilment`);
  await adminApi(page, 'POST', `orders/${order.id}/refunds`, { version, reason: 'Damaged cover', amount: 150 });
  await page.reload();

  const { today } = await adminApi(page, 'GET', 'sales/summary');
  for (const [name, from] of [
    ['Today', today],
    ['This month', `${today.slice(0, 8)}01`],
  ]) {
    const file = await page.evaluate(
      (query) => fetch(`/admin/v1/sales/export?${query}`).then((response) => response.text()),
      `from=${from}&to=${today}`,
    );
    const [header, ...rows] = file
      .trim()
      .split('\r\n')
      .map((line) => line.split(','));
    const gross = rows
      .filter((row) => row.includes('EUR'))
      .reduce((sum, row) => sum + Number(row[header.indexOf('gross')]), 0);
    const shown = await page
      .getByRole('group', { name: 'Sales in EUR' })
      .locator('dl div', { hasText: name })
      .locator('b')
      .innerText();
    assert.equal(shown.replace(/[€,]/g, ''), gross.toFixed(2), name);
  }
  await checkLayout(page, 'overview');
  await page
    .getByRole('region', { name: 'Low stock' })
    .getByRole('row', { name: `${id} 4 2` })
    .getByRole('link')
    .click();
  assert.equal(await page.getByLabel(`Copies on hand of ${id}`).inputValue(), '6');
  await adminApi(page, 'DELETE', `books/${id}`);

  await page
    .getByRole('navigation')
    .getByRole('link', { name: /^Orders(?! are )/ })
    .click();
  await page.getByLabel('Find an order').fill(order.id.slice(-8).toLowerCase());
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: `Order ${order.id.slice(-8)}` }).waitFor();
});
