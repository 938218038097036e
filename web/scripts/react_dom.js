// An esbuild plugin that renames the DOM operations in react-dom to those that shared/translation.ts defines,
// such as removeChild to reactRemoveChild.
import { readFile } from 'node:fs/promises';

// Only calls and assignments. React also reads the nodes of other frames, which lack the new names.
const OPERATIONS = /(?<=\.)(?:(?:appendChild|insertBefore|removeChild)(?=\()|(?:nodeValue|textContent)(?=\s*=[^=]))/g;

const rename = (name) => `react${name[0].toUpperCase()}${name.slice(1)}`;

export const reactDom = {
  name: 'react-dom',
  setup(build) {
    build.onLoad({ filter: /node_modules[\\/]react-dom[\\/].*\.js$/ }, async ({ path }) => ({
      contents: (await readFile(path, 'utf8')).replace(OPERATIONS, rename),
    }));
  },
};
