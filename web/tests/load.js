import { build } from 'esbuild';
import { OPTIONS } from '../scripts/options.js';

// Compiles and imports a module, given by its path in web/. `define` replaces globals, as in esbuild.
export async function load(path, define = {}) {
  const { outputFiles } = await build({ ...OPTIONS, entryPoints: [path], define });
  return import(`data:text/javascript,${encodeURIComponent(`${outputFiles[0].text}//# sourceURL=${path}`)}`);
}
