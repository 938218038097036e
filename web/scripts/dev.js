// `npm run dev`: a proxy on loopback in front of the running shop at BOOKSTORE_URL. It replaces the scripts and
// styles of the shop's pages with a development build of this folder, and reloads the page after each change.
import http from 'node:http';
import https from 'node:https';
import { pipeline } from 'node:stream';
import { context } from 'esbuild';
import { OPTIONS, withoutHash } from './options.js';

const { BOOKSTORE_URL = 'http://127.0.0.1:8080', PORT = '5173' } = process.env;
const PREFIX = '/_dev'; // Paths below it go to esbuild's server.
const IDLE_TIMEOUT_MS = 120_000; // Longer than a long poll.

function fail(message) {
  console.error(message);
  process.exit(1);
}

function shopUrl() {
  try {
    const url = new URL(BOOKSTORE_URL);
    if (/^https?:$/.test(url.protocol)) return url;
  } catch {
    /* reported below */
  }
  return fail("BOOKSTORE_URL must be the shop's address, such as http://127.0.0.1:8080");
}

async function* withDevelopmentAssets(page) {
  let html = '';
  for await (const text of page.setEncoding('utf8')) html += text;
  yield html
    .replace(/<link rel="modulepreload".*?>/g, '')
    .replace(
      /(href|src)="(?:\/[^"]*)?\/assets\/([^"/]+)"/g,
      (_, attribute, name) => `${attribute}="${PREFIX}/${withoutHash(name)}"`,
    )
    .replace('</head>', `<script type="module" src="${PREFIX}/reload.js"></script></head>`);
}

function forward(request, response, target, path) {
  const headers = { ...request.headers, host: target.host, 'accept-encoding': 'identity' };
  const options = { method: request.method, path, headers, agent: false, timeout: IDLE_TIMEOUT_MS };
  const upstream = (target.protocol === 'https:' ? https : http).request(target, options, (reply) => {
    const isPage = reply.headers['content-type']?.startsWith('text/html');
    if (isPage) for (const name of ['content-length', 'etag']) delete reply.headers[name];
    response.writeHead(reply.statusCode, reply.headers).flushHeaders();
    pipeline(isPage ? withDevelopmentAssets(reply) : reply, response, () => {});
  });
  upstream.on('timeout', () => upstream.destroy());
  upstream.on('error', (error) => {
    if (response.headersSent) return response.destroy();
    response
      .writeHead(502, { 'content-type': 'text/plain' })
      .end(
        `${target.origin} does not respond (${error.code}). Start the shop with ./bookstore up, or set BOOKSTORE_URL.\n`,
      );
  });
  response.on('close', () => upstream.destroy());
  request.pipe(upstream);
}

const shop = shopUrl();
if (!/^\d+$/.test(PORT) || Number(PORT) > 65535) fail('PORT must be a number up to 65535');

const bundler = await context({
  ...OPTIONS,
  entryPoints: [...OPTIONS.entryPoints, { in: 'scripts/reload.js', out: 'reload' }],
  assetNames: '[name]',
  sourcemap: true,
});
await bundler.watch();
const assets = new URL(`http://127.0.0.1:${(await bundler.serve({ host: '127.0.0.1', port: 0 })).port}`);

const server = http.createServer((request, response) => {
  // Other names would let any web site reach the shop through DNS rebinding.
  if (!/^(localhost|127\.0\.0\.1)(:\d+)?$/.test(request.headers.host))
    response.writeHead(403).end('Open this page as localhost.\n');
  else if (request.url.startsWith(`${PREFIX}/`)) forward(request, response, assets, request.url.slice(PREFIX.length));
  else forward(request, response, shop, request.url);
});
server.on('error', (error) => fail(`cannot listen on port ${PORT} (${error.code}); set PORT to another one`));
server.listen(Number(PORT), '127.0.0.1', () => {
  console.log(
    `http://127.0.0.1:${server.address().port}${shop.pathname} shows the shop at ${shop.origin} and reloads after each change`,
  );
});
