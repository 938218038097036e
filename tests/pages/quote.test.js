// Tests of the checkout's total with the example settings: delivery, tax, vouchers and legal links. The
// page must never order for another total than the one that it has shown.
import assert from 'node:assert/strict';
import test from 'node:test';
import { TOKEN } from './operator.js';
import {
  accessible,
  buy,
  fillIn,
  hasHeading,
  newShopper,
  sentOrders,
  totalsText,
  visit,
  waitForTotal,
} from './shopper.js';

const CART = { placed: [], cart: { items: [{ book_id: 'bk_0267', quantity: 1 }] } };
const unique = () => crypto.randomUUID().slice(0, 18).toUpperCase();
const euros = (minor) => `€${(minor / 100).toFixed(2)}`;

async function openCheckout(t, before) {
  const page = await visit(t, '/cart/checkout', { before, kept: { ...CART, cart: { ...CART.cart, key: unique() } } });
  await fillIn(page, newShopper());
  return { page, orders: sentOrders(page) };
}

// Runs `action` and returns the quote that follows it, once it can be ordered.
async function nextQuote(page, action) {
  const [response] = await Promise.all([
    page.waitForResponse((candidate) => candidate.url().endsWith('/v1/quotes') && candidate.ok()),
    action(),
  ]);
  await waitForTotal(page);
  return response.json();
}

async function createVoucher(page, terms) {
  const code = unique();
  const response = await page.request.post('/admin/v1/vouchers', {
    headers: { Authorization: `Bearer ${TOKEN()}` },
    data: { code, ...terms },
  });
  assert.ok(response.ok(), await response.text());
  return code;
}

async function enterVoucher(page, code) {
  await page.getByLabel('Voucher code').fill(code);
  await page.getByLabel('Voucher code').press('Enter');
}

const changeShop = (page, changes) =>
  page.route('**/v1/shop', async (route) =>
    route.fulfill({ json: { ...(await (await route.fetch()).json()), ...changes } }),
  );

test('the delivery method and a voucher change the total, and the order has the parts that were shown', async (t) => {
  const { page, orders } = await openCheckout(t);
  await waitForTotal(page);
  const express = await nextQuote(page, () => page.getByLabel('Express').check());
  for (const { shipping_class: name, price, days_max: days } of express.delivery_options) {
    assert.match(
      await page.locator('.options label', { hasText: name }).innerText(),
      new RegExp(`${days} working days?[^]*${euros(price.minor)}`),
    );
  }
  const code = await createVoucher(page, { amount: { currency: 'EUR', minor: 250 } });
  const { totals } = await nextQuote(page, () => enterVoucher(page, code.toLowerCase()));
  const grand = express.totals.grand.minor - 250;
  const shown = await totalsText(page);
  assert.match(
    shown,
    new RegExp(
      `^Subtotal ${euros(totals.items.minor)} Voucher ${code} −€2.50 Delivery ${euros(totals.delivery.minor)} Includes [\\d.]+% tax ${euros(totals.tax.minor)} Total ${euros(grand)}$`,
    ),
  );
  assert.deepEqual(await accessible(page), []);
  assert.deepEqual(orders, []);
  await page.getByRole('button', { name: `Order with obligation to pay: ${euros(grand)}` }).click();
  await page.getByText(`${euros(grand)} was charged`).waitFor();
  assert.equal(await totalsText(page), shown);
  await page.getByText(`${express.delivery_days.max} working day`).waitFor();
});

test('a rejected voucher is explained at its field, and the total is without it', async (t) => {
  const { page } = await openCheckout(t);
  await waitForTotal(page);
  const before = await totalsText(page);
  const cases = [
    [unique(), 'We do not recognise this code.'],
    [
      await createVoucher(page, { percentage_basis_points: 1000, minimum: { currency: 'EUR', minor: 99_900 } }),
      'Your cart is below the minimum',
    ],
    [
      await createVoucher(page, { percentage_basis_points: 1000, excluded_books: [{ id: 'bk_0267' }] }),
      'does not apply to these books',
    ],
  ];
  for (const [code, message] of cases) {
    await enterVoucher(page, code);
    await page.locator('.voucher .error').getByText(message).waitFor();
    await waitForTotal(page);
    assert.equal(await totalsText(page), before);
  }
});

test('a voucher that was not applied, or is used up meanwhile, needs another click', async (t) => {
  const [first, second] = [await openCheckout(t), await openCheckout(t)];
  const code = await createVoucher(first.page, { percentage_basis_points: 1000, uses_max: 1 });
  await waitForTotal(second.page);
  await nextQuote(second.page, () => enterVoucher(second.page, code));
  await first.page.getByLabel('Voucher code').fill(code);
  await buy(first.page).click();
  await first.page.getByText('The voucher saves you').waitFor();
  assert.deepEqual(first.orders, []);
  await buy(first.page).click();
  await hasHeading(first.page, 'Paid, and ready to go out.');

  await buy(second.page).click();
  await second.page.getByText('The voucher cannot be used. Nothing was ordered.').waitFor();
  await second.page.locator('.voucher .error').getByText('This voucher has been used up.').waitFor();
  await buy(second.page).click();
  await hasHeading(second.page, 'Paid, and ready to go out.');
  assert.deepEqual(
    second.orders.map(({ voucher }) => voucher),
    [code, undefined],
  );
});

