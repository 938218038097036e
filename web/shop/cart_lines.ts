// Combines the cart's items with current prices and stock, for the cart and checkout pages.
import { useEffect, useState } from 'react';
import { Problem, readBook, cachedBook, type Book, type Money } from './api';
import { useReturnCount } from './cache';
import { cart, offerOf, useStore, type Item, type Line } from './storage';
import { conditionText, formatCalendarDate, money, valueName } from './components';
import { t } from './messages';
import { useStableList } from '../shared/hooks';

const RETRY_MS = 3000;
const OFFER_CHECK_MS = 5000;

// Returns the total of each line that can be ordered.
export const total = (lines: Line[]): Money[] =>
  lines.flatMap(({ book, quantity }) =>
    book && quantity > 0 ? [{ currency: book.price.currency, minor: book.price.minor * quantity }] : [],
  );

// The title of a stored item is optional.
export const titleOf = ({ item, book }: Line) => book?.title ?? item.title ?? t('cart.unknown_book');

// ---- Changes that the shopper did not make ----

function quantityNote({ item, quantity, most }: Line): string | undefined {
  const wanted = quantity === most ? (item.wanted ?? item.quantity) : item.quantity;
  if (quantity < wanted)
    return t(most < cart.max ? 'cart.reduced_to_stock' : 'cart.reduced_to_limit', { wanted, count: quantity });
  if (item.reducedTo === undefined || item.reducedTo >= quantity) return undefined;
  return t('cart.back_in_stock', { count: quantity });
}

function priceNote({ price }: Item, book: Book): string | undefined {
  if (!price) return undefined;
  if (price.currency !== book.price.currency)
    return t('cart.other_currency', { before: money(price), now: money(book.price) });
  const difference = book.price.minor - price.minor;
  if (!difference) return undefined;
  return t(difference > 0 ? 'cart.costs_more' : 'cart.costs_less', {
    amount: money({ ...price, minor: Math.abs(difference) }),
  });
}

function offerNotes(item: Item, book: Book) {
  const now = offerOf(book);
  const changed = (name: keyof typeof now) => item[name] !== undefined && item[name] !== now[name];
  return [
    changed('condition') &&
      t('cart.other_condition', { condition: conditionText(now.condition) || t('cart.condition_new') }),
    changed('note') && (now.note ? t('cart.other_note', { note: now.note }) : t('cart.note_removed')),
    changed('binding') && t('cart.other_binding', { binding: valueName('binding', now.binding) || t('binding.other') }),
  ];
}

// Describes every difference between the line and what the shopper chose; '' if there is none.
export function noteOf(line: Line): string {
  const { item, book, most } = line;
  if (book?.on_sale_date) return t('cart.not_yet_on_sale', { date: formatCalendarDate(book.on_sale_date) });
  if (most === 0) return t(book ? 'cart.sold_out' : 'cart.not_sold');
  return [quantityNote(line), ...(book ? [priceNote(item, book), ...offerNotes(item, book)] : [])]
    .filter(Boolean)
    .join(' ');
}

// ---- Lines ----

// 'removed' if the book is no longer in the catalogue.
type Lookup = Book | 'removed';

function lineOf(item: Item, book?: Lookup): Line {
  if (book === 'removed') return { item, quantity: 0, most: 0 };
  const most = Math.max(0, Math.min(cart.max, book?.available ?? cart.max));
  return { item, book, quantity: Math.min(item.quantity, most), most };
}

// Returns undefined if the request failed. Only a 404 shows that the book was deleted: other statuses can
// come from a proxy.
const lookUp = (id: string): Promise<Lookup | undefined> =>
  readBook(id).catch((error) => (error instanceof Problem && error.status === 404 ? 'removed' : undefined));

// Fetches the ordered books again and returns true if an offer differs from the one shown. The server
// checks only price and stock. A failed or slow lookup does not prevent the order.
export async function hasChangedOffer(lines: Line[]): Promise<boolean> {
  const timeout = new Promise<undefined>((resolve) => {
    setTimeout(resolve, OFFER_CHECK_MS);
  });
  const changes = await Promise.all(
    lines.map(async ({ item, book, quantity }) => {
      const now = quantity > 0 && (await Promise.race([lookUp(item.book_id), timeout]));
      return book && typeof now === 'object' && JSON.stringify(offerOf(now)) !== JSON.stringify(offerOf(book));
    }),
  );
  return changes.includes(true);
}

// Returns the cart's lines and retries failed lookups. `ready` is true once every book has been
// fetched, `offline` is true while fetching fails, and `refresh` fetches the books again, as does a
// return to the tab.
export function useLines() {
  const items = useStore().cart?.items ?? [];
  const [books, setBooks] = useState(new Map<string, Lookup>());
  const [refreshCount, setRefreshCount] = useState(0);
  const [offline, setOffline] = useState(false);
  const returnCount = useReturnCount();
  const refresh = () => setRefreshCount((count) => count + 1);
  const ids = useStableList(items.map((item) => item.book_id));
  useEffect(() => {
    let current = true;
    let retryTimer = 0;
    const read = async (missing: string[]) => {
      const results = await Promise.all(missing.map(async (id) => [id, await lookUp(id)] as const));
      if (!current) return;
      const failed = results.filter(([, book]) => !book).map(([id]) => id);
      setBooks(
        (previous) => new Map([...previous, ...results.flatMap(([id, book]) => (book ? [[id, book] as const] : []))]),
      );
      setOffline(failed.length > 0);
      if (failed.length) retryTimer = window.setTimeout(() => read(failed), RETRY_MS);
    };
    read(ids);
    return () => {
      current = false;
      clearTimeout(retryTimer);
    };
  }, [ids, refreshCount, returnCount]);
  const lines = items.map((item) => lineOf(item, books.get(item.book_id) ?? cachedBook(item.book_id)));
  useEffect(() => {
    for (const { item, quantity } of lines)
      if (books.has(item.book_id) && quantity < (item.reducedTo ?? item.quantity))
        cart.noteReduction(item.book_id, quantity);
  });
  return { lines, offline, refresh, ready: ids.every((id) => books.has(id)) };
}
