// The shop's state in localStorage, shared by all tabs: the cart, the orders placed from this
// browser, the customer token and the recovery secret. Card details are never stored.
//
// The field names and string values of the types below are the storage format. Renaming one loses
// the data that browsers already hold.
import { useSyncExternalStore } from 'react';
import type { Book, Money, Order, OrderTotals, Problem } from './api';
import { loadFromTab, parseObject, saveInTab, storageKey } from './tab_storage';
import type { Complete } from '../shared/schema';

export interface Item {
  book_id: string;
  quantity: number;
  // The book as it was when it was added.
  title?: string;
  price?: Money;
  condition?: Book['condition'];
  note?: string;
  binding?: Book['binding'];
  wanted?: number; // The quantity that the shopper typed, if it exceeded the limit.
  reducedTo?: number; // The lowest quantity that a page showed for lack of stock.
}

// A cart item with the book's current data. `quantity` is limited to `most`, the copies that can be ordered.
export interface Line {
  item: Item;
  book?: Book;
  quantity: number;
  most: number;
}

// `to` holds the name and the parts of the address. `country` is an ISO 3166-1 code.
export interface Recipient {
  to?: string[];
  country?: string;
  email?: string;
}

export type Rejection = Pick<Problem, 'code' | 'errors' | 'orderId'>;
export type StopReason = 'stopped' | 'left' | 'cart_changed' | 'gave_up';

// What the sending tab changes with every request. Read it with sendingOf().
interface Sending {
  id: string; // Of the attempt.
  // Until this time (epoch ms) the sending tab may send, and no other tab may conclude that the
  // attempt failed.
  leaseUntil: number;
  unanswered: boolean; // A request got no response and may still reach the server.
}

// One click on the order button, stored until its outcome is known (ADR 53). Only the tab that has
// the card details sends requests. Every tab shows the attempt and can stop it.
export interface SubmitAttempt extends Recipient, Sending {
  items: Item[]; // Snapshot of the cart, which can change during the attempt.
  lines: Line[]; // The quantities and prices that were ordered.
  price?: { totals: OrderTotals; voucher?: string }; // Optional, because stored attempts are not validated.
  stop?: StopReason; // Set once no more requests may be sent.
}

// The cart and the idempotency key that prevents it from being ordered twice. The key stays with
// these items, in every tab, until their order is completed or cancelled.
export interface StoredCart {
  key: string;
  items: Item[];
  // The unresolved submit attempt.
  press?: SubmitAttempt;
  // Rejection and id of the last attempt, until the shopper has seen it. Never set together with
  // `press`.
  untold?: Rejection & { press: string };
}

// An order that was placed from this browser.
export interface PlacedOrder extends Recipient {
  id: string;
  at: string;
  key?: string; // Idempotency key. Cleared when the order fails or is rejected.
  items?: Item[]; // Items to return to the cart on failure. Cleared in a terminal state.
  awaitsPayment?: boolean; // The payment is not authorised yet, so the items and the key are still in the cart.
  books?: string[]; // Ids of the ordered books. Never cleared.
  unseen?: boolean; // The order page has not been opened since the order was placed or failed.
}

// `secret` is the Recovery-Secret of this browser's checkouts (ADR 62).
interface StoredState {
  cart?: StoredCart;
  placed: PlacedOrder[];
  token?: string;
  secret?: string;
}

const STORAGE_KEY = storageKey('bookstore');
// A tab sees the writes of other tabs only after a delay. If every request rewrote the whole state, it could undo
// a stop or a change of the cart, so `Sending` has its own key.
const SENDING_KEY = storageKey('sending');
const PLACED_MAX = 50;
const PLACED_MAX_AGE_MS = 30 * 24 * 3600_000; // The lifetime of a customer token.
const QUANTITY_MAX = 99;

// Ignores damaged data.
function stateOf(stored?: Partial<StoredState>): StoredState {
  const placed = Array.isArray(stored?.placed) ? stored.placed : [];
  return { ...stored, placed, cart: Array.isArray(stored?.cart?.items) ? stored.cart : undefined };
}

