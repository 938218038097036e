// Edits a book, excludes it from suggestions or takes it off sale, and adds a book or a used copy.
import { useState } from 'react';
import { money } from '../../shared/money';
import type { Schema } from '../../shared/schema';
import { errorMessage, fetchJson } from '../api';
import { BOOKS, catalogueCurrency, type BookRecord } from '../books';
import { conditionSuffix, plural } from '../format';
import { useResource } from '../requests';
import { usedCopyOf } from './book_fields';
import { BookForm } from './book_form';
import { mayCloseForm } from './leave_confirmation';

const EXCLUSIONS = '/admin/v1/suggestions/exclusions';
export const nameOf = (book: BookRecord) => book.title + conditionSuffix(book.condition);
const offerOf = ({ price, available = 0 }: BookRecord) =>
  `${money(price)}, ${available > 0 ? `${plural(available, 'copy', 'copies')} for sale` : 'sold out'}`;
export const savedMessage = (book: BookRecord) => `${nameOf(book)}: ${offerOf(book)}.`;

interface EditorEvents {
  onDone: (message: string, addedId?: string) => void;
  onCopy: (book: BookRecord) => void;
}

function StoredBook({ id, onDone, onCopy }: EditorEvents & { id: string }) {
  const { data: book, error: loadError, reload } = useResource<BookRecord>(`${BOOKS}/${id}`);
  const exclusions = useResource<Schema<'ExclusionList'>>(EXCLUSIONS);
  const excluded = exclusions.data?.items.some((item) => item.book_id === id);
  const [confirming, setConfirming] = useState(false);
  const [failure, setFailure] = useState('');
  const attempt = async (work: () => Promise<void>) => {
    setFailure('');
    try {
      await work();
    } catch (error) {
      setFailure(errorMessage(error));
    }
  };
  const problem = failure || loadError || exclusions.error;
  const alert = problem && <p role="alert">{problem}</p>;
  if (!book) return alert;
  const remove = () =>
    attempt(async () => {
      await fetchJson(`${BOOKS}/${id}`, { method: 'DELETE' });
      onDone(`${nameOf(book)} is off sale.`);
    });
  const toggleExclusion = () =>
    mayCloseForm() &&
    attempt(async () => {
      await fetchJson(`${EXCLUSIONS}/${id}`, { method: excluded ? 'DELETE' : 'POST' });
      onDone(
        excluded
          ? `${book.title} can be suggested again.`
          : `${book.title} is excluded from all suggestions. Shoppers can still find and buy it.`,
      );
    });
  return (
    <>
      <h2>
        Change <bdi>{nameOf(book)}</bdi>
      </h2>
      <BookForm key={book.revision} book={book} onSaved={(saved) => onDone(savedMessage(saved))} onReload={reload}>
        <button type="button" className="button second" onClick={() => mayCloseForm() && onDone('')}>
          Close
        </button>
        <button type="button" className="button second" onClick={() => onCopy(usedCopyOf(book))}>
          Add a used copy
        </button>
        {excluded !== undefined && (
          <button type="button" className="button second" onClick={toggleExclusion}>
            {excluded ? 'Include in suggestions' : 'Exclude from suggestions'}
          </button>
        )}
        {!confirming && (
          <button type="button" className="button second" onClick={() => setConfirming(true)}>
            Take off sale
          </button>
        )}
      </BookForm>
      {confirming && (
        <div className="notice">
          <p>
            The shop will no longer show or sell {nameOf(book)}. Paid orders still need to be shipped. Orders that await
            a payment or a review will fail without a charge. Import or add it again to restore it.
          </p>
          <p className="actions">
            <button type="button" className="button" onClick={remove}>
              Take it off sale
            </button>{' '}
            <button type="button" className="button second" onClick={() => setConfirming(false)}>
              Cancel
            </button>
          </p>
        </div>
      )}
      {alert}
    </>
  );
}

const NewBook = ({ book, onDone }: Pick<EditorEvents, 'onDone'> & { book: BookRecord }) => (
  <>
    <h2>
      {book.title ? (
        <>
          Add a used copy of <bdi>{book.title}</bdi>
        </>
      ) : (
        'Add a book'
      )}
    </h2>
    <BookForm book={book} onSaved={(saved) => onDone(`Added as ${saved.id}. ${savedMessage(saved)}`, saved.id)}>
      <button type="button" className="button second" onClick={() => onDone('')}>
        Cancel
      </button>
    </BookForm>
  </>
);

export const emptyBook = async (): Promise<BookRecord> => ({
  title: '',
  price: { currency: await catalogueCurrency(), minor: 0 },
});

// The id of a stored book, or the initial values of a book to add.
export type EditedBook = string | BookRecord;

export const BookEditor = ({ book, onDone, onCopy }: EditorEvents & { book: EditedBook }) => (
  <section className="book-editor" aria-label="Editor">
    {typeof book === 'string' ? (
      <StoredBook key={book} id={book} onDone={onDone} onCopy={onCopy} />
    ) : (
      <NewBook book={book} onDone={onDone} />
    )}
  </section>
);
