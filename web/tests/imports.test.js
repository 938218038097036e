// Checks the import graph of web/, including type-only and dynamic imports.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import test from 'node:test';
import { build } from 'esbuild';
import ts from 'typescript';
import { OPTIONS, WEB } from '../scripts/options.js';

// Returns the modules that `file` imports by a relative path.
function importsOf(file) {
  const names = ts.preProcessFile(readFileSync(file, 'utf8')).importedFiles.map(({ fileName }) => fileName);
  return names
    .filter((name) => name.startsWith('.'))
    .map((name) => {
      const { resolvedModule } = ts.resolveModuleName(
        name,
        file,
        { moduleResolution: ts.ModuleResolutionKind.Bundler, resolveJsonModule: true },
        ts.sys,
      );
      assert.ok(resolvedModule, `${file}: cannot resolve ${name}`);
      return resolvedModule.resolvedFileName;
    });
}

// Returns one cycle for each back edge of a depth-first search.
function findCycles(nodes, edgesOf) {
  const cycles = [];
  const visited = new Set();
  const visit = (node, path) => {
    if (path.includes(node)) cycles.push([...path.slice(path.indexOf(node)), node]);
    if (visited.has(node)) return;
    visited.add(node);
    for (const next of edgesOf(node)) visit(next, [...path, node]);
  };
  for (const node of nodes) visit(node, []);
  return cycles;
}

test('findCycles reports a cycle but not a shared dependency', () => {
  const graph = { a: ['b', 'c'], b: ['d'], c: ['d', 'a'], d: [] };
  assert.deepEqual(
    findCycles(Object.keys(graph), (node) => graph[node]),
    [['a', 'c', 'a']],
  );
});

test('the shop bundles no package but React', async () => {
  const { metafile } = await build({ ...OPTIONS, entryPoints: ['shop/main.tsx'], metafile: true });
  const packages = Object.keys(metafile.inputs).flatMap((path) => /node_modules\/([^/]+)/.exec(path)?.[1] ?? []);
  assert.deepEqual(new Set(packages), new Set(['react', 'react-dom', 'scheduler']));
});

test('web/ has no import cycle', () => {
  const files = ts.sys.readDirectory(WEB, ['.ts', '.tsx'], ['node_modules']);
  assert.ok(files.flatMap(importsOf).length > 0, 'found no imports');
  assert.deepEqual(
    findCycles(files, importsOf).map((cycle) => cycle.map((file) => relative(WEB, file)).join(' → ')),
    [],
  );
});
