// The book page: details, price, "Add to cart" and similar books.
import { useEffect, useState, type CSSProperties } from 'react';
import { isPermanent, readBook, cachedBook, type Book, type Suggestion, type SuggestionList } from './api';
import { BookFacts, People } from './book_facts';
import { useReturnCount } from './cache';
import { t } from './messages';
import { customerRequest } from './customer';
import { cover } from '../shared/covers';
import { cart, useStore } from './storage';
import { BookItem, Cover, BookGrid, Stock, Title, bookUrl, conditionText, money, offerText, formatSuggestionReason } from './components';
import { PriceNote } from './shop_info';
import { Link, useTitle } from '../shared/router';

const RETRY_MS = 3000;

// Fetches a book and retries on server and network errors. Returns undefined while loading, unless
// the book is cached.
function useBook(id: string) {
  const [book, setBook] = useState<Book | 'not_found' | 'offline' | undefined>(cachedBook(id));
  useEffect(() => {
    let current = true;
    let retryTimer = 0;
    const read = () => readBook(id).then((fresh) => { if (current) setBook(fresh); }, (error) => {
      if (!current) return;
      if (isPermanent(error)) return setBook('not_found');
      setBook((previous) => previous ?? 'offline');
      retryTimer = window.setTimeout(read, RETRY_MS);
    });
    read();
    return () => {
      current = false;
      clearTimeout(retryTimer);
    };
  }, [id, useReturnCount()]);
  return book;
}

function AddToCart({ book }: { book: Book }) {
  const quantity = useStore().cart?.items.find((item) => item.book_id === book.id)?.quantity ?? 0;
  const atLimit = quantity >= Math.min(cart.max, book.available ?? cart.max);
  const limitText = quantity >= (book.available ?? Infinity) ? t('book.stock_limit') : t('book.cart_limit', { count: cart.max });
  const offer = offerText(book);
  return (
    <>
      {(offer || book.condition_note) && <div className="offer"><p><strong>{offer}</strong></p>{book.condition_note && <p dir="auto">{book.condition_note}</p>}</div>}
      <div className="buy">
        <p className="price number">{money(book.price)}</p>
        {book.available !== 0 && <button className="button" aria-disabled={atLimit} onClick={() => { if (!atLimit) cart.add(book); }}>{t('book.add_to_cart')}</button>}
        <Stock available={book.available} />
      </div>
      <PriceNote />
      <p role="status">{quantity > 0 && <>
        {t('book.in_cart', { count: quantity })} {atLimit && book.available !== 0 && `${limitText} `}
        <Link href="/cart">{t('book.go_to_cart')}</Link>
      </>}</p>
    </>
  );
}

// Lists the other new and used copies of the same ISBN.
const OtherOffers = ({ offers }: { offers: NonNullable<Book['other_offers']> }) => (
  <section className="offers" aria-labelledby="offers-title">
    <h2 id="offers-title">{t('book.other_offers')}</h2>
    <ul>{offers.map((offer) => (
      <li key={offer.id}>
        <Link href={bookUrl(offer.id)}>
          <span>{[offerText({ binding: offer.binding }), conditionText(offer.condition) || t('condition.new')].filter(Boolean).join(' · ')}</span>
          {' '}<span className="number">{money(offer.price)}</span>
        </Link>
        <p className="small soft"><bdi>{offer.condition_note}</bdi> <Stock available={offer.available} /></p>
      </li>
    ))}</ul>
  </section>
);

function BookDetails({ book }: { book: Book }) {
  const { title, subtitle, language, authors, description, other_offers: offers = [] } = book;
  const paragraphs = description.split('\n').filter((line) => line.trim());
  return (
    <article className="about">
      <h1><Title title={title} language={language} /></h1>
      {subtitle && <p className="subtitle"><Title title={subtitle} language={language} /></p>}
      {authors.length > 0 && <p className="by"><People names={authors} /></p>}
      <AddToCart book={book} />
      {offers.length > 0 && <OtherOffers offers={offers} />}
      {paragraphs.length > 0 && <div className="description">{paragraphs.map((paragraph, index) => <p key={index} dir="auto">{paragraph}</p>)}</div>}
      <BookFacts book={book} />
    </article>
  );
}

// Lists similar books. Suggestions have no cover image, so each book is fetched first if
// `hasCoverImages` is set.
function SimilarBooks({ id, hasCoverImages }: { id: string; hasCoverImages: boolean }) {
  const [books, setBooks] = useState<Suggestion[]>([]);
  useEffect(() => {
    let mounted = true;
    customerRequest<SuggestionList>(`/v1/books/${encodeURIComponent(id)}/similar?limit=6`).then(async ({ body: { items } }) => {
      if (hasCoverImages) await Promise.all(items.map(({ book_id }) => readBook(book_id).catch(() => {})));
      if (mounted) setBooks(items);
    }, () => {});
    return () => { mounted = false; };
  }, [id]);
  if (!books.length) return null;
  return (
    <section className="like" aria-labelledby="like-title">
      <h2 id="like-title">{t('book.similar')}</h2>
      <BookGrid>{books.map((book) => <BookItem key={book.book_id} book={{ ...book, id: book.book_id }} reason={formatSuggestionReason(book.because)} />)}</BookGrid>
    </section>
  );
}

export function BookPage({ id }: { id: string }) {
  const book = useBook(id);
  useTitle(typeof book === 'object' ? book.title : t('book.title'));
  if (book === undefined) return <main id="main" className="one-book" tabIndex={-1} aria-busy />;
  if (typeof book === 'string') {
    const notFound = book === 'not_found';
    return (
      <main id="main" className="one-book" tabIndex={-1}>
        <div className="about" role="status">
          <h1>{t(notFound ? 'book.not_found' : 'shop.offline')}</h1>
          <p className="description">{t(notFound ? 'book.not_found_advice' : 'book.offline_advice')}</p>
          {notFound && <p><Link className="button" href="/">{t('book.find_another')}</Link></p>}
        </div>
      </main>
    );
  }
  return (
    <main id="main" className="one-book" tabIndex={-1}>
      <div className="stage" style={{ '--ground': cover(book).background } as CSSProperties}><Cover {...book} /></div>
      <BookDetails book={book} />
      <SimilarBooks key={id} id={id} hasCoverImages={book.cover !== undefined} />
    </main>
  );
}