// If localStorage is blocked or full, this tab continues with its own copy of the state, so that the
// idempotency key and the customer token are not lost in the middle of a purchase.
const unsaved = loadFromTab<{ storedJson: string | null; state: StoredState }>('unsaved');
let isUnsaved = unsaved !== undefined;
let storedJson = unsaved?.storedJson ?? null; // The JSON that was last read from or written to localStorage.
let cachedState = stateOf(unsaved?.state);
const listeners = new Set<() => void>();
const notifyListeners = () => listeners.forEach((listener) => listener());

// Returns false if the state will be lost when this tab is closed.
export const isPersistent = () => !isUnsaved;

// Returns the state. The object's identity changes only with its contents, as useSyncExternalStore
// requires.
function read(): StoredState {
  try {
    const json = isUnsaved ? storedJson : localStorage.getItem(STORAGE_KEY);
    if (json !== storedJson) cachedState = stateOf(parseObject(json));
    storedJson = json;
  } catch {
    /* Storage is blocked. */
  }
  return cachedState;
}

// Returns false if the state was not written. An unsaved copy never replaces what another tab has
// written since, which may hold an order.
function write(state: StoredState): boolean {
  try {
    if (isUnsaved && localStorage.getItem(STORAGE_KEY) !== storedJson) return false;
    const json = JSON.stringify(state);
    localStorage.setItem(STORAGE_KEY, json);
    storedJson = json;
    return true;
  } catch {
    return false;
  }
}

function change(transform: (state: StoredState) => StoredState): void {
  cachedState = transform(read());
  isUnsaved = !write(cachedState);
  saveInTab('unsaved', isUnsaved ? { storedJson, state: cachedState } : undefined);
  notifyListeners();
}

// Returns the latest values that the sending tab has stored for `attempt`.
export function sendingOf({ id, leaseUntil, unanswered }: SubmitAttempt): Sending {
  try {
    const sending = parseObject<Sending>(localStorage.getItem(SENDING_KEY));
    if (sending?.id === id) return sending;
  } catch {
    /* Storage is blocked. */
  }
  return { id, leaseUntil, unanswered };
}

// Returns false if `sending` was not written. A failed write leaves no outdated value behind.
function writeSending(sending: Sending): boolean {
  try {
    try {
      localStorage.setItem(SENDING_KEY, JSON.stringify(sending));
      return true;
    } catch {
      localStorage.removeItem(SENDING_KEY);
    }
  } catch {
    /* Storage is blocked. */
  }
  return false;
}

// Calls `listener` after a change in this or another tab. Returns a function that unsubscribes.
function subscribe(listener: () => void) {
  listeners.add(listener);
  addEventListener('storage', listener);
  addEventListener('pageshow', listener); // A page in the back/forward cache gets no storage events.
  return () => {
    listeners.delete(listener);
    removeEventListener('storage', listener);
    removeEventListener('pageshow', listener);
  };
}

export const store = { read, change, subscribe };

// Deletes the stored state and the saved checkout form. Returns the previous state, for undo.
export function clearStore(): StoredState {
  const previous = read();
  const { cart } = previous;
  const { press: attempt } = cart ?? {};
  // Expire the lease, so that an undo resolves the attempt instead of waiting for a sender.
  const expired = attempt && { ...attempt, ...sendingOf(attempt), leaseUntil: 0 };
  try {
    localStorage.removeItem(STORAGE_KEY); // Works even if writing fails.
    localStorage.removeItem(SENDING_KEY);
    storedJson = null;
  } catch {
    /* Storage is blocked, so there is nothing to remove. */
  }
  change(() => ({ placed: [] }));
  saveInTab('typed');
  saveInTab('method');
  saveInTab('link');
  return { ...previous, cart: cart && { ...cart, press: expired } };
}
export const useStore = () => useSyncExternalStore(subscribe, read);

// Deletes old orders with their addresses. The credentials are deleted with the last order, unless
// an attempt still needs them.
export function deleteExpiredOrders() {
  const placed = read().placed.filter(({ at }) => Date.now() - Date.parse(at) < PLACED_MAX_AGE_MS);
  if (placed.length < read().placed.length)
    change((state) => (placed.length || state.cart?.press ? { ...state, placed } : { cart: state.cart, placed }));
}

// crypto.randomUUID is available only on https and localhost.
const randomHex = (bytes: number) =>
  [...crypto.getRandomValues(new Uint8Array(bytes))].map((byte) => byte.toString(16).padStart(2, '0')).join('');

