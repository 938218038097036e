// Tests of the console's voucher page, and of an order's price parts and the state awaiting_payment.
import assert from 'node:assert/strict';
import test from 'node:test';
import { EVENTS, mockOrders, mockSession, mockTimeline, STUCK } from './console_mocks.js';
import { checkLayout, signIn, TOKEN } from './operator.js';
import { accessible, mockTimeZone, visit } from './shopper.js';

const admin = (page, method, path, data) =>
  page.request.fetch(`/admin/v1/vouchers${path}`, { method, data, headers: { Authorization: `Bearer ${TOKEN()}` } });
const stored = async (page, code) => (await (await admin(page, 'GET', `?q=${code}`)).json()).items[0];
const field = (page, label) => page.getByLabel(label, { exact: true });
const button = (page, name) => page.getByRole('button', { name, exact: true });
const outcome = (page, text) => page.locator('.outcome').getByText(text);
const newCode = () => `TEST-${crypto.randomUUID().slice(0, 8).toUpperCase()}X`;
const euros = (minor) => ({ currency: 'EUR', minor });

async function openVouchers(t, options) {
  const page = await signIn(t, options);
  await page.getByRole('link', { name: 'Vouchers' }).click();
  return page;
}

test('a voucher is created with every field, in major units and the shop’s time zone', async (t) => {
  const page = await openVouchers(t, {
    timezoneId: 'Asia/Tokyo',
    before: (blank) => mockTimeZone(blank, 'Europe/Berlin'),
  });
  const code = newCode();
  await button(page, 'New voucher').click();
  await page.getByText('Amount', { exact: true }).click();
  const texts = {
    'Amount off': '5,5',
    'Minimum order': '20',
    'Currency code': 'eur',
    'Last valid day': '2099-07-31',
    'Number of uses': '100',
    Code: code.toLowerCase(),
    'Find a book to exclude': 'Dune',
  };
  for (const [label, text] of Object.entries(texts)) await field(page, label).fill(text);
  await page.keyboard.press('Enter');
  await button(page, 'Exclude Dune').first().click();
  assert.deepEqual(await accessible(page), []);
  await button(page, 'Save').click();

  const row = page.getByRole('row', { name: code });
  assert.match(await row.innerText(), /€5\.50\s+from €20\.00, until 31 Jul 2099, 1 book excluded\s+0 of 100\s+Active/);
  await checkLayout(page, 'vouchers');
  const { amount, minimum, expires_at, excluded_books } = await stored(page, code);
  assert.deepEqual(
    [amount, minimum, expires_at, excluded_books[0].title],
    [euros(550), euros(2000), '2099-07-31T22:00:00.000Z', 'Dune'],
  );

  page.once('dialog', (dialog) => dialog.accept());
  await button(page, `Delete ${code}`).click();
  await outcome(page, 'is deleted').waitFor();
  assert.equal(await stored(page, code), undefined);
});

test('invalid fields are marked, and an empty code is generated', async (t) => {
  const page = await openVouchers(t);
  await button(page, 'New voucher').click();
  for (const [label, wrong, right, error] of [
    ['Per cent off', '101', '12.5', 'from 0.01 to 100'],
    ['Last valid day', '2020-01-01', '', 'today or later'],
    ['Code', 'ten', '', '6 to 32'],
  ]) {
    await field(page, label).fill(wrong);
    await button(page, 'Save').click();
    await page.getByText(error).waitFor();
    assert.equal(await field(page, label).getAttribute('aria-invalid'), 'true');
    await field(page, label).fill(right);
  }
  await button(page, 'Save').click();
  const [code] = /^[A-Z2-9]{12}\b/.exec(await outcome(page, '12.5% off').innerText());
  assert.equal((await stored(page, code)).percentage_basis_points, 1250);
});

test('an edit keeps the exact expiry and does not overwrite a concurrent change', async (t) => {
  const page = await signIn(t);
  const voucher = { code: newCode(), percentage_basis_points: 1000, expires_at: '2099-01-02T03:04:05.000Z' };
  const { id } = await (await admin(page, 'POST', '', voucher)).json();
  await page.goto('/console/vouchers');
  await field(page, 'Find a code').fill(voucher.code.toLowerCase());
  await page.keyboard.press('Enter');
  await button(page, `Edit ${voucher.code}`).click();
  await admin(page, 'PUT', `/${id}`, { ...voucher, uses_max: 7 });
  await button(page, 'Save').click();
  await page.getByRole('alert').getByText('has changed').waitFor();

  await button(page, 'Cancel').click();
  await page.getByRole('row', { name: voucher.code }).getByText('0 of 7').waitFor();
  await button(page, `Edit ${voucher.code}`).click();
  await page.getByLabel('Disabled').check();
  await button(page, 'Save').click();
  await outcome(page, 'Status: disabled').waitFor();
  const { expires_at, uses_max } = await stored(page, voucher.code);
  assert.deepEqual([expires_at, uses_max], [voucher.expires_at, 7]);
});

test('an order that awaits its payment is listed, and shows its deadline, price parts and provider', async (t) => {
  const order = {
    ...STUCK,
    status: 'awaiting_payment',
    reason: null,
    voucher: 'SPRING',
    shipping_class: 'standard',
    totals: {
      items: euros(3000),
      discount: euros(100),
      delivery: euros(395),
      tax: euros(216),
      grand: euros(3295),
      tax_included: true,
      tax_country: 'DE',
      taxes: [{ rate_basis_points: 700, net: euros(3079), tax: euros(216) }],
    },
    operator: {
      ...STUCK.operator,
      actions: [],
      executor: null,
      pay_until: '2026-12-19T03:21:38Z',
      payment_provider: 'stripe',
      payment_intent: 'pi_123',
    },
  };
  const page = await visit(t, '/console/orders', {
    timezoneId: 'UTC',
    before: async (blank) => {
      await mockSession(blank);
      await mockOrders(blank);
      await mockTimeline(blank);
      const timeline = {
        order_id: order.id,
        checked_attempt: 2,
        cleaned_up: true,
        missing: [],
        events: EVENTS.slice(0, -1),
      };
      await blank.route(`**/admin/v1/orders/${order.id}/timeline`, (route) => route.fulfill({ json: timeline }));
      await blank.route(`**/admin/v1/orders/${order.id}`, (route) => route.fulfill({ json: order }));
      await blank.route('**/admin/v1/orders?state=awaiting_payment*', (route) =>
        route.fulfill({ json: { items: [{ ...order, total: order.totals.grand }], next_cursor: null } }),
      );
    },
  });
  const section = page.getByRole('region', { name: 'Awaiting payment' });
  await section.getByText('Card not authorised yet').click();
  await section.getByText('rejected on 19 Dec, 03:21').waitFor();
  await section.getByRole('link', { name: 'View timeline' }).click();
  const summary = page.getByRole('region', { name: 'Order summary' });
  assert.deepEqual((await summary.getByRole('table').innerText()).split('\n'), [
    'Books\t€30.00',
    'Voucher SPRING\t−€1.00',
    'Delivery, standard\t€3.95',
    'Total\t€32.95',
    'Included tax, DE 7% of €30.79\t€2.16',
  ]);
  await page.getByRole('heading', { name: /^Attempt 2: awaiting payment/ }).waitFor();
  await summary.getByText('Payment provider').click();
  assert.match(
    await summary.innerText(),
    /Awaiting payment.*rejected on 19 Dec, 03:21.*Payment provider: Stripe.*Payment id: pi_123/s,
  );
  assert.deepEqual(await accessible(page), []);
});
