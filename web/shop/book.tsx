// A book's page: what it is, what it costs, and what is like it.
import { useEffect, useState, type CSSProperties, type ReactNode } from 'react';
import { Problem, readBook, seenBook, type Book, type Suggestion } from './api';
import { askAsCustomer } from './customer';
import { cover } from './covers';
import { cart, useKept } from './storage';
import { BookItem, Cover, Shelf, Stock, Title, languageName, money, why } from './parts';
import { Link, useTitle } from '../shared/router';

const RETRY_MS = 3000;

function useBook(id: string) {
  const [book, setBook] = useState<Book | 'none' | 'lost' | undefined>(seenBook(id));
  useEffect(() => {
    let later = 0;
    const read = () => readBook(id).then(setBook, (reason) => {
      if (reason instanceof Problem && reason.status < 500) return setBook('none');
      setBook((before) => before ?? 'lost');
      later = window.setTimeout(read, RETRY_MS);
    });
    read();
    return () => clearTimeout(later);
  }, [id]);
  return book;
}

const joined = (links: ReactNode[]) => links.map((link, i) => [i > 0 && ', ', link]);
const search = (name: string, value: string) => `/?${new URLSearchParams({ [name]: value })}`;

function Buy({ book }: { book: Book }) {
  const quantity = useKept().cart?.items.find((item) => item.book_id === book.id)?.quantity ?? 0;
  const most = quantity >= Math.min(cart.max, book.available ?? cart.max);
  return (
    <>
      <div className="buy">
        <p className="price number">{money(book.price)}</p>
        {book.available !== 0 && <button className="button" aria-disabled={most} onClick={() => { if (!most) cart.add(book.id, book.price); }}>Add to cart</button>}
        <Stock available={book.available} />
      </div>
      <p role="status">{quantity > 0 && <>
        {quantity === 1 ? 'In your cart. ' : `${quantity} copies in your cart. `}{most && book.available !== undefined && 'We have no more. '}
        <Link href="/cart">Go to the cart</Link>
      </>}</p>
    </>
  );
}

function About({ book }: { book: Book }) {
  const { title, language, authors, subjects, year, isbn13, description } = book;
  return (
    <article className="about">
      <h1><Title title={title} language={language} /></h1>
      {authors.length > 0 && <p className="by">{joined(authors.map((author) => <Link key={author} href={search('q', author)}><bdi>{author}</bdi></Link>))}</p>}
      <p className="description">{description}</p>
      <Buy book={book} />
      <dl className="facts">
        <dt>Language</dt><dd>{languageName(language)}</dd>
        {year !== undefined && <><dt>First published</dt><dd>{year < 0 ? `${-year} BC` : year}</dd></>}
        {isbn13 && <><dt>ISBN</dt><dd className="number">{isbn13}</dd></>}
        {subjects.length > 0 && <><dt>Subjects</dt><dd>{joined(subjects.map((subject) => <Link key={subject} href={search('subject', subject)}>{subject}</Link>))}</dd></>}
      </dl>
    </article>
  );
}

// `pictured`: this catalogue has pictures, so those of the others are asked for. A suggestion names none.
function Like({ id, pictured }: { id: string; pictured: boolean }) {
  const [books, setBooks] = useState<Suggestion[]>([]);
  useEffect(() => {
    let here = true;
    askAsCustomer<{ items: Suggestion[] }>(`/v1/books/${encodeURIComponent(id)}/similar?limit=6`).then(async ({ body: { items } }) => {
      if (pictured) await Promise.all(items.map(({ book_id }) => readBook(book_id).catch(() => {})));
      if (here) setBooks(items);
    }, () => {});
    return () => { here = false; };
  }, [id]);
  if (!books.length) return null;
  return (
    <section className="like" aria-labelledby="like-title">
      <h2 id="like-title">Like this one, and why</h2>
      <Shelf>{books.map((book) => <BookItem key={book.book_id} book={{ ...book, id: book.book_id }} reason={why(book.because)} />)}</Shelf>
    </section>
  );
}

export function BookPage({ id }: { id: string }) {
  const book = useBook(id);
  useTitle(typeof book === 'object' ? book.title : 'Book');
  if (book === undefined) return <main id="main" className="one-book" tabIndex={-1} aria-busy />;
  if (typeof book === 'string') {
    const gone = book === 'none';
    return (
      <main id="main" className="one-book" tabIndex={-1}>
        <div className="about" role="status">
          <h1>{gone ? 'This book is not here.' : 'No answer from the shop just now.'}</h1>
          <p className="description">{gone ? 'The link may be old, or we no longer sell it.' : 'The book comes as soon as there is one.'}</p>
          {gone && <p><Link className="button" href="/">Find another</Link></p>}
        </div>
      </main>
    );
  }
  return (
    <main id="main" className="one-book" tabIndex={-1}>
      <div className="stage" style={{ '--ground': cover(book).ground } as CSSProperties}><Cover {...book} /></div>
      <About book={book} />
      <Like key={id} id={id} pictured={book.cover !== undefined} />
    </main>
  );
}
