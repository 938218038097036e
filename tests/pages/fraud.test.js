// Browser tests of the console's fraud labels and lists, against the real services.
import assert from 'node:assert/strict';
import test from 'node:test';
import { signIn } from './operator.js';
import { accessible, newCard } from './shopper.js';

// Places an order of a new shopper and returns its id once its assessment is stored.
async function placeOrder(page) {
  const unique = crypto.randomUUID();
  const {
    items: [book],
  } = await (await page.request.get('/v1/books?q=Dune')).json();
  const response = await page.request.post('/v1/checkout', {
    headers: { 'Idempotency-Key': unique },
    data: {
      items: [{ book_id: book.id, quantity: 1 }],
      customer: { name: 'Ada Reader', email: `${unique}@example.org` },
      billing_address: { line1: `${unique.slice(0, 8)} Street`, city: 'Tartu', postal_code: '50090', country: 'EE' },
      card: { number: newCard(), expiry_month: 12, expiry_year: 2040, cvc: '123' },
    },
  });
  assert.equal(response.status(), 202);
  const { id } = await response.json();
  const deadline = Date.now() + 60_000;
  while (!(await (await page.request.get(`/admin/v1/orders/${id}/fraud`)).json()).assessment) {
    assert.ok(Date.now() < deadline, 'the assessment is not stored');
    await page.waitForTimeout(100);
  }
  return id;
}

test('an order is labelled and its e-mail address blocked on its page, and both are undone', async (t) => {
  const page = await signIn(t);
  const id = await placeOrder(page);
  await page.goto(`/console/orders/${id}`);
  await page.getByText(/^Rules: score/).waitFor();
  await page.getByText('Label, block or allow').click();
  await page.getByRole('button', { name: 'Save label' }).click();
  await page.getByText(/^Label: fraud \(chargeback\), known since .*, recorded by admin\.$/).waitFor();
  await page.getByLabel('Subject').selectOption('email');
  await page.getByLabel('Note').fill(id);
  await page.getByRole('button', { name: 'Add to list' }).click();
  await page.getByText('The e-mail address is on the block list.').waitFor();
  assert.deepEqual(await accessible(page), []);
  await page.getByRole('button', { name: 'Withdraw label' }).click();
  await page.getByText('The order has no label.').waitFor();

  await page.getByRole('link', { name: 'Fraud' }).click();
  const entry = page.getByRole('row', { name: id });
  await entry.getByRole('button', { name: 'Remove' }).click();
  await entry.waitFor({ state: 'detached' });
});

test('a label file with an error names the line, and a valid one is imported after confirmation', async (t) => {
  const page = await signIn(t);
  const id = await placeOrder(page);
  await page.getByRole('link', { name: 'Fraud' }).click();
  const choose = (lines) =>
    page.getByLabel('Choose a CSV file').setInputFiles({
      name: 'march.csv',
      mimeType: 'text/csv',
      buffer: Buffer.from(`order_id,label,source\n${id},genuine,refund\n${lines}`),
    });
  await choose('ord_01J0000000000000000000000A,fraud,chargeback\n');
  await page.getByText(/^Failed: .*line 3, column order_id/).waitFor();
  await choose('');
  await page.getByText('Nothing has changed yet. march.csv has 1 new, 0 changed and 0 unchanged labels.').waitFor();
  await page.getByRole('button', { name: 'Import march.csv' }).click();
  await page.getByText('Imported 1 new').waitFor();
  await page.getByRole('button', { name: `Withdraw the label of ${id}` }).click();
  await page.getByText(`The label of ${id} is withdrawn.`).waitFor();
});

test('the scorer changes only after confirmation', async (t) => {
  const page = await signIn(t);
  const items = [
    ['m1', 'active'],
    ['m2', 'shadow'],
  ].map(([version, state]) => ({ version, state, created_by: 'ada', created_at: '2026-03-14T00:00:00Z', error: null }));
  const posted = [];
  await page.route('**/admin/v1/fraud/models', (route) => route.fulfill({ json: { rules_version: 'r1', items } }));
  await page.route('**/admin/v1/fraud/models/**', (route) => {
    posted.push(route.request().url().split('/models/')[1]);
    return route.fulfill({ json: { previous_version: 'm1' } });
  });
  const click = (name) => page.getByRole('button', { name }).click();
  await page.getByRole('link', { name: 'Fraud' }).click();
  await click('Return to the rules');
  await click('Cancel');
  await click('Promote m2');
  assert.deepEqual(await accessible(page), []);
  assert.deepEqual(posted, []);
  await click('Use the model');
  await page.getByText('The model m2 is active.').waitFor();
  await click('Return to the rules');
  await click('Use the rules');
  await page.getByText('The rules score orders again.').waitFor();
  assert.deepEqual(posted, ['m2/promote', 'demote']);
});