test('no order is sent before its total was shown, and a superseded quote is discarded', async (t) => {
  let hold = true;
  const { page, orders } = await openCheckout(t, (empty) =>
    empty.route('**/v1/quotes', (route) => (hold ? undefined : route.continue())),
  );
  const submit = () => page.locator('form').evaluate((form) => form.requestSubmit());
  await submit();
  await page.getByText('Please check the total first. Nothing was ordered.').waitFor();
  hold = false;
  const aborted = page.waitForEvent('requestfailed', (request) => request.url().endsWith('/v1/quotes'));
  await nextQuote(page, () => fillIn(page, { Country: 'DE', 'Postal code': '10115' }));
  await aborted;
  assert.match(await totalsText(page), /Delivery Free/);

  // Autofill changes the destination without an event, immediately before the click.
  const { totals } = await nextQuote(page, () =>
    page.locator('form').evaluate((form) => {
      form.elements['/shipping_address/country'].value = 'FR';
      form.requestSubmit();
    }),
  );
  assert.deepEqual(orders, []);
  await fillIn(page, { 'Postal code': '75001' });
  await submit();
  await page.waitForURL('**/orders/*');
  assert.deepEqual(
    orders.map(({ expected_total }) => expected_total),
    [totals.grand],
  );
});

test('the postal code is sent once the tax depends on it, and a rate shows three decimals', async (t) => {
  const postalCodes = [];
  const errors = [{ pointer: '/shipping_address/postal_code', code: 'postal_code_required' }];
  const { page } = await openCheckout(t, (empty) =>
    empty.route('**/v1/quotes', async (route) => {
      postalCodes.push(route.request().postDataJSON().shipping_address.postal_code);
      if (!postalCodes.at(-1))
        return route.fulfill({ status: 422, json: { status: 422, code: 'validation_failed', errors } });
      const quote = await (await route.fetch()).json();
      quote.totals.taxes[0].rate_basis_points = 887.5;
      return route.fulfill({ json: quote });
    }),
  );
  await fillIn(page, { Country: 'DE', 'Postal code': '10115' });
  await waitForTotal(page);
  assert.deepEqual([postalCodes[0], postalCodes.at(-1)], [undefined, '10115']);
  assert.match(await totalsText(page), /8\.875%/);
});

test('a total cannot be ordered at the moment at which it appears', async (t) => {
  const { page, orders } = await openCheckout(t);
  await waitForTotal(page);
  await page.locator('form').evaluate((form) =>
    new MutationObserver((_, observer) => {
      if (!/\d/.test(form.querySelector('[type=submit]').textContent)) return;
      observer.disconnect();
      form.requestSubmit();
    }).observe(form.querySelector('[type=submit]'), { subtree: true, childList: true, characterData: true }),
  );
  await page.getByLabel('Express').check();
  await page.getByText('Please check the total first.').waitFor();
  assert.deepEqual(orders, []);
});

test('a failed quote blocks the order and is repeated', async (t) => {
  const { page } = await openCheckout(t, (empty) => empty.route('**/v1/quotes', (route) => route.abort()));
  await page.getByText('We cannot reach the shop right now.').waitFor();
  assert.equal(await buy(page).getAttribute('aria-disabled'), 'true');
  await page.unroute('**/v1/quotes');
  await waitForTotal(page);
});

test('the pages follow the served countries and the tax setting, and link to the legal pages', async (t) => {
  const page = await visit(t, '/books/bk_0267');
  await page.getByText('Including tax, plus delivery').waitFor();
  await page.getByRole('button', { name: 'Add to cart' }).click();
  await changeShop(page, { countries: ['DE', 'AT'], prices_include_tax: false });
  await page.getByRole('link', { name: 'Go to the cart' }).click();
  await page.getByText('Plus tax and delivery').waitFor();
  await page.getByRole('link', { name: 'Check out' }).click();
  await page.getByText('appear once we know where to deliver').waitFor();
  assert.deepEqual(await page.getByLabel('Country').locator('option').allTextContents(), [
    'Choose',
    'Austria',
    'Germany',
  ]);
  assert.deepEqual(await page.locator('form a').allTextContents(), ['Terms', 'Privacy', 'Returns']);
  assert.deepEqual(await page.locator('footer a').allTextContents(), [
    'How buying works',
    'Withdraw from contract here',
    'Imprint',
    'Terms',
    'Privacy',
    'Returns',
  ]);
  const [terms] = await Promise.all([
    page.context().waitForEvent('page'),
    page.locator('form').getByRole('link', { name: 'Terms' }).click(),
  ]);
  await hasHeading(terms, 'Terms');
});
