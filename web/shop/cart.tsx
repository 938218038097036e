// The cart page. Removing a line can be undone.
import { useEffect, useRef, useState } from 'react';
import { noteOf, titleOf, total, useLines } from './cart_lines';
import { cart, isPersistent, type Line as CartLine } from './storage';
import { bookUrl } from '../shared/site';
import { Cover, OfferDescription, Title, money, formatSum } from './components';
import { isEnter, withAsciiDigits } from './digits';
import { rich, t } from './messages';
import { PriceNote } from './shop_info';
import { CartSuggestions } from './suggestions';
import { Link, useTitle } from '../shared/router';

const LINES_MAX = 100; // The limit of POST /v1/checkout.

// A quantity above the limit is stored with the item, so that the checkout also reports the reduction.
function setQuantity({ item: { book_id }, most }: CartLine, wanted: number) {
  const changes = {
    quantity: Math.min(most, wanted),
    wanted: wanted > most ? wanted : undefined,
    reducedTo: undefined,
  };
  cart.set(cart.items().map((item) => (item.book_id === book_id ? { ...item, ...changes } : item)));
}

interface QuantityProps {
  line: CartLine;
  focus: boolean;
  onRemove: () => void;
  setInvalid: (invalid: boolean) => void;
}

function Quantity({ line, focus, onRemove, setInvalid }: QuantityProps) {
  const { quantity, most } = line;
  const title = titleOf(line);
  const [typed, setTyped] = useState<string>();
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => {
    if (focus) input.current?.focus();
  }, [focus]);
  const step = (change: number) => {
    setInvalid(false);
    setQuantity(line, Math.max(1, Math.min(most, quantity + change)));
  };
  const commit = () => {
    if (typed === undefined) return;
    const wanted = Number(/^\d{1,9}$/.exec(withAsciiDigits(typed).trim())?.[0]);
    setTyped(undefined);
    setInvalid(Number.isNaN(wanted));
    if (wanted === 0) onRemove();
    else if (wanted > 0) setQuantity(line, wanted);
  };
  return (
    <div className="count-of-line">
      <button aria-label={t('cart.one_less', { title })} aria-disabled={quantity === 1} onClick={() => step(-1)}>
        −
      </button>
      <input
        ref={input}
        inputMode="numeric"
        autoComplete="off"
        aria-label={t('cart.copies_of', { title })}
        value={typed ?? quantity}
        onChange={({ target }) => setTyped(target.value)}
        onBlur={commit}
        onKeyDown={({ nativeEvent }) => {
          if (!isEnter(nativeEvent)) return;
          nativeEvent.preventDefault(); // After a 0, the key would also press the undo button.
          commit();
        }}
      />
      <button aria-label={t('cart.one_more', { title })} aria-disabled={quantity === most} onClick={() => step(1)}>
        +
      </button>
    </div>
  );
}

function Line({ line, onRemove, focus }: Omit<QuantityProps, 'setInvalid'>) {
  const { book, quantity, most } = line;
  const [invalid, setInvalid] = useState(false);
  const note = [invalid && t('cart.invalid_quantity', { most }), noteOf(line)].filter(Boolean).join(' ');
  return (
    <li className="line">
      {book ? <Cover {...book} /> : <span />}
      <div className="what">
        <h2>
          {book ? (
            <Link href={bookUrl(book.id)}>
              <Title {...book} />
            </Link>
          ) : (
            <Title title={titleOf(line)} />
          )}
        </h2>
        {book && <OfferDescription offer={book} />}
        <div aria-live="polite">{note && <p className="state wait small">{note}</p>}</div>
      </div>
      {most > 0 ? <Quantity {...{ line, focus, onRemove, setInvalid }} /> : <span />}
      <p className="number price-of-line">
        {book && quantity > 0 && money({ ...book.price, minor: book.price.minor * quantity })}
      </p>
      <button
        className="button text small"
        aria-label={t('cart.remove_book', { title: titleOf(line) })}
        onClick={onRemove}
      >
        {t('cart.remove')}
      </button>
    </li>
  );
}

