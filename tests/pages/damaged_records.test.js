// Tests that the console's lists mark the records that the server cannot read completely.
import assert from 'node:assert/strict';
import test from 'node:test';
import { checkLayout, signIn } from './operator.js';

const AT = '2026-03-01T12:00:00.000Z';
const DAMAGE = 'damaged row 2: created_at';

// Each list has the name of its table, its page, its API route and an intact record.
const LISTS = [
  [
    'Vouchers',
    'vouchers',
    'vouchers',
    {
      version: 1,
      code: 'SPRING',
      status: 'active',
      percentage_basis_points: 1000,
      disabled: false,
      uses: 0,
      created_at: AT,
      excluded_books: [],
    },
  ],
  [
    'Entries',
    'audit-log',
    'audit-log',
    {
      at: AT,
      actor: 'token:admin',
      client_address: '127.0.0.1',
      action: 'voucher.add',
      target: '1',
      result: 'ok',
      damage: null,
    },
  ],
  [
    'List entries',
    'fraud',
    'fraud/lists',
    {
      list: 'block',
      subject: 'email',
      note: '',
      created_by: 'Ada',
      created_at: AT,
      expires_at: AT,
      key_replaced: false,
      damage: null,
    },
  ],
  [
    'Labelled orders',
    'fraud',
    'fraud/labels',
    { label: 'fraud', source: 'review', known_at: AT, recorded_by: 'Ada', recorded_at: AT, damage: null },
  ],
];

for (const [name, path, route, record] of LISTS) {
  test(`the list of ${route} marks only its damaged record, which cannot be edited`, async (t) => {
    const page = await signIn(t);
    const items = [
      { ...record, id: 2, order_id: 'ord_000002', damage: DAMAGE },
      { ...record, id: 1, order_id: 'ord_000001' },
    ];
    await page.route(`**/admin/v1/${route}`, (request) => request.fulfill({ json: { items, next_cursor: null } }));
    await page.goto(`/console/${path}`);
    const rows = page.getByRole('region', { name, exact: true }).locator('tbody tr');
    assert.match(await rows.first().getByTitle(DAMAGE).innerText(), /damaged/);
    assert.doesNotMatch(await rows.first().innerText(), /Edit/);
    assert.doesNotMatch(await rows.last().innerText(), /damaged/);
    await checkLayout(page, `damaged-${route.replace('/', '-')}`);
  });
}
