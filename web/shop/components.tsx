// Components and formatting helpers that several shop pages use.
import { memo, type ReactNode } from 'react';
import { cachedBook, type Book } from './api';
import { Cover as BookCover, type CoverProps } from '../shared/cover';
import { hasMessage, language, t } from './messages';
import { describeOffer, type Offer, type OfferWords } from '../shared/offer';
import { LOCALE } from '../shared/locale';
import { TIME_ZONE } from '../shared/time_zone';
import { money, type Money } from '../shared/money';
import { Link, navigateWithTransition } from '../shared/router';
import { bookUrl } from '../shared/site';

// ---- Covers ----

export const Cover = (book: CoverProps) => <BookCover {...book} cover={book.cover ?? cachedBook(book.id)?.cover} />;

export const Covers = ({ books }: { books: CoverProps[] }) => (
  <div className="standing">
    {books.slice(0, 4).map((book) => (
      <Cover key={book.id} {...book} />
    ))}
  </div>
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
    return code === 'und'
      ? t('book.language_unknown')
      : (new Intl.DisplayNames(LOCALE, { type: 'language', fallback: 'code' }).of(code) ?? code);
  } catch {
    return code; // Not a well-formed language tag, for example from an edited URL.
  }
}
export const formatList = (names: string[]) => new Intl.ListFormat(LOCALE).format(names);
export const capitalise = (text: string) => text.charAt(0).toUpperCase() + text.slice(1);

// Formats YYYY, YYYY-MM or YYYY-MM-DD with the precision that it has.
export function formatCalendarDate(date: string): string {
  const [year, month, day] = date.split('-');
  if (!month) return year;
  return new Date(`${year}-${month}-${day ?? '01'}`).toLocaleDateString(LOCALE, {
    timeZone: 'UTC',
    year: 'numeric',
    month: 'long',
    day: day ? 'numeric' : undefined,
  });
}

// ---- Books ----

// Marks a title with its language and isolates its text direction from the surrounding layout.
export const Title = ({ title, language: code }: { title: string; language?: string }) => (
  <bdi lang={code === 'und' ? undefined : code}>{title}</bdi>
);

// Returns the name of a value of one of the API's enumerations, or '' if the page does not know it.
export function valueName(enumeration: 'binding' | 'condition' | 'supplier_availability', value?: string): string {
  const key = `${enumeration}.${value}`;
  return hasMessage(key) ? t(key) : '';
}

// Returns '' for a new copy. A grade that the page does not know is shown as used.
export const conditionText = (condition = 'new') =>
  condition === 'new' ? '' : valueName('condition', condition) || t('condition.used');

const OFFER_WORDS: OfferWords = {
  binding: (name) => valueName('binding', name),
  condition: conditionText,
  language: (code) => (code === language ? '' : languageName(code)), // The reader's own needs no mention.
  edition: (statement) => `${t('book.edition')}: ${statement}`,
  volume: (series, volume) => t('book.series_volume', { series, volume }),
};

// Returns the short form of a description, for tiles and lists: "Paperback · Polish · Used, good". May be empty.
export const offerText = ({ binding, language: code, condition }: Offer) =>
  describeOffer({ binding, language: code, condition }, OFFER_WORDS).join(' · ');

// The whole description, below the title in the cart and in an order.
export const OfferDescription = ({ offer }: { offer: Offer }) => (
  <span className="offer-description small soft">
    {describeOffer(offer, OFFER_WORDS).map((part, i) => [
      i > 0 ? ' · ' : ' ',
      <bdi key={i} translate={part === offer.authors?.join(', ') ? 'no' : undefined}>
        {part}
      </bdi>,
    ])}
  </span>
);

type Availability = Pick<Book, 'available' | 'condition' | 'on_sale_date' | 'supplier_availability'>;

// States why a book without available copies cannot be bought.
function unavailableText({ condition, on_sale_date: date, supplier_availability: supplier }: Availability): string {
  if (date) return t('book.on_sale_from', { date: formatCalendarDate(date) });
  if (condition !== 'new' || !supplier) return t('book.sold_out');
  return supplier === 'available' ? t('book.not_in_stock') : valueName('supplier_availability', supplier);
}

// Shows the stock level if it is known and at most three copies.
export function Stock({ book }: { book: Availability }) {
  const { available } = book;
  if (available === 0) return <span className="state over">{unavailableText(book)}</span>;
  if (available === undefined || available > 3) return null;
  return <span className="state wait">{t('book.copies_left', { count: available })}</span>;
}

// Returns texts such as "4 used from €8.00", except one that would describe only the book itself.
function workOffers({ work, condition, available }: Book): string[] {
  return (['new', 'used'] as const).flatMap((kind) => {
    const offers = work?.[kind];
    const own = available !== 0 && (condition === 'new') === (kind === 'new') ? 1 : 0;
    return offers && offers.count > own
      ? t(`book.${kind}_from`, { count: offers.count, price: money(offers.from) })
      : [];
  });
}

export const BookItem = memo(function BookItem({
  book,
  reason,
  children,
}: {
  book: Book;
  reason?: string;
  children?: ReactNode;
}) {
  const { series } = book;
  const others = workOffers(book);
  const offer = offerText(book);
  return (
    <li className="book">
      <Cover {...book} />
      <div>
        <h3>
          <Link
            href={bookUrl(book.id)}
            navigate={(link, url) => navigateWithTransition(link.closest('.book')?.querySelector('.cover'), url)}
          >
            <Title {...book} />
          </Link>
        </h3>
        {book.authors.length > 0 && (
          <p className="soft">
            <bdi translate="no">{book.authors.join(', ')}</bdi>
          </p>
        )}
        {series?.volume && (
          <p className="edition">{t('book.series_volume', { series: series.name, volume: series.volume })}</p>
        )}
        {offer && <p className="edition">{offer}</p>}
        <p>
          <span className="number">{money(book.price)}</span>{' '}
          {(book.available === 0 || !others.length) && <Stock book={book} />}
        </p>
        {others.map((text) => (
          <p key={text}>{text}</p>
        ))}
        {reason && <p className="reason">{reason}</p>}
      </div>
      {children}
    </li>
  );
});

export const BookGrid = ({ children }: { children: ReactNode }) => <ul className="shelf">{children}</ul>;

export const SECTION_BOOKS = 6;

// A short list of BookItems with a heading, or nothing if it is empty.
export const BookSection = ({ title, children }: { title: string; children: ReactNode[] }) =>
  children.length ? (
    <section className="book-section" aria-label={title}>
      <h2>{title}</h2>
      <BookGrid>{children}</BookGrid>
    </section>
  ) : null;

export const formatDate = (text: string) =>
  new Date(text).toLocaleDateString(LOCALE, { day: 'numeric', month: 'long', year: 'numeric', timeZone: TIME_ZONE });
