// The books that answer a question, page after page.
import { useEffect, useState } from 'react';
import { Problem, readBooks, type BookPage } from './api';

const PAGE = 24;
const RETRY_MS = 3000;

// Without a question the shelf begins with what is new.
const pageOf = (question: URLSearchParams, cursor = '') => new URLSearchParams([
  ...question, ['limit', `${PAGE}`], ...question.has('q') ? [] : [['sort', 'newest']], ...cursor ? [['cursor', cursor]] : [],
]);

const NONE: BookPage = { items: [], next_cursor: null, total: 0, counts: {} };

const found = new Map<string, BookPage>();  // for the way back

const find = (question: URLSearchParams, signal: AbortSignal) =>
  readBooks(pageOf(question), signal).catch((reason) => {
    if (reason instanceof Problem && reason.status < 500) return NONE;  // no question that can be answered
    throw reason;
  });

export function useBooks(question: URLSearchParams) {
  const text = `${question}`;
  const [page, setPage] = useState<BookPage | undefined>(found.get(text));
  const [lost, setLost] = useState(false);
  const show = (next: BookPage) => {
    found.set(text, next);
    setPage((before) => ({ ...next, counts: next.counts ?? before?.counts }));  // old filters stay until there are new ones
    setLost(false);
  };

  useEffect(() => {
    const gone = new AbortController();
    let later = 0;
    const read = () => find(question, gone.signal).then(show).catch(() => {
      if (gone.signal.aborted) return;  // a later key was faster
      setLost(true);
      later = window.setTimeout(read, RETRY_MS);
    });
    const known = found.get(text);
    if (known) setPage(known);
    if (!known?.counts) read();  // a large catalogue is counted behind its first answer
    return () => {
      gone.abort();
      clearTimeout(later);
    };
  }, [text]);

  const more = async () => {
    if (!page?.next_cursor) return;
    const next = await readBooks(pageOf(question, page.next_cursor));
    show({ ...page, items: [...page.items, ...next.items], next_cursor: next.next_cursor });
  };
  return { page, lost, more };
}

export function howMany({ items, next_cursor, total }: BookPage): string {
  const books = next_cursor ? Math.max(total ?? 0, items.length) : items.length;
  if (total === undefined && next_cursor) return `More than ${books} books`;
  return books === 1 ? '1 book' : `${books || 'No'} books`;
}
