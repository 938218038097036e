// Edits, hides or deletes a book, excludes it from suggestions, and adds a book or a used copy.
import { useState, type ReactNode } from 'react';
import { money } from '../../shared/money';
import type { Schema } from '../../shared/schema';
import { bookUrl, withBase } from '../../shared/site';
import { errorMessage, fetchJson } from '../api';
import { BOOKS, catalogueCurrency, isOnSale, readBook, saveBook, type BookRecord } from '../books';
import { conditionSuffix, plural } from '../format';
import { useResource } from '../requests';
import { usedCopyOf } from './book_fields';
import { BookForm } from './book_form';
import { mayCloseForm } from './leave_confirmation';

const EXCLUSIONS = '/admin/v1/suggestions/exclusions';
export const nameOf = (book: BookRecord) => book.title + conditionSuffix(book.condition);
const stockOf = ({ available = 0 }: BookRecord) =>
  available > 0 ? `${plural(available, 'copy', 'copies')} for sale` : 'sold out';
export const savedMessage = (book: BookRecord) =>
  `${nameOf(book)}: ${money(book.price)}, ${isOnSale(book) ? stockOf(book) : 'off sale'}.`;

interface EditorEvents {
  onDone: (message: string, addedId?: string) => void;
  onCopy: (book: BookRecord) => void;
}

const PENDING_ORDERS =
  'Paid orders still need to be shipped. Orders that await a payment or a review will fail without a charge.';

const Confirmation = ({
  action,
  onConfirm,
  onCancel,
  children,
}: {
  action: string;
  onConfirm: () => void;
  onCancel: () => void;
  children: ReactNode;
}) => (
  <div className="notice">
    <p>
      {children} {PENDING_ORDERS}
    </p>
    <p className="actions">
      <button type="button" className="button" onClick={onConfirm}>
        {action}
      </button>{' '}
      <button type="button" className="button second" onClick={onCancel}>
        Cancel
      </button>
    </p>
  </div>
);

const Action = ({ onClick, children }: { onClick: () => void; children: ReactNode }) => (
  <button type="button" className="button second" onClick={onClick}>
    {children}
  </button>
);

function StoredBook({ id, onDone, onCopy }: EditorEvents & { id: string }) {
  const { data: book, error: loadError, reload } = useResource<BookRecord>(`${BOOKS}/${id}`);
  const exclusions = useResource<Schema<'ExclusionList'>>(EXCLUSIONS);
  const excluded = exclusions.data?.items.some((item) => item.book_id === id);
  const [confirming, setConfirming] = useState<'off_sale' | 'deletion'>();
  const cancel = () => setConfirming(undefined);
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
      onDone(`${nameOf(book)} is deleted.`);
    });
  const setStatus = (status: Schema<'SaleStatus'>) =>
    mayCloseForm() &&
    attempt(async () => {
      const stored = await readBook(id);
      const saved = await saveBook({ ...stored, status }, stored);
      onDone(status === 'on_sale' ? savedMessage(saved) : `${nameOf(saved)} is off sale.`);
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
      {isOnSale(book) ? (
        <p>
          <a href={withBase(bookUrl(id))} target="_blank">
            View in the shop
          </a>
        </p>
      ) : (
        <p className="notice">
          {book.status === 'delisted'
            ? 'This book is off sale, because an imported file has deleted or omitted it. It returns when a file lists it again.'
            : 'This book is off sale. Shoppers cannot see or buy it.'}
        </p>
      )}
      <BookForm key={book.revision} book={book} onSaved={(saved) => onDone(savedMessage(saved))} onReload={reload}>
        <Action onClick={() => mayCloseForm() && onDone('')}>Close</Action>
        <Action onClick={() => onCopy(usedCopyOf(book))}>Add a used copy</Action>
        {excluded !== undefined && (
          <Action onClick={toggleExclusion}>{excluded ? 'Include in suggestions' : 'Exclude from suggestions'}</Action>
        )}
        {isOnSale(book) ? (
          <Action onClick={() => setConfirming('off_sale')}>Take off sale</Action>
        ) : (
          <Action onClick={() => setStatus('on_sale')}>Put back on sale</Action>
        )}
        <Action onClick={() => setConfirming('deletion')}>Delete</Action>
      </BookForm>
      {confirming === 'off_sale' && (
        <Confirmation action="Take it off sale" onConfirm={() => setStatus('off_sale')} onCancel={cancel}>
          The shop will no longer show or sell {nameOf(book)}. It stays in this catalogue, and you can put it back.
        </Confirmation>
      )}
      {confirming === 'deletion' && (
        <Confirmation action="Delete it" onConfirm={remove} onCancel={cancel}>
          This deletes {nameOf(book)} with its description and cover, and cannot be undone.
        </Confirmation>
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
      <Action onClick={() => onDone('')}>Cancel</Action>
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
