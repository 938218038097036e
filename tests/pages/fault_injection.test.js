// End-to-end tests of the fault injection page under demo load, without mocks. The platform must
// run with `up --fault-injection`.
import assert from 'node:assert/strict';
import test from 'node:test';
import { faultState, signIn } from './operator.js';

const TIMEOUT_MS = 40_000; // A fault lasts 20 seconds.

async function openFaultsPage(t) {
  const page = await signIn(t);
  await page.getByRole('link', { name: 'System' }).click();
  await page.getByRole('link', { name: 'Faults' }).click();
  await page.getByText('All invariants hold').waitFor();
  return page;
}

async function waitUntil(page, description, reached) {
  for (const end = Date.now() + TIMEOUT_MS; Date.now() < end;) {
    const now = await faultState(page);
    if (reached(now)) return now;
    await page.waitForTimeout(100);
  }
  return assert.fail(`${description}: ${JSON.stringify(await faultState(page))}`);
}

test('no order is lost when the leader is killed and payment is frozen under load', async (t) => {
  const page = await openFaultsPage(t);
  await page.getByText('5 per second').click();
  await waitUntil(page, 'orders are accepted', ({ orders }) => orders.accepted > 5);

  const leader = await page.locator('.row.lead b').first().textContent();
  await page.getByRole('button', { name: `Kill ${leader}`, exact: true }).click();
  await waitUntil(page, 'the killed leader restarts', ({ processes }) =>
    processes.some(({ name, exits, running }) => name === leader && exits > 0 && running),
  );
  const before = (await faultState(page)).orders.accepted;
  await waitUntil(page, 'orders resume', ({ orders }) => orders.accepted > before + 5);

  await page.getByText('Freeze', { exact: true }).click();
  await page.getByRole('button', { name: 'Freeze payment' }).click();
  await page.getByRole('button', { name: 'payment is frozen' }).waitFor();
  await page.getByRole('button', { name: 'Heal payment now' }).click();
  await page.getByRole('button', { name: 'Freeze payment' }).waitFor();

  await page.getByText('Off', { exact: true }).click();
  const { orders, audit } = await waitUntil(
    page,
    'all accepted orders complete',
    (now) => now.orders.waiting === 0 && now.audit.in_flight === 0 && now.audit.completed >= now.orders.accepted,
  );
  assert.equal(orders.rejected, 0);
  assert.deepEqual(
    [audit.lost, audit.charged_wrongly, audit.oversold, audit.other],
    [0, 0, 0, 0],
    audit.findings.join('\n'),
  );
});

test('a partitioned leader loses leadership and rejoins automatically', async (t) => {
  const page = await openFaultsPage(t);
  const leader = await page.locator('.row.lead b').first().textContent();
  await page.getByText('Cut off', { exact: true }).click();
  await page.getByRole('button', { name: `Cut off ${leader}`, exact: true }).click();
  await page
    .locator('.row.lead b')
    .filter({ hasNotText: new RegExp(`^${leader}$`) })
    .waitFor();
  await waitUntil(page, 'the partition heals', ({ processes }) => processes.every(({ fault }) => fault === null));
  await page.locator('.row.down').waitFor({ state: 'detached' });
});
