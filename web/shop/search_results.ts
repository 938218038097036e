// Fetches, paginates and caches search results.
import { useEffect, useRef, useState } from 'react';
import { isPermanent, readBooks, type BookPage } from './api';
import { setNewest, useReturnCount } from './cache';
import { t } from './messages';

const PAGE_SIZE = 24;
const MAX_PAGE_SIZE = 100; // The limit of the API.
const RETRY_MS = 3000;
const CACHED_QUERIES = 50;

const EMPTY_PAGE: BookPage = { items: [], next_cursor: null, total: 0 };

const resultCache = new Map<string, BookPage>(); // By query string, for back navigation.

// The home page has a row of the newest books, so the list below it starts with others.
const defaultSort = (query: URLSearchParams) => (`${query}` ? 'featured' : 'available');

// Returns the request parameters for one page. By default, search results and the volumes of a series
// keep the API's order, and other lists start with the books that can be bought.
const pageParams = (query: URLSearchParams, books: number, cursor?: string) =>
  new URLSearchParams([
    ...query,
    ['limit', `${Math.min(Math.max(books, PAGE_SIZE), MAX_PAGE_SIZE)}`],
    ['group', 'work'],
    ...(['q', 'series', 'sort'].some((name) => query.has(name)) ? [] : [['sort', defaultSort(query)]]),
    ...(cursor ? [['cursor', cursor]] : []),
  ]);

// Appends pages to `page` until it has `books` books or all that match.
async function extend(page: BookPage, query: URLSearchParams, books: number, signal: AbortSignal): Promise<BookPage> {
  let { items, next_cursor } = page;
  for (let missing = books - items.length; missing > 0 && next_cursor; missing -= MAX_PAGE_SIZE) {
    const next = await readBooks(pageParams(query, missing, next_cursor), signal);
    // A book that was edited between two requests can be on both pages.
    items = [...new Map([...items, ...next.items].map((book) => [book.id, book])).values()];
    next_cursor = next.next_cursor;
  }
  return { ...page, items, next_cursor };
}

async function readFromStart(query: URLSearchParams, books: number, signal: AbortSignal): Promise<BookPage> {
  const first = await readBooks(pageParams(query, books), signal).catch((error) => {
    // An invalid query has no results.
    if (isPermanent(error)) return EMPTY_PAGE;
    throw error;
  });
  return extend(first, query, books, signal);
}

// Shows the cached results of `query` at once, reads as many again, and retries until that succeeds.
// After stop(), neither callback is called.
function loadResults(query: URLSearchParams, onPage: (page: BookPage) => void, onOffline: () => void) {
  const controller = new AbortController();
  const { signal } = controller;
  let page = resultCache.get(`${query}`);
  let retryTimer = 0;
  let refreshing: Promise<void>;
  let extending: Promise<void> | undefined;

  const show = (next: BookPage) => {
    if (signal.aborted) return;
    page = next;
    setNewest(resultCache, `${query}`, next, CACHED_QUERIES);
    // A reload reads as many books again.
    if (next.items.length > PAGE_SIZE) history.replaceState({ ...history.state, books: next.items.length }, '');
    onPage(next);
  };
  // Refreshing and extending take turns, so that neither overwrites the other's result.
  const refresh = () => {
    refreshing = Promise.allSettled([extending])
      .then(() => readFromStart(query, Math.max(page?.items.length ?? 0, history.state?.books ?? 0), signal))
      .then(show, () => {
        if (signal.aborted) return;
        onOffline();
        retryTimer = window.setTimeout(refresh, RETRY_MS);
      });
  };
  const appendPage = async () => {
    if (!page) return;
    const books = page.items.length + PAGE_SIZE;
    try {
      show(await extend(page, query, books, signal));
    } catch (error) {
      if (isPermanent(error))
        show(await readFromStart(query, books, signal)); // The cursor is no longer valid.
      else if (!signal.aborted) throw error;
    }
  };

  if (page) onPage(page);
  refresh();
  return {
    loadMore: () =>
      (extending ??= refreshing.then(appendPage).finally(() => {
        extending = undefined;
      })),
    stop() {
      controller.abort();
      clearTimeout(retryTimer);
    },
  };
}

// Returns the results loaded so far. They are those of `pageQuery`, which is the previous query until
// the first response arrives. `offline` is true while requests fail. `loadMore` appends the next
// page, and rejects if that fails.
export function useBooks(query: URLSearchParams) {
  const key = `${query}`;
  const [results, setResults] = useState({ page: resultCache.get(key), pageQuery: key, offline: false });
  const loader = useRef<ReturnType<typeof loadResults>>();
  const returnCount = useReturnCount();
  useEffect(() => {
    loader.current = loadResults(
      new URLSearchParams(key),
      // For a large catalogue, the first response may not include the filter counts yet.
      (page) =>
        setResults((previous) => ({
          page: { ...page, counts: page.counts ?? previous.page?.counts },
          pageQuery: key,
          offline: false,
        })),
      () => setResults((previous) => ({ ...previous, offline: true })),
    );
    return loader.current.stop;
  }, [key, returnCount]);
  return { ...results, loadMore: async () => loader.current?.loadMore() };
}

// Related books are not counted.
function formatResultCount({
  items,
  next_cursor,
  total,
  matches = total,
  more_matches,
  approximate,
}: BookPage): string {
  const loaded = items.filter(({ related }) => !related).length;
  const count = next_cursor ? Math.max(matches ?? 0, loaded) : loaded;
  if (!count) return t(items.length ? 'search.only_related' : 'search.count_none');
  if (more_matches || (matches === undefined && next_cursor)) return t('search.count_more_than', { count });
  return t(approximate && next_cursor ? 'search.count_about' : 'search.count', { count });
}

// Returns the count, and says so if the results are not those of the typed words. `pageQuery` is the
// query string for which `page` was read.
export function describeResults(page: BookPage, pageQuery: string): string {
  const books = formatResultCount(page);
  if (!page.did_you_mean || !page.items.length) return books;
  const typed = new URLSearchParams(pageQuery).get('q') ?? '';
  return t('search.count_for', { typed, books, query: page.did_you_mean });
}
