// Checks the lock files and the development server.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import test from 'node:test';
import { WEB } from '../scripts/options.js';

test('the lock files have a hash and no download address for every package', () => {
  for (const folder of [WEB, `${WEB}../tests/pages/`, `${WEB}../tools/linters/`]) {
    const { packages } = JSON.parse(readFileSync(`${folder}package-lock.json`, 'utf8'));
    for (const [name, { integrity, resolved }] of Object.entries(packages))
      assert.ok(!name || (integrity && !resolved), name);
  }
});

test(
  'the development server replaces assets, forwards the API and reports a stopped shop',
  { timeout: 120_000 },
  async (t) => {
    const shop = createServer((request, response) => {
      if (request.method === 'POST') request.pipe(response);
      else
        response
          .setHeader('content-type', 'text/html')
          .end('<head><script src="/assets/shop.ABCD2345.js"></script></head>');
    });
    await once(shop.listen(0, '127.0.0.1').unref(), 'listening');
    const env = { PORT: '0', BOOKSTORE_URL: `http://127.0.0.1:${shop.address().port}` };
    const server = spawn(process.execPath, [`${WEB}scripts/dev.js`], { env, stdio: ['ignore', 'pipe', 'inherit'] });
    t.after(() => server.kill());
    const [url] = String(await once(server.stdout, 'data')).split(' ');
    const text = async (path, options) => (await fetch(new URL(path, url), options)).text();

    const [script, reload] = [...(await text('/')).matchAll(/src="(.+?)"/g)].map(([, path]) => path);
    assert.match(await text(script), /\/\/ shop\/main\.tsx/);
    assert.match(await text(reload), /location\.reload/);
    assert.equal(await text('/v1/checkout', { method: 'POST', body: 'order' }), 'order');
    await new Promise((resolve) => shop.close(resolve));
    assert.match(await text('/'), /Start the shop/);
  },
);
