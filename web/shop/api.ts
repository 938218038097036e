// The shop's API as the pages use it. /openapi.json has the whole of it.
import type { Money } from '../shared/money';

export type { Money } from '../shared/money';

export interface Book {
  id: string; isbn13?: string; title: string; authors: string[]; year?: number; language: string;
  subjects: string[]; description: string; price: Money; available?: number;
  cover?: Picture;
}
export interface Picture { url: string; width: number; height: number }

// How many books each value of a filter would leave, as the other filters are set.
export type Counts = Record<string, [value: string | number, books: number][]>;

export interface BookPage {
  items: Book[]; next_cursor: string | null; total?: number; counts?: Counts;
  did_you_mean?: string; suggestions?: { reason: string; book: Book }[];
}

export interface Because {
  kind: 'bought_together' | 'similar' | 'because_you_bought' | 'popular';
  title?: string; customers?: number; subjects?: string[]; author?: string; next_volume?: boolean;
}
export interface Suggestion { book_id: string; title: string; authors: string[]; because: Because }

export type Status = 'received' | 'submitting' | 'in_review' | 'accepted' | 'executing' | 'completed'
  | 'failed' | 'needs_attention' | 'rejected' | 'canceled';

export interface Order {
  id: string; version: number; status: Status; reason?: string; created_at: string; updated_at: string;
  payment: { status: string; brand?: string; last4?: string };
  totals: { grand: Money };
  lines: { book_id: string; title: string; quantity: number; total: Money }[];
  customer_token?: string;
}

export interface FieldError { pointer: string; code: string; detail?: string }

// What the API says instead of an answer (RFC 9457), and what came from something between us and it.
export class Problem extends Error {
  constructor(readonly status: number, readonly code: string, readonly errors: FieldError[] = [],
    readonly retryable = false, readonly retryAfterMs = 1000, readonly orderId?: string) {
    super(code);
  }
}

export interface Answer<T> { status: number; body: T; etag: string | null }

export const ANSWER_MS = 30_000;  // the server's own deadlines are shorter

export interface Question { method?: string; headers?: Record<string, string>; body?: unknown; signal?: AbortSignal; waitS?: number }

// Rejects with a Problem, or with what fetch throws when nothing came back.
export async function ask<T>(path: string, { method = 'GET', headers = {}, body, signal, waitS = 0 }: Question = {}): Promise<Answer<T>> {
  const clock = new AbortController();
  const late = setTimeout(() => clock.abort(), ANSWER_MS + 1000 * waitS);
  const stop = () => clock.abort();
  signal?.addEventListener('abort', stop);
  if (signal?.aborted) stop();
  try {
    const answer = await fetch(path, {
      method,
      headers: { ...headers, ...body !== undefined && { 'Content-Type': 'application/json' }, ...waitS > 0 && { Prefer: `wait=${waitS}` } },
      body: body === undefined ? undefined : JSON.stringify(body),
      signal: clock.signal,
    });
    const said = answer.status === 304 ? undefined : await answer.json().catch(() => ({}));
    if (answer.ok || answer.status === 304) return { status: answer.status, body: said, etag: answer.headers.get('ETag') };
    throw new Problem(answer.status, said.code ?? 'no_answer', said.errors, said.retryable ?? answer.status >= 500,
      said.retry_after_ms ?? 1000, said.order_id);
  } finally {
    clearTimeout(late);
    signal?.removeEventListener('abort', stop);
  }
}

// ---- Books: what was seen once is shown at once, and then as it is now -----------------------------

const seen = new Map<string, Book>();

export const seenBook = (id: string) => seen.get(id);

export async function readBook(id: string): Promise<Book> {
  const { body } = await ask<Book>(`/v1/books/${encodeURIComponent(id)}`);
  seen.set(id, body);
  return body;
}

export async function readBooks(question: URLSearchParams, signal?: AbortSignal): Promise<BookPage> {
  const { body } = await ask<BookPage>(`/v1/books?${question}`, { signal });
  for (const book of body.items) seen.set(book.id, book);
  return body;
}
