// Reads, finds and saves books.
import type { Schema } from '../shared/schema';
import { fetchJson } from './api';

export const BOOKS = '/admin/v1/books';

const SAVE_TIMEOUT_MS = 45_000; // Saving also rebuilds the search vocabulary.

const NO_CACHE = { cache: 'no-store' } as const;

export type BookRecord = Schema<'BookRecord'>;

export const readBook = (id: string) => fetchJson<BookRecord>(`${BOOKS}/${encodeURIComponent(id)}`);
const list = (query: string) =>
  fetchJson<Schema<'BookPage'>>(`/v1/books?${query}`, NO_CACHE).then(({ items }) => items);

// Searches by keywords or ISBN, then falls back to a lookup by book id.
export async function findBooks(text: string): Promise<BookRecord[]> {
  const items = await list(`mode=keyword&limit=20&q=${encodeURIComponent(text)}`);
  return items.length > 0
    ? items
    : readBook(text).then(
        (book) => [book],
        () => [],
      );
}

// Returns the currency of the catalogue's first book, or '' if there is none.
export const catalogueCurrency = () =>
  list('limit=1').then(
    ([first]) => first?.price.currency ?? '',
    () => '',
  );

export const isNew = (book: BookRecord) => book.revision === undefined;

export const isOnSale = ({ status = 'on_sale' }: Pick<BookRecord, 'status'>) => status === 'on_sale';

export function saveBook(book: BookRecord, original: BookRecord) {
  const request = { body: JSON.stringify(book), headers: { 'Content-Type': 'application/json' } };
  if (isNew(original)) return fetchJson<BookRecord>(BOOKS, { ...request, method: 'POST' }, SAVE_TIMEOUT_MS);
  return fetchJson<BookRecord>(
    `${BOOKS}/${original.id}`,
    { ...request, method: 'PUT', headers: { ...request.headers, 'If-Match': `"${original.revision}"` } },
    SAVE_TIMEOUT_MS,
  );
}
