// Tests of the console's book editor.
import assert from 'node:assert/strict';
import test from 'node:test';
import { checkLayout, signIn, TOKEN } from './operator.js';
import { accessible } from './shopper.js';

const admin = (page, method, path, data) =>
  page.request.fetch(`/admin/v1/books${path}`, { method, data, headers: { Authorization: `Bearer ${TOKEN()}` } });
const stored = async (page, id) => {
  const { revision, status, ...book } = await (await admin(page, 'GET', `/${id}`)).json();
  return book;
};
const field = (page, label) => page.locator('.book-form').getByLabel(label, { exact: true });
const button = (page, name) => page.getByRole('button', { name, exact: true });
const unfold = (page) => page.getByText(/^More fields/).click();
const PRICE = { currency: 'EUR', minor: 700 };

// Runs `work` on the catalogue page, and then deletes the books whose ids it has added to the list.
async function withEditor(t, work) {
  const page = await signIn(t);
  await page.getByRole('link', { name: 'Catalogue' }).click();
  const ids = [];
  try {
    await work(page, ids);
  } finally {
    for (const id of ids) await admin(page, 'DELETE', `/${id}`);
  }
}

async function open(page, query) {
  await page.getByLabel('Find a book').fill(query);
  await page.keyboard.press('Enter');
  await page
    .locator('tbody tr:only-child')
    .getByRole('button', { name: /^Change/ })
    .click();
  await field(page, 'Title').waitFor();
}

test('a book is added with every field, and every optional field can be cleared', (t) =>
  withEditor(t, async (page, ids) => {
    ids.push('editor-full');
    const optional = {
      'Note on this copy': 'Faded.',
      Subtitle: 'A Log',
      Authors: 'Lind, Mara\nIvo Brandt',
      'Other titles': 'Gezeiten',
      Series: 'Charts',
      Volume: '2',
      'Year first published': '１９９９',
      Description: 'One.\n\nTwo.',
      Subjects: 'sea',
      ISBN: '0-306-40615-2',
      Language: 'German',
      'Publication date': '2020-05',
      Publisher: 'Kestrel',
      'Cover URL': 'http://127.0.0.1:1/a.png',
      'Other barcodes': '0042',
      'Contributor 1': 'Una Holt',
      'Edition statement': '2nd',
      Pages: '96',
      Shelf: 'Attic',
      'Sales rank': '7',
      'Not for sale before': '2020-05-04',
    };
    await button(page, 'Add a book').click();
    assert.deepEqual(await page.locator('.book-form label:visible').allInnerTexts(), [
      'ISBN',
      'Title',
      'Authors',
      'Price in EUR',
      'Condition',
      'Current stock count',
    ]);
    await unfold(page);
    await page.getByRole('button', { name: /^Add a translator/ }).click();
    for (const [label, text] of Object.entries({
      ...optional,
      Id: 'editor-full',
      Title: 'Tides',
      'Currency code': 'kwd',
      'Price in KWD': '1,25',
      'Current stock count': '4',
    }))
      await field(page, label).fill(text);
    for (const [label, value] of Object.entries({
      Condition: 'good',
      Binding: 'spiral',
      'At the supplier': 'forthcoming',
      'Role 1': 'editor',
      'Staff pick': 'yes',
    }))
      await field(page, label).selectOption(value);
    assert.deepEqual(await accessible(page), []);
    await button(page, 'Save').click();
    await page.getByText('Added as editor-full.').waitFor();
    const required = {
      id: 'editor-full',
      title: 'Tides',
      price: { currency: 'KWD', minor: 1250 },
      on_hand: 4,
      committed: 0,
      available: 4,
    };
    assert.deepEqual(await stored(page, 'editor-full'), {
      ...required,
      condition: 'good',
      condition_note: 'Faded.',
      subtitle: 'A Log',
      authors: ['Lind, Mara', 'Ivo Brandt'],
      other_titles: ['Gezeiten'],
      series: { name: 'Charts', volume: '2' },
      year: 1999,
      description: 'One.\n\nTwo.',
      subjects: ['sea'],
      isbn13: '9780306406157',
      language: 'de',
      publication_date: '2020-05',
      publisher: 'Kestrel',
      cover_url: 'http://127.0.0.1:1/a.png',
      barcodes: ['0042'],
      contributors: [{ name: 'Una Holt', role: 'editor' }],
      binding: 'spiral',
      supplier_availability: 'forthcoming',
      edition: '2nd',
      page_count: 96,
      shelf_location: 'Attic',
      sales_rank: 7,
      embargo_date: '2020-05-04',
      staff_pick: true,
    });

    await button(page, 'Change Tides (used, good)').click();
    await unfold(page);
    for (const label of Object.keys(optional)) await field(page, label).clear();
    for (const [label, value] of Object.entries({
      Condition: 'new',
      Binding: '',
      'At the supplier': '',
      'Staff pick': '',
    }))
      await field(page, label).selectOption(value);
    await button(page, 'Save').click();
    await page
      .getByRole('status')
      .getByText(/^Tides: /)
      .waitFor();
    assert.deepEqual(await stored(page, 'editor-full'), {
      ...required,
      condition: 'new',
      authors: [],
      subjects: [],
      description: '',
      language: 'und',
    });
  }));

