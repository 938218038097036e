// A mock order for the shop tests. It covers states that are brief or rare on a real platform.
export const ID = 'ord_01KCW3Q8ZP4T6Y0N2M5R7V9XBD';
const at = '2026-12-19T17:42:00Z';
const euros = (minor) => ({ currency: 'EUR', minor });
const line = (book_id, title, quantity, minor) => ({
  book_id,
  title,
  quantity,
  unit_price: euros(minor),
  total: euros(minor * quantity),
});
export const ORDER = {
  id: ID,
  version: 3,
  status: 'accepted',
  created_at: at,
  updated_at: at,
  payment: { status: 'in_progress', brand: 'visa', last4: '4242' },
  voucher: 'WINTER',
  delivery_days: { min: 2, max: 4 },
  totals: {
    items: euros(5247),
    discount: euros(1494),
    delivery: euros(395),
    tax: euros(271),
    grand: euros(4148),
    tax_included: true,
    taxes: [{ rate_basis_points: 700, net: euros(3877), tax: euros(271) }],
  },
  lines: [
    line('bk_0267', 'The Left Hand of Darkness', 1, 1900),
    line('bk_0178', 'The Art of Computer Programming, Volume 1: Fundamental Algorithms', 2, 1099),
    line('bk_0094', 'סיפור על אהבה וחושך', 1, 1149),
  ],
};
// What the server returns without the customer's token.
export const STATUS_ONLY = {
  id: ID,
  version: 3,
  status: 'accepted',
  created_at: at,
  updated_at: at,
  payment: { status: 'in_progress' },
};
export const MINE = {
  placed: [
    {
      id: ID,
      at: new Date().toISOString(),
      key: 'k',
      to: ['أحمد بن خالد', 'Donaudampfschifffahrtsgesellschaftsstraße 12', '10117', 'Berlin', 'Germany'],
    },
  ],
};

// Mocks the order's route and its long poll. `current()` returns the order at each request.
export async function mockOrder(page, current) {
  await page.route(`**/v1/orders/${ID}`, async (route) => {
    const known = route.request().headers()['if-none-match'];
    const { version } = current();
    for (let waited = 0; known === `"${version}"` && current().version === version && waited < 5000; waited += 50)
      await new Promise((resolve) => {
        setTimeout(resolve, 50);
      });
    // The page may have closed.
    await route.fulfill({ json: current(), headers: { ETag: `"${current().version}"` } }).catch(() => {});
  });
}
