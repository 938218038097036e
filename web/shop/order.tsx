// The live order: what is going on, in a sentence, and what can be done about it.
import { useEffect, useLayoutEffect, useRef, useState, type ReactNode } from 'react';
import { Problem, readBook, type Order, type Status } from './api';
import { askAsCustomer } from './customer';
import { brandName } from './card';
import { over, useOrder } from './follow';
import { cameToNothing, cart, orderedAgain, settle, useKept } from './storage';
import { LOCALE } from '../shared/locale';
import { Covers, money } from './parts';
import { Link, go, useTitle } from '../shared/router';

const STEPS: [Status, string][] = [['accepted', 'Ordered'], ['executing', 'Set aside and paid'], ['completed', 'Ready to go out']];
const time = (text: string) => new Date(text).toLocaleTimeString(LOCALE, { hour: 'numeric', minute: '2-digit' });

// ---- Sentences ------------------------------------------------------------------------------------------

// Why an order failed is said in the payment provider's words, of which there are many, or in ours.
const OURS = ['aborted', 'amount_differs', 'capture_refused', 'contradiction', 'given_up', 'operator', 'out_of_stock', 'refused'];
const ofBank = ({ status, reason = '' }: Order) => status === 'failed' && /^[a-z_]+$/.test(reason) && !OURS.includes(reason);
const BANK: Record<string, string> = {
  insufficient_funds: 'There was not enough on that card; another one may work.',
  expired_card: 'That card has expired; another one will do.',
  incorrect_cvc: 'The security code was not right.',
};

const LATE_MS = 15_000;

function words(order: Order, { mine, late, inCart }: Record<'mine' | 'late' | 'inCart', boolean>): [heading: string, then: ReactNode] {
  const back = mine && inCart ? ' Your books are back in the cart.' : '';
  switch (order.status) {
    case 'received':
    case 'submitting': return ['Your order is on its way to us.', 'This takes a moment. You can leave; it will be here when you come back.'];
    case 'accepted': return ['Thank you. Your order is safe with us.', 'It goes on by itself, even if you close this page.'];
    case 'executing': return ['We are setting your books aside.', late
      ? 'This takes longer than usual. You need not wait: it goes on by itself, and your card is charged once.'
      : 'Then we charge your card. This takes a few seconds.'];
    case 'in_review': return ['Somebody is looking at your order.',
      'We check a few orders by hand. Most are through by the next working day, all within seven. Until then nothing is charged.'];
    case 'needs_attention': return ['Your order waits for one of us.',
      'Something on our side did not go as planned. You need not do anything, and you will not be charged twice.'];
    case 'completed': return ['Paid, and ready to go out.', mine
      ? <><span className="number">{money(order.totals.grand)}</span> went from your {brandName(order.payment.brand)}{order.payment.last4 && ` ending in ${order.payment.last4}`}.</>
      : 'Nothing more is to be done.'];
    case 'failed': {
      if (ofBank(order)) return ['Your bank said no.', `Nothing was charged.${back && `${back} ${BANK[order.reason ?? ''] ?? 'Another card may work.'}`}`];
      if (order.reason === 'out_of_stock') return ['Somebody was faster.', `The last copy was sold while ${mine ? 'yours' : 'this one'} was on its way. Nothing was charged.${back}`];
      return ['This did not work out.', `Nothing was charged.${back}`];
    }
    case 'canceled': return ['Cancelled.', 'Nothing was charged.'];
    case 'rejected': return ['We could not take this order.', `Nothing was charged.${back}`];
  }
}

// ---- How far it is -----------------------------------------------------------------------------------------

function Steps({ order }: { order: Order }) {
  const now = Math.max(0, STEPS.findIndex(([status]) => status === order.status));
  const done = order.status === 'completed';
  return (
    <ol className="steps">{STEPS.map(([status, name], i) => {
      const since = i === 0 ? order.created_at : i === now ? order.updated_at : undefined;
      return (
        <li key={status} className={i < now || done ? 'done' : i === now ? 'now' : undefined} aria-current={i === now ? 'step' : undefined}>
          {i === now && status === 'executing' ? 'Being set aside and paid' : name} {since && <time dateTime={since}>{time(since)}</time>}
        </li>
      );
    })}</ol>
  );
}

