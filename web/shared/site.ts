// The shop's name and sub-path, which the server writes into the head of every page.
const setting = (name: string) => globalThis.document?.querySelector<HTMLMetaElement>(`meta[name="${name}"]`)?.content;

export const SHOP_NAME = setting('application-name') ?? 'Bookstore';

// Read from the server's header, before the script replaces it.
export const LOGO_URL = globalThis.document?.querySelector<HTMLImageElement>('.logo')?.src;

// Empty at the root of a host, otherwise a path such as "/shop".
export const BASE_PATH = setting('base-path') ?? '';

// Returns the URL of `path`, such as "/v1/books". URLs that are not such a path, and those that the
// API has returned, are already complete.
export const withBase = (path: string) =>
  /^\/(?!\/)/.test(path) && !path.startsWith(`${BASE_PATH}/v1/`) ? BASE_PATH + path : path;

// The inverse of withBase(), for location.pathname.
export const withoutBase = (path: string) =>
  `${path}/`.startsWith(`${BASE_PATH}/`) ? path.slice(BASE_PATH.length) || '/' : path;

// Returns the path of a book's page, for withBase().
export const bookUrl = (id: string) => `/books/${encodeURIComponent(id)}`;
