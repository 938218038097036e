// Tests of the shop's languages, browser translation, late and stale responses, input methods, large
// text, the details of a book and the size of the script.
import assert from 'node:assert/strict';
import test from 'node:test';
import { signIn } from './operator.js';
import { ID, MINE, ORDER, mockOrder } from './order_mock.js';
import { accessible, hasHeading, returnToTab, visit } from './shopper.js';

const euros = (minor) => ({ currency: 'EUR', minor });
const BOOK = {
  id: 'bk_0267',
  isbn13: '9780306406157',
  title: 'The Salt Road',
  subtitle: 'A Winter Crossing',
  authors: ['Ines Varga'],
  year: 1987,
  language: 'en',
  subjects: ['travel'],
  description: 'The first paragraph.\n\nThe <b>second</b> one.',
  price: euros(1250),
  available: 9,
  contributors: [
    { name: 'Tom Okafor', role: 'translator' },
    { name: 'Lea Brandt', role: 'translator' },
  ],
  publisher: 'Heron & Daughters',
  binding: 'paperback',
  series: { name: 'Crossings', volume: '2' },
  other_titles: ['A sóút'],
  publication_date: '2019-03-01',
  supplier_availability: 'out_of_print',
  condition: 'very_good',
  condition_note: 'Name on the flyleaf.',
  other_offers: [
    {
      id: 'bk_0094',
      title: 'The Salt Road',
      language: 'en',
      condition: 'new',
      binding: 'paperback',
      price: euros(1234567),
      available: 0,
    },
  ],
};
const mockBook = (page, book = () => BOOK) =>
  page.route(`**/v1/books/${BOOK.id}`, (route) => route.fulfill({ json: book() }));
const textOf = async (locator) => (await locator.innerText()).replace(/\s+/g, ' ').trim();
const books = (page) => page.locator('#books .book');

// ---- Details of a book ----

test('the book page shows the trade details and other offers, and links to the series', async (t) => {
  const page = await visit(t, `/books/${BOOK.id}`, { before: mockBook, timezoneId: 'America/Los_Angeles' });
  await page.getByText('A Winter Crossing').waitFor();
  await page.getByRole('button', { name: 'Add to cart' }).waitFor();
  const text = await textOf(page.locator('.about'));
  for (const part of [
    'Paperback · Used, very good Name on the flyleaf.',
    'Paperback · New €12,345.67 Sold out',
    'Translated by Tom Okafor, Lea Brandt',
    'Crossings, volume 2',
    'A sóút',
    'Heron & Daughters',
    '1 March 2019',
    'Out of print',
  ])
    assert.ok(text.includes(part), `${part} is not in: ${text}`);
  assert.deepEqual(await page.locator('.description p').allTextContents(), [
    'The first paragraph.',
    'The <b>second</b> one.',
  ]);
  assert.deepEqual(await accessible(page), []);
  const request = page.waitForRequest(/v1\/books\?series=Crossings/);
  await page.getByRole('link', { name: 'Crossings' }).click();
  assert.doesNotMatch((await request).url(), /sort=/);
});

test('the link of an author lists only books by that author', async (t) => {
  const page = await visit(t, '/books/bk_0267');
  await page.getByRole('button', { name: 'Add to cart' }).waitFor();
  await page.locator('.by a').click();
  await page.getByRole('link', { name: /^By Ursula.*remove/ }).waitFor();
  await books(page).nth(1).waitFor();
  assert.deepEqual(new Set(await books(page).locator('p.soft').allTextContents()), new Set(['Ursula K. Le Guin']));
});

// ---- Languages ----