test('a typed field is protected from feeds until it is released', (t) =>
  withEditor(t, async (page, ids) => {
    ids.push('editor-release');
    await admin(page, 'POST', '', { id: 'editor-release', title: 'Tapir Trails', price: PRICE });
    await open(page, 'editor-release');
    await unfold(page);
    await field(page, 'Release price').check();
    await button(page, 'Save').click();
    await page
      .getByRole('status')
      .getByText(/^Tapir Trails: /)
      .waitFor();
    assert.deepEqual((await stored(page, 'editor-release')).protected_fields, ['title']);
  }));

test('an invalid field or a concurrent change saves nothing and keeps the input', (t) =>
  withEditor(t, async (page, ids) => {
    ids.push('editor-conflict');
    await admin(page, 'POST', '', { id: 'editor-conflict', title: 'Okapi Tracks', price: PRICE });
    await open(page, 'editor-conflict');
    for (const [label, bad, good] of [
      ['Price in EUR', '1.250', '8'],
      ['ISBN', '9780306406158', ''],
    ]) {
      await field(page, label).fill(bad);
      await button(page, 'Save').click();
      await field(page, label).and(page.locator('[aria-invalid=true]:focus')).waitFor();
      await field(page, label).fill(good);
    }
    await unfold(page);
    await field(page, 'Pages').fill('many');
    await unfold(page);
    await button(page, 'Save').click();
    await field(page, 'Pages').and(page.locator('[aria-invalid=true]:focus')).clear();
    await checkLayout(page, 'book-editor');
    await admin(page, 'PUT', '/editor-conflict', { title: 'Okapi Trails', price: PRICE });
    await button(page, 'Save').click();
    await page.getByText('The book has changed since it was read.').waitFor();
    assert.equal(await field(page, 'Price in EUR').inputValue(), '8');
    assert.deepEqual((await stored(page, 'editor-conflict')).price, PRICE);
    await page.getByRole('button', { name: /^Discard my changes/ }).click();
    await page.getByRole('alert').waitFor({ state: 'detached' });
    assert.equal(await field(page, 'Title').inputValue(), 'Okapi Trails');
  }));

test('a used copy becomes a separate offer of the same ISBN', (t) =>
  withEditor(t, async (page, ids) => {
    ids.push('editor-new');
    await admin(page, 'POST', '', {
      id: 'editor-new',
      isbn13: '9791000000008',
      title: 'Numbat Notes',
      price: PRICE,
      stock: 5,
    });
    await open(page, '9791000000008');
    await button(page, 'Add a used copy').click();
    await page.getByRole('heading', { name: 'Add a used copy of Numbat Notes' }).waitFor();
    await field(page, 'Price in EUR').fill('3.5');
    await button(page, 'Save').click();
    await page.getByText(/^Added as 9791000000008-/).waitFor();
    const {
      price,
      available,
      other_offers: [{ id, ...offer }],
    } = await (await page.request.get('/v1/books/editor-new')).json();
    ids.push(id);
    assert.deepEqual(
      { price, available, offer },
      {
        price: PRICE,
        available: 5,
        offer: {
          title: 'Numbat Notes',
          language: 'und',
          isbn13: '9791000000008',
          condition: 'good',
          price: { currency: 'EUR', minor: 350 },
          available: 1,
        },
      },
    );
  }));

test('unsaved input is discarded only after a confirmation', (t) =>
  withEditor(t, async (page, ids) => {
    for (const id of ['editor-first', 'editor-second']) {
      ids.push(id);
      await admin(page, 'POST', '', { id, title: `Quokka ${id}`, price: PRICE });
    }
    await page.getByLabel('Find a book').fill('quokka');
    await page.keyboard.press('Enter');
    await button(page, 'Change Quokka editor-first').click();
    await unfold(page);
    await field(page, 'Subtitle').fill('Draft');
    const other = button(page, 'Change Quokka editor-second');
    const confirming = (control, choice) =>
      Promise.all([page.waitForEvent('dialog').then((dialog) => dialog[choice]()), control.click()]);
    for (const control of [
      other,
      ...['Find', 'Add a book', 'Add a used copy', 'Close'].map((name) => button(page, name)),
      page.getByRole('link', { name: 'Orders' }).first(),
    ]) {
      await confirming(control, 'dismiss');
      assert.equal(await field(page, 'Subtitle').inputValue(), 'Draft');
    }
    await confirming(other, 'accept');
    await page.getByRole('heading', { name: 'Change Quokka editor-second' }).waitFor();
  }));
