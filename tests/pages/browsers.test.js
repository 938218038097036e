// The same purchase in each browser. FIREFOX is the path of Firefox, and PICTURES a folder that
// receives a screenshot of each step.
import assert from 'node:assert/strict';
import test from 'node:test';
// Later versions of Playwright send emulation.setMediaFeaturesOverride, which Firefox ESR 153 lacks.
import { firefox } from 'playwright-for-firefox';
import { buy, fillIn, hasHeading, launch, newShopper, totalsText, visit, waitForTotal } from './shopper.js';

// This channel controls an unmodified Firefox through WebDriver BiDi.
const launchFirefox = () =>
  firefox.launch({ channel: 'moz-firefox', executablePath: process.env.FIREFOX ?? '/usr/bin/firefox-esr' });

async function purchase(page, checkStep) {
  await page.getByRole('region', { name: 'New books' }).waitFor();
  await checkStep('1-home');
  await page.locator('[name=q]').pressSequentially('left hand of dark');
  await page.getByRole('region', { name: 'New books' }).waitFor({ state: 'detached' });
  const result = page.getByRole('link', { name: 'The Left Hand of Darkness' });
  await result.waitFor();
  await checkStep('2-search');
  await result.click();
  await page.getByRole('button', { name: 'Add to cart' }).click();
  await page.getByText('In your cart').waitFor();
  await checkStep('3-book');
  await page.getByRole('link', { name: 'Go to the cart' }).click();
  await page.getByRole('link', { name: 'Check out' }).waitFor();
  await checkStep('4-cart');
  await page.getByRole('link', { name: 'Check out' }).click();
  const { Country, ...typed } = newShopper();
  await fillIn(page, { Country });
  // Over BiDi, fill() assigns the value from a script, which React ignores.
  for (const [label, value] of Object.entries(typed)) await page.getByLabel(label).pressSequentially(value);
  await waitForTotal(page);
  const [total] = /Total €[\d.]+/.exec(await totalsText(page));
  await checkStep('5-checkout');
  await buy(page).click();
  await hasHeading(page, 'Paid, and ready to go out.');
  await checkStep('6-order');
  assert.ok((await totalsText(page)).includes(total), total);
}

for (const [name, start] of [
  ['Chromium', launch],
  ['Firefox', launchFirefox],
]) {
  test(name, async (outer) => {
    const using = await start();
    outer.after(() => using.close());
    await outer.test('a shopper finds a book and pays for it', async (t) => {
      // Firefox still initialises its new profile while the first pages load.
      const page = await visit(t, '/', { using, before: (blank) => blank.setDefaultTimeout(60_000) });
      await purchase(page, async (step) => {
        if (process.env.PICTURES)
          await page.screenshot({ path: `${process.env.PICTURES}/${name}-${step}.png`, fullPage: true });
        assert.equal(
          await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth),
          0,
          `overflow at ${step}`,
        );
      });
    });
  });
}
