// Browser tests of the console's messages page. The platform must run without an SMTP server.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import test from 'node:test';
import { adminApi, checkLayout, eventually, placeOrder, signIn } from './operator.js';

const button = (scope, name) => scope.getByRole('button', { name, exact: true });
const messagesOf = async (page, query) => (await adminApi(page, 'GET', `messages?${query}`)).items;
const orderOneBook = (page, fields) => placeOrder(page, { bk_0267: 1 }, fields);

test('a kept e-mail is shown as text, and its link opens the shop in another tab', async (t) => {
  const page = await signIn(t);
  const { id } = await orderOneBook(page, {
    customer: { name: 'Ada <i>Reader</i>', email: `${crypto.randomUUID()}@example.org` },
  });
  await eventually(page, async () => (await messagesOf(page, `order_id=${id}&status=kept`)).length > 0);
  await page.getByRole('link', { name: 'Messages' }).click();
  await page.getByText('Customers receive no e-mail.').waitFor();
  const message = page.locator('.message', { hasText: id.slice(-8) }).filter({ hasText: 'Order confirmation' });
  await message.getByText('Kept, not sent').click();
  await message.locator('pre').getByText('Ada <i>Reader</i>').waitFor();
  await checkLayout(page, 'messages');
  const [shop] = await Promise.all([
    page.context().waitForEvent('page'),
    message.locator(`pre a[href$="/orders/${id}"]`).click(),
  ]);
  await shop.waitForURL(`**/orders/${id}`);
  await message.getByRole('link', { name: 'Open the order' }).click();
  await page.getByRole('region', { name: 'Messages' }).getByText('Order confirmation').waitFor();
});

test('an endpoint shows its secret once, and its failed delivery is a task until it is sent again', async (t) => {
  let status = 410;
  const receiver = createServer((request, response) =>
    response.writeHead(status, { Connection: 'close' }).end(),
  ).listen(0, '127.0.0.1');
  await once(receiver, 'listening');
  t.after(() => receiver.close());
  const url = `http://127.0.0.1:${receiver.address().port}/hook`;
  const page = await signIn(t);
  await page.getByRole('link', { name: 'Messages' }).click();
  await button(page, 'Add an endpoint').click();
  await page.keyboard.type(url);
  await page.getByLabel('Event types').fill('order.completed, order.eaten');
  await page.keyboard.press('Enter');
  await page.getByLabel('Event types').and(page.locator('[aria-invalid=true]')).fill('order.completed');
  await page.keyboard.press('Enter');
  await page.getByText(/^whsec_/).waitFor();
  await checkLayout(page, 'webhook');

  const { id } = await orderOneBook(page);
  const hasDelivery = (state) =>
    eventually(page, async () => (await messagesOf(page, `order_id=${id}&channel=webhook&status=${state}`)).length > 0);
  await hasDelivery('failed');
  await page.getByRole('link', { name: 'Overview' }).click();
  await page.getByRole('link', { name: 'failed message' }).click();
  const message = page.locator('.message', { hasText: id.slice(-8) });
  await message.getByText('order.completed').click();
  await message.getByText(/failed: .*410/).waitFor();
  assert.equal(await page.getByText(/^whsec_/).count(), 0);
  await checkLayout(page, 'failed-message');
  status = 204;
  await button(message, 'Send again').click();
  await hasDelivery('delivered');

  page.once('dialog', (dialog) => dialog.accept());
  await button(page, `Delete ${url}`).click();
  await page.getByText('The endpoint is deleted.').waitFor();
  assert.ok(!(await adminApi(page, 'GET', 'webhooks')).items.some((webhook) => webhook.url === url));
});
