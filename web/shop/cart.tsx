// The cart. A line that is taken out leaves a way back.
import { useEffect, useRef, useState } from 'react';
import { total, useLines } from './lines';
import { cart, type Item, type Line as CartLine } from './storage';
import { Cover, Title, bookUrl, money, sum } from './parts';
import { Link, useTitle } from '../shared/router';

const change = (id: string, quantity: number) => cart.set(cart.items().map((item) => (item.book_id === id ? { ...item, quantity } : item)));

function Line({ line, onRemove, focus }: { line: CartLine; onRemove: () => void; focus: boolean }) {
  const { item, book, quantity, most, note } = line;
  const [typed, setTyped] = useState<string>();
  const count = useRef<HTMLInputElement>(null);
  useEffect(() => { if (focus) count.current?.focus(); }, [focus]);
  const title = book?.title ?? 'this book';
  const set = (wanted: number) => {
    setTyped(undefined);
    if (Number.isInteger(wanted)) change(item.book_id, Math.max(1, Math.min(most, wanted)));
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
          <input ref={count} inputMode="numeric" maxLength={2} aria-label={`Copies of ${title}`} value={typed ?? quantity}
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
  const { lines, lost } = useLines();
  const [gone, setGone] = useState<{ line: CartLine; before?: string }[]>([]);  // where it stood: before that book
  const [back, setBack] = useState<string>();
  useTitle('Cart');
  useEffect(() => { import('./checkout').catch(() => {}); }, []);  // it will be needed next

  const shown: { line: CartLine; out: boolean }[] = lines.map((line) => ({ line, out: false }));
  for (const { line, before } of gone) {
    const at = shown.findIndex((other) => other.line.item.book_id === before);
    shown.splice(at < 0 ? shown.length : at, 0, { line, out: true });
  }
  const remove = (line: CartLine) => {
    const at = shown.findIndex((other) => other.line === line);
    setGone([{ line, before: shown[at + 1]?.line.item.book_id }, ...gone]);
    cart.set(cart.items().filter((item) => item.book_id !== line.item.book_id));
  };
  const putBack = (item: Item, before?: string) => {
    const items = cart.items().filter((other) => other.book_id !== item.book_id);
    const at = items.findIndex((other) => other.book_id === before);
    cart.set(at < 0 ? [...items, item] : [...items.slice(0, at), item, ...items.slice(at)]);
    setGone(gone.filter((other) => other.line.item.book_id !== item.book_id));
    setBack(item.book_id);
  };

  const price = total(lines);
  return (
    <main id="main" className="cart" tabIndex={-1}>
      <h1>Cart</h1>
      <div>
        {lost && <p className="notice wait" role="status"><span>No answer from the shop just now.</span> Prices and copies are those from before.</p>}
        <ul className="lines">{shown.map(({ line, out }) => (out ? (
          <li key={line.item.book_id} className="line gone">
            <p>{line.book ? <Title {...line.book} /> : 'The book'} is out of your cart.{' '}
              <button className="button text" autoFocus onClick={() => putBack(line.item, gone.find((other) => other.line === line)?.before)}>Put it back</button></p>
          </li>
        ) : <Line key={line.item.book_id} line={line} focus={back === line.item.book_id} onRemove={() => remove(line)} />))}</ul>
      </div>
      {price.length > 0 && (
        <div className="sum">
          <p className="total"><span>Total</span> <output className="number">{sum(price)}</output></p>
          {new Set(price.map(({ currency }) => currency)).size > 1
            ? <p className="state wait" role="status">An order is paid in one currency. Take the books of the other one out, and buy them after these.</p>
            : <Link className="button" href="/cart/checkout">Check out</Link>}
          <p className="small soft">You need no account. This browser keeps your cart.</p>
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
