// Converts between a book of the admin API and the texts of the editor's form. Has no side effects.
import { plain } from '../../shared/money';
import type { Complete, Schema } from '../../shared/schema';
import type { BookRecord } from '../books';
import { minorUnits, narrow } from '../parse';

export type Contributor = Schema<'Contributor'>;

export const AVAILABILITIES: Record<Schema<'SupplierAvailability'> | '', string> = {
  '': 'Unknown',
  available: 'Available',
  forthcoming: 'Not yet published',
  temporarily_unavailable: 'Temporarily unavailable',
  out_of_print: 'Out of print',
};
export const ROLES: Record<Schema<'ContributorRole'>, string> = {
  editor: 'Editor',
  translator: 'Translator',
  illustrator: 'Illustrator',
  photographer: 'Photographer',
  introduction: 'Introduction',
  narrator: 'Narrator',
  other: 'Other',
};

// The fields that a PUT may omit without clearing anything.
type KeptByServer =
  'revision' | 'status' | 'on_hand' | 'committed' | 'available' | 'protected_fields' | 'release_fields';
type EditedRecord = Complete<Omit<BookRecord, KeptByServer>>;

// Add a new field of BookRecord to the list for its type, or convert it in textsOf() and recordOf().
// Both fail the type check until then.
const TEXTS = [
  'id',
  'isbn13',
  'title',
  'subtitle',
  'publisher',
  'publication_date',
  'language',
  'description',
  'condition_note',
  'cover_url',
  'edition',
  'shelf_location',
  'embargo_date',
] as const;
const CHOICES = ['binding', 'supplier_availability', 'condition'] as const;
const INTEGERS = ['year', 'stock', 'page_count', 'sales_rank'] as const;
const LISTS = ['authors', 'other_titles', 'subjects', 'barcodes'] as const;

// A field is named by its JSON Pointer, without the first slash. A list has one item per line.
export type FieldName =
  | Exclude<keyof EditedRecord, 'contributors' | 'series' | 'price'>
  | `series/${keyof Schema<'Series'>}`
  | `price/${keyof Schema<'Money'>}`;
export type Texts = Record<FieldName, string>;
export type FieldErrors = Partial<Record<FieldName | 'contributors', string>>;

// Unlike Object.fromEntries(), keeps the names in the result's type.
const mapNames = <Name extends string, Value>(names: readonly Name[], valueOf: (name: Name) => Value) =>
  Object.fromEntries(names.map((name) => [name, valueOf(name)])) as Record<Name, Value>;

export function textsOf(book: BookRecord): Texts {
  const simple = mapNames([...TEXTS, ...CHOICES, ...INTEGERS], (name) => `${book[name] ?? ''}`);
  return {
    ...simple,
    ...mapNames(LISTS, (name) => book[name]?.join('\n') ?? ''),
    language: simple.language === 'und' ? '' : simple.language,
    condition: simple.condition || 'new',
    staff_pick: book.staff_pick ? 'yes' : '',
    'series/name': book.series?.name ?? '',
    'series/volume': book.series?.volume ?? '',
    'price/minor': book.price.minor > 0 ? plain(book.price) : '',
    'price/currency': book.price.currency,
  };
}

export const currencyOf = (texts: Texts) => narrow(texts['price/currency']).toUpperCase();

// Returns the book to send, and the numbers that could not be read. The server validates everything else.
export function recordOf(texts: Texts, contributors: Contributor[]): { book: BookRecord; errors: FieldErrors } {
  const errors: FieldErrors = {};
  const integer = (name: FieldName) => {
    const text = narrow(texts[name]);
    if (text !== '' && !/^-?\d{1,12}$/.test(text)) errors[name] = 'Must be a whole number.';
    return text === '' ? undefined : Number(text);
  };
  const currency = currencyOf(texts);
  const minor = minorUnits(texts['price/minor'], currency);
  if (minor === null)
    errors['price/minor'] =
      `Must be an amount such as ${plain({ currency, minor: 1250 })}, without thousands separators.`;
  const book: EditedRecord = {
    ...mapNames(TEXTS, (name) => texts[name].trim() || undefined),
    ...(mapNames(CHOICES, (name) => texts[name] || undefined) as Pick<EditedRecord, (typeof CHOICES)[number]>),
    ...mapNames(LISTS, (name) => texts[name].split('\n')),
    ...mapNames(INTEGERS, integer),
    title: texts.title,
    contributors,
    staff_pick: texts.staff_pick === 'yes',
    series: { name: texts['series/name'], volume: texts['series/volume'] } satisfies Complete<Schema<'Series'>>,
    price: { currency, minor: minor ?? 0 },
  };
  return { book, errors };
}

// Assigns the server's errors to fields. An error in an item belongs to its list.
export const fieldErrorsOf = (errors: { pointer: string; detail?: string }[]): FieldErrors =>
  Object.fromEntries(
    errors.map(({ pointer, detail = 'Is not valid.' }) => [pointer.slice(1).replace(/\/\d+.*/, ''), detail]),
  );

// Returns a used copy of `book`, without what belongs to one offer: its id, price, note and labels.
export const usedCopyOf = ({
  id,
  revision,
  status,
  on_hand,
  committed,
  available,
  condition_note,
  barcodes,
  supplier_availability,
  shelf_location,
  staff_pick,
  protected_fields,
  ...book
}: BookRecord): BookRecord => ({
  ...book,
  condition: 'good',
  stock: 1,
  price: { currency: book.price.currency, minor: 0 },
});
