// The form with every field of a book. It adds the book if it has no revision, and replaces it otherwise.
import { useEffect, useRef, useState, type FormEvent, type ReactNode } from 'react';
import { ApiError, errorMessage } from '../api';
import { saveBook, type BookRecord } from '../books';
import { Checkbox } from '../components';
import { Field, type FieldOptions } from '../field';
import { CONDITIONS } from '../format';
import {
  AVAILABILITIES,
  BINDINGS,
  ROLES,
  currencyOf,
  fieldErrorsOf,
  recordOf,
  textsOf,
  type Contributor,
  type FieldErrors,
  type FieldName,
} from './book_fields';
import { useLeaveConfirmation } from './leave_confirmation';

function Contributors({
  people,
  error,
  onChange,
}: {
  people: Contributor[];
  error?: string;
  onChange: (people: Contributor[]) => void;
}) {
  const change = (index: number, part: Partial<Contributor>) =>
    onChange(people.map((person, i) => (i === index ? { ...person, ...part } : person)));
  return (
    <div className="contributors">
      {people.map(({ name, role }, i) => (
        <div key={i} className="book-fields">
          <Field
            label={`Contributor ${i + 1}`}
            value={name}
            error={error}
            hint="Clear the name to remove it."
            wide
            onChange={(value) => change(i, { name: value })}
          />
          <Field
            label={`Role ${i + 1}`}
            value={role}
            choices={ROLES}
            onChange={(value) => change(i, { role: value as Contributor['role'] })}
          />
        </div>
      ))}
      <button
        type="button"
        className="button text"
        onClick={() => onChange([...people, { name: '', role: 'translator' }])}
      >
        Add a translator, editor or other contributor
      </button>
    </div>
  );
}

const Group = ({ name, children }: { name: string; children: ReactNode }) => (
  <fieldset>
    <legend>{name}</legend>
    <div className="book-fields">{children}</div>
  </fieldset>
);

const ProtectedFields = ({
  names,
  released,
  onChange,
}: {
  names: string[];
  released: string[];
  onChange: (released: string[]) => void;
}) => (
  <fieldset>
    <legend>Your edits</legend>
    <p className="soft">Supplier feeds do not change these fields. Release one to let the next feed replace it.</p>
    <div className="book-fields">
      {names.map((name) => (
        <Checkbox
          key={name}
          checked={released.includes(name)}
          onChange={(checked) => onChange(checked ? [...released, name] : released.filter((each) => each !== name))}
        >
          Release {name.replace('_url', '').replaceAll('_', ' ')}
        </Checkbox>
      ))}
    </div>
  </fieldset>
);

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

const stockHint = ({ on_hand, committed, available }: BookRecord) =>
  `${on_hand} on hand, ${committed} to ship, ${available} available. Count the unshipped copies too, or leave empty.`;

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
  useEffect(() => form.current?.querySelector<HTMLElement>('[aria-invalid=true]')?.focus(), [failure]);
  const adding = book.revision === undefined;
  const lines = { rows: 2, hint: 'One per line.' };
  return (
    <form
      ref={form}
      className="book-form"
      data-unsaved={unsaved}
      tabIndex={-1}
      aria-label={adding ? 'New book' : 'Book'}
      onSubmit={save}
    >
      <Group name="Offer">
        {field('price/minor', currency ? `Price in ${currency}` : 'Price', { inputMode: 'decimal' })}
        {field('price/currency', 'Currency code', { hint: 'Such as EUR or USD.' })}
        {field('stock', 'Current stock count', {
          inputMode: 'numeric',
          hint: adding ? 'Copies on hand.' : stockHint(book),
        })}
        {field('condition', 'Condition', { choices: CONDITIONS })}
        {field('condition_note', 'Note on this copy', { rows: 2, wide: true, hint: 'Shoppers see it.' })}
        {field('supplier_availability', 'At the supplier', { choices: AVAILABILITIES })}
        {field('embargo_date', 'Not for sale before', {
          type: 'date',
          wide: true,
          hint: 'The day on which an embargo ends.',
        })}
        {field('shelf_location', 'Shelf', { hint: 'For the pick list. Shoppers do not see it.' })}
        {field('staff_pick', 'Staff pick', { choices: { '': 'No', yes: 'Yes' }, hint: 'Shown on the home page.' })}
        {field('sales_rank', 'Sales rank', { inputMode: 'numeric', hint: '1 sells best.' })}
        {adding && field('id', 'Id', { hint: 'Leave empty to generate one.' })}
      </Group>
      <Group name="Work">
        {field('title', 'Title', { wide: true })}
        {field('subtitle', 'Subtitle', { wide: true })}
        {field('authors', 'Authors', { ...lines, wide: true })}
        {field('other_titles', 'Other titles', { ...lines, wide: true })}
        {field('series/name', 'Series', { wide: true })}
        {field('series/volume', 'Volume', { hint: 'Such as 3, or 1-3 for a set.' })}
        {field('year', 'Year first published')}
        {field('description', 'Description', { rows: 6, wide: true })}
        {field('subjects', 'Subjects', { ...lines, rows: 6, wide: true })}
      </Group>
      <Group name="Edition">
        {field('isbn13', 'ISBN')}
        {field('binding', 'Binding', { choices: BINDINGS })}
        {field('language', 'Language', { hint: 'Such as en or English.' })}
        {field('publication_date', 'Publication date', { hint: 'YYYY, YYYY-MM or YYYY-MM-DD.' })}
        {field('edition', 'Edition statement', { hint: 'Such as 2nd, revised.' })}
        {field('page_count', 'Pages', { inputMode: 'numeric' })}
        {field('publisher', 'Publisher', { wide: true })}
        {field('cover_url', 'Cover URL', {
          inputMode: 'url',
          wide: true,
          hint: 'The image is downloaded after saving.',
        })}
        {field('barcodes', 'Other barcodes', { ...lines, wide: true })}
        <Contributors people={people} error={failure.errors.contributors} onChange={setPeople} />
      </Group>
      {book.protected_fields && (
        <ProtectedFields names={book.protected_fields} released={released} onChange={setReleased} />
      )}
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
