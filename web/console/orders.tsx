// Orders page: lists the orders that need attention or review, those that await payment, and all orders.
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
import { LoadError } from './components';
import { date, duration, shortId } from './format';
import { AllOrders, SalesExport } from './fulfilment/sales';
import { usePages } from './requests';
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
        <code>{shortId(listed.id)}</code>
      </summary>
      <div className="body">
        {order && <OrderDetails order={order} />}
        <div>{order && <OrderActions order={order} setOrder={setOrder} by={by} />}<p role="status">{status}</p></div>
      </div>
    </details>
  );
}

interface OrderListProps { state: string; title: string; by: string; openFirst?: boolean; children: string }

// Renders nothing if no order is in `state`. The list is not refreshed, so that rows do not move
// while the operator acts on one.
function OrderList({ state, title, by, openFirst = false, children }: OrderListProps) {
  const { page, error, loadMore } = usePages<Schema<'OrderList'>>(`/admin/v1/orders?state=${state}&limit=50`);
  if (!page?.items.length && !error) return null;
  return (
    <section aria-labelledby={state}>
      <h2 id={state}>{title}</h2>
      <p>{children}</p>
      <div className="cases">
        {page?.items.map((listed, i) => <OrderItem key={listed.id} listed={listed} by={by} open={openFirst && i === 0} />)}
        {page?.next_cursor && <button className="button text" onClick={loadMore}>Show more</button>}
        <LoadError error={error} retry={loadMore} />
      </div>
    </section>
  );
}

export function Orders() {
  const [by, setBy] = useState(useToken().name);
  return (
    <main id="main" tabIndex={-1}>
      <div className="tools with-results">
        <h1>Orders</h1>
        <OrderSearch />
        <div className="field"><label htmlFor="by">Operator name</label><input id="by" value={by} onChange={(event) => setBy(event.target.value)} maxLength={100} autoComplete="username" /></div>
      </div>
      <SalesExport />
      <OrderList state="needs_attention" title="Needs attention" by={by} openFirst>
        Payment and stock are inconsistent for these orders. They stay blocked until an operator resolves them.
      </OrderList>
      <OrderList state="in_review" title="In review" by={by}>Not charged yet. Orders that are not reviewed within four days are declined.</OrderList>
      <OrderList state="awaiting_payment" title="Awaiting payment" by={by}>
        No action is needed. These orders continue when the card is authorised, and are otherwise rejected.
      </OrderList>
      <AllOrders />
    </main>
  );
}
