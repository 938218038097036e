// `npm run build`: writes the assets, the HTML pages and routes.json to ../build/web.
//
// Placeholders such as "{shop.js}" become hashed file names. The server takes its static routes only from
// routes.json, and replaces placeholders in double braces, such as the sub-path "{{base}}", for each request.
import { mkdirSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { brotliCompressSync } from 'node:zlib';
import { build } from 'esbuild';
import { OPTIONS, WEB, withoutHash } from './options.js';

const PAGES = join(WEB, '../build/web');
const PART = `${PAGES}.part`; // A failed build leaves the previous pages in place.
const TYPES = {
  '.css': 'text/css; charset=utf-8',
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.woff2': 'font/woff2',
};
const CACHE_IMMUTABLE = 'public, max-age=31536000, immutable'; // File names contain a content hash.
const ASSETS = '{{base}}/assets/';
const SERVER_MESSAGE = /^(static|binding|book|condition|legal|role|supplier_availability)\./;

const read = (path) => readFileSync(join(WEB, path), 'utf8');

function write(path, contents) {
  mkdirSync(dirname(join(PART, path)), { recursive: true });
  writeFileSync(join(PART, path), contents);
}

// Writes a file and returns its entry for routes.json.
function publish(path, file, contents, cacheControl) {
  write(file, contents);
  if (file.endsWith('.js')) write(`${file}.br`, brotliCompressSync(contents));
  return { path, file, content_type: TYPES[extname(file)], cache_control: cacheControl };
}

// Returns the page with the names of its assets, and with links that load a script's imports in parallel with it.
function render(page, outputs) {
  const find = (name) => {
    const path = Object.keys(outputs).find((output) => withoutHash(basename(output)) === name);
    if (!path) throw new Error(`${page} refers to {${name}}, which is not built`);
    return path;
  };
  const preloads = (name) =>
    outputs[find(name)].imports
      .filter(({ kind }) => kind === 'import-statement')
      .map(({ path }) => `<link rel="modulepreload" href="${ASSETS}${basename(path)}">\n  `)
      .join('');
  return read(page)
    .replace(/<script type="module" src="\{(.+?)\}">/g, (tag, name) => preloads(name) + tag)
    .replace(/\{([\w-]+\.\w+)\}/g, (_, name) => ASSETS + basename(find(name)));
}

// With `apiUrls`, the path gets a copy of the page that preloads these requests.
function publishPage(path, page, html, apiUrls) {
  if (!apiUrls) return publish(path, page, html, 'no-cache');
  const links = apiUrls
    .map((url) => `  <link rel="preload" href="{{base}}${url.replaceAll('&', '&amp;')}" as="fetch" crossorigin>\n`)
    .join('');
  return publish(path, page.replace('.html', '-preload.html'), html.replace('</head>', `${links}</head>`), 'no-cache');
}

// Returns the texts of the pages that the server renders, by language and key.
function serverMessages() {
  const files = readdirSync(join(WEB, 'shop/messages'))
    .filter((file) => file.endsWith('.json'))
    .sort();
  return Object.fromEntries(
    files.map((file) => {
      const texts = Object.entries(JSON.parse(read(`shop/messages/${file}`)));
      return [basename(file, '.json'), Object.fromEntries(texts.filter(([key]) => SERVER_MESSAGE.test(key)))];
    }),
  );
}

// Copies the licences of the fonts and of every bundled package, so that they are installed with the pages.
function writeLicences(inputs) {
  const packages = Object.keys(inputs).flatMap((path) => path.match(/^.*node_modules\/(?:@[^/]+\/)?[^/]+/) ?? []);
  for (const folder of new Set(['fonts', ...packages])) {
    for (const file of readdirSync(join(WEB, folder)).filter((name) => /^licen[cs]e/i.test(name))) {
      write(`licences/${folder.split('node_modules/').at(-1)}/${file}`, read(`${folder}/${file}`));
    }
  }
}

async function main() {
  const names = '[name].[hash]';
  const { outputFiles, metafile } = await build({
    ...OPTIONS,
    metafile: true,
    splitting: true,
    minify: true,
    entryNames: names,
    chunkNames: names,
    assetNames: names,
  });
  const { headers, pages, api_preloads: apiUrls } = JSON.parse(read('routes.json'));
  rmSync(PART, { recursive: true, force: true });
  const routes = [
    ...Object.entries(pages).map(([path, page]) =>
      publishPage(path, page, render(page, metafile.outputs), apiUrls[path]),
    ),
    ...outputFiles.map(({ path, contents }) =>
      publish(`/assets/${basename(path)}`, `assets/${basename(path)}`, contents, CACHE_IMMUTABLE),
    ),
  ];
  writeLicences(metafile.inputs);
  write('routes.json', `${JSON.stringify({ headers, messages: serverMessages(), routes }, null, 1)}\n`);
  rmSync(PAGES, { recursive: true, force: true });
  renameSync(PART, PAGES);
  console.log(`wrote ${PAGES}`);
}

main().catch((error) => {
  if (!error.errors) console.error(error.message); // esbuild has printed its own errors.
  process.exitCode = 1;
});
