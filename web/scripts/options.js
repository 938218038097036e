// The esbuild options that the build, the development server and the tests share.
import { fileURLToPath } from 'node:url';
import { tables } from '../tables/make_tables.js';
import { reactDom } from './react_dom.js';

export const WEB = fileURLToPath(new URL('..', import.meta.url));

export const OPTIONS = {
  absWorkingDir: WEB,
  entryPoints: [
    { in: 'shop/main.tsx', out: 'shop' },
    { in: 'shop/shop.css', out: 'shop' },
    { in: 'shop/icon.svg', out: 'icon' },
    { in: 'console/main.tsx', out: 'console' },
    { in: 'console/console.css', out: 'console' },
  ],
  outdir: 'assets',
  write: false,
  bundle: true,
  format: 'esm',
  target: 'es2020',
  charset: 'utf8',
  loader: { '.woff2': 'file', '.svg': 'copy' },
  plugins: [tables, reactDom],
};

// shop.HASH.js → shop.js
export const withoutHash = (name) => name.replace(/\.[A-Z0-9]{8}(?=\.\w+$)/, '');
