// Orders page: lists the orders that need attention or review, with their actions, and those that await payment.
import { useEffect, useState } from 'react';
import { money } from '../shared/money';
import { Link } from '../shared/router';
import type { Schema } from '../shared/schema';
import { fetchJson, errorMessage } from './api';
import { reviewTitle, attentionDetails, attentionTitle, type ListedOrder, type Order } from './action_effects';
import { OrderActions } from './order_actions';
import { ReviewReasons } from './order_fraud';
import { PayUntil } from './order_prices';
import { OrderSearch } from './order_search';
import { conditionSuffix } from './book_fields';
import { date, duration } from './format';
import { useToken } from './session';

function OrderDetails({ order }: { order: Order }) {
  const { customer, billing_address, review } = order.operator;
  return (
    <div>
      {order.status === 'needs_attention' && <p>{attentionDetails(order)}</p>}
      {order.status === 'in_review' && <ReviewReasons order={order} />}
      <ul>{order.lines.map(({ quantity, title, condition, book_id }, i) => <li key={i}>{quantity} × <bdi>{title}</bdi>{condition && `${conditionSuffix(condition)}, ${book_id}`}</li>)}</ul>
      <p><bdi>{customer.name}</bdi>, <bdi>{billing_address.city}</bdi>, {billing_address.country}</p>
      {order.status === 'in_review' && review?.decide_until && <p>Declined automatically on {date(review.decide_until)} unless reviewed.</p>}
      <PayUntil order={order} />
      <Link href={`/console/orders/${order.id}`}>View timeline</Link>
    </div>
  );
}

function titleOf({ status, fraud_score, reason }: ListedOrder) {
  if (status === 'awaiting_payment') return 'Card not authorised yet';
  return status === 'in_review' ? reviewTitle(fraud_score) : attentionTitle(reason);
}

// One expandable order. Its details are fetched when it is first opened.
function OrderItem({ listed, by, open: first }: { listed: ListedOrder; by: string; open: boolean }) {
  const [open, setOpen] = useState(first);
  const [order, setOrder] = useState<Order | null>(null);
  const [status, setStatus] = useState('');
  const path = `/admin/v1/orders/${listed.id}`;
  useEffect(() => {
    if (open && !order) fetchJson<Order>(path).then(setOrder, (error) => setStatus(errorMessage(error)));
  }, [open]);
  return (
    <details className="case" open={open} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <b>{titleOf(listed)}</b>
        <span className="number">{money(listed.total)}</span>
        <span className="number">for {duration(Math.max(0, Date.now() - Date.parse(listed.updated_at)))}</span>
        <code>…{listed.id.slice(-6)}</code>
      </summary>
      <div className="body">
        {order && <OrderDetails order={order} />}
        <div>{order && <OrderActions order={order} setOrder={setOrder} by={by} />}<p role="status">{status}</p></div>
      </div>
    </details>
  );
}

type Page = Schema<'OrderList'>;

// The list is not refreshed, so that rows do not move while the operator acts on one.
function OrderList({ state, by, openFirst = false }: { state: string; by: string; openFirst?: boolean }) {
  const [page, setPage] = useState<Page | null>(null);
  const [error, setError] = useState('');
  const loadPage = (cursor = '') => fetchJson<Page>(`/admin/v1/orders?state=${state}&limit=50${cursor && `&cursor=${cursor}`}`).then(
    (next) => { setPage((before) => ({ ...next, items: [...before?.items ?? [], ...next.items] })); setError(''); },
    (failure) => setError(errorMessage(failure)));
  useEffect(() => { loadPage(); }, []);
  return (
    <div className="cases" aria-busy={!page && !error}>
      {page?.items.map((listed, i) => <OrderItem key={listed.id} listed={listed} by={by} open={openFirst && i === 0} />)}
      {page?.items.length === 0 && <p className="soft">None.</p>}
      {page?.next_cursor && <button className="button text" onClick={() => loadPage(page.next_cursor!)}>Show more</button>}
      {error && <p role="alert">{error} <button className="button text" onClick={() => loadPage()}>Retry</button></p>}
    </div>
  );
}

export function Orders() {
  const [by, setBy] = useState(useToken().name);
  return (
    <main id="main" tabIndex={-1}>
      <div className="tools">
        <h1>Orders that need action</h1>
        <OrderSearch />
        <div className="field"><label htmlFor="by">Operator name</label><input id="by" value={by} onChange={(event) => setBy(event.target.value)} maxLength={100} autoComplete="username" /></div>
      </div>
      <section aria-labelledby="stuck-title">
        <h2 id="stuck-title">Needs attention</h2>
        <p>Payment and stock are inconsistent for these orders. They stay blocked until an operator resolves them.</p>
        <OrderList state="needs_attention" by={by} openFirst />
      </section>
      <section aria-labelledby="reviews">
        <h2 id="reviews">In review</h2>
        <p>Not charged yet. Orders that are not reviewed within four days are declined.</p>
        <OrderList state="in_review" by={by} />
      </section>
      <section aria-labelledby="unpaid">
        <h2 id="unpaid">Awaiting payment</h2>
        <p>No action is needed. These orders continue when the card is authorised, and are otherwise rejected.</p>
        <OrderList state="awaiting_payment" by={by} />
      </section>
    </main>
  );
}
