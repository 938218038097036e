// Home and search. The address holds the question, so that a result can be kept, shared and gone back to.
import { useEffect, useId, useRef, useState } from 'react';
import { readBooks, type BookPage, type Suggestion } from './api';
import { askAsCustomer } from './customer';
import { Chosen, Filters } from './filters';
import { howMany, useBooks } from './search_results';
import { useKept } from './storage';
import { Nothing } from './empty_results';
import { BookItem, Shelf, why } from './parts';
import { go, usePlace, useTitle } from '../shared/router';
import { address, asked, type Asking } from './search_query';

const TYPING_MS = 50;  // between two keys that are pressed as one

// ---- For those who have bought here before --------------------------------------------------------------------

function ForYou() {
  const [books, setBooks] = useState<Suggestion[]>([]);
  const { token } = useKept();
  useEffect(() => {
    if (!token) return;
    askAsCustomer<{ items: Suggestion[] }>('/v1/customers/me/recommendations?limit=6').then(({ body }) => setBooks(body.items), () => {});
  }, [token]);
  if (!books.some(({ because }) => because.kind === 'because_you_bought')) return null;  // what everybody buys is not for you
  return (
    <section id="for-you" aria-labelledby="for-you-title">
      <h2 id="for-you-title">For you</h2>
      <Shelf>{books.map((book) => <BookItem key={book.book_id} book={{ ...book, id: book.book_id }} reason={why(book.because)} />)}</Shelf>
    </section>
  );
}

// ---- The line ---------------------------------------------------------------------------------------------

// The address follows the line after a short pause; when it changes otherwise, by a link or by going back,
// the line follows the address.
function useLine(q: string) {
  const [typed, setTyped] = useState(q);
  const written = useRef(q);
  useEffect(() => {
    if (typed.trim() === written.current) return;
    const pause = setTimeout(() => {
      written.current = typed.trim();
      go(address(asked(new URLSearchParams(location.search), { q: typed })), { same: true, replace: true });
    }, TYPING_MS);
    return () => clearTimeout(pause);
  }, [typed]);
  useEffect(() => {
    if (q === written.current) return;
    written.current = q;
    setTyped(q);
  }, [q]);
  return [typed, setTyped] as const;
}

function Line({ page, lost, onEnter, ...asking }: Asking & { page?: BookPage; lost: boolean; onEnter: () => void }) {
  const [typed, setTyped] = useLine(asking.question.get('q') ?? '');
  const id = useId();
  const count = page && `${howMany(page)}${page.did_you_mean ? ` for “${page.did_you_mean}”` : ''}`;
  return (
    <form className="search" role="search" onSubmit={(event) => {
      event.preventDefault();
      onEnter();
    }}>
      <h1><label htmlFor={id}>Find a book</label></h1>
      <input type="search" id={id} name="q" placeholder="Title, author, ISBN" maxLength={200} autoComplete="off" autoCapitalize="off"
        spellCheck={false} enterKeyHint="search" value={typed} onChange={({ target }) => setTyped(target.value)} />
      <p className="small">
        <span role="status">{lost ? `No answer from the shop just now.${page ? ' These are the books from before.' : ''}` : count}</span>
        <Chosen {...asking} />
      </p>
    </form>
  );
}

// ---- The shelf ----------------------------------------------------------------------------------------------

function Found({ page, more }: { page: BookPage; more: () => Promise<void> }) {
  const shelf = useRef<HTMLDivElement>(null);
  const next = useRef<number>();
  useEffect(() => {  // the first of the new books gets the focus
    if (next.current !== undefined) shelf.current?.querySelectorAll<HTMLElement>('.book a')[next.current]?.focus();
    next.current = undefined;
  }, [page.items.length]);
  return (
    <div ref={shelf}>
      <Shelf>{page.items.map((book) => <BookItem key={book.id} book={book} />)}</Shelf>
      {page.next_cursor && <button className="button second" onClick={() => {
        next.current = page.items.length;
        more().catch(() => { next.current = undefined; });
      }}>Show more</button>}
    </div>
  );
}

// Returns the currency of the price filter, which the address gives in minor units only. If the filter leaves
// no book to take the currency from, fetches one.
function useCurrency(question: URLSearchParams, page?: BookPage): string | undefined {
  const [fallback, setFallback] = useState<string>();
  const needed = question.has('max_price') && page?.items.length === 0 && !fallback;
  useEffect(() => {
    if (needed) readBooks(new URLSearchParams({ limit: '1' })).then(({ items }) => setFallback(items[0]?.price.currency), () => { /* the label omits the amount */ });
  }, [needed]);
  return page?.items[0]?.price.currency ?? fallback;
}

export function Search() {
  const question = asked(usePlace().query);
  const { page, lost, more } = useBooks(question);
  const books = useRef<HTMLElement>(null);
  const q = question.get('q');
  useTitle(q ? `“${q}”` : undefined);
  const asking = { question, currency: useCurrency(question, page) };
  return (
    <main id="main" className="home" tabIndex={-1}>
      <Line page={page} lost={lost} {...asking} onEnter={() => books.current?.focus()} />
      {!`${question}` && <ForYou />}
      <Filters page={page} {...asking} />
      <section id="books" ref={books} aria-labelledby="books-title" tabIndex={-1}>
        <h2 id="books-title" className="unseen">Books</h2>
        {page && !page.items.length && <div id="none"><Nothing page={page} {...asking} /></div>}
        {page && <Found page={page} more={more} />}
      </section>
    </main>
  );
}
