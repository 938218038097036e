// Components and formatting helpers that several shop pages use.
import { memo, type ReactNode } from 'react';
import { cachedBook, type SuggestionReason, type Book } from './api';
import { Cover as BookCover, type CoverProps } from '../shared/cover';
import { hasMessage, t } from './messages';
import { LOCALE } from '../shared/locale';
import { TIME_ZONE } from '../shared/time_zone';
import { money, type Money } from '../shared/money';
import { Link, navigateWithTransition } from '../shared/router';

// ---- Covers ----

export const Cover = (book: CoverProps) => <BookCover {...book} cover={book.cover ?? cachedBook(book.id)?.cover} />;

export const Covers = ({ books }: { books: CoverProps[] }) => (
  <div className="standing">{books.slice(0, 4).map((book) => <Cover key={book.id} {...book} />)}</div>
);

// ---- Formatting ----

export { money };

// Formats the sum per currency, joined by " + ". An order has one currency, but a cart may have
// several.
export function formatSum(parts: Money[]): string {
  const sums = new Map<string, number>();
  for (const { currency, minor } of parts) sums.set(currency, (sums.get(currency) ?? 0) + minor);
  return [...sums].map(([currency, minor]) => money({ currency, minor })).join(' + ');
}

export function languageName(code: string): string {
  try {
    return code === 'und' ? t('book.language_unknown') : new Intl.DisplayNames(LOCALE, { type: 'language', fallback: 'code' }).of(code) ?? code;
  } catch {
    return code;  // Not a well-formed language tag, for example from an edited URL.
  }
}
export const formatList = (names: string[]) => new Intl.ListFormat(LOCALE).format(names);
export const capitalise = (text: string) => text.charAt(0).toUpperCase() + text.slice(1);
export const bookUrl = (id: string) => `/books/${encodeURIComponent(id)}`;

// ---- Books ----

// Marks a title with its language and isolates its text direction from the surrounding layout.
export const Title = ({ title, language }: { title: string; language?: string }) => (
  <bdi lang={language === 'und' ? undefined : language}>{title}</bdi>
);

// Returns the name of a value of one of the API's enumerations, or '' if the page does not know it.
export function valueName(enumeration: 'binding' | 'condition' | 'supplier_availability', value?: string): string {
  const key = `${enumeration}.${value}`;
  return hasMessage(key) ? t(key) : '';
}

// Returns '' for a new copy. A grade that the page does not know is shown as used.
export const conditionText = (condition = 'new') => (condition === 'new' ? '' : valueName('condition', condition) || t('condition.used'));

// Returns what distinguishes the offers of one title: "Paperback · Used, good". May be empty.
export const offerText = ({ binding, condition }: { binding?: string; condition?: string }) =>
  [binding === 'other' ? '' : valueName('binding', binding), conditionText(condition)].filter(Boolean).join(' · ');

// The condition of a used copy, below its title in a summary of an order.
export const UsedCopy = ({ condition }: { condition?: string }) => (conditionText(condition) ? <span className="used-copy small soft"> {conditionText(condition)}</span> : null);

// Shows the stock level if it is known and at most three copies.
export function Stock({ available }: { available?: number }) {
  if (available === 0) return <span className="state over">{t('book.sold_out')}</span>;
  if (available === undefined || available > 3) return null;
  return <span className="state wait">{t('book.copies_left', { count: available })}</span>;
}

// Formats the reason for a suggestion. Returns '' if there is nothing to show.
export function formatSuggestionReason({ kind, title, customers, subjects = [], author, next_volume }: SuggestionReason): string {
  if (next_volume) return t('suggestion.next_volume');
  if (kind === 'because_you_bought') return t('suggestion.because_you_bought', { title });
  if (kind === 'bought_together') return t('suggestion.bought_together', { count: customers });
  if (kind === 'popular') return t('suggestion.popular', { count: customers });
  if (author) return t('suggestion.same_author');
  return subjects.length ? t('suggestion.subjects', { subjects: formatList(subjects.slice(0, 2)) }) : '';
}

type ListedBook = CoverProps & Partial<Pick<Book, 'language' | 'price' | 'available' | 'binding' | 'condition' | 'series'>>;

export const BookItem = memo(function BookItem({ book, reason }: { book: ListedBook; reason?: string }) {
  const { series } = book;
  const offer = offerText(book);
  return (
    <li className="book">
      <Cover {...book} />
      <div>
        <h3><Link href={bookUrl(book.id)} navigate={(link, url) => navigateWithTransition(link.closest('.book')?.querySelector('.cover'), url)}><Title {...book} /></Link></h3>
        {book.authors.length > 0 && <p className="soft"><bdi translate="no">{book.authors.join(', ')}</bdi></p>}
        {series?.volume && <p className="edition">{t('book.series_volume', { series: series.name, volume: series.volume })}</p>}
        {offer && <p className="edition">{offer}</p>}
        {reason ? <p>{reason}</p> : book.price && <p><span className="number">{money(book.price)}</span> <Stock available={book.available} /></p>}
      </div>
    </li>
  );
});

export const BookGrid = ({ children }: { children: ReactNode }) => <ul className="shelf">{children}</ul>;

export const formatDate = (text: string) => new Date(text).toLocaleDateString(LOCALE, { day: 'numeric', month: 'long', year: 'numeric', timeZone: TIME_ZONE });
