// Generates the pages' address, card and currency tables from the server's sources, so that pages and
// server apply the same rules, and the tables of the shop's languages. tables.d.ts has their types.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const RULES = '../../src/common/validation';
const MAX_OPTIONAL_REGIONS = 10;
const DEFAULT_FORM = 'line1 / postal_code city';
const FIELDS = ['line1', 'line2', 'city', 'region', 'postal_code'];

// Returns the rows of a C++ table: {"DE", "ACZ", …}, → ['DE', 'ACZ', …]. String literals that continue
// on the next line are joined.
function rows(source) {
  return [...source.replace(/"\s*\n\s*"/g, '').matchAll(/^ *\{(.*)\},$/gm)].map(([, row]) =>
    row.match(/"[^"]*"|[^",\s]+/g).map((part) => part.replaceAll('"', '')),
  );
}

// Returns the form with a "?" after each field that the server does not require. `rule` holds the letters
// of the required fields: C city, S region, Z postal code, P city or region.
function markOptional(form, rule, hasPostalCode) {
  const optional = {
    city: !/[CP]/.test(rule),
    region: !rule.includes('S') && !(rule.includes('P') && !form.includes('city')),
    postal_code: !rule.includes('Z'),
  };
  const markRow = (row) =>
    row
      .split(' ')
      .filter((name) => name !== 'postal_code' || hasPostalCode)
      .map((name) => (optional[name] ? `${name}?` : name))
      .join(' ');
  return form.split(' / ').map(markRow).filter(Boolean).join(' / ');
}

// Returns the address forms by country code, combined with the server's rules.
function addresses(read) {
  const forms = JSON.parse(read('address_forms.json'));
  // Rows of other lengths belong to the region and territory tables.
  const countries = rows(read(`${RULES}/address_tables.inc`)).filter((row) => row.length === 5);
  return Object.fromEntries(
    countries.map(([country, rule, , pattern, example]) => {
      const form = markOptional(forms[country].form ?? DEFAULT_FORM, rule, pattern !== '');
      const entry = { ...forms[country], form, ...(pattern && { example }) };
      // A label becomes the name of its message: "ZIP code" → "zip_code".
      for (const field of FIELDS) entry[field] &&= entry[field].toLowerCase().replace(/[^\p{L}\d]+/gu, '_');
      // To keep the table small, an optional region with a long list becomes a text field.
      if (form.includes('region?') && entry.regions?.split('|').length > MAX_OPTIONAL_REGIONS) delete entry.regions;
      return [country, entry];
    }),
  );
}

// Returns the server's IIN ranges as [prefix length, from, to, brand], longest prefix first.
function cards(read) {
  return rows(read(`${RULES}/iin_ranges.inc`)).map(([first, last, digits, brand]) => [
    ...[digits, first, last].map(Number),
    brand.replace('&k', '').toLowerCase(),
  ]);
}

// Returns the number of decimals of every accepted currency: { EUR: 2, JPY: 0, … }.
function currencies(read) {
  const decimals = { kNone: 0, kTwo: 2, kThree: 3 };
  const table = {};
  for (const [, name, codes] of read('../../src/common/money/money.cc').matchAll(/string_view (k\w+) =([^;]*);/g)) {
    if (!(name in decimals)) throw new Error(`money.cc has the unknown list ${name}`);
    for (const code of codes.match(/[A-Z]{3}/g)) table[code] = decimals[name];
  }
  return table;
}

// Returns the keys of the messages that the browser uses, grouped by the part before their last dot:
// { cart: 'empty remove …', … }.
function messageKeys(read) {
  const groups = {};
  for (const key of Object.keys(JSON.parse(read('../shop/messages/en.json'))).sort()) {
    const dot = key.lastIndexOf('.');
    if (!key.startsWith('static.')) (groups[key.slice(0, dot)] ??= []).push(key.slice(dot + 1));
  }
  return Object.fromEntries(
    Object.keys(groups)
      .sort()
      .map((prefix) => [prefix, groups[prefix].join(' ')]),
  );
}

// Returns a language's texts in the order of messageKeys(), which makes its script 2 KB smaller.
function messages(read, name) {
  const texts = JSON.parse(read(`../shop/${name}.json`));
  const keys = Object.entries(messageKeys(read)).flatMap(([prefix, names]) =>
    names.split(' ').map((last) => `${prefix}.${last}`),
  );
  const missing = keys.filter((key) => !(key in texts));
  if (missing.length > 0) throw new Error(`${name}.json lacks some of its keys: ${missing.join(', ')}`);
  return keys.map((key) => texts[key]);
}

// Reports the files that it read even after an error, so that `npm run dev` notices the correction.
function loadTable({ path }) {
  const name = path.slice('tables/'.length, -'.json'.length);
  const watchFiles = [];
  const read = (file) => {
    watchFiles.push(fileURLToPath(new URL(file, import.meta.url)));
    return readFileSync(watchFiles.at(-1), 'utf8');
  };
  try {
    const table = ({ addresses, cards, currencies, message_keys: messageKeys }[name] ?? messages)(read, name);
    const count = Object.keys(table).length;
    if (count < (name === 'message_keys' ? 10 : 100))
      throw new Error(`only ${count} rows; has the format of its source changed?`);
    return { contents: JSON.stringify(table), loader: 'json', watchFiles };
  } catch (error) {
    return { errors: [{ text: `${watchFiles.at(-1)}: ${error.message}` }], watchFiles };
  }
}

// The esbuild plugin that provides the modules 'tables/NAME.json'.
export const tables = {
  name: 'tables',
  setup(build) {
    build.onResolve({ filter: /^tables\/.*\.json$/ }, ({ path }) => ({ path, namespace: 'tables' }));
    build.onLoad({ filter: /./, namespace: 'tables' }, loadTable);
  },
};