// Returns the recovery secret. A new one is stored before its first use, so that it survives a reload.
export function recoverySecret(): string {
  const secret = read().secret ?? randomHex(32);
  if (secret !== read().secret) change((state) => ({ ...state, secret }));
  return secret;
}

// ---- Cart ----

const newKey = () => randomHex(16);

// Returns the cart with new items, or undefined if it is empty. Stops an unresolved attempt.
function withItems(cart: StoredCart | undefined, items: Item[]): StoredCart | undefined {
  const remaining = items.filter((item) => item.quantity > 0);
  // Keep an empty cart during an attempt: its key is needed to query the outcome.
  if (!remaining.length && !cart?.press) return undefined;
  return {
    ...cart,
    key: cart?.key ?? newKey(),
    items: remaining,
    press: cart?.press && { stop: 'cart_changed', ...cart.press },
  };
}

// Returns what describes the copy for sale. No member is undefined, which in an item means unknown.
export const offerOf = ({ condition, condition_note: note = '', binding = 'other' }: Book) => ({
  condition,
  note,
  binding,
});

// The sum may exceed QUANTITY_MAX. The cart page then reduces it, with a note.
const withItem = (items: Item[], addition: Item) => {
  const existing = items.find((item) => item.book_id === addition.book_id);
  if (!existing) return [...items, addition];
  return items.map((item) => (item === existing ? { ...addition, quantity: item.quantity + addition.quantity } : item));
};

const changeCart = (transform: (cart: StoredCart) => StoredCart) =>
  change((state) => ({ ...state, cart: state.cart && transform(state.cart) }));

export const cart = {
  max: QUANTITY_MAX,
  items: () => read().cart?.items ?? [],
  key: () => read().cart?.key,
  set: (items: Item[]) => change((state) => ({ ...state, cart: withItems(state.cart, items) })),
  add: (book: Book) =>
    cart.set(
      withItem(cart.items(), { book_id: book.id, quantity: 1, title: book.title, price: book.price, ...offerOf(book) }),
    ),
  putBack: (items: Item[]) => cart.set(items.reduce(withItem, cart.items())),
  // Does not stop an attempt, because the shopper's choice is unchanged.
  noteReduction: (id: string, reducedTo: number) =>
    changeCart((current) => ({
      ...current,
      items: current.items.map((item) => (item.book_id === id ? { ...item, reducedTo } : item)),
    })),
  // Replaces a key that created no order and has reached the server's limit of tries.
  renewKey: () => changeCart(({ items }) => ({ key: newKey(), items })),
  clearRejection: () => changeCart((current) => ({ ...current, untold: undefined })),
};

const changeAttempt = (changes: Partial<SubmitAttempt>) =>
  changeCart((current) => ({ ...current, press: current.press && { ...current.press, ...changes } }));

// Operations on the current submit attempt. Calls with the id of a finished attempt do nothing, so
// a tab that was suspended cannot end a later one.
export const attempts = {
  begin(details: Recipient & Pick<SubmitAttempt, 'lines' | 'price' | 'leaseUntil'>): SubmitAttempt {
    const attempt = { ...details, id: newKey(), items: cart.items(), unanswered: false };
    changeCart(({ key, items }) => ({ key, items, press: attempt }));
    return attempt;
  },
  read: (id: string) => (read().cart?.press?.id === id ? read().cart?.press : undefined),
  update(id: string, changes: Partial<Sending>) {
    const attempt = attempts.read(id);
    if (!attempt) return;
    const sending = { ...sendingOf(attempt), ...changes };
    if (writeSending(sending)) notifyListeners();
    else changeAttempt(sending);
  },
  stop(id: string, reason: StopReason) {
    const attempt = attempts.read(id);
    if (attempt && !attempt.stop) changeAttempt({ stop: reason });
  },
  reject: (id: string, reason: Rejection) =>
    changeCart((current) =>
      current.press?.id === id ? { key: current.key, items: current.items, untold: { ...reason, press: id } } : current,
    ),
};

// ---- Orders ----

const subtractItems = (items: Item[], ordered: Item[]) =>
  items.map((item) => ({
    ...item,
    quantity: item.quantity - (ordered.find(({ book_id }) => book_id === item.book_id)?.quantity ?? 0),
  }));

