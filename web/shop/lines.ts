// The cart as it can be bought now: today's prices, and no more copies than there are.
import { useEffect, useState } from 'react';
import { Problem, readBook, seenBook, type Book, type Money } from './api';
import { cart, useKept, type Item, type Line } from './storage';
import { money } from './parts';

export const total = (lines: Line[]): Money[] => lines.flatMap(({ book, quantity }) => (
  book && quantity > 0 ? [{ currency: book.price.currency, minor: book.price.minor * quantity }] : []));

function noteOf({ quantity, price }: Item, book: Book): string | undefined {
  const { available } = book;
  if (available === 0) return 'Sold out since you put it in. The others can be bought.';
  if (available !== undefined && available < quantity) return `Only ${available} left, so we changed ${quantity} to ${available}.`;
  const more = price?.currency === book.price.currency ? book.price.minor - price.minor : 0;
  if (!more) return undefined;
  return `Costs ${money({ ...book.price, minor: Math.abs(more) })} ${more > 0 ? 'more' : 'less'} than when you put it in.`;
}

export type Gone = 'gone' | undefined;

export function lineOf(item: Item, book: Book | Gone): Line {
  if (book === 'gone') return { item, quantity: 0, most: 0, note: 'We no longer sell it.' };
  if (!book) return { item, quantity: item.quantity, most: cart.max };
  const most = Math.min(cart.max, book.available ?? cart.max);
  return { item, book, quantity: Math.min(item.quantity, most), most, note: noteOf(item, book) };
}

// `ready` once every book has been looked up; `renew` looks them up again.
export function useLines() {
  const items = useKept().cart?.items ?? [];
  const [books, setBooks] = useState<Record<string, Book | Gone>>({});
  const [turn, setTurn] = useState(0);
  const [lost, setLost] = useState(false);
  const ids = items.map((item) => item.book_id).join();
  useEffect(() => {
    let here = true;
    let later = 0;
    const gone = (reason: unknown): Gone => {
      if (reason instanceof Problem && reason.status < 500) return 'gone';
      throw reason;
    };
    const read = () => Promise.all(items.map(async ({ book_id }) => [book_id, await readBook(book_id).catch(gone)] as const)).then((all) => {
      if (!here) return;
      setBooks((before) => ({ ...before, ...Object.fromEntries(all) }));
      setLost(false);
    }, () => {
      if (!here) return;
      setLost(true);
      later = window.setTimeout(read, 3000);
    });
    read();
    return () => {
      here = false;
      clearTimeout(later);
    };
  }, [ids, turn]);
  const lines = items.map((item) => lineOf(item, books[item.book_id] ?? seenBook(item.book_id)));
  return { lines, lost, ready: items.every((item) => books[item.book_id]), renew: () => setTurn(turn + 1) };
}
