// The search query (text, filters and sort order) as it is represented in the URL.
import { shortMoney } from '../shared/money';
import { capitalise, languageName, valueName } from './components';
import { t, type MessageKey } from './messages';

// Filters by URL parameter. `pattern` matches the valid values and `format` returns a value's
// label. The filter list shows those for which the API returns counts; links set the others.
export const FILTERS: Record<
  string,
  { title: MessageKey; pattern?: RegExp; format: (value: string, currency?: string) => string }
> = {
  author: { title: 'book.author', format: (name) => t('filters.author', { name }) },
  series: { title: 'book.series', format: (name) => t('filters.series', { name }) },
  publisher: { title: 'book.publisher', format: (name) => t('filters.publisher', { name }) },
  language: { title: 'book.language', format: languageName },
  subject: { title: 'filters.subject', format: capitalise },
  binding: { title: 'book.binding', format: (value) => valueName('binding', value) || value },
  condition: { title: 'book.condition', format: (value) => valueName('condition', value) || value },
  supplier_availability: {
    title: 'book.supplier',
    format: (value) => valueName('supplier_availability', value) || value,
  },
  max_price: {
    title: 'filters.price',
    pattern: /^\d{1,9}$/,
    format: (minor, currency) =>
      currency ? t('filters.up_to', { price: shortMoney({ currency, minor: +minor }) }) : t('filters.price_limit'),
  },
  in_stock: { title: 'filters.stock', pattern: /^true$/, format: () => t('filters.in_stock') },
};

// The sort orders that a shopper can choose instead of the default, by the API's name.
export const SORTS = new Map<string, MessageKey>([
  ['newest', 'sort.newest'],
  ['price', 'sort.cheapest'],
  ['-price', 'sort.most_expensive'],
  ['title', 'sort.title'],
]);

// Returns the valid search parameters of `params` with `changes` applied. An empty value removes a
// parameter.
export function buildQuery(params: URLSearchParams, changes: Record<string, string> = {}): URLSearchParams {
  const query = new URLSearchParams();
  for (const name of ['q', ...Object.keys(FILTERS)]) {
    const value = (changes[name] ?? params.get(name) ?? '').trim();
    if (value && (FILTERS[name]?.pattern ?? /./).test(value)) query.set(name, value);
  }
  const sort = changes.sort ?? params.get('sort') ?? '';
  if (SORTS.has(sort)) query.set('sort', sort);
  return query;
}

export const searchUrl = (query: URLSearchParams) => (`${query}` ? `/?${query}` : '/');
export const activeFilters = (query: URLSearchParams) => Object.keys(FILTERS).filter((name) => query.has(name));

export interface QueryProps {
  query: URLSearchParams;
  currency?: string;
}
