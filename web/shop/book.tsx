// The book page: details, price, "Add to cart" and similar books.
import { useEffect, useState, type CSSProperties } from 'react';
import { isPermanent, readBook, cachedBook, type Book } from './api';
import { BookFacts, People } from './book_facts';
import { useReturnCount } from './cache';
import { t } from './messages';
import { Delivery } from './delivery';
import { cover } from '../shared/covers';
import { cart, useStore } from './storage';
import { bookUrl } from '../shared/site';
import { Cover, Stock, Title, conditionText, languageName, money, offerText } from './components';
import { PriceNote } from './shop_info';
import { SimilarBooks } from './suggestions';
import { Link, useTitle } from '../shared/router';

const RETRY_MS = 3000;

// Fetches a book and retries on server and network errors. Returns undefined while loading, unless
// the book is cached.
function useBook(id: string) {
  const [book, setBook] = useState<Book | 'not_found' | 'offline' | undefined>(cachedBook(id));
  const returnCount = useReturnCount();
  useEffect(() => {
    let current = true;
    let retryTimer = 0;
    const read = () =>
      readBook(id).then(
        (fresh) => {
          if (current) setBook(fresh);
        },
        (error) => {
          if (!current) return;
          if (isPermanent(error)) return setBook('not_found');
          setBook((previous) => previous ?? 'offline');
          retryTimer = window.setTimeout(read, RETRY_MS);
        },
      );
    read();
    return () => {
      current = false;
      clearTimeout(retryTimer);
    };
  }, [id, returnCount]);
  return book;
}

function AddToCart({ book }: { book: Book }) {
  const quantity = useStore().cart?.items.find((item) => item.book_id === book.id)?.quantity ?? 0;
  const atLimit = quantity >= Math.min(cart.max, book.available ?? cart.max);
  const limitText =
    quantity >= (book.available ?? Infinity) ? t('book.stock_limit') : t('book.cart_limit', { count: cart.max });
  const offer = offerText(book);
  return (
    <>
      {(offer || book.condition_note) && (
        <div className="offer">
          <p>
            <strong>{offer}</strong>
          </p>
          {book.condition_note && <p dir="auto">{book.condition_note}</p>}
        </div>
      )}
      <div className="buy">
        <p className="price number">{money(book.price)}</p>
        {book.available !== 0 && (
          <button
            className="button"
            aria-disabled={atLimit}
            onClick={() => {
              if (!atLimit) cart.add(book);
            }}
          >
            {t('book.add_to_cart')}
          </button>
        )}
        <Stock book={book} />
      </div>
      <PriceNote />
      <p role="status">
        {quantity > 0 && (
          <>
            {t('book.in_cart', { count: quantity })} {atLimit && book.available !== 0 && `${limitText} `}
            <Link href="/cart">{t('book.go_to_cart')}</Link>
          </>
        )}
      </p>
    </>
  );
}

type Offer = NonNullable<Book['other_offers']>[number];

// Describes an offer by what distinguishes it from `book`.
function OtherOffer({ offer, book }: { offer: Offer; book: Book }) {
  const name = [offerText({ binding: offer.binding }), conditionText(offer.condition) || t('condition.new')];
  const differences = (['title', 'edition', 'publisher'] as const).map(
    (field) => offer[field] !== book[field] && offer[field],
  );
  const language = offer.language !== book.language && offer.language !== 'und' && languageName(offer.language);
  return (
    <li>
      <Link href={bookUrl(offer.id)}>
        <span>{name.filter(Boolean).join(' · ')}</span> <span className="number">{money(offer.price)}</span>
      </Link>
      <p className="small soft">
        <bdi>{[...differences, language, offer.condition_note].filter(Boolean).join(' · ')}</bdi> <Stock book={offer} />
      </p>
    </li>
  );
}

// Lists the work's other formats and copies, without used copies that have been sold.
function OtherOffers({ book }: { book: Book }) {
  const offers = book.other_offers?.filter(({ condition, available }) => condition === 'new' || available !== 0);
  if (!offers?.length) return null;
  return (
    <section className="offers" aria-labelledby="offers-title">
      <h2 id="offers-title">{t('book.other_offers')}</h2>
      <ul>
        {offers.map((offer) => (
          <OtherOffer key={offer.id} offer={offer} book={book} />
        ))}
      </ul>
    </section>
  );
}

function BookDetails({ book }: { book: Book }) {
  const { title, subtitle, language, authors, description } = book;
  const paragraphs = description.split('\n').filter((line) => line.trim());
  return (
    <article className="about">
      <h1>
        <Title title={title} language={language} />
      </h1>
      {subtitle && (
        <p className="subtitle">
          <Title title={subtitle} language={language} />
        </p>
      )}
      {authors.length > 0 && (
        <p className="by">
          <People names={authors} />
        </p>
      )}
      <AddToCart book={book} />
      {book.available !== 0 && <Delivery price={book.price} />}
      <OtherOffers book={book} />
      {paragraphs.length > 0 && (
        <div className="description">
          {paragraphs.map((paragraph, index) => (
            <p key={index} dir="auto">
              {paragraph}
            </p>
          ))}
        </div>
      )}
      <BookFacts book={book} />
    </article>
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
          {notFound && (
            <p>
              <Link className="button" href="/">
                {t('book.find_another')}
              </Link>
            </p>
          )}
        </div>
      </main>
    );
  }
  return (
    <main id="main" className="one-book" tabIndex={-1}>
      <div className="stage" style={{ '--ground': cover(book).background } as CSSProperties}>
        <Cover {...book} />
      </div>
      <BookDetails book={book} />
      <SimilarBooks id={id} />
    </main>
  );
}
