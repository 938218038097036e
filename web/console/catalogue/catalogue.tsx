// Catalogue page: the search, filters and pages of the table of books, and the editor of one book.
import { useEffect, useRef, useState } from 'react';
import { navigate } from '../../shared/router';
import type { Schema } from '../../shared/schema';
import { BOOKS } from '../books';
import { LoadError } from '../components';
import { Field } from '../field';
import { useOutcome } from '../outcome';
import { onFields, useFilters, useResource } from '../requests';
import { NeedsScope } from '../session';
import { BookEditor, emptyBook, type EditedBook } from './book';
import { BookTable } from './book_table';
import { mayCloseForm } from './leave_confirmation';

function Filters({
  filter,
  onSearch,
}: {
  filter: ReturnType<typeof useFilters>['filter'];
  onSearch: (text: string) => void;
}) {
  const input = useRef<HTMLInputElement>(null);
  const text = filter('q').value;
  useEffect(() => {
    input.current!.value = text;
  }, [text]);
  // The text is selected, so that the next scanned barcode replaces it.
  const search = onFields(({ book }) => {
    onSearch(book.trim());
    input.current!.select();
  });
  return (
    <form role="search" className="fields" onSubmit={search}>
      <div className="field">
        <label htmlFor="book">Find a book</label>
        <input
          ref={input}
          id="book"
          name="book"
          placeholder="title, author or ISBN"
          maxLength={200}
          autoComplete="off"
          spellCheck={false}
        />
      </div>
      <button className="button second">Find</button>
      <Field
        label="Stock"
        choices={{ '': 'Any', available: 'Available', low: 'Three or fewer', sold_out: 'Sold out' }}
        {...filter('stock')}
      />
      <Field label="New or used" choices={{ '': 'Any', new: 'New', used: 'Used' }} {...filter('condition')} />
      <Field label="Status" choices={{ '': 'Any', on_sale: 'On sale', off_sale: 'Off sale' }} {...filter('status')} />
      <Field label="Cover image" choices={{ '': 'Any', missing: 'Missing' }} {...filter('cover')} />
    </form>
  );
}

// Loads one page of books, and returns it with the buttons for the others. A new query starts at the first page.
function useBookPage(query: string) {
  const [position, setPosition] = useState({ query, cursors: [] as string[] });
  if (position.query !== query) setPosition({ query, cursors: [] });
  const { cursors } = position;
  const {
    data: page,
    error,
    outdated,
    reload,
  } = useResource<Schema<'StockList'>>(
    `${BOOKS}?limit=25${query}${cursors.length > 0 ? `&cursor=${cursors.at(-1)}` : ''}`,
  );
  const show = (next: string[]) => {
    setPosition({ query, cursors: next });
    document.getElementById('main')!.focus();
    scrollTo(0, 0);
  };
  const next = page?.next_cursor;
  const pager = (next || cursors.length > 0) && (
    <nav className="actions" aria-label="Pages">
      {cursors.length > 0 && (
        <button className="button second" onClick={() => show(cursors.slice(0, -1))}>
          Previous
        </button>
      )}
      <span>Page {cursors.length + 1}</span>
      {next && (
        <button className="button second" disabled={outdated} onClick={() => show([...cursors, next])}>
          Next
        </button>
      )}
    </nav>
  );
  return { page, error, outdated, reload, pager };
}

export function Catalogue() {
  const { query, filter } = useFilters(['q', 'stock', 'condition', 'status', 'cover', 'sort']);
  const { page, error, outdated, reload, pager } = useBookPage(query);
  const { report, announce, outcome } = useOutcome(reload);
  const [edited, setEdited] = useState<EditedBook>();
  const main = useRef<HTMLElement>(null);
  const edit = (next?: EditedBook) => {
    if (next !== edited && mayCloseForm()) setEdited(next);
  };
  const onDone = (message: string, addedId?: string) => {
    // Another page or form may have been opened while the request ran.
    if (!main.current) return;
    setEdited((current) => (current === edited ? undefined : current));
    if (addedId) navigate(`/console/catalogue?q=${addedId}`, { same: true });
    report(message);
  };
  return (
    <main ref={main} id="main" className="catalogue" tabIndex={-1} aria-busy={outdated || (!page && !error)}>
      <div className="tools">
        <h1>Catalogue and stock</h1>
        <NeedsScope scope="catalogue" task="Changing books and stock">
          {typeof edited !== 'object' && (
            <button className="button" onClick={async () => edit(await emptyBook())}>
              Add a book
            </button>
          )}
        </NeedsScope>
      </div>
      <Filters
        filter={filter}
        onSearch={(text) => {
          edit();
          filter('q').onChange(text);
        }}
      />
      {outcome}
      {edited && <BookEditor book={edited} onDone={onDone} onCopy={edit} />}
      <LoadError error={error} retry={reload} />
      <p role="status">
        {page?.items.length === 0 &&
          (query ? 'No book matches.' : 'There are no books yet. Add one, or import a file.')}
      </p>
      {page && page.items.length > 0 && (
        <BookTable
          items={page.items}
          sort={filter('sort').value || 'title'}
          onSort={filter('sort').onChange}
          report={announce}
          edit={edit}
        />
      )}
      {pager}
    </main>
  );
}
