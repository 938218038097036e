// What several pages show: a book's cover, its place on a shelf, a price, how many are left.
import { memo, useState, type ReactNode } from 'react';
import { seenBook, type Because, type Book, type Picture } from './api';
import { cover, type Shape } from './covers';
import { LOCALE } from '../shared/locale';
import { money, type Money } from '../shared/money';
import { Link, take } from '../shared/router';

// ---- Covers ------------------------------------------------------------------------------------------

const draw = ([Tag, attributes, inside]: Shape, key: number): ReactNode => {
  const Element = Tag as 'g';
  return <Element key={key} {...attributes}>{Array.isArray(inside) ? inside.map(draw) : inside}</Element>;
};

type Named = { id: string; title: string; authors: string[]; cover?: Picture };

// The catalogue's picture where there is one, else a drawing. The title stands beside every cover, so the cover
// itself is silent.
export const Cover = memo(function Cover({ id, title, authors, cover: named }: Named) {
  const [broken, setBroken] = useState(false);
  const picture = named ?? seenBook(id)?.cover;
  if (picture && !broken) return <img src={picture.url} width={picture.width} height={picture.height} className="cover" alt="" loading="lazy" decoding="async" onError={() => setBroken(true)} />;
  const { width, height, shapes } = cover({ id, title, authors });
  return <svg viewBox={`0 0 ${width} ${height}`} className="cover" aria-hidden>{shapes.map(draw)}</svg>;
}, (one, other) => one.id === other.id && one.title === other.title && one.cover?.url === other.cover?.url);

export const Covers = ({ books }: { books: Named[] }) => (
  <div className="standing">{books.slice(0, 4).map((book) => <Cover key={book.id} {...book} />)}</div>
);

// ---- Words ---------------------------------------------------------------------------------------------

export { money };

// An order has one currency; a cart may hold two until the server says so.
export function sum(parts: Money[]): string {
  const sums = new Map<string, number>();
  for (const { currency, minor } of parts) sums.set(currency, (sums.get(currency) ?? 0) + minor);
  return [...sums].map(([currency, minor]) => money({ currency, minor })).join(' + ');
}

const languages = new Intl.DisplayNames(LOCALE, { type: 'language', fallback: 'code' });
export function languageName(code: string): string {
  try {
    return code === 'und' ? 'Not known' : languages.of(code) ?? code;
  } catch {
    return code;  // not even the form of one: somebody has written into the address
  }
}
export const both = (names: string[]) => new Intl.ListFormat(LOCALE).format(names);
export const capital = (text: string) => text.charAt(0).toUpperCase() + text.slice(1);
export const bookUrl = (id: string) => `/books/${encodeURIComponent(id)}`;

// ---- A book ----------------------------------------------------------------------------------------------

// A title is read in its own language and direction, and stands where the page puts it.
export const Title = ({ title, language }: { title: string; language?: string }) => (
  <bdi lang={language === 'und' ? undefined : language}>{title}</bdi>
);

// "Only 2 left" is said when it is true and matters.
export function Stock({ available }: { available?: number }) {
  if (available === 0) return <span className="state over">Sold out</span>;
  if (available === undefined || available > 3) return null;
  return <span className="state wait">{available === 1 ? 'The last copy' : `Only ${available} left`}</span>;
}

// `because` of the API as one short sentence.
export function why({ kind, title, customers, subjects = [], author, next_volume }: Because): string {
  if (next_volume) return 'The next volume';
  if (kind === 'because_you_bought') return `Because you bought ${title}`;
  if (kind === 'bought_together') return `${customers} readers bought both`;
  if (kind === 'popular') return `${customers} readers bought it`;
  if (author) return 'By the same author';
  return subjects.length ? `Also ${both(subjects.slice(0, 2))}` : '';
}

type OnShelf = Named & Partial<Pick<Book, 'language' | 'price' | 'available'>>;

export const BookItem = memo(function BookItem({ book, reason }: { book: OnShelf; reason?: string }) {
  return (
    <li className="book">
      <Cover {...book} />
      <div>
        <h3><Link href={bookUrl(book.id)} go={(link, url) => take(link.closest('.book')?.querySelector('.cover'), url)}><Title {...book} /></Link></h3>
        {book.authors.length > 0 && <p className="soft"><bdi>{book.authors.join(', ')}</bdi></p>}
        {reason ? <p>{reason}</p> : book.price && <p><span className="number">{money(book.price)}</span> <Stock available={book.available} /></p>}
      </div>
    </li>
  );
});

export const Shelf = ({ children }: { children: ReactNode }) => <ul className="shelf">{children}</ul>;
