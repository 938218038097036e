// Types and HTTP client for the /v1 API, limited to what the shop uses. /openapi.json has the full
// specification.
import { setNewest } from './cache';
import { withBase } from '../shared/site';
import type { Schema } from '../shared/schema';

export type { Money } from '../shared/money';

export type Book = Schema<'Book'>;

// For each filter, the number of books that each value would match, with the other filters
// unchanged.
export type FilterCounts = NonNullable<BookPage['counts']>;

export type BookPage = Schema<'BookPage'>;

export type SuggestionReason = Schema<'SuggestionReason'>;
export type Suggestion = Schema<'Suggestion'>;
export type SuggestionList = Schema<'SuggestionList'>;

export type Status = Order['status'];

// An order as it is returned without the customer's token.
export type Order = Schema<'Order'>;
// An order as its customer sees it.
export type OwnOrder = Order & Required<Pick<Order, 'totals' | 'lines'>>;
export const isOwn = (order: Order): order is OwnOrder => 'lines' in order;

// Returns the status to show. For a completed order, it includes what has happened since the payment.
export function stageOf({ status, fulfilment }: Pick<Order, 'status' | 'fulfilment'>) {
  const later = (['partly_shipped', 'shipped', 'canceled'] as const).find((name) => name === fulfilment?.status);
  return status === 'completed' ? (later ?? status) : status;
}

export type OrderTotals = Schema<'OrderTotals'>;
export type Quote = Schema<'Quote'>;
export type ShopInfo = Schema<'Shop'>;

// A validation error. `pointer` is the JSON pointer of the field in the request.
export type FieldError = Schema<'FieldError'>;

// An error response: the API's problem details (RFC 9457), or an error from a proxy. A response
// without a problem code gets the code `no_answer`.
export class Problem extends Error {
  constructor(
    readonly status: number,
    readonly code: string,
    readonly errors: FieldError[] = [],
    readonly retryable = false,
    readonly retryAfterMs = 1000,
    readonly orderId?: string,
  ) {
    super(code);
  }
}

// Returns true if repeating the request would fail in the same way.
export const isPermanent = (error: unknown) => error instanceof Problem && error.status < 500 && error.status !== 429;

export interface ApiResponse<T> {
  status: number;
  body: T;
  etag: string | null;
}

export const REQUEST_TIMEOUT_MS = 30_000; // Longer than the server's own deadlines.

// `waitSeconds` > 0 makes the request a long poll (`Prefer: wait`) and extends its timeout.
export interface RequestOptions {
  method?: string;
  headers?: Record<string, string>;
  body?: unknown;
  signal?: AbortSignal;
  waitSeconds?: number;
}

// Sends a JSON request. Resolves for 2xx and for 304, which has no body. Rejects with a Problem for
// any other status, and with the error of fetch() on network failure, timeout or abort.
export async function apiRequest<T>(
  path: string,
  { method = 'GET', headers = {}, body, signal, waitSeconds = 0 }: RequestOptions = {},
): Promise<ApiResponse<T>> {
  const controller = new AbortController();
  const timer = setTimeout(() => controller.abort(), REQUEST_TIMEOUT_MS + 1000 * waitSeconds);
  const abort = () => controller.abort();
  signal?.addEventListener('abort', abort);
  if (signal?.aborted) abort();
  try {
    const response = await fetch(withBase(path), {
      method,
      headers: {
        ...headers,
        ...(body !== undefined && { 'Content-Type': 'application/json' }),
        ...(waitSeconds > 0 && { Prefer: `wait=${waitSeconds}` }),
      },
      body: body === undefined ? undefined : JSON.stringify(body),
      signal: controller.signal,
    });
    const payload =
      response.status === 304
        ? undefined
        : await response.json().catch((error) => {
            // A success whose body is cut off, or is the page of a captive portal, is a network failure.
            if (response.ok && response.status !== 204) throw error;
            return {};
          });
    if (response.ok || response.status === 304)
      return { status: response.status, body: payload, etag: response.headers.get('ETag') };
    throw new Problem(
      response.status,
      payload.code ?? 'no_answer',
      payload.errors,
      payload.retryable ?? response.status >= 500,
      payload.retry_after_ms ?? 1000,
      payload.order_id,
    );
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', abort);
  }
}

// ---- Books ----

const CACHED_BOOKS = 2000;

// The most recently fetched books. Pages render the cached copy first and then refresh it. `request`
// numbers the requests, so that a late response does not replace a newer one.
const bookCache = new Map<string, { book?: Book; request: number }>();
let bookRequests = 0;

export const cachedBook = (id: string) => bookCache.get(id)?.book;

function cacheBook(id: string, book: Book | undefined, request: number) {
  if ((bookCache.get(id)?.request ?? 0) <= request) setNewest(bookCache, id, { book, request }, CACHED_BOOKS);
}

// Adds books from another response. They do not replace those that the functions below have read.
export const cacheBooks = (books: Book[]) => books.forEach((book) => cacheBook(book.id, book, 0));

export async function readBook(id: string): Promise<Book> {
  const request = ++bookRequests;
  try {
    const { body } = await apiRequest<Book>(`/v1/books/${encodeURIComponent(id)}`);
    cacheBook(id, body, request);
    return body;
  } catch (error) {
    if (error instanceof Problem && error.status === 404) cacheBook(id, undefined, request);
    throw error;
  }
}

export async function readBooks(query: URLSearchParams, signal?: AbortSignal): Promise<BookPage> {
  const request = ++bookRequests;
  const { body } = await apiRequest<BookPage>(`/v1/books?${query}`, { signal });
  for (const book of body.items) cacheBook(book.id, book, request);
  return body;
}
