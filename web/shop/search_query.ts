// A question for books, as it stands in the address.
import { shortMoney } from '../shared/money';
import { capital, languageName } from './parts';

export const FILTERS: Record<string, { title: string; form?: RegExp; say: (value: string, currency?: string) => string }> = {
  language: { title: 'Language', say: languageName },
  subject: { title: 'Subject', say: capital },
  max_price: { title: 'Price', form: /^\d{1,9}$/, say: (minor, currency) => (currency ? `Up to ${shortMoney({ currency, minor: +minor })}` : 'Price limit') },
  in_stock: { title: 'Stock', form: /^true$/, say: () => 'In stock' },
};

// The parts of an address that ask for books; changes on top.
export function asked(query: URLSearchParams, changes: Record<string, string> = {}): URLSearchParams {
  const question = new URLSearchParams();
  for (const name of ['q', ...Object.keys(FILTERS)]) {
    const value = (changes[name] ?? query.get(name) ?? '').trim();
    if (value && (FILTERS[name]?.form ?? /./).test(value)) question.set(name, value);
  }
  return question;
}

export const address = (question: URLSearchParams) => (`${question}` ? `/?${question}` : '/');
export const filtersOf = (question: URLSearchParams) => Object.keys(FILTERS).filter((name) => question.has(name));

export interface Asking { question: URLSearchParams; currency?: string }
