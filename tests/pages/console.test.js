// Somebody who keeps the shop running, at the console. The token comes from BOOKSTORE_TOKEN_FILE.
import assert from 'node:assert/strict';
import test from 'node:test';
import { PLAY, REVIEW, SCENES, STUCK, TIMELINE_ID, playEvents, playOrders, playSession, playTimeline } from './console_played.js';
import { TOKEN, signIn } from './operator.js';
import { accessible, hasHeading, visit } from './shopper.js';

async function played(t, path, scene = 'calm', options = {}) {
  return visit(t, path, { ...options, before: async (page) => {
    await playSession(page, options.play);
    await playEvents(page, SCENES[scene]);
    await playOrders(page, options.decided);
    await playTimeline(page);
  } });
}

test('the token is asked for once, and signing out forgets it', async (t) => {
  const page = await visit(t, '/console');
  await page.getByLabel('Operators’ token').fill('0'.repeat(64));
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByText('This is not the token of this platform.').waitFor();
  await page.getByLabel('Operators’ token').fill(TOKEN());
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.locator('.verdict.well, .verdict.wait').waitFor();
  assert.equal(await page.evaluate(() => document.cookie), '', 'no script can read it');
  await page.getByText('orders a second').waitFor();
  await page.reload();
  await page.getByText('orders a second').waitFor();
  await page.getByRole('button', { name: 'Sign out' }).click();
  await hasHeading(page, 'Operators’ console');
  assert.equal(await page.evaluate(() => fetch('/admin/v1/cluster').then(({ status }) => status)), 401);
});

test('who dies, who leads since, and what it cost is told', async (t) => {
  const page = await played(t, '/console', 'a leader dies');
  await hasHeading(page, 'Orders are safe. executor is gone');
  await page.getByText('executor, which led, stopped answering. executor-2 leads since.').waitFor();
  await page.getByText('24 shoppers were turned away, uncharged.').waitFor();
  assert.match(await page.title(), /^Orders are safe/);
});

test('what an order does without fraud detection is what the policy in force says', async (t) => {
  const page = await played(t, '/console/breakers', 'a leader dies');
  await page.getByText('every order waits for a person.').waitFor();
});

test('whoever looks back holds the picture', async (t) => {
  const page = await played(t, '/console', 'a leader dies');
  const leads = page.locator('.row.lead b');
  await leads.getByText('executor-2').waitFor();
  await page.getByLabel('Look back').fill('-80');
  await leads.getByText('executor', { exact: true }).waitFor();
  await page.getByLabel('Look back').press('End');
  await leads.getByText('executor-2').waitFor();
});

test('one book gets another price and a new count, and leaves the shop', async (t) => {
  const page = await signIn(t);
  await page.evaluate(() => fetch('/admin/v1/catalogue/import?recount=true', {
    method: 'POST', headers: { 'Content-Type': 'text/csv', 'Bookstore-Console': '1' },
    body: 'id,title,price,currency,stock\none-of-a-kind,Quagga Husbandry,9,EUR,3\n',
  }));
  await page.getByRole('link', { name: 'Catalogue' }).click();
  await page.getByLabel('Find a book').fill('quagga');
  await page.keyboard.press('Enter');
  await page.getByText('3 copies for sale').waitFor();
  await page.getByLabel('Price in EUR').fill('much');
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('alert').waitFor();
  await page.getByLabel('Price in EUR').fill('12,50');
  await page.getByLabel('Copies on the shelf now').fill('0');
  await accessible(page);
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('status').getByText('Quagga Husbandry: €12.50, sold out.').waitFor();
  await page.getByRole('button', { name: 'Change Quagga Husbandry' }).click();
  await page.getByRole('button', { name: 'Take off sale' }).click();
  await page.getByRole('button', { name: 'Take it off sale' }).click();
  await page.getByText('Quagga Husbandry is off sale.').waitFor();
});

// ISO 4217 gives HUF two decimals, while Chromium's Intl defaults to none.
test('a price in HUF is the same in the shop and in the console', async (t) => {
  const page = await signIn(t);
  const admin = (method, path, body) => page.evaluate(([url, request]) => fetch(url, request).then(({ ok }) => ok),
    [`/admin/v1/${path}`, { method, body, headers: { ...body && { 'Content-Type': 'text/csv' }, 'Bookstore-Console': '1' } }]);
  assert.ok(await admin('POST', 'catalogue/import?recount=true', 'id,title,price,currency,stock\npriced-in-huf,Mangalica Husbandry,4990,HUF,3\n'));
  try {
    const shop = await visit(t, '/books/priced-in-huf');
    assert.match(await shop.locator('.price').textContent(), /^HUF\s4,990\.00$/);
    await shop.getByRole('button', { name: 'Add to cart' }).click();
    await shop.getByRole('link', { name: 'Go to the cart' }).click();
    await shop.getByRole('link', { name: 'Check out' }).click();
    await shop.getByRole('button', { name: /^Buy for HUF\s4,990\.00/ }).waitFor();

    await page.getByRole('link', { name: 'Catalogue' }).click();
    await page.getByLabel('Find a book').fill('mangalica');
    await page.keyboard.press('Enter');
    assert.equal(await page.getByLabel('Price in HUF').inputValue(), '4990.00');
    await page.getByLabel('Price in HUF').fill('5490.50');
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByRole('status').getByText(/HUF\s5,490\.50,/).waitFor();
  } finally {
    await admin('DELETE', 'books/priced-in-huf');
  }
});