const withoutOrdered = (current: StoredCart | undefined, ordered: Item[]) =>
  withItems(undefined, subtractItems(current?.items ?? [], ordered));

// Stores an order and ends its attempt. Unless the order awaits its payment, moves its items and the key
// out of the cart. Another tab may already have done so, in which case the cart is unchanged.
export function recordOrder(
  order: Pick<Order, 'id' | 'created_at' | 'status'> & { customer_token?: string },
  key: string,
  sent: Recipient & Pick<PlacedOrder, 'items'>,
) {
  change((state) => {
    const items = state.cart?.key === key ? sent.items : undefined;
    const existing = state.placed.find(({ id }) => id === order.id);
    const books = sent.items?.map(({ book_id }) => book_id);
    const { to, country, email } = existing?.to ? existing : sent;
    const awaitsPayment = (items ? order.status === 'awaiting_payment' : existing?.awaitsPayment) || undefined;
    const entry: Complete<PlacedOrder> = {
      id: order.id,
      at: order.created_at,
      to,
      country,
      email,
      key,
      items: items ?? existing?.items,
      awaitsPayment,
      books,
      unseen: existing ? existing.unseen : true,
    };
    const remainingCart = () => {
      if (!items) return state.cart;
      return awaitsPayment ? withItems({ key, items }, state.cart?.items ?? []) : withoutOrdered(state.cart, items);
    };
    return {
      ...state,
      cart: remainingCart(),
      placed: [entry, ...state.placed.filter(({ id }) => id !== order.id)].slice(0, PLACED_MAX),
      token: order.customer_token ?? state.token,
    };
  });
}

const withChanges = (placed: PlacedOrder[], id: string, changes: Partial<PlacedOrder>) =>
  placed.map((entry) => (entry.id === id ? { ...entry, ...changes } : entry));

export const markSeen = (id: string) =>
  change((state) => ({ ...state, placed: withChanges(state.placed, id, { unseen: undefined }) }));

// Deletes an order that awaited its payment and that the server no longer has. It would block the checkout.
export const forgetUnpaidOrder = (id: string) =>
  change((state) => ({ ...state, placed: state.placed.filter((entry) => entry.id !== id || !entry.awaitsPayment) }));

export const isFailedOrRejected = ({ status, reason }: Order) =>
  (status === 'failed' || status === 'rejected') && reason !== 'order_lost';

// Returns a later order than `id` that contains `book` and has not failed, if there is one.
export const findReorder = ({ placed: orders }: StoredState, id: string, book: string) =>
  orders
    .slice(
      0,
      Math.max(
        0,
        orders.findIndex((entry) => entry.id === id),
      ),
    )
    .find(({ key, books }) => key && books?.includes(book));

// Updates the store once an order's payment is authorised, which moves its books out of the cart, or the
// order is in a terminal state. A failed or rejected order returns the books that had left the cart and
// were not reordered, with its key if the cart is empty. The key of a completed or cancelled order is
// never reused.
export function settleOrder(order: Order) {
  const { id, status } = order;
  const { items, key, awaitsPayment } = read().placed.find((entry) => entry.id === id) ?? {};
  const failed = isFailedOrRejected(order);
  if (!items || status === 'awaiting_payment') return;
  if (awaitsPayment && !failed) {
    change((state) => ({
      ...state,
      cart: state.cart?.key === key ? withoutOrdered(state.cart, items) : state.cart,
      placed: withChanges(state.placed, id, { awaitsPayment: undefined }),
    }));
  }
  if (!(failed || status === 'completed' || status === 'canceled' || order.reason === 'order_lost')) return;
  const returnedItems = items.filter(({ book_id }) => failed && !awaitsPayment && !findReorder(read(), id, book_id));
  change((state) => ({
    ...state,
    cart: returnedItems.length
      ? {
          ...state.cart,
          key: state.cart?.key ?? key ?? newKey(),
          items: returnedItems.reduce(withItem, state.cart?.items ?? []),
        }
      : state.cart,
    placed: withChanges(state.placed, id, {
      items: undefined,
      awaitsPayment: undefined,
      ...(failed && { key: undefined, unseen: true }),
    }),
  }));
}
