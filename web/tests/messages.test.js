// Checks the shop's message files against each other and against the source.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { basename } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { load } from './load.js';

const SHOP = fileURLToPath(new URL('../shop', import.meta.url));
const read = (path) => JSON.parse(readFileSync(`${SHOP}/${path}`, 'utf8'));
const english = read('messages/en.json');

const placeholders = (text) => [...new Set(text.match(/\{\w+\}/g))].sort();
const generalForm = (message) => message.other ?? message;

for (const file of readdirSync(`${SHOP}/messages`)) {
  const language = basename(file, '.json');
  test(`${file} has the keys and placeholders of English, and the plural forms of its language`, () => {
    const messages = read(`messages/${file}`);
    assert.deepEqual(Object.keys(messages).sort(), Object.keys(english).sort());
    const plural = new Intl.PluralRules(language);
    const categories = new Set(Array.from({ length: 200 }, (_, count) => plural.select(count))).add('other');
    for (const [key, message] of Object.entries(messages)) {
      const expected = placeholders(generalForm(english[key]));
      assert.deepEqual(placeholders(generalForm(message)), expected, key);
      if (typeof message === 'string') continue;
      for (const category of categories) assert.ok(message[category], `${key} lacks "${category}"`);
      for (const form of Object.values(message))
        assert.deepEqual(
          placeholders(form).filter((name) => name !== '{count}' && !expected.includes(name)),
          [],
          key,
        );
    }
  });
}

test('every binding, condition, role and availability of the API has a message', () => {
  const { schemas } = read('../../src/services/orchestrator/schemas.json').components;
  for (const [prefix, schema] of Object.entries({
    binding: 'Binding',
    condition: 'Condition',
    role: 'ContributorRole',
    supplier_availability: 'SupplierAvailability',
  })) {
    assert.deepEqual(
      schemas[schema].enum.filter((value) => !english[`${prefix}.${value}`]),
      [],
      schema,
    );
  }
});

test("every field of every country's address form has a label", async () => {
  const { default: countries } = await load('tables/addresses.json');
  const labels = Object.values(countries).flatMap((country) =>
    country.form.match(/\w+/g).map((name) => country[name] ?? name),
  );
  assert.ok(labels.length > 0, 'found no fields');
  assert.deepEqual(
    labels.filter((label) => !english[`address.${label}`]),
    [],
  );
});

const TEXT_ATTRIBUTES = /^(aria-label|placeholder|title|alt|label|hint)$/;

// Returns the text between tags, the text attributes, and every other string that looks like prose.
function literalTexts(file, source) {
  const found = [];
  const visit = (node) => {
    if (ts.isNewExpression(node) && node.expression.getText() === 'Error') return; // Not shown to shoppers.
    const shown =
      ts.isJsxText(node) ||
      (ts.isStringLiteral(node) && ts.isJsxAttribute(node.parent) && TEXT_ATTRIBUTES.test(node.parent.name.getText()));
    const prose =
      (ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node)) &&
      /^\s*[A-Z][a-z]+ [a-z]+|[a-z]+ [a-z]+[.?!]\s*$/.test(node.text);
    if (shown ? /\p{L}/u.test(node.text) : prose) found.push(`${basename(file)}: ${node.text.trim()}`);
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile(file, source, ts.ScriptTarget.Latest, true));
  return found;
}

test('literalTexts finds texts but not class names or keys', () => {
  const source = '<p className="small soft" title="Tip">Hello {ok ? t("a.b") : `You have ${n}`}</p>';
  assert.deepEqual(literalTexts('a.tsx', source), ['a.tsx: Tip', 'a.tsx: Hello', 'a.tsx: You have']);
});

test('the source of the shop contains no interface text', () => {
  const files = ts.sys.readDirectory(SHOP, ['.ts', '.tsx']);
  assert.deepEqual(
    files.flatMap((file) => literalTexts(file, readFileSync(file, 'utf8'))),
    [],
  );
});