// The subtotal, and the link to the checkout unless the server would reject the cart.
function Sum({ lines }: { lines: CartLine[] }) {
  const price = total(lines);
  if (!price.length) return null;
  const obstacle =
    new Set(price.map(({ currency }) => currency)).size > 1
      ? t('cart.mixed_currencies')
      : price.length > LINES_MAX && t('cart.too_many', { count: LINES_MAX });
  return (
    <div className="sum">
      <p className="total">
        <span>{t('cart.subtotal')}</span> <output className="number">{formatSum(price)}</output>
      </p>
      <PriceNote />
      {obstacle ? (
        <p className="state wait" role="status">
          {obstacle}
        </p>
      ) : (
        <Link className="button" href="/cart/checkout">
          {t('cart.check_out')}
        </Link>
      )}
      <p className="small soft">{t(isPersistent() ? 'cart.saved' : 'cart.not_saved')}</p>
    </div>
  );
}

// Removal with undo. In `shown`, a removed line keeps its position among `lines`.
function useRemoval(lines: CartLine[]) {
  // `before` is the id of the book on the following line.
  const [removed, setRemoved] = useState<{ line: CartLine; before?: string }[]>([]);
  const [restoredId, setRestoredId] = useState<string>();
  const shown: { line: CartLine; isRemoved: boolean }[] = lines.map((line) => ({ line, isRemoved: false }));
  for (const { line, before } of removed) {
    if (lines.some(({ item }) => item.book_id === line.item.book_id)) continue; // Another tab added it again.
    const index = shown.findIndex((other) => other.line.item.book_id === before);
    shown.splice(index < 0 ? shown.length : index, 0, { line, isRemoved: true });
  }
  const remove = (line: CartLine) => {
    const index = shown.findIndex((other) => other.line === line);
    setRemoved([
      { line, before: shown[index + 1]?.line.item.book_id },
      ...removed.filter((other) => other.line.item.book_id !== line.item.book_id),
    ]);
    cart.set(cart.items().filter((item) => item.book_id !== line.item.book_id));
  };
  const restore = (line: CartLine) => {
    const { item } = line;
    const before = removed.find((other) => other.line === line)?.before;
    const items = cart.items().filter((other) => other.book_id !== item.book_id);
    const index = items.findIndex((other) => other.book_id === before);
    cart.set(index < 0 ? [...items, item] : [...items.slice(0, index), item, ...items.slice(index)]);
    setRemoved(removed.filter((other) => other.line.item.book_id !== item.book_id));
    setRestoredId(item.book_id);
  };

  return { shown, restoredId, remove, restore };
}

export function CartPage() {
  const { lines, offline } = useLines();
  const { shown, restoredId, remove, restore } = useRemoval(lines);
  useTitle(t('cart.title'));
  useEffect(() => {
    import('./purchase_pages').catch(() => {});
  }, []); // Preload the next page.

  return (
    <main id="main" className="cart" tabIndex={-1}>
      <h1>{t('cart.title')}</h1>
      <div>
        {offline && (
          <p className="notice wait" role="status">
            <span>{t('notice.offline.summary')}</span> {t('cart.offline')}
          </p>
        )}
        <ul className="lines">
          {shown.map(({ line, isRemoved }) =>
            isRemoved ? (
              <li key={line.item.book_id} className="line gone">
                <p>
                  {rich('cart.removed', { title: <Title title={titleOf(line)} language={line.book?.language} /> })}{' '}
                  <button className="button text" autoFocus onClick={() => restore(line)}>
                    {t('cart.undo')}
                  </button>
                </p>
              </li>
            ) : (
              <Line
                key={line.item.book_id}
                line={line}
                focus={restoredId === line.item.book_id}
                onRemove={() => remove(line)}
              />
            ),
          )}
        </ul>
      </div>
      <Sum lines={lines} />
      {lines.length === 0 && (
        <div className="empty">
          <p>{t('cart.empty')}</p>
          <Link className="button" href="/">
            {t('cart.find_book')}
          </Link>
        </div>
      )}
      <CartSuggestions lines={lines} />
    </main>
  );
}
