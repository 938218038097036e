// The cart page. Removing a line can be undone.
import { useEffect, useRef, useState } from 'react';
import { total, useLines } from './cart_lines';
import { cart, type Item, type Line as CartLine } from './storage';
import { Cover, Title, bookUrl, money, formatSum } from './components';
import { Link, useTitle } from '../shared/router';

const setQuantity = (id: string, quantity: number) => cart.set(cart.items().map((item) => (item.book_id === id ? { ...item, quantity } : item)));

function Line({ line, onRemove, focus }: { line: CartLine; onRemove: () => void; focus: boolean }) {
  const { item, book, quantity, most, note } = line;
  const [typed, setTyped] = useState<string>();
  const quantityInput = useRef<HTMLInputElement>(null);
  useEffect(() => { if (focus) quantityInput.current?.focus(); }, [focus]);
  const title = book?.title ?? 'this book';
  const set = (wanted: number) => {
    setTyped(undefined);
    if (Number.isInteger(wanted)) setQuantity(item.book_id, Math.max(1, Math.min(most, wanted)));
  };
  return (
    <li className="line">
      {book ? <Cover {...book} /> : <span />}
      <div className="what">
        <h2>{book ? <Link href={bookUrl(book.id)}><Title {...book} /></Link> : 'A book'}</h2>
        {book && <p className="soft small"><bdi>{book.authors.join(', ')}</bdi></p>}
        {note && <p className="state wait small">{note}</p>}
      </div>
      {most > 0 ? (
        <div className="count-of-line">
          <button aria-label={`One copy less of ${title}`} aria-disabled={quantity === 1} onClick={() => set(quantity - 1)}>−</button>
          <input ref={quantityInput} inputMode="numeric" maxLength={2} aria-label={`Copies of ${title}`} value={typed ?? quantity}
            onChange={({ target }) => setTyped(target.value)} onBlur={() => typed !== undefined && set(parseInt(typed, 10))}
            onKeyDown={({ key }) => key === 'Enter' && typed !== undefined && set(parseInt(typed, 10))} />
          <button aria-label={`One copy more of ${title}`} aria-disabled={quantity === most} onClick={() => set(quantity + 1)}>+</button>
        </div>
      ) : <span />}
      <p className="number price-of-line">{book && quantity > 0 && money({ ...book.price, minor: book.price.minor * quantity })}</p>
      <button className="button text small" aria-label={`Remove ${title}`} onClick={onRemove}>Remove</button>
    </li>
  );
}

export function CartPage() {
  const { lines, offline } = useLines();
  // `before` is the id of the book on the following line.
  const [removed, setRemoved] = useState<{ line: CartLine; before?: string }[]>([]);
  const [restoredId, setRestoredId] = useState<string>();
  useTitle('Cart');
  useEffect(() => { import('./checkout').catch(() => {}); }, []);  // Preload the next page.

  const shown: { line: CartLine; isRemoved: boolean }[] = lines.map((line) => ({ line, isRemoved: false }));
  for (const { line, before } of removed) {
    const index = shown.findIndex((other) => other.line.item.book_id === before);
    shown.splice(index < 0 ? shown.length : index, 0, { line, isRemoved: true });
  }
  const remove = (line: CartLine) => {
    const index = shown.findIndex((other) => other.line === line);
    setRemoved([{ line, before: shown[index + 1]?.line.item.book_id }, ...removed]);
    cart.set(cart.items().filter((item) => item.book_id !== line.item.book_id));
  };
  const restore = (item: Item, before?: string) => {
    const items = cart.items().filter((other) => other.book_id !== item.book_id);
    const index = items.findIndex((other) => other.book_id === before);
    cart.set(index < 0 ? [...items, item] : [...items.slice(0, index), item, ...items.slice(index)]);
    setRemoved(removed.filter((other) => other.line.item.book_id !== item.book_id));
    setRestoredId(item.book_id);
  };

  const price = total(lines);
  return (
    <main id="main" className="cart" tabIndex={-1}>
      <h1>Cart</h1>
      <div>
        {offline && <p className="notice wait" role="status"><span>We cannot reach the shop right now.</span> Prices and stock may be out of date.</p>}
        <ul className="lines">{shown.map(({ line, isRemoved }) => (isRemoved ? (
          <li key={line.item.book_id} className="line gone">
            <p>{line.book ? <Title {...line.book} /> : 'The book'} was removed from your cart.{' '}
              <button className="button text" autoFocus onClick={() => restore(line.item, removed.find((other) => other.line === line)?.before)}>Put it back</button></p>
          </li>
        ) : <Line key={line.item.book_id} line={line} focus={restoredId === line.item.book_id} onRemove={() => remove(line)} />))}</ul>
      </div>
      {price.length > 0 && (
        <div className="sum">
          <p className="total"><span>Total</span> <output className="number">{formatSum(price)}</output></p>
          {new Set(price.map(({ currency }) => currency)).size > 1
            ? <p className="state wait" role="status">An order is paid in one currency. Remove the books in the other currency and order them separately.</p>
            : <Link className="button" href="/cart/checkout">Check out</Link>}
          <p className="small soft">No account needed. Your cart is saved in this browser.</p>
        </div>
      )}
      {lines.length === 0 && (
        <div className="empty">
          <p>Nothing in it yet.</p>
          <Link className="button" href="/">Find a book</Link>
        </div>
      )}
    </main>
  );
}
