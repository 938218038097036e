// Browser tests of the console's column mapping and export. They change no book.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { checkLayout, signIn } from './operator.js';

test('unknown columns of a UTF-16 file are mapped and previewed, and the export is downloaded', async (t) => {
  const page = await signIn(t);
  await page.getByRole('link', { name: 'Catalogue' }).click();
  await page.getByRole('link', { name: 'Import and export' }).click();
  const table = `\ufeffAlpha\tBeta\tGamma\r\nmapped-${Date.now()}\tŽabí král\t4,50 EUR\r\n`;
  await page
    .getByLabel('Choose a file')
    .setInputFiles({ name: 'till.txt', mimeType: 'text/plain', buffer: Buffer.from(table, 'utf16le') });
  await page.getByRole('heading', { name: /^till.txt: cannot be imported/ }).waitFor();
  for (const [column, field] of [
    ['Alpha', 'id'],
    ['Beta', 'title'],
    ['Gamma', 'price'],
  ]) {
    await page.getByLabel(`Field of the column ${column}`).selectOption(field);
  }
  await page
    .getByRole('region', { name: 'Preview' })
    .getByRole('row', { name: /Žabí král.*4\.50/ })
    .waitFor();
  await page.getByRole('button', { name: 'Import 1 line', disabled: false }).waitFor();
  await page.locator('[aria-label=Preview] ~ .column-mapping').waitFor();
  await checkLayout(page, 'import');

  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('button', { name: 'Export as CSV' }).click(),
  ]);
  assert.match(readFileSync(await download.path(), 'utf8'), /exported_stock[^]*Dune/);
});

test('a conflict and a warning about a column each end when the column is set to ignore', async (t) => {
  const page = await signIn(t);
  await page.getByRole('link', { name: 'Catalogue' }).click();
  await page.getByRole('link', { name: 'Import and export' }).click();
  const table = 'id,title,currency,Price,Price,Web price\nmapped-twice,Odes,EUR,4.00,5.00,6.00\n';
  await page
    .getByLabel('Choose a file')
    .setInputFiles({ name: 'till.csv', mimeType: 'text/csv', buffer: Buffer.from(table) });
  for (const [column, shown, message] of [
    ['Price (5)', 'price', /both mean price/],
    ['Web price', '', /looks like a price/],
  ]) {
    await page.getByText(message).waitFor();
    const list = page.getByLabel(`Field of the column ${column}`);
    assert.equal(await list.inputValue(), shown);
    await list.selectOption('ignore');
    await page.getByText(message).waitFor({ state: 'detached' });
  }
});