test('the shop uses the first supported language of the browser, and remembers a switch', async (t) => {
  const languages = (page) =>
    page.addInitScript(() =>
      Object.defineProperty(navigator, 'languages', { value: ['fr-FR', 'en_US@posix', 'de-AT', 'en'] }),
    );
  const page = await visit(t, `/books/${BOOK.id}`, {
    before: (empty) => Promise.all([languages(empty), mockBook(empty)]),
  });
  await page.getByRole('button', { name: 'In den Warenkorb' }).click({ clickCount: 2 });
  await page.getByText('2 Exemplare in Ihrem Warenkorb.').waitFor();
  assert.equal(await page.locator('html').getAttribute('lang'), 'de');
  assert.equal(await textOf(page.locator('.price')), '€ 12,50');
  assert.match(await textOf(page.locator('.facts')), /1\. März 2019.*Englisch/);
  await page.getByRole('button', { name: 'English' }).click();
  await page.getByText('2 copies in your cart.').waitFor();
  await page.reload();
  await page.getByText('2 copies in your cart.').waitFor();
  assert.equal(await page.locator('html').getAttribute('lang'), 'en');
});

test('the shop starts in English if the file of the language cannot be loaded', async (t) => {
  const page = await visit(t, '/help', {
    locale: 'de-DE',
    before: (empty) => empty.route('**/assets/de.*.js', (route) => route.abort()),
  });
  await hasHeading(page, 'How buying works');
});

// ---- Browser translation ----

// Changes the page as the translators of different browsers do, and converts the text to capitals.
function translate(manner) {
  const font = (text) => Object.assign(document.createElement('font'), { textContent: text.toUpperCase() });
  const manners = {
    'wraps each text': (_, texts) => texts.forEach((node) => node.replaceWith(font(node.data))),
    'uses the methods that React uses': (parent, texts) =>
      texts.forEach((node) => {
        parent.insertBefore(font(node.data), node);
        parent.removeChild(node);
      }),
    'merges texts in place': (_, texts) => {
      const translated = texts
        .map(({ data }) => data)
        .join('')
        .toUpperCase();
      texts.forEach((node, index) => {
        node.data = index === texts.length - 1 ? translated : '';
      });
    },
    'copies and reorders inline elements': (parent) =>
      parent.replaceChildren(
        ...[...parent.childNodes]
          .reverse()
          .map((node) => (node instanceof Text ? node.data.toUpperCase() : node.cloneNode(true))),
      ),
  };
  for (const parent of document.querySelectorAll('body :not(svg *, font, noscript)')) {
    const texts = [...parent.childNodes].filter((node) => node instanceof Text);
    if (texts.some(({ data }) => data.trim())) manners[manner](parent, texts);
  }
}

for (const manner of [
  'wraps each text',
  'uses the methods that React uses',
  'merges texts in place',
  'copies and reorders inline elements',
]) {
  test(`a page keeps updating under a translator that ${manner}`, async (t) => {
    let book = BOOK;
    const page = await visit(t, `/books/${BOOK.id}`, { before: (empty) => mockBook(empty, () => book) });
    const add = page.getByRole('button', { name: 'Add to cart' });
    await add.click();
    await page.evaluate(translate, manner);
    await add.click();
    assert.equal(await textOf(page.locator('.about [role=status]')), '2 copies in your cart. GO TO THE CART');
    assert.equal(await textOf(page.locator('.count')), '2');
    assert.equal(await textOf(page.locator('h1')), 'THE SALT ROAD'); // Unchanged text stays translated.

    await page.evaluate(translate, manner);
    book = { ...BOOK, price: euros(990), series: { name: 'Passages' }, contributors: BOOK.contributors.slice(1) };
    await returnToTab(page);
    await page.getByText('€9.90').waitFor();
    assert.match(await textOf(page.locator('.facts')), /^translated by Lea Brandt series Passages other titles/i);
  });
}

