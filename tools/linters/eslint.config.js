// ESLint's configuration for all TypeScript and JavaScript. Paths are relative to the repository's root.
import js from '@eslint/js';
import { defineConfig } from 'eslint/config';
import reactHooks from 'eslint-plugin-react-hooks';
import globals from 'globals';
import typescript from 'typescript-eslint';

// Allows `const { omitted, ...rest } = object`.
const UNUSED_VARIABLES = ['error', { ignoreRestSiblings: true }];

export default defineConfig(
  js.configs.recommended,
  { rules: { 'no-nested-ternary': 'error', 'no-unused-vars': UNUSED_VARIABLES } },
  // The browser tests run in Node.js and pass functions to the page.
  { files: ['**/*.js'], languageOptions: { globals: globals.nodeBuiltin } },
  { files: ['tests/pages/*.js', 'docs/*.js', 'web/scripts/reload.js'], languageOptions: { globals: globals.browser } },
  {
    files: ['**/*.{ts,tsx}'],
    extends: [typescript.configs.recommended],
    rules: { '@typescript-eslint/no-unused-vars': UNUSED_VARIABLES },
  },
  {
    files: ['web/**/*.{ts,tsx}'],
    plugins: { 'react-hooks': reactHooks },
    rules: {
      // The plugin's other rules are those of React Compiler, which the build does not use.
      'react-hooks/rules-of-hooks': 'error',
      'react-hooks/exhaustive-deps': 'error',
      'max-lines-per-function': ['error', 100],
    },
  },
);
