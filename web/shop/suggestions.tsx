// Suggested books with their reasons. A list that fails to load is omitted.
import { useState } from 'react';
import {
  cacheBooks,
  readBook,
  type Book,
  type OwnOrder,
  type Suggestion,
  type SuggestionList,
  type SuggestionReason,
} from './api';
import { useOptional } from './cache';
import { BookItem, BookSection, SECTION_BOOKS, formatList } from './components';
import { customerRequest } from './customer';
import { t } from './messages';
import { cart, useStore, type Line } from './storage';
import { Link } from '../shared/router';

const CART_BOOKS_MAX = 100; // The limit of GET /v1/suggestions.

interface Suggested {
  book: Book;
  because: SuggestionReason;
}

// Fetches the books that the suggestions do not include, and omits those for which that fails.
async function withBooks(items: Pick<Suggestion, 'book_id' | 'book' | 'because'>[]): Promise<Suggested[]> {
  cacheBooks(items.flatMap(({ book }) => book ?? []));
  const results = await Promise.allSettled(
    items.map(async ({ book_id, book, because }) => ({ book: book ?? (await readBook(book_id)), because })),
  );
  return results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
}

function useSuggestions(path: string | undefined, parameters = {}) {
  const { token } = useStore();
  const url = `${path}?${new URLSearchParams({ ...parameters, limit: `${SECTION_BOOKS}` })}`;
  const { value: items = [], pending } = useOptional(path && `${url} ${token}`, async () =>
    withBooks((await customerRequest<SuggestionList>(url)).body.items),
  );
  return { items, pending };
}

// `namesSource` is for a list that is based on several books.
function reasonText(
  { kind, title, customers, subjects = [], author, next_volume }: SuggestionReason,
  namesSource = false,
): string {
  if (next_volume) return t('suggestion.next_volume');
  if (kind === 'because_you_bought') return t('suggestion.because_you_bought', { title });
  if (kind === 'popular') return t('suggestion.popular', { count: customers });
  if (kind === 'bought_together')
    return t(namesSource && title ? 'suggestion.bought_with' : 'suggestion.bought_together', {
      count: customers,
      title,
    });
  if (author) return t('suggestion.same_author');
  if (namesSource && title) return t('suggestion.similar_to', { title });
  return subjects.length ? t('suggestion.subjects', { subjects: formatList(subjects.slice(0, 2)) }) : '';
}

const tile = ({ book, because }: Suggested) => <BookItem key={book.id} book={book} reason={reasonText(because)} />;

export function SimilarBooks({ id }: { id: string }) {
  const { items } = useSuggestions(`/v1/books/${encodeURIComponent(id)}/similar`);
  return <BookSection title={t('book.similar')}>{items.map(tile)}</BookSection>;
}

export const useForYou = () => useSuggestions(useStore().token && '/v1/customers/me/recommendations');

// Shown only if it is based on the customer's purchases.
export function ForYou({ items }: { items: Suggested[] }) {
  if (!items.some(({ because }) => because.kind === 'because_you_bought')) return null;
  return <BookSection title={t('search.for_you')}>{items.map(tile)}</BookSection>;
}

// ---- Suggestions that one click adds to the cart ----

// An order has one currency, so books in another one are omitted.
function AddableBooks({
  items,
  currency,
  onAdd,
  linksToCart,
}: {
  items: Suggested[];
  currency?: string;
  onAdd?: (id: string) => void;
  linksToCart?: boolean;
}) {
  const inCart = new Set(useStore().cart?.items.map(({ book_id }) => book_id));
  const add = (book: Book) => {
    if (inCart.has(book.id)) return;
    onAdd?.(book.id);
    cart.add(book);
  };
  return (
    <BookSection title={t('suggestion.title')}>
      {items
        .filter(({ book }) => book.available !== 0 && book.price.currency === currency)
        .map(({ book, because }) => (
          <BookItem key={book.id} book={book} reason={reasonText(because, true)}>
            <div className="add small">
              <button
                className="button second"
                aria-live="polite"
                aria-disabled={inCart.has(book.id)}
                onClick={() => add(book)}
              >
                {t(inCart.has(book.id) ? 'suggestion.added' : 'book.add_to_cart')}
                <span className="visually-hidden">: {book.title}</span>
              </button>
              {linksToCart && inCart.has(book.id) && <Link href="/cart">{t('book.go_to_cart')}</Link>}
            </div>
          </BookItem>
        ))}
    </BookSection>
  );
}

export function CartSuggestions({ lines }: { lines: Line[] }) {
  // A book that is added here does not change the list, so that its button keeps its place and the focus.
  const [added, setAdded] = useState<string[]>([]);
  const books = lines
    .map(({ item }) => item.book_id)
    .filter((id) => !added.includes(id))
    .slice(-CART_BOOKS_MAX)
    .join();
  const { items } = useSuggestions(books && '/v1/suggestions', { books });
  return (
    <AddableBooks
      items={items}
      currency={lines.find(({ book }) => book)?.book?.price.currency}
      onAdd={(id) => setAdded([...added, id])}
    />
  );
}

export function OrderSuggestions({ order: { id, suggestions = [], totals } }: { order: OwnOrder }) {
  const { value: items = [] } = useOptional(id, () => withBooks(suggestions.slice(0, SECTION_BOOKS)));
  return <AddableBooks items={items} currency={totals.grand.currency} linksToCart />;
}
