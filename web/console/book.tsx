// Finds a book to edit, exclude from suggestions or take off sale, and adds a book or a used copy.
import { useEffect, useRef, useState, type FormEvent } from 'react';
import { money } from '../shared/money';
import type { Schema } from '../shared/schema';
import { fetchJson, errorMessage } from './api';
import { conditionSuffix, usedCopyOf, type BookRecord } from './book_fields';
import { BOOKS, BookForm, mayCloseForm } from './book_form';
import { plural } from './format';

const NO_CACHE = { cache: 'no-store' } as const;
const EXCLUSIONS = '/admin/v1/suggestions/exclusions';
const read = (id: string) => fetchJson<BookRecord>(`${BOOKS}/${encodeURIComponent(id)}`);
const list = (query: string) => fetchJson<Schema<'BookPage'>>(`/v1/books?${query}`, NO_CACHE).then(({ items }) => items);
const nameOf = (book: BookRecord) => book.title + conditionSuffix(book.condition);
const offerOf = ({ price, available = 0 }: BookRecord) => `${money(price)}, ${available > 0 ? `${plural(available, 'copy', 'copies')} for sale` : 'sold out'}`;
const savedMessage = (book: BookRecord) => `${nameOf(book)}: ${offerOf(book)}.`;

interface StoredBookProps { id: string; onDone: (message: string, book?: BookRecord) => void; onCopy: (book: BookRecord) => void }

// The editor of an existing book. Calls onDone() without a book if it was removed.
function StoredBook({ id, onDone, onCopy }: StoredBookProps) {
  const [book, setBook] = useState<BookRecord>();
  const [excluded, setExcluded] = useState<boolean>();
  const [confirming, setConfirming] = useState(false);
  const [failure, setFailure] = useState('');
  const attempt = async (work: () => Promise<void>) => {
    setFailure('');
    try { await work(); } catch (error) { setFailure(errorMessage(error)); }
  };
  const load = () => attempt(async () => setBook(await read(id)));
  useEffect(() => {
    load();
    attempt(async () => setExcluded((await fetchJson<Schema<'ExclusionList'>>(EXCLUSIONS)).items.some((item) => item.book_id === id)));
  }, [id]);
  const alert = failure && <p role="alert">{failure}</p>;
  if (!book) return alert;
  const remove = () => attempt(async () => {
    await fetchJson(`${BOOKS}/${id}`, { method: 'DELETE' });
    onDone(`${nameOf(book)} is off sale.`);
  });
  const toggleExclusion = () => mayCloseForm() && attempt(async () => {
    await fetchJson(`${EXCLUSIONS}/${id}`, { method: excluded ? 'DELETE' : 'POST' });
    onDone(excluded ? `${book.title} can be suggested again.` : `${book.title} is excluded from all suggestions. Shoppers can still find and buy it.`, book);
  });
  return <>
    <BookForm key={book.revision} book={book} onSaved={(saved) => onDone(savedMessage(saved), saved)} onReload={load}>
      <button type="button" className="button second" onClick={() => mayCloseForm() && onDone('', book)}>Close</button>
      <button type="button" className="button second" onClick={() => onCopy(usedCopyOf(book))}>Add a used copy</button>
      {excluded !== undefined && <button type="button" className="button second" onClick={toggleExclusion}>{excluded ? 'Include in suggestions' : 'Exclude from suggestions'}</button>}
      {!confirming && <button type="button" className="button second" onClick={() => setConfirming(true)}>Take off sale</button>}
    </BookForm>
    {confirming && <div className="notice">
      <p>The shop will no longer show or sell {nameOf(book)}. Existing orders are still executed. Import or add it again to restore it.</p>
      <p className="actions"><button type="button" className="button" onClick={remove}>Take it off sale</button> <button type="button" className="button second" onClick={() => setConfirming(false)}>Cancel</button></p>
    </div>}
    {alert}
  </>;
}

// Searches by keywords or ISBN, then falls back to a lookup by book id.
export async function findBooks(text: string): Promise<BookRecord[]> {
  const items = await list(`mode=keyword&limit=20&q=${encodeURIComponent(text)}`);
  return items.length > 0 ? items : read(text).then((book) => [book], () => []);
}

// Returns the currency of the catalogue's first book, or '' if there is none.
export const catalogueCurrency = () => list('limit=1').then(([first]) => first?.price.currency ?? '', () => '');

const emptyBook = async (): Promise<BookRecord> => ({ title: '', price: { currency: await catalogueCurrency(), minor: 0 } });

export function BookEditor() {
  const [found, setFound] = useState<BookRecord[]>([]);
  // The id of the book that is being edited, or the initial values of a book that is being added.
  const [open, setOpen] = useState<string | BookRecord>();
  const [message, setMessage] = useState('');
  const status = useRef<HTMLParagraphElement>(null);
  const searches = useRef(0);
  const show = (next: typeof open, books?: BookRecord[]) => {
    if (next !== open && !mayCloseForm()) return;
    searches.current++;
    if (books) setFound(books);
    setOpen(next);
    setMessage('');
  };
  const onSearch = async (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const text = `${new FormData(event.currentTarget).get('book')}`.trim();
    const search = ++searches.current;
    const books = await findBooks(text).catch(errorMessage);
    if (search !== searches.current) return;
    if (typeof books === 'string') return setMessage(books);
    show(books.find(({ id }) => books.length === 1 || id === text)?.id, books);
    if (books.length === 0) setMessage(`No book matches “${text}”.`);
  };
  // Closes the form of the book `id`, unless another form has been opened while its request ran.
  const onDone = (form: typeof open, id: string | undefined, text: string, updated?: BookRecord) => {
    setFound((books) => (updated && !books.some((book) => book.id === id) ? [updated, ...books] : books.flatMap((book) => (book.id === id ? updated ?? [] : book))));
    setOpen((current) => (current === form ? undefined : current));
    setMessage(text);
    status.current?.focus();
  };
  return (
    <section className="one" aria-labelledby="one">
      <h2 id="one">Edit a book</h2>
      <search><form className="tools" onSubmit={onSearch}>
        <div className="field"><label htmlFor="book">Find a book</label>
          <input id="book" name="book" placeholder="title, author or ISBN" required maxLength={200} autoComplete="off" spellCheck={false} /></div>
        <button className="button second">Find</button>
        {typeof open !== 'object' && <button type="button" className="button second" onClick={async () => show(await emptyBook())}>Add a book</button>}
      </form></search>
      <p role="status" ref={status} tabIndex={-1}>{message}</p>
      {typeof open === 'object' && <>
        <h3>{open.title ? <>Add a used copy of <bdi>{open.title}</bdi></> : 'Add a book'}</h3>
        <BookForm book={open} onSaved={(saved) => onDone(open, saved.id, `Added as ${saved.id}. ${savedMessage(saved)}`, saved)}>
          <button type="button" className="button second" onClick={() => onDone(open, undefined, '')}>Cancel</button>
        </BookForm>
      </>}
      {found.length > 0 && <ul className="found">{found.map((book) => (
        <li key={book.id}>
          <bdi>{nameOf(book)}</bdi>{!!book.authors?.length && <>, <bdi>{book.authors.join(', ')}</bdi></>}: {offerOf(book)} <span className="soft small">{book.id}</span>{' '}
          {book.id !== undefined && book.id === open
            ? <StoredBook id={book.id} onDone={(text, updated) => onDone(open, book.id, text, updated)} onCopy={show} />
            : <button className="button text" aria-label={`Change ${nameOf(book)}`} onClick={() => show(book.id)}>Change</button>}
        </li>
      ))}</ul>}
    </section>
  );
}
