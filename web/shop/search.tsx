// The home and search page. The query is kept in the URL, so that results can be bookmarked, shared
// and restored by Back.
import { useEffect, useId, useLayoutEffect, useRef, useState } from 'react';
import { readBooks, type BookPage } from './api';
import { ActiveFilters, Filters } from './filters';
import { describeResults, useBooks } from './search_results';
import { t } from './messages';
import { Highlights } from './home';
import { EmptyResults } from './empty_results';
import { BookItem, BookGrid } from './components';
import { navigate, useRoute, useTitle } from '../shared/router';
import { SORTS, activeFilters, searchUrl, buildQuery, type QueryProps } from './search_query';

const DEBOUNCE_MS = 50; // Keystrokes closer together than this cause one search.

// ---- Search box ----

// Keeps the search box and the URL's `q` in sync. Typing updates the URL after a debounce delay; a
// link or Back updates the search box. The URL is not updated while `paused` is set.
function useSearchText(q: string, paused: boolean) {
  const [typed, setTyped] = useState(q);
  const urlText = useRef(q);
  useEffect(() => {
    if (paused || typed.trim() === urlText.current) return;
    const timer = setTimeout(() => {
      urlText.current = typed.trim();
      navigate(searchUrl(buildQuery(new URLSearchParams(location.search), { q: typed })), {
        same: true,
        replace: true,
      });
    }, DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [typed, paused]);
  useEffect(() => {
    if (q === urlText.current) return;
    urlText.current = q;
    setTyped(q);
  }, [q]);
  return [typed, setTyped] as const;
}

function SearchBox({
  page,
  pageQuery,
  offline,
  onEnter,
  ...queryProps
}: QueryProps & { page?: BookPage; pageQuery: string; offline: boolean; onEnter: () => void }) {
  // Text that an input method is still composing is not a query yet. On-screen keyboards are exempt,
  // because they compose every word in every script.
  const [composing, setComposing] = useState(false);
  const [typed, setTyped] = useSearchText(
    queryProps.query.get('q') ?? '',
    composing && !matchMedia('(pointer: coarse)').matches,
  );
  const id = useId();
  const count = page && describeResults(page, pageQuery);
  const offlineText = t(page ? 'search.offline_previous' : 'shop.offline');
  return (
    <form
      className="search"
      role="search"
      onSubmit={(event) => {
        event.preventDefault();
        onEnter();
      }}
    >
      <h1>
        <label htmlFor={id}>{t('search.label')}</label>
      </h1>
      <input
        type="search"
        id={id}
        name="q"
        placeholder={t('search.placeholder')}
        maxLength={200}
        autoComplete="off"
        autoCapitalize="off"
        spellCheck={false}
        enterKeyHint="search"
        value={typed}
        onChange={({ target }) => setTyped(target.value)}
        onCompositionStart={() => setComposing(true)}
        onCompositionEnd={() => setComposing(false)}
      />
      <p className="small">
        <span role="status">{offline ? offlineText : count}</span>
        <ActiveFilters {...queryProps} />
      </p>
    </form>
  );
}

// ---- Results ----

function defaultSortName(query: URLSearchParams): string {
  if (query.has('q')) return t('sort.relevance');
  return t(query.has('series') ? 'sort.volume' : 'sort.featured');
}

function SortControl({ query }: QueryProps) {
  const id = useId();
  return (
    <div className="field sort small">
      <label htmlFor={id}>{t('sort.label')}</label>
      <select
        id={id}
        value={query.get('sort') ?? ''}
        onChange={({ target }) =>
          navigate(searchUrl(buildQuery(query, { sort: target.value })), { same: true, replace: true })
        }
      >
        <option value="">{defaultSortName(query)}</option>
        {[...SORTS].map(([value, label]) => (
          <option key={value} value={value}>
            {t(label)}
          </option>
        ))}
      </select>
    </div>
  );
}

function Results({ page, queryText, loadMore }: { page: BookPage; queryText: string; loadMore: () => Promise<void> }) {
  const [failedPage, setFailedPage] = useState<BookPage>();
  const container = useRef<HTMLDivElement>(null);
  const focusIndex = useRef<number>();
  useEffect(() => {
    focusIndex.current = undefined;
  }, [queryText]); // The shopper is typing again.
  useEffect(() => {
    // After "Show more", focus the first new book.
    if (focusIndex.current !== undefined)
      container.current?.querySelectorAll<HTMLElement>('.book a')[focusIndex.current]?.focus();
    focusIndex.current = undefined;
  }, [page.items.length]);
  const [matches, related] = [false, true].map((wanted) =>
    page.items.filter((book) => Boolean(book.related) === wanted).map((book) => <BookItem key={book.id} book={book} />),
  );
  return (
    <div ref={container}>
      <BookGrid>{matches}</BookGrid>
      {related.length > 0 && (
        <section className="related" aria-label={t('search.related')}>
          <h2>{t('search.related')}</h2>
          <BookGrid>{related}</BookGrid>
        </section>
      )}
      {page.next_cursor && (
        <button
          className="button second"
          onClick={() => {
            focusIndex.current = page.items.length;
            setFailedPage(undefined);
            loadMore().catch(() => {
              focusIndex.current = undefined;
              setFailedPage(page);
            });
          }}
        >
          {t('search.show_more')}
        </button>
      )}
      {failedPage === page && (
        <p className="more-failed" role="alert">
          {t('search.more_failed')}
        </p>
      )}
    </div>
  );
}

// Returns the currency of the price filter, which the URL gives in minor units only. If the filter
// leaves no book to take the currency from, fetches one.
function useCurrency(query: URLSearchParams, page?: BookPage): string | undefined {
  const [fallback, setFallback] = useState<string>();
  const needed = query.has('max_price') && page?.items.length === 0 && !fallback;
  useEffect(() => {
    if (needed)
      readBooks(new URLSearchParams({ limit: '1' })).then(
        ({ items }) => setFallback(items[0]?.price.currency),
        () => {
          /* the label omits the amount */
        },
      );
  }, [needed]);
  return page?.items[0]?.price.currency ?? fallback;
}

export function Search() {
  const query = buildQuery(useRoute().query);
  const { page, pageQuery, offline, loadMore } = useBooks(query);
  const books = useRef<HTMLElement>(null);
  const q = query.get('q');
  useTitle(
    q
      ? t('search.title', { query: q })
      : (query.get('author') ?? query.get('series') ?? query.get('publisher') ?? undefined),
  );
  const queryProps = { query, currency: useCurrency(query, page) };
  const isHome = !q && !activeFilters(query).length;
  useLayoutEffect(() => {
    if (!isHome) scrollTo(0, 0);
  }, [isHome]); // Without the highlights, the list moves to the top.
  return (
    <main id="main" className="home" tabIndex={-1}>
      <SearchBox
        page={page}
        pageQuery={pageQuery}
        offline={offline}
        {...queryProps}
        onEnter={() => books.current?.focus()}
      />
      {isHome && <Highlights />}
      <Filters page={page} {...queryProps} />
      <section id="books" ref={books} aria-labelledby="books-title" tabIndex={-1}>
        <div className="list-head">
          <h2 id="books-title" className={isHome ? undefined : 'visually-hidden'}>
            {t(isHome ? 'home.all_books' : 'search.books')}
          </h2>
          {page?.items.length !== 0 && <SortControl query={query} />}
        </div>
        {page && !page.items.length && (
          <div id="none">
            <EmptyResults key={pageQuery} page={page} {...queryProps} query={new URLSearchParams(pageQuery)} />
          </div>
        )}
        {page && <Results page={page} queryText={`${query}`} loadMore={loadMore} />}
      </section>
    </main>
  );
}