// ---- Cancelling asks once, in place ---------------------------------------------------------------------------

const CANCEL_TRIES = 30;
const CANCEL_AGAIN_MS = 2000;
// Without an answer nobody knows: the executors may have written it down a moment before they fell silent.
const NOT_CANCELLED = {
  trying: 'We do not know yet whether it is cancelled. This page keeps trying: please stay until it says.',
  unknown: 'We could not find out whether it is cancelled. Unless this page says so, your order goes on: please try again.',
  refused: 'We could not cancel it. Your order goes on.',
  late: 'Too late to cancel: your books are already being set aside.',
};

function Cancel({ order, hear }: { order: Order; hear: (order: Order) => void }) {
  const [asking, setAsking] = useState<'no' | 'sure' | 'working' | 'kept'>('no');
  const [outcome, setOutcome] = useState<keyof typeof NOT_CANCELLED>();
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => { if (asking === 'kept') button.current?.focus(); }, [asking]);
  const possible = order.status === 'accepted' || order.status === 'in_review';
  const wanted = useRef(false);  // until the order has moved on, or the page is left
  useEffect(() => {
    wanted.current = possible;
    return () => { wanted.current = false; };
  }, [possible]);

  async function cancel(tries = 1) {
    setAsking('working');
    try {
      const { body } = await askAsCustomer<Order>(`/v1/orders/${order.id}/cancel`, { method: 'POST', body: {} });
      hear(body);
      document.querySelector('main')?.focus();
    } catch (reason) {
      const status = reason instanceof Problem ? reason.status : 503;
      const unknown = status >= 500 || status === 429;
      if (unknown && tries < CANCEL_TRIES) {
        setOutcome('trying');
        setTimeout(() => wanted.current && cancel(tries + 1), CANCEL_AGAIN_MS);
        return;
      }
      setOutcome(unknown ? 'unknown' : status === 409 ? 'late' : 'refused');
      setAsking('kept');
    }
  }

  // What the order itself says is newer than any answer.
  const begun = order.status === 'executing' || order.status === 'needs_attention';
  const said = !outcome ? '' : possible ? NOT_CANCELLED[outcome] : begun ? NOT_CANCELLED.late
    : order.status === 'completed' ? 'It was too late to cancel.' : '';
  if (!possible && !said) return null;
  return (
    <p className="actions">
      {possible && (asking === 'no' || asking === 'kept') && <button ref={button} className="button text" onClick={() => setAsking('sure')}>Cancel this order</button>}
      {possible && (asking === 'sure' || asking === 'working') && (
        <span id="sure" role="group" aria-label="Cancel this order?">
          <button className="button" aria-disabled={asking === 'working'} onClick={() => asking === 'sure' && cancel()}>
            {asking === 'working' ? 'Cancelling …' : 'Yes, cancel it'}
          </button>
          {asking === 'sure' && <button className="button text" autoFocus onClick={() => setAsking('kept')}>Keep it</button>}
        </span>
      )}
      <span role="status" className={said ? 'notice wait' : undefined}>{said}</span>
    </p>
  );
}

// ---- What was bought, for the browser that bought it -------------------------------------------------------------

function Books({ order }: { order: Order }) {
  const [authors, setAuthors] = useState<Record<string, string[]>>();
  useEffect(() => {
    const shown = order.lines.slice(0, 4);
    Promise.all(shown.map(({ book_id }) => readBook(book_id).then((book) => book.authors, () => [])))
      .then((all) => setAuthors(Object.fromEntries(shown.map(({ book_id }, i) => [book_id, all[i]]))));
  }, [order.id]);
  return (
    <section aria-label="What you ordered">
      {authors && <Covers books={order.lines.slice(0, 4).map(({ book_id, title }) => ({ id: book_id, title, authors: authors[book_id] ?? [] }))} />}
      <div className="summary">
        <ul>{order.lines.map(({ book_id, title, quantity, total }) => (
          <li key={book_id}><p><bdi>{title}</bdi>{quantity > 1 && <span className="soft"> × {quantity}</span>}</p><p className="number">{money(total)}</p></li>
        ))}</ul>
        <p className="total"><span>Total</span> <span className="number">{money(order.totals.grand)}</span></p>
      </div>
    </section>
  );
}

