// `npm run pictures` regenerates docs/images from a platform that runs with `up --fault-injection`.
import test from 'node:test';
import { SCENES, mockEvents, mockSession } from './console_mocks.js';
import { postFaultAction, faultState, signIn } from './operator.js';
import { buy, hasHeading, toCheckout, visit } from './shopper.js';

const FOLDER = new URL('../../docs/images/', import.meta.url).pathname;
const SCREEN = { width: 1280, height: 720 };
const LONG = { timeout: 300_000 };

// Takes a screenshot once images and fonts have loaded.
async function screenshot(page, name, part = page) {
  await page.evaluate(() => document.fonts.ready);
  // Times out on a page with an event stream.
  await page.waitForLoadState('networkidle').catch(() => {});
  await part.screenshot({ path: `${FOLDER}${name}.png`, animations: 'disabled' });
}

test('shop home page', async (t) => {
  const page = await visit(t, '/', { viewport: SCREEN });
  await page.locator('#books .book').first().waitFor();
  await screenshot(page, 'shop');
});

test('order timeline', async (t) => {
  // Without the tests' forwarded private address, about which the console would warn.
  const page = await toCheckout(t, { options: { extraHTTPHeaders: {} } });
  await buy(page).click();
  await hasHeading(page, 'Paid, and ready to go out.');
  const consolePage = await signIn(t, { viewport: { ...SCREEN, height: 1000 } });
  await consolePage.goto(`/console${new URL(page.url()).pathname}#timeline`);
  await consolePage.getByRole('listbox').press('Home');
  for (let i = 0; i < 6; i++) await consolePage.getByRole('listbox').press('ArrowDown');
  await consolePage
    .getByText('Attempt 1: completed.')
    .evaluate((heading) => scrollBy(0, heading.getBoundingClientRect().top - 16));
  await screenshot(consolePage, 'console-order');
});

// With example data, because a real leader appends an uncommitted entry only just before it steps down.
test('replicated log', async (t) => {
  const before = async (blank) => {
    await mockSession(blank);
    await mockEvents(blank, SCENES['no quorum']);
  };
  const page = await visit(t, '/console/system', { before });
  await screenshot(page, 'console-log', page.getByRole('region', { name: 'Replicated log' }));
});

test('overview, and leader failure under load', LONG, async (t) => {
  const page = await signIn(t, { viewport: { width: 1440, height: 960 } });
  await page.getByRole('link', { name: 'System' }).click();
  await page.locator('.row.lead').waitFor();
  await postFaultAction(page, { action: 'orders', per_second: 5 });
  const waitForOrders = async (more) => {
    const before = (await faultState(page)).orders.accepted;
    while ((await faultState(page)).orders.accepted < before + more) await page.waitForTimeout(500);
  };
  await waitForOrders(500);
  const overview = await signIn(t, { viewport: SCREEN });
  await overview.getByRole('heading', { name: 'Bestsellers' }).waitFor();
  await screenshot(overview, 'console-overview');
  await overview.close();
  const leader = await page.locator('.row.lead b').first().textContent();
  await postFaultAction(page, { action: 'freeze', process: leader });
  await page.locator('.row.down').waitFor();
  await waitForOrders(40);
  await screenshot(page, 'console');
  await page.getByRole('link', { name: 'Faults' }).click();
  await page.getByText('All invariants hold').waitFor();
  await screenshot(page, 'console-break');
  await postFaultAction(page, { action: 'heal', process: leader });
  await postFaultAction(page, { action: 'orders', per_second: 0 });
});