test('the order page and the console keep updating when they are translated', async (t) => {
  let order = { ...ORDER, status: 'executing' };
  const page = await visit(t, `/orders/${ID}`, { kept: MINE, before: (empty) => mockOrder(empty, () => order) });
  await page.locator('.steps').waitFor();
  await page.evaluate(translate, 'wraps each text');
  order = { ...order, status: 'completed', version: order.version + 1 };
  await hasHeading(page, /^Paid/);

  const operator = await signIn(t);
  await operator.evaluate(translate, 'wraps each text');
  for (const name of ['System', 'Audit log'])
    await operator.getByRole('navigation').getByRole('link', { name }).click();
  await hasHeading(operator, 'Audit log');
});

test('other scripts get the native DOM methods and properties', async (t) => {
  const page = await visit(t, '/help');
  await hasHeading(page, 'How buying works');
  const replaced = await page.locator('h1').evaluate((heading) => {
    const untouched = document.body.appendChild(document.createElement('iframe')).contentDocument;
    const names = [];
    for (const [node, reference] of [
      [heading, untouched.createElement('h1')],
      [heading.firstChild, untouched.createTextNode('')],
    ]) {
      for (let owner = node; owner; owner = Object.getPrototypeOf(owner)) {
        for (const [name, { value, get, set }] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
          if (
            name in reference &&
            [value, get, set].some((part) => typeof part === 'function' && !`${part}`.includes('[native code]'))
          )
            names.push(name);
        }
      }
    }
    return names;
  });
  assert.deepEqual(replaced, []);
});

test('navigation works when another script changes the DOM in the same task', async (t) => {
  const page = await visit(t, '/help');
  await hasHeading(page, 'How buying works');
  await page.getByRole('link', { name: 'Cart', exact: true }).evaluate((link) => {
    link.click(); // React renders in a microtask.
    document.body.removeChild(document.body.appendChild(document.createElement('iframe')));
  });
  await hasHeading(page, 'Cart');
  await page.getByRole('link', { name: 'Orders', exact: true }).click();
  await hasHeading(page, 'Orders');
  assert.deepEqual(await page.locator('h1').allTextContents(), ['Orders']);
});

// ---- Lists ----

test('a late page of the previous query is discarded', async (t) => {
  const page = await visit(t);
  await page.route(/cursor=/, () => {
    /* The response is withheld. */
  });
  const requested = page.waitForRequest(/cursor=/);
  await page.getByRole('button', { name: 'Show more' }).click();
  await requested;
  const aborted = page.waitForEvent('requestfailed', (request) => request.url().includes('cursor='));
  await page.getByLabel('Find a book').fill('earthsea');
  await aborted;
  await books(page).first().getByText('Earthsea').last().waitFor();
  assert.equal(await page.getByRole('alert').count(), 0);
});

test('a failed "Show more" is reported and can be repeated', async (t) => {
  const page = await visit(t);
  await page.route(
    /cursor=/,
    (route) => route.fulfill({ body: '<p>Sign in to this network</p>', contentType: 'text/html' }),
    { times: 1 },
  );
  await page.getByRole('button', { name: 'Show more' }).click();
  await page.getByText('We could not load more books.').waitFor();
  await page.getByRole('button', { name: 'Show more' }).click();
  await books(page).nth(47).waitFor();
});

test('Back and a return to the tab refresh every loaded page of a list', async (t) => {
  const page = await visit(t);
  await page.getByRole('button', { name: 'Show more' }).click();
  await books(page).nth(40).getByRole('link').click();
  await page.locator('.about').waitFor();
  let changes = { price: euros(77700) };
  await page.route('**/v1/books?*', async (route) => {
    const list = await (await route.fetch()).json();
    await route.fulfill({ json: { ...list, items: list.items.map((book) => ({ ...book, ...changes })) } });
  });
  await page.goBack();
  await books(page).nth(40).getByText('€777.00').waitFor();
  changes = { condition: 'good' };
  await returnToTab(page);
  await books(page).nth(40).getByText('Used, good').waitFor();
  assert.equal(await books(page).count(), 48);
});

