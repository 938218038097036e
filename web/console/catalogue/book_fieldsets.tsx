// The controls of the book editor's form, with their labels and hints.
import type { ReactNode } from 'react';
import { isNew, type BookRecord } from '../books';
import { Checkbox } from '../components';
import { Field, type FieldOptions } from '../field';
import { BINDINGS, CONDITIONS } from '../format';
import { AVAILABILITIES, ROLES, type Contributor, type FieldName } from './book_fields';

const LIST = { rows: 2, hint: 'One per line.' };

interface GroupProps {
  field: (name: FieldName, label: string, more?: FieldOptions) => ReactNode;
}

const Group = ({ name, children }: { name: string; children: ReactNode }) => (
  <fieldset>
    <legend>{name}</legend>
    <div className="book-fields">{children}</div>
  </fieldset>
);

const stockHint = ({ on_hand, committed, available }: BookRecord) =>
  `${on_hand} on hand, ${committed} to ship, ${available} available. Count the unshipped copies too, or leave empty.`;

// What the owner enters for nearly every book. The form folds the other groups.
export const MainFields = ({ field, book, currency }: GroupProps & { book: BookRecord; currency: string }) => (
  <div className="book-fields">
    {field('isbn13', 'ISBN')}
    {field('title', 'Title', { wide: true })}
    {field('authors', 'Authors', LIST)}
    {field('price/minor', currency ? `Price in ${currency}` : 'Price', { inputMode: 'decimal' })}
    {field('condition', 'Condition', { choices: CONDITIONS })}
    {field('stock', 'Current stock count', {
      inputMode: 'numeric',
      wide: true,
      hint: isNew(book) ? 'Copies on hand.' : stockHint(book),
    })}
  </div>
);

export const OfferFields = ({ field, book }: GroupProps & { book: BookRecord }) => (
  <Group name="Offer">
    {field('condition_note', 'Note on this copy', { rows: 2, wide: true, hint: 'Shoppers see it.' })}
    {field('shelf_location', 'Shelf', { hint: 'For the pick list. Shoppers do not see it.' })}
    {field('price/currency', 'Currency code', { hint: 'Such as EUR or USD.' })}
    {field('staff_pick', 'Staff pick', { choices: { '': 'No', yes: 'Yes' }, hint: 'Shown on the home page.' })}
    {field('sales_rank', 'Sales rank', { inputMode: 'numeric', hint: '1 sells best.' })}
    {field('supplier_availability', 'At the supplier', { choices: AVAILABILITIES })}
    {field('embargo_date', 'Not for sale before', {
      type: 'date',
      wide: true,
      hint: 'The day on which an embargo ends.',
    })}
    {isNew(book) && field('id', 'Id', { hint: 'Leave empty to generate one.' })}
  </Group>
);

export const WorkFields = ({ field }: GroupProps) => (
  <Group name="Work">
    {field('subtitle', 'Subtitle', { wide: true })}
    {field('other_titles', 'Other titles', { ...LIST, wide: true })}
    {field('series/name', 'Series', { wide: true })}
    {field('series/volume', 'Volume', { hint: 'Such as 3, or 1-3 for a set.' })}
    {field('year', 'Year first published')}
    {field('description', 'Description', { rows: 6, wide: true })}
    {field('subjects', 'Subjects', { ...LIST, rows: 6, wide: true })}
  </Group>
);

export const EditionFields = ({ field, children }: GroupProps & { children: ReactNode }) => (
  <Group name="Edition">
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
    {field('barcodes', 'Other barcodes', { ...LIST, wide: true })}
    {children}
  </Group>
);

export function Contributors({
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

export const ProtectedFields = ({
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
