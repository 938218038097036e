// Tests of the shop's pages after the payment, against the running platform: cancellation, shipment,
// withdrawal, receipt and order links. The platform must have no SMTP server, so that it keeps its e-mails.
import assert from 'node:assert/strict';
import test from 'node:test';
import { adminApi, eventually, placeOrder } from './operator.js';
import { accessible, allStorage, buy, hasHeading, toCheckout, visit, waitForTotal } from './shopper.js';

const button = (page, name) => page.getByRole('button', { name });

// Places an order of two copies and opens its page as its customer.
async function openPaidOrder(t, options) {
  const api = await visit(t, '/help');
  const order = await placeOrder(api, { bk_0267: 2 });
  const kept = { token: order.customer_token, placed: [{ id: order.id, at: order.created_at }] };
  return { id: order.id, page: await visit(t, `/orders/${order.id}`, { kept, ...options }) };
}

async function ship(page, id, fields) {
  const { version } = await adminApi(page, 'GET', `orders/${id}/fulfilment`);
  await adminApi(page, 'POST', `orders/${id}/shipments`, { version, carrier: 'DHL', ...fields });
}

async function keptMail(page, id, kind) {
  const find = async () =>
    (await adminApi(page, 'GET', `messages?order_id=${id}`)).items.find((message) => message.kind === kind);
  return adminApi(page, 'GET', `messages/${(await eventually(page, find)).id}`);
}

async function checkWidths(page, name) {
  for (const width of [320, 1280]) {
    await page.setViewportSize({ width, height: 900 });
    if (process.env.PICTURES)
      await page.screenshot({ path: `${process.env.PICTURES}/${name}-${width}.png`, fullPage: true });
    assert.equal(
      await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth),
      0,
      `overflow at ${width} px`,
    );
  }
  assert.deepEqual(await accessible(page), []);
}

test('a paid order can be cancelled, and then appears as cancelled and refunded', async (t) => {
  const { id, page } = await openPaidOrder(t);
  await button(page, 'Cancel this order').click();
  await checkWidths(page, 'paid');
  await button(page, 'Yes, cancel it').click();
  await hasHeading(page, 'Cancelled.');
  assert.equal(await page.getByText('Nothing was charged').count(), 0);
  await eventually(
    page,
    async () => (await adminApi(page, 'GET', `orders/${id}/fulfilment`)).refunds[0].status === 'succeeded',
  );
  await page.reload();
  await page.getByText(/We have refunded €\d/).waitFor();
  await checkWidths(page, 'cancelled');
  await page.getByRole('link', { name: 'Orders' }).click();
  await page.locator('.state', { hasText: 'Cancelled' }).waitFor();
});

test('a cancellation after a shipment is too late, and the page then offers tracking and withdrawal', async (t) => {
  const { id, page } = await openPaidOrder(t);
  await button(page, 'Cancel this order').click();
  await ship(page, id, { tracking_number: 'JJD0123456789', tracking_url: 'https://track.example/JJD0123456789' });
  await button(page, 'Yes, cancel it').click();
  await hasHeading(page, 'Your order has been shipped.');
  await page.getByText('It was too late to cancel.').waitFor();
  assert.equal(
    await page.getByRole('link', { name: 'Track the parcel' }).getAttribute('href'),
    'https://track.example/JJD0123456789',
  );
  await button(page, 'Withdraw from contract here').click();
  await page.getByLabel('Message to us').fill('I already own it.');
  await checkWidths(page, 'withdrawal');
  assert.equal((await adminApi(page, 'GET', `orders/${id}/fulfilment`)).withdrawals.length, 0);
  await button(page, 'Confirm withdrawal').click();
  await page.getByText('We received your withdrawal on').waitFor();
  assert.equal((await adminApi(page, 'GET', `orders/${id}/fulfilment`)).withdrawals[0].note, 'I already own it.');
});

test('the receipt of a partly shipped order opens in a new tab, in the language of the page', async (t) => {
  const { id, page } = await openPaidOrder(t, { locale: 'de-DE' });
  await ship(page, id, { lines: [{ book_id: 'bk_0267', quantity: 1 }] });
  await page.reload();
  await hasHeading(page, 'Ein Teil Ihrer Bestellung wurde versandt.');
  await button(page, 'Vertrag widerrufen').click();
  await checkWidths(page, 'partly-shipped-de');
  const [receipt] = await Promise.all([page.context().waitForEvent('page'), button(page, 'Beleg anzeigen').click()]);
  await receipt.getByText('The Left Hand of Darkness').first().waitFor();
  assert.equal(await receipt.locator('html').getAttribute('lang'), 'de');
  assert.equal(new URL(receipt.url()).search, '?language=de');
});

test('the checkout sends the language of the page and not that of the browser', async (t) => {
  const page = await toCheckout(t, {
    options: {
      locale: 'de-DE',
      before: (blank) => blank.addInitScript(() => localStorage.setItem('bookstore.language', 'en')),
    },
  });
  await waitForTotal(page);
  const [request] = await Promise.all([page.waitForRequest('**/v1/checkout'), buy(page).click()]);
  assert.equal(request.headers()['accept-language'], 'en');
});

test('a link from an e-mail opens the orders on another device, also after a mail scanner has opened it', async (t) => {
  const page = await visit(t, '/orders');
  const email = `ada.${crypto.randomUUID()}@example.org`;
  const { id } = await placeOrder(page, { bk_0267: 1 }, { customer: { name: 'Ada Reader', email } });
  await page.getByLabel('E-mail').fill(email);
  await button(page, 'Send me a link').click();
  await page.getByText('If there are orders with this address').waitFor();
  await checkWidths(page, 'link-requested');
  const [path, token] = /\/orders#link=([\w.]+)/.exec((await keptMail(page, id, 'order_link')).text);
  const scanner = await visit(t, path);
  await scanner.locator('.orders li').waitFor();

  await page.goto(path); // Changes only the fragment of the open page.
  await page.locator('.orders li').waitFor();
  assert.equal(new URL(page.url()).hash, '');
  await checkWidths(page, 'link-opened');
  await page.locator('.orders li a').click();
  await button(page, 'Cancel this order').click();
  await button(page, 'Yes, cancel it').click();
  await hasHeading(page, 'Cancelled.');
  await page.goto('/help');
  await button(page, 'Remove my data from this browser').click();
  assert.ok(!(await allStorage(page)).includes(token));
});

test('an invalid link is reported and forgotten', async (t) => {
  const page = await visit(t, '/orders#link=v1.forged');
  await page.getByText('This link is no longer valid.').waitFor();
  assert.ok(!(await allStorage(page)).includes('forged'));
});