// ---- The page ----------------------------------------------------------------------------------------------------------

const Lost = ({ order }: { order?: Order }) => (
  <p className="notice wait" role="status">
    <span>No answer from the shop just now.</span> {order && <>This is how things stood at <time dateTime={order.updated_at}>{time(order.updated_at)}</time>. </>}
    The order goes on without this page.
  </p>
);

// After an order that bought nothing. `instead`: a later order of the same books.
function WhatNext({ order, instead, inCart }: { order: Order; instead?: string; inCart: boolean }) {
  if (instead) return <Link className="button" href={`/orders/${instead}`}>See that order</Link>;
  if (inCart && ofBank(order)) return <Link className="button" href="/cart/checkout">Pay with another card</Link>;
  if (inCart && cameToNothing(order)) return <Link className="button" href="/cart">Back to the cart</Link>;
  const putBack = () => {
    const missing = order.lines.filter((line) => !cart.items().some(({ book_id }) => book_id === line.book_id));
    cart.putBack(missing.map(({ book_id, quantity }) => ({ book_id, quantity })));
    go('/cart');
  };
  return <button className="button second" onClick={putBack}>Put the books back in the cart</button>;
}

export function OrderPage({ id }: { id: string }) {
  const { order, lost, hear } = useOrder(id);
  const all = useKept();
  const own = all.placed.find((one) => one.id === id);
  const mine = own !== undefined;
  const status = typeof order === 'object' ? order.status : undefined;
  useTitle('Your order');

  const [late, setLate] = useState(false);
  useEffect(() => {
    setLate(false);
    const waited_ms = typeof order === 'object' ? Math.max(0, Date.now() - Date.parse(order.updated_at)) : 0;
    const timer = setTimeout(() => setLate(true), LATE_MS - waited_ms);
    return () => clearTimeout(timer);
  }, [id, status]);

  useLayoutEffect(() => { if (typeof order === 'object') settle(order); }, [id, status]);

  if (order === 'none') {
    return (
      <main id="main" className="order" tabIndex={-1}>
        <div role="status"><h1>There is no such order.</h1><p className="lead">Is the link complete? It ends in 26 letters and digits.</p></div>
      </main>
    );
  }
  if (!order) return <main id="main" className="order" tabIndex={-1} aria-busy={!lost}>{lost && <><Lost /><h1>{mine ? 'Your order has reached us.' : 'Your order'}</h1></>}</main>;
  const again = order.lines.map(({ book_id }) => orderedAgain(all, id, book_id));
  const instead = cameToNothing(order) && again.every(Boolean) ? again[0]?.id : undefined;
  const inCart = !instead && order.lines.some((line) => all.cart?.items.some(({ book_id }) => book_id === line.book_id));
  const [heading, then] = words(order, { mine, late, inCart });
  const goesOn = ['received', 'submitting', 'accepted', 'executing', 'completed'].includes(order.status);
  const nothing = ['failed', 'rejected', 'canceled'].includes(order.status);
  return (
    <main id="main" className="order" tabIndex={-1}>
      {lost && !over(order) && <Lost order={order} />}
      <div role="status"><h1>{heading}</h1><p className="lead">{then}{instead && ' You have ordered these books again since.'}</p></div>
      {goesOn && <Steps order={order} />}
      {mine && nothing && <p className="actions"><WhatNext {...{ order, instead, inCart }} /></p>}
      {mine && <Cancel key={order.id} order={order} hear={hear} />}
      {mine && <Books order={order} />}
      <dl className="facts">
        {own?.to && !nothing && <><dt>Goes to</dt><dd>{own.to.map((part, i) => [i > 0 && ', ', <bdi key={i}>{part}</bdi>])}</dd></>}
        <dt>Order</dt><dd><code>{order.id}</code></dd>
        {!mine && <><dt>Books</dt><dd>Only the browser that ordered shows them and the address, and can cancel.</dd></>}
      </dl>
    </main>
  );
}