test('the search starts only when an input method commits its text', async (t) => {
  const page = await visit(t, '/', { before: (empty) => empty.clock.install() });
  await page.getByLabel('Find a book').focus();
  const session = await page.context().newCDPSession(page);
  await session.send('Input.imeSetComposition', { text: 'ゆきg', selectionStart: 3, selectionEnd: 3 });
  await page.clock.runFor(1000);
  assert.equal(await page.evaluate(() => location.search), '');
  await session.send('Input.insertText', { text: '雪国' });
  await page.waitForURL((url) => url.searchParams.get('q') === '雪国');
});

// ---- Large text ----

const CART = {
  key: '0123456789abcdef',
  items: [
    { book_id: BOOK.id, quantity: 2 },
    { book_id: 'bk_0094', quantity: 1 },
  ],
};
const PAGES = {
  '/?language=en': '.chosen',
  [`/books/${BOOK.id}`]: '.book-section',
  '/cart': '.sum',
  '/cart/checkout': '.totals',
  '/orders': '.orders svg',
  [`/orders/${ID}`]: '.steps',
  '/help': '.help',
};

for (const locale of ['en-IE', 'de-DE']) {
  test(`text at 200 % needs no sideways scrolling and splits no word of the header, in ${locale}`, async (t) => {
    const page = await visit(t, '/help', {
      locale,
      kept: { ...MINE, cart: CART },
      before: (empty) => Promise.all([mockBook(empty), mockOrder(empty, () => ({ ...ORDER, status: 'executing' }))]),
    });
    for (const [path, selector] of Object.entries(PAGES)) {
      await page.goto(path);
      await page.locator(selector).first().waitFor({ state: 'attached' });
      await page.evaluate(() => {
        document.documentElement.style.fontSize = '200%';
        document.querySelector('.filters')?.setAttribute('open', '');
      });
      for (const width of [1280, 600, 320]) {
        await page.setViewportSize({ width, height: 700 });
        assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width, path);
      }
      const splitWords = await page.locator('.head a').evaluateAll((links) =>
        links.flatMap(({ firstChild: text }) =>
          [...text.data.matchAll(/\S+/g)]
            .filter((word) => {
              const range = new Range();
              range.setStart(text, word.index);
              range.setEnd(text, word.index + word[0].length);
              return range.getClientRects().length > 1;
            })
            .map(([word]) => word),
        ),
      );
      assert.deepEqual(splitWords, [], path);
      if (process.env.PICTURES)
        await page.screenshot({
          path: `${process.env.PICTURES}/large${path.replace(/\W+/g, '-')}-${locale}.png`,
          fullPage: true,
        });
    }
  });
}

// ---- Script size ----

// Includes the scripts that load on demand, except for the adapter for Stripe.js.
test('the scripts of all shop pages together, with a second language, take at most 100 KB compressed', async (t) => {
  const page = await visit(t, '/', { locale: 'de-DE' });
  await books(page).first().waitFor();
  const sizes = await page.evaluate(async () => {
    const entry = document.querySelector('script[type=module]').src;
    const pages = [...(await (await fetch(entry)).text()).matchAll(/import\("(.+?)"\)/g)].map(
      ([, path]) => new URL(path, entry).href,
    );
    await Promise.all(pages.map((url) => import(url)));
    const scripts = performance
      .getEntriesByType('resource')
      .filter(({ name, initiatorType }) => name.endsWith('.js') && initiatorType !== 'fetch');
    return Object.fromEntries(scripts.map(({ name, encodedBodySize }) => [name, encodedBodySize]));
  });
  const bytes = Object.values(sizes).reduce((sum, size) => sum + size, 0);
  t.diagnostic(`${bytes} bytes in ${Object.keys(sizes).length} files`);
  for (const name of ['purchase_pages', 'de'])
    assert.ok(
      Object.keys(sizes).some((url) => url.includes(`/${name}.`)),
      name,
    );
  assert.ok(bytes > 0 && bytes <= 100_000, `${bytes} bytes`);
});
