// Runs in the browser under `npm run dev`. It is a file because the pages forbid inline scripts.
new EventSource(new URL('esbuild', import.meta.url)).addEventListener('change', () => location.reload());
