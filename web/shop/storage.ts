// What this browser keeps, the same in all its tabs: the cart, what was ordered here, and the token by
// which the shop knows its customer. Card numbers are never among it.
import { useSyncExternalStore } from 'react';
import type { Book, Money, Order, Problem } from './api';

export interface Item { book_id: string; quantity: number; price?: Money }  // the price that was seen

// A cart item with the book's current data. `quantity` is limited to `most`, the copies that can be ordered.
export interface Line { item: Item; book?: Book; quantity: number; most: number; note?: string }

export type Refusal = Pick<Problem, 'code' | 'errors' | 'orderId'>;
export type Stop = 'stopped' | 'left' | 'cart_changed' | 'gave_up';

// One press of the button, until it is known what became of it (ADR 53). One tab sends, as it alone has
// the card; every tab shows it and may stop it.
export interface Press {
  id: string;
  items: Item[];  // the cart as it was: it can be changed meanwhile
  lines: Line[];  // what of it was ordered, at which prices
  to: string[];
  leaseUntil: number;   // so long its tab may send, and no other may say that nothing was bought
  unanswered: boolean;  // a request has left that may still arrive
  stop?: Stop;          // why nothing more is sent
}

// A purchase: what is in the cart, under the key that keeps it from being bought twice. The key stays
// with these items, in every tab, until their order is completed or cancelled.
export interface Purchase {
  key: string;
  items: Item[];
  press?: Press;
  untold?: Refusal & { press: string };  // how the last press ended, until the shopper has seen it; never beside `press`
}

export interface Placed {
  id: string; at: string;
  to?: string[];  // the recipient and the lines of the address
  key?: string;    // under which it was bought; one that came to nothing has given it back
  items?: Item[];  // until it is known what became of them
  books?: string[];  // their ids, for good
  unseen?: boolean;  // its page has not been opened since it was placed, or came to nothing
}

interface Kept { cart?: Purchase; placed: Placed[]; token?: string }

const PLACE = 'bookstore';
const PLACED_MAX = 50;
const QUANTITY_MAX = 99;

let text: string | null | undefined;  // as it was last read or written
let value: Kept = { placed: [] };
const listeners = new Set<() => void>();

// A browser may refuse to keep anything. Then this page remembers as long as it is open.
function stored(): string | null {
  try {
    return localStorage.getItem(PLACE);
  } catch {
    return text ?? null;
  }
}

function read(): Kept {
  const now = stored();
  if (now !== text) {
    text = now;
    try {
      value = { placed: [], ...JSON.parse(now ?? '{}') };
    } catch {
      value = { placed: [] };  // somebody else wrote there
    }
  }
  return value;
}

function change(how: (all: Kept) => Kept): void {
  value = how(read());
  text = JSON.stringify(value);
  try {
    localStorage.setItem(PLACE, text);
  } catch { /* see stored() */ }
  for (const tell of listeners) tell();
}

function subscribe(tell: () => void) {
  listeners.add(tell);
  addEventListener('storage', tell);
  return () => {
    listeners.delete(tell);
    removeEventListener('storage', tell);
  };
}

export const kept = { read, change, subscribe };

// What was there comes back as the answer. What was typed at the checkout goes too.
export function forget(): Kept {
  const before = read();
  change(() => ({ placed: [] }));
  try {
    sessionStorage.clear();
  } catch { /* nothing was kept there either */ }
  const { cart } = before;  // put back, its order is looked for: nobody sends it any more
  return cart?.press ? { ...before, cart: { ...cart, press: { ...cart.press, leaseUntil: 0 } } } : before;
}
export const useKept = () => useSyncExternalStore(subscribe, read);

// ---- The cart --------------------------------------------------------------------------------------

// Not crypto.randomUUID, which browsers have for https and localhost alone.
const newKey = () => [...crypto.getRandomValues(new Uint8Array(16))].map((byte) => byte.toString(16).padStart(2, '0')).join('');

function withItems(cart: Purchase | undefined, items: Item[]): Purchase | undefined {
  const left = items.filter((item) => item.quantity > 0);
  // An order may be under way with this key: then it stays, and the server decides what was bought.
  if (!left.length && !cart?.press) return undefined;
  return { ...cart, key: cart?.key ?? newKey(), items: left, press: cart?.press && { stop: 'cart_changed', ...cart.press } };
}

