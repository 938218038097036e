// Measures the shop's home page in a real browser against a running platform: npm run figures
// Targets: books painted within 500 ms and search results within 150 ms of the last keystroke (both
// p95 of 50 runs), and at most 90 KB of script.
import assert from 'node:assert/strict';
import test from 'node:test';
import { visit } from './shopper.js';

const RUNS = 50;
const WORDS = ['ursula', 'dune', 'war and', 'whale', 'poetry', 'emma', 'history of', 'love', 'algorithms', 'faust'];
const p95 = (times) => [...times].sort((a, b) => a - b)[Math.ceil(0.95 * times.length) - 1];
const report = (label, times) =>
  console.log(
    `${label}: median ${Math.round([...times].sort((a, b) => a - b)[times.length >> 1])} ms, p95 ${Math.round(p95(times))} ms of ${times.length}`,
  );

test('the home page meets its paint time and script size targets', { timeout: 300_000 }, async (t) => {
  const times = [];
  let script = 0;
  for (let i = 0; i < RUNS; i++) {
    const page = await visit(t, '/'); // A new context, so the cache is cold.
    await page.locator('#books .book').first().waitFor();
    const { painted, bytes } = await page.evaluate(
      () =>
        new Promise((resolve) => {
          // The last largest-contentful-paint entry is the time at which the books were painted.
          const bytes = performance
            .getEntriesByType('resource')
            .filter(({ name }) => name.endsWith('.js'))
            .reduce((sum, { encodedBodySize }) => sum + encodedBodySize, 0);
          new PerformanceObserver((list) => resolve({ painted: list.getEntries().at(-1).startTime, bytes })).observe({
            type: 'largest-contentful-paint',
            buffered: true,
          });
        }),
    );
    times.push(painted);
    script = bytes;
    await page.context().close();
  }
  report('navigation to largest contentful paint', times);
  console.log(`script: ${(script / 1000).toFixed(1)} KB compressed`);
  assert.ok(p95(times) <= 500);
  assert.ok(script <= 90_000);
});

test('search results meet their latency target', { timeout: 300_000 }, async (t) => {
  const page = await visit(t, '/');
  await page.locator('#books .book').first().waitFor();
  const times = [];
  for (let i = 0; i < RUNS; i++) {
    const input = page.getByLabel('Find a book');
    await input.fill('');
    await page.waitForURL((url) => url.search === '');
    const word = WORDS[i % WORDS.length];
    await page.evaluate(() => {
      window.renderedAt = 0;
      document.querySelector('input[type=search]').addEventListener('input', () => {
        window.lastKey = performance.now();
      });
      const observer = new MutationObserver(() =>
        requestAnimationFrame(() => {
          window.renderedAt = performance.now();
        }),
      );
      observer.observe(document.querySelector('#books'), { childList: true, subtree: true, characterData: true });
      window.previousObserver?.disconnect();
      window.previousObserver = observer;
    });
    await input.pressSequentially(word, { delay: 130 }); // A fast typist.
    await page.waitForFunction(() => window.renderedAt > window.lastKey);
    await page.waitForTimeout(300); // Wait for a later response, which would be the final one.
    times.push(await page.evaluate(() => window.renderedAt - window.lastKey));
  }
  report('last keystroke to updated results', times);
  assert.ok(p95(times) <= 150);
});
