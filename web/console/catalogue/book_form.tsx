// The form with every field of a book. It adds the book if it has no revision, and replaces it otherwise.
import { useEffect, useRef, useState, type FormEvent, type ReactNode } from 'react';
import { ApiError, errorMessage } from '../api';
import { isNew, saveBook, type BookRecord } from '../books';
import { Field, type FieldOptions } from '../field';
import { currencyOf, fieldErrorsOf, recordOf, textsOf, type FieldErrors, type FieldName } from './book_fields';
import { Contributors, EditionFields, MainFields, OfferFields, ProtectedFields, WorkFields } from './book_fieldsets';
import { useLeaveConfirmation } from './leave_confirmation';

// Holds the form's values and saves them. A failed save keeps them.
function useBookForm(original: BookRecord, onSaved: (book: BookRecord) => void) {
  const [texts, setTexts] = useState(() => textsOf(original));
  const [people, setPeople] = useState(original.contributors ?? []);
  const [released, setReleased] = useState<string[]>([]);
  const [failure, setFailure] = useState<{ errors: FieldErrors; message?: string; outdated?: boolean }>({ errors: {} });
  const [saving, setSaving] = useState(false);
  const reject = (errors: FieldErrors) =>
    setFailure({ errors, message: 'Nothing was saved. Correct the marked fields.' });
  const save = async (event: FormEvent) => {
    event.preventDefault();
    if (saving) return;
    const { book, errors } = recordOf(texts, people);
    if (Object.keys(errors).length > 0) return reject(errors);
    setSaving(true);
    try {
      onSaved(await saveBook({ ...book, release_fields: released }, original));
    } catch (error) {
      if (error instanceof ApiError && error.errors.length > 0) reject(fieldErrorsOf(error.errors));
      else
        setFailure({
          errors: {},
          message: errorMessage(error),
          outdated: error instanceof ApiError && error.status === 412,
        });
    }
    setSaving(false);
  };
  const field = (name: FieldName, label: string, more: FieldOptions = {}) => (
    <Field
      label={label}
      value={texts[name]}
      error={failure.errors[name]}
      onChange={(value) => setTexts((all) => ({ ...all, [name]: value }))}
      {...more}
    />
  );
  const unsaved =
    !saving &&
    JSON.stringify([texts, people, released]) !== JSON.stringify([textsOf(original), original.contributors ?? [], []]);
  useLeaveConfirmation(unsaved);
  return {
    currency: currencyOf(texts),
    unsaved,
    people,
    setPeople,
    released,
    setReleased,
    failure,
    saving,
    save,
    field,
  };
}

// `children` are further buttons. `onReload` replaces the form with the stored book.
export function BookForm({
  book,
  onSaved,
  onReload,
  children,
}: {
  book: BookRecord;
  onSaved: (book: BookRecord) => void;
  onReload?: () => void;
  children: ReactNode;
}) {
  const { currency, unsaved, people, setPeople, released, setReleased, failure, saving, save, field } = useBookForm(
    book,
    onSaved,
  );
  const form = useRef<HTMLFormElement>(null);
  // Not a field: the next barcode that is scanned would be typed into it and saved.
  useEffect(() => {
    form.current?.focus();
    form.current?.parentElement?.scrollIntoView();
  }, []);
  const details = useRef<HTMLDetailsElement>(null);
  useEffect(() => {
    if (details.current?.querySelector('[aria-invalid=true]')) details.current.open = true;
    form.current?.querySelector<HTMLElement>('[aria-invalid=true]')?.focus();
  }, [failure]);
  return (
    <form
      ref={form}
      className="book-form"
      data-unsaved={unsaved}
      tabIndex={-1}
      aria-label={isNew(book) ? 'New book' : 'Book'}
      onSubmit={save}
    >
      <MainFields field={field} book={book} currency={currency} />
      <details ref={details} open={book.price.currency === ''}>
        <summary>More fields: note, shelf, description, series, publisher and others</summary>
        <OfferFields field={field} book={book} />
        <WorkFields field={field} />
        <EditionFields field={field}>
          <Contributors people={people} error={failure.errors.contributors} onChange={setPeople} />
        </EditionFields>
        {book.protected_fields && (
          <ProtectedFields names={book.protected_fields} released={released} onChange={setReleased} />
        )}
      </details>
      {failure.message && (
        <div className="notice bad">
          <p role="alert">{failure.message}</p>
          {failure.outdated && (
            <button type="button" className="button text" onClick={onReload}>
              Discard my changes and load the current book
            </button>
          )}
        </div>
      )}
      <div className="actions">
        <button className="button" aria-disabled={saving}>
          Save
        </button>
        {children}
      </div>
    </form>
  );
}