test('a decision says what it will do, and then what it did', async (t) => {
  const sent = [];
  const decided = (order, request) => {
    sent.push([request.url().split('/').at(-1), request.headers()['bookstore-console'], request.headers()['if-match'], request.postDataJSON()]);
    return order === STUCK ? { json: { ...order, status: 'failed', version: 4 } } : { status: 412, json: { title: 'The order has changed meanwhile' } };
  };
  const page = await played(t, '/console/orders', 'calm', { decided });
  const stuck = page.locator('.case', { hasText: 'The provider will not pay out' });
  await stuck.getByText('The reserved €76.70 is released. Nothing is charged.').waitFor();
  await page.getByLabel('You sign decisions as').fill('ada');
  await stuck.getByLabel('Why, for the file').fill('the customer asked');
  await stuck.getByRole('button', { name: 'Give the order up' }).click();
  await stuck.getByText('Done: Give the order up. It has failed. Nothing is charged.').waitFor();

  const review = page.locator('.case', { hasText: 'fraud score 0.62' });
  await review.locator('summary').press('Enter');
  await review.getByText('the card is from another country than the address').waitFor();
  await review.getByRole('button', { name: 'Approve and charge €76.70' }).click();
  await review.getByText('Not done: The order has changed meanwhile').waitFor();
  assert.deepEqual(sent, [
    ['abort', '1', `"${STUCK.version}"`, { by: 'ada', reason: 'the customer asked' }],
    ['approve', '1', `"${REVIEW.version}"`, { by: 'ada' }],
  ]);
});

test('an order is walked through by keyboard, along hosts and messages', async (t) => {
  const page = await played(t, `/console/orders/${TIMELINE_ID}`);
  await page.getByText('1 event of fraud is missing.').waitFor();
  const chosen = page.getByLabel('The chosen event').getByRole('heading');
  await page.getByRole('listbox').press('Home');
  await chosen.getByText('orchestrator-1: send CheckBilling', { exact: true }).waitFor();
  await page.getByRole('listbox').press('ArrowRight');
  await chosen.getByText('verification: recv CheckBilling').waitFor();
  await page.getByRole('listbox').press('Escape');
  await page.getByText('Point at an event').waitFor();
  await page.getByText('Attempt 2 as a table').click();
  await page.getByRole('button', { name: 'ScoreOrder failed' }).click();
  await chosen.getByText('orchestrator-1: ScoreOrder failed').waitFor();
});

test('a chosen event has its service’s log beside it, and its twin in the attempt before', async (t) => {
  const page = await played(t, `/console/orders/${TIMELINE_ID}`);
  const moment = page.getByLabel('The chosen event');
  await page.getByText('Attempt 2 as a table').click();
  await page.getByRole('button', { name: 'ScoreOrder failed' }).click();
  await moment.locator('li:not(.soft)', { hasText: 'method=ScoreOrder' }).waitFor();
  await page.getByText('The last two side by side').click();
  await page.getByRole('listbox', { name: 'Events of attempt 1' }).press('Home');
  await moment.getByText('The other attempt has this step, too: ringed.').waitFor();
  assert.equal(await page.getByRole('region', { name: 'Attempt 2', exact: true }).locator('.twin').count(), 1);
});

test('a service that is not asked says why, since when, and what orders do meanwhile', async (t) => {
  const page = await played(t, '/console/breakers');
  const payment = page.getByRole('listitem').filter({ hasText: 'payment is not asked' });
  await payment.getByText(/^for 9\d s: 14 of 20 calls failed, 3 took over a second. 512 calls spared. Tried again in 4.2 s.$/).waitFor();
  await payment.getByText('Now an order is turned away, uncharged.').waitFor();
  const fraud = page.getByRole('listitem').filter({ hasText: 'fraud-1 is not asked' });
  await fraud.getByText('Now another one is asked.').waitFor();
  await payment.getByText('2 outages in the last hour').press('Enter');
  await payment.getByText('DEADLINE_EXCEEDED: no answer in time').first().waitFor();
});

test('a person may decide whether a service is asked', async (t) => {
  const page = await played(t, '/console/breakers');
  const asked = [];
  await page.route('**/admin/v1/breakers/*/*/*', (route) => { asked.push([route.request().url(), route.request().postDataJSON()]); return route.fulfill({ json: {} }); });
  const fraud = page.getByRole('listitem').filter({ hasText: 'fraud-2 is asked' });
  await fraud.getByText('Decide it yourself, for all instances of fraud').click();
  await fraud.getByLabel('Why, for the log').fill('new rules');
  await fraud.getByRole('button', { name: 'Do not ask it' }).click();
  await fraud.getByText('Done.').waitFor();
  assert.deepEqual(asked.map(([url, body]) => [new URL(url).pathname, body]), [['/admin/v1/breakers/fraud/checkout/forced_open', { by: 'operator', reason: 'new rules' }]]);
});

