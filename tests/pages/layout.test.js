// Checks every shop page and state for horizontal overflow and axe-core violations, at phone,
// tablet and desktop widths, in light and dark mode. PICTURES=folder saves screenshots.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ID, MINE, ORDER, STATUS_ONLY, mockOrder } from './order_mock.js';
import { accessible, buy, fillIn, visit } from './shopper.js';

const WIDTHS = [320, 768, 1920];
const AXE_WIDTH = { light: 1920, dark: 320 }; // axe-core is slow, so it runs at one width per scheme.
const { PICTURES } = process.env;

const CART = {
  placed: [],
  cart: {
    key: '0123456789abcdef',
    items: [
      { book_id: 'bk_0267', quantity: 1 },
      { book_id: 'bk_0094', quantity: 2 },
      { book_id: 'bk_0178', quantity: 1 },
    ],
  },
};

const order = (status, more = {}) => ({
  path: `/orders/${ID}`,
  kept: MINE,
  order: { ...ORDER, status, ...more },
  selector: 'h1',
});
const STATES = {
  home: { path: '/', selector: '.filters nav h2' },
  'home, two filters': { path: '/?language=en&subject=classic', selector: '.chosen' },
  'no search results': { path: '/?q=xqztv', selector: '#none h2' },
  'no results for the filters': { path: '/?subject=computing&language=et', selector: '#none h2' },
  'a book': { path: '/books/bk_0267', selector: '.book-section' },
  'a book in Hebrew': { path: '/books/bk_0094', selector: '.about' },
  'a book in Japanese': { path: '/books/bk_0148', selector: '.about' },
  'no such book': { path: '/books/bk_none', selector: 'h1' },
  'the cart': { path: '/cart', kept: CART, selector: '.sum' },
  'an empty cart': { path: '/cart', selector: '.empty' },
  checkout: { path: '/cart/checkout', kept: CART, selector: '.totals' },
  'checkout, all fields empty': {
    path: '/cart/checkout',
    kept: CART,
    selector: '.summary svg',
    act: (page) => buy(page).click(),
  },
  'checkout, German, separate billing address': {
    path: '/cart/checkout',
    kept: CART,
    selector: '.summary svg',
    act: async (page) => {
      await fillIn(page, {
        Country: 'DE',
        'Full name': 'Dr. Wolfeschlegelsteinhausenbergerdorff-Müller-Lüdenscheidt',
        'Street and number': 'Donaudampfschifffahrtsgesellschaftskapitänsstraße 12',
        'Postal code': '10117',
        City: 'Berlin',
      });
      await page.getByLabel('The bill has the same name and address').uncheck();
    },
  },
  'checkout, Arabic': {
    path: '/cart/checkout',
    kept: CART,
    selector: '.summary svg',
    act: async (page) => {
      await fillIn(page, { 'Full name': 'أحمد بن خالد', Country: 'AE', 'Street and number': 'شارع الشيخ زايد ١٢' });
      assert.equal(await page.getByLabel('Full name').evaluate((field) => getComputedStyle(field).direction), 'rtl');
    },
  },
  'checkout, unknown voucher': {
    path: '/cart/checkout',
    kept: CART,
    selector: '.totals',
    act: async (page) => {
      await page.getByLabel('Voucher code').fill('NO-SUCH-CODE');
      await page.getByRole('button', { name: 'Apply' }).click();
      await page.locator('.voucher [aria-invalid]').waitFor();
    },
  },
  'an empty checkout': { path: '/cart/checkout', selector: '.empty' },
  'order accepted': order('accepted'),
  'order executing': order('executing'),
  'order completed': order('completed'),
  'order in review': order('in_review'),
  'order needs attention': order('needs_attention'),
  'order failed, sold out': order('failed', { reason: 'out_of_stock' }),
  'order failed, declined': order('failed', { reason: 'card_declined' }),
  'order rejected': order('rejected', { reason: 'fraud' }),
  'order rejected, challenge failed': order('rejected', { reason: 'authentication_failed' }),
  'order cancelled': order('canceled'),
  'order on another device': { ...order('executing'), order: STATUS_ONLY, kept: undefined },
  'cancel confirmation': {
    ...order('in_review'),
    act: (page) => page.getByRole('button', { name: 'Cancel this order' }).click(),
  },
  'no such order': { path: '/orders/ord_00000000000000000000000000', selector: 'h1' },
  'my orders': { path: '/orders', kept: MINE, order: ORDER, selector: '.orders svg' },
  'my orders, token lost': { path: '/orders', kept: MINE, order: STATUS_ONLY, selector: '.orders .state' },
  'no orders': { path: '/orders', selector: '.empty' },
  help: { path: '/help', selector: 'h1' },
  'no such page': {
    path: '/help',
    selector: 'h1',
    act: (page) =>
      page.evaluate(() => {
        history.pushState(null, '', '/nowhere');
        dispatchEvent(new PopStateEvent('popstate'));
      }),
  },
};

for (const colorScheme of ['light', 'dark']) {
  for (const [name, { path, kept, order: mocked, selector, act }] of Object.entries(STATES)) {
    test(`${name}, ${colorScheme}`, async (t) => {
      const page = await visit(t, path, {
        colorScheme,
        kept,
        before: mocked && ((empty) => mockOrder(empty, () => mocked)),
      });
      await page.locator(selector).first().waitFor();
      await act?.(page);
      for (const width of WIDTHS) {
        await page.setViewportSize({ width, height: 900 });
        const overflow = await page.evaluate(
          () => document.documentElement.scrollWidth - document.documentElement.clientWidth,
        );
        assert.equal(overflow, 0, `${overflow} px of overflow at ${width} px`);
        if (width === AXE_WIDTH[colorScheme]) assert.deepEqual(await accessible(page), [], `at ${width} px`);
        if (PICTURES)
          await page.screenshot({
            path: `${PICTURES}/${name.replace(/\W+/g, '-')}-${colorScheme}-${width}.png`,
            fullPage: true,
          });
      }
    });
  }
}