const added = (items: Item[], more: Item) => {
  const there = items.find((item) => item.book_id === more.book_id);
  if (!there) return [...items, more];
  return items.map((item) => (item === there ? { ...more, quantity: Math.min(QUANTITY_MAX, item.quantity + more.quantity) } : item));
};

const changeCart = (how: (cart: Purchase) => Purchase) => change((all) => ({ ...all, cart: all.cart && how(all.cart) }));

export const cart = {
  max: QUANTITY_MAX,
  items: () => read().cart?.items ?? [],
  key: () => read().cart?.key,
  set: (items: Item[]) => change((all) => ({ ...all, cart: withItems(all.cart, items) })),
  add: (book_id: string, price: Money) => cart.set(added(cart.items(), { book_id, quantity: 1, price })),
  putBack: (items: Item[]) => cart.set(items.reduce(added, cart.items())),
  // Nothing was bought under this key, and the server takes no more tries with it.
  beginAgain: () => changeCart(({ items }) => ({ key: newKey(), items })),
  told: () => changeCart((now) => ({ ...now, untold: undefined })),
};

// What names a press that is over does nothing: a tab that slept cannot end a later one.
export const press = {
  begin(what: Pick<Press, 'lines' | 'to' | 'leaseUntil'>): Press {
    const begun = { ...what, id: newKey(), items: cart.items(), unanswered: false };
    changeCart(({ key, items }) => ({ key, items, press: begun }));
    return begun;
  },
  read: (id: string) => (read().cart?.press?.id === id ? read().cart?.press : undefined),
  note: (id: string, news: Partial<Press>) => changeCart((now) => (now.press?.id === id ? { ...now, press: { ...now.press, ...news } } : now)),
  stop: (id: string, why: Stop) => press.note(id, { stop: press.read(id)?.stop ?? why }),
  notBought: (id: string, why: Refusal) => changeCart((now) => (now.press?.id === id ? { key: now.key, items: now.items, untold: { ...why, press: id } } : now)),
};

// ---- Orders ------------------------------------------------------------------------------------------

const without = (items: Item[], gone: Item[]) => items.map((item) => (
  { ...item, quantity: item.quantity - (gone.find(({ book_id }) => book_id === item.book_id)?.quantity ?? 0) }));

// An accepted order takes its books and the cart's key along. A second tab may have done so already.
export function placed(order: { id: string; created_at: string; customer_token?: string }, key: string, sent: Pick<Placed, 'items' | 'to'>) {
  change((all) => {
    const items = all.cart?.key === key ? sent.items : undefined;
    const known = all.placed.find(({ id }) => id === order.id);
    const books = sent.items?.map(({ book_id }) => book_id);
    const entry = { id: order.id, at: order.created_at, to: known?.to ?? sent.to, key, items: items ?? known?.items, books, unseen: known ? known.unseen : true };
    return {
      cart: items ? withItems(undefined, without(all.cart?.items ?? [], items)) : all.cart,
      placed: [entry, ...all.placed.filter(({ id }) => id !== order.id)].slice(0, PLACED_MAX),
      token: order.customer_token ?? all.token,
    };
  });
}

export const seen = (id: string) => change((all) => ({ ...all, placed: all.placed.map((one) => (one.id === id ? { ...one, unseen: undefined } : one)) }));

export const cameToNothing = ({ status }: Order) => status === 'failed' || status === 'rejected';

// The order that stands, is later than `id`, and has this book.
export const orderedAgain = ({ placed: all }: Kept, id: string, book: string) => (
  all.slice(0, Math.max(0, all.findIndex((one) => one.id === id))).find(({ key, books }) => key && books?.includes(book)));

// An order that came to nothing brings back the books that were not ordered again, with their key when
// the cart is empty. One that was completed or cancelled has used its key up.
export function settle(order: Order) {
  const { id, status } = order;
  const { items, key } = read().placed.find((one) => one.id === id) ?? {};
  const nothing = cameToNothing(order);
  if (!items || !(nothing || status === 'completed' || status === 'canceled')) return;
  const back = items.filter(({ book_id }) => nothing && !orderedAgain(read(), id, book_id));
  change((all) => ({
    ...all,
    cart: back.length ? { ...all.cart, key: all.cart?.key ?? key ?? newKey(), items: back.reduce(added, all.cart?.items ?? []) } : all.cart,
    placed: all.placed.map((one) => (one.id === id ? { ...one, items: undefined, ...nothing && { key: undefined, unseen: true } } : one)),
  }));
}