test('an order is found by who ordered it', async (t) => {
  const page = await played(t, '/console/orders');
  await page.getByLabel('Find an order').fill('lind');
  await page.getByRole('button', { name: 'Find' }).click();
  await page.getByText('No order of “lind”.').waitFor();
  await page.getByLabel('Find an order').fill('2QM');
  await page.getByRole('button', { name: 'Find' }).click();
  await page.getByRole('region', { name: 'The order' }).getByText('in review').waitFor();
});

test('the last hour’s leaders stand below what happened', async (t) => {
  const page = await played(t, '/console', 'a leader dies');
  await page.getByRole('row', { name: /executor-2 term 41 after executor; without a leader for at most 0.7 s/ }).waitFor();
});

test('where people buy nothing can be broken, and the page says how to get a platform for it', async (t) => {
  const page = await played(t, '/console/break');
  await page.getByText('./bookstore up --play --state play --http 8090').waitFor();
  assert.equal(await page.getByRole('button', { name: /^Kill/ }).count(), 0);
  assert.equal(await page.getByRole('link', { name: 'Break it' }).count(), 0);
});

const NEW = `test-${Date.now()}`;  // in nobody's catalogue
const LIST = { name: 'spring.csv', mimeType: 'text/csv', buffer: Buffer.from(`id,title,authors,language,price,currency,stock\n${NEW},Notes,Ada Lovelace,en,12.90,EUR,3\nwrong,No Price,Nobody,en,much,EUR,1\n`) };

// The check is the server's; the import itself is played, since the catalogue is somebody's own.
test('a list of books is checked line by line, and imported when somebody says so', async (t) => {
  const page = await signIn(t);
  await page.getByRole('link', { name: 'Catalogue' }).click();
  const choose = page.getByLabel('Choose a list of books');
  await choose.setInputFiles({ ...LIST, name: 'books.xlsx', buffer: Buffer.from('PK\x03\x04 no text at all') });
  await page.getByText(/^books.xlsx: .*spreadsheet/).waitFor();
  await choose.setInputFiles(LIST);
  await page.getByRole('heading', { name: 'spring.csv: 1 line of 2 cannot be read. Nothing has changed yet.' }).waitFor();
  await page.getByRole('region', { name: 'What is wrong' }).getByRole('row', { name: /^3 .*price/ }).waitFor();
  assert.equal(await page.evaluate((id) => fetch(`/v1/books/${id}`).then(({ status }) => status), NEW), 404);

  const done = { dry_run: false, inserted: 1, changed: 0, unchanged: 0, refused: 1, recounted: 0, problems: [], changes: [], recounts: [], ignored_columns: [], remark: '' };
  await page.route('**/catalogue/import?dry_run=false*', (route) => route.fulfill({ json: done }));
  await page.getByRole('button', { name: 'Import 1 line, leave out 1' }).click();
  await page.getByText('Imported: 1 new, 0 changed, 0 counted anew.').waitFor();
  await page.getByText('1 line left out.').waitFor();
});

const LOOKS = {
  ...Object.fromEntries(Object.keys(SCENES).map((scene) => [scene, ['/console', scene, '.picture']])),
  'orders that need a person': ['/console/orders', 'calm', '.decision'],
  catalogue: ['/console/catalogue', 'calm', '.notice, .drop'],
  breakers: ['/console/breakers', 'calm', '.breaker'],
  'break it': ['/console/break', 'a leader dies', '.processes', PLAY],
  'not for breaking': ['/console/break', 'calm', '.notice'],
  'an order, host by host': [`/console/orders/${TIMELINE_ID}`, 'calm', '.event'],
};
const { PICTURES } = process.env;

for (const colorScheme of ['light', 'dark']) {
  for (const [name, [path, scene, see, play]] of Object.entries(LOOKS)) {
    test(`${name}, ${colorScheme}: nothing sticks out, and axe-core finds nothing`, async (t) => {
      const page = await played(t, path, scene, { colorScheme, play });
      await page.locator(see).first().waitFor();
      for (const width of [320, 768, 1920]) {
        await page.setViewportSize({ width, height: 900 });
        const beyond = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
        if (PICTURES) await page.screenshot({ path: `${PICTURES}/console-${name.replace(/\W+/g, '-')}-${colorScheme}-${width}.png`, fullPage: true });
        assert.equal(beyond, 0, `${beyond} px stick out at ${width} px`);
        if (width === (colorScheme === 'light' ? 1920 : 320)) assert.deepEqual(await accessible(page), [], `at ${width} px`);
      }
    });
  }
}
