// The books that a voucher does not apply to, and the search that adds one.
import { useRef, useState } from 'react';
import { errorMessage } from '../api';
import { findBooks, type BookRecord } from '../books';
import { Field } from '../field';
import { conditionSuffix } from '../format';
import type { ExcludedBook } from './voucher_fields';

interface Props {
  books: ExcludedBook[];
  error?: string;
  onChange: (books: ExcludedBook[]) => void;
}

interface SearchResult {
  found?: BookRecord[];
  message?: string;
}

async function searchBooks(text: string): Promise<SearchResult> {
  if (!text) return {};
  return findBooks(text).then(
    (found) => ({ found, message: found.length === 0 ? `No book matches “${text}”.` : '' }),
    (failure) => ({ message: errorMessage(failure) }),
  );
}

function BookSearch({ books, error, onChange }: Props) {
  const [text, setText] = useState('');
  const [{ found = [], message = '' }, setResult] = useState<SearchResult>({});
  const latest = useRef(0);
  const search = async () => {
    const request = ++latest.current;
    const result = await searchBooks(text.trim());
    if (request === latest.current) setResult(result);
  };
  return (
    <>
      <div
        className="book-search"
        onKeyDown={(event) => {
          if (event.key === 'Enter' && event.target instanceof HTMLInputElement) {
            event.preventDefault();
            search();
          }
        }}
      >
        <Field
          label="Find a book to exclude"
          value={text}
          error={error}
          hint="Title, author or ISBN. Exclude books with a fixed price."
          onChange={setText}
        />
        <button type="button" className="button second" onClick={search}>
          Find
        </button>
      </div>
      <p aria-live="polite">{message}</p>
      <ul className="excluded">
        {found
          .filter(({ id }) => !books.some((book) => book.id === id))
          .map(({ id = '', title, authors, condition }) => (
            <li key={id}>
              <span>
                <bdi>{title}</bdi>
                {conditionSuffix(condition)} <bdi className="soft">{authors?.[0]}</bdi>
              </span>
              <button
                type="button"
                className="button text"
                aria-label={`Exclude ${title}`}
                onClick={() => onChange([...books, { id, title }])}
              >
                Exclude
              </button>
            </li>
          ))}
      </ul>
    </>
  );
}

export function ExcludedBooks({ books, error, onChange }: Props) {
  const fieldset = useRef<HTMLFieldSetElement>(null);
  // The pressed button disappears, so the focus returns to the search field.
  const change = (next: ExcludedBook[]) => {
    onChange(next);
    fieldset.current?.querySelector('input')?.focus({ preventScroll: true });
  };
  return (
    <fieldset ref={fieldset}>
      <legend>Excluded books</legend>
      {books.length === 0 && <p>None. The voucher applies to every book.</p>}
      <ul className="excluded">
        {books.map(({ id, title }) => (
          <li key={id}>
            <span>
              <bdi>{title ?? 'No longer in the catalogue'}</bdi> <code>{id}</code>
            </span>
            <button
              type="button"
              className="button text"
              aria-label={`Remove ${title ?? id}`}
              onClick={() => change(books.filter((book) => book.id !== id))}
            >
              Remove
            </button>
          </li>
        ))}
      </ul>
      <BookSearch books={books} error={error} onChange={change} />
    </fieldset>
  );
}
