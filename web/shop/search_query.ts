// The search query (text and filters) as it is represented in the URL.
import { shortMoney } from '../shared/money';
import { capitalise, languageName } from './components';

// Filters by URL parameter. `pattern` matches the valid values and `format` returns a value's
// label.
export const FILTERS: Record<string, { title: string; pattern?: RegExp; format: (value: string, currency?: string) => string }> = {
  language: { title: 'Language', format: languageName },
  subject: { title: 'Subject', format: capitalise },
  max_price: { title: 'Price', pattern: /^\d{1,9}$/, format: (minor, currency) => (currency ? `Up to ${shortMoney({ currency, minor: +minor })}` : 'Price limit') },
  in_stock: { title: 'Stock', pattern: /^true$/, format: () => 'In stock' },
};

// Returns the valid search parameters of `params` with `changes` applied. An empty value removes a
// parameter.
export function buildQuery(params: URLSearchParams, changes: Record<string, string> = {}): URLSearchParams {
  const query = new URLSearchParams();
  for (const name of ['q', ...Object.keys(FILTERS)]) {
    const value = (changes[name] ?? params.get(name) ?? '').trim();
    if (value && (FILTERS[name]?.pattern ?? /./).test(value)) query.set(name, value);
  }
  return query;
}

export const searchUrl = (query: URLSearchParams) => (`${query}` ? `/?${query}` : '/');
export const activeFilters = (query: URLSearchParams) => Object.keys(FILTERS).filter((name) => query.has(name));

export interface QueryProps { query: URLSearchParams; currency?: string }
