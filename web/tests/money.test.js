// Checks that web/shared/money.ts formats the exact amount in every accepted currency.
import assert from 'node:assert/strict';
import test from 'node:test';
import { load } from './load.js';

const { default: DECIMALS } = await load('tables/currencies.json');

// Loads the module as a browser with this preferred language would.
const loadMoney = (language) => load('shared/money.ts', { 'navigator.languages': JSON.stringify([language]) });

const numberIn = (text) => /\d(.*\d)?/.exec(text)[0];

test('the currency table has the ISO 4217 decimals', () => {
  const sample = { EUR: 2, HUF: 2, RSD: 2, IDR: 2, ZWG: 2, JPY: 0, ISK: 0, KWD: 3, IQD: 3, XAU: undefined };
  for (const [currency, decimals] of Object.entries(sample)) assert.equal(DECIMALS[currency], decimals, currency);
});

test('every accepted currency is formatted with its exact amount', async () => {
  const { money, plain, shortMoney } = await loadMoney('en-US');
  const expected = { 0: '1,234,567', 2: '12,345.67', 3: '1,234.567' };
  for (const [currency, decimals] of Object.entries(DECIMALS)) {
    const amount = { currency, minor: 1_234_567 };
    assert.equal(numberIn(money(amount)), expected[decimals], currency);
    assert.equal(plain(amount), expected[decimals].replaceAll(',', ''), currency);
    assert.equal(numberIn(shortMoney(amount)), expected[decimals], currency);
    assert.equal(numberIn(shortMoney({ currency, minor: 15 * 10 ** decimals })), '15', currency);
  }
});

test('no locale rounds an amount or drops digits', async () => {
  const digitsOf = (text) => Number(text.replace(/\D/g, ''));
  for (const language of ['hu-HU', 'de-DE', 'de-CH', 'hi-IN', 'ja-JP']) {
    const { money, shortMoney } = await loadMoney(language);
    for (const [currency, decimals] of Object.entries(DECIMALS)) {
      for (const minor of [1, 499_050, 989_999_999_901])
        assert.equal(digitsOf(money({ currency, minor })), minor, `${currency} in ${language}`);
      assert.equal(
        digitsOf(shortMoney({ currency, minor: 100_000 * 10 ** decimals })),
        100_000,
        `${currency} in ${language}`,
      );
    }
  }
});
