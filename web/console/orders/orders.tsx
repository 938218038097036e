// Orders page: lists the orders that need attention or review, those that await payment, and all orders.
import { useState } from 'react';
import { money } from '../../shared/money';
import { orderNumber } from '../../shared/order_number';
import { Link } from '../../shared/router';
import type { Schema } from '../../shared/schema';
import type { Order } from '../api';
import { LoadError } from '../components';
import { countryName, date, duration } from '../format';
import { LineName } from '../offer';
import { SalesExport } from '../fulfilment/sales';
import { usePages, useResource } from '../requests';
import { attentionDetails, attentionTitle, reviewTitle, type ListedOrder } from './action_effects';
import { AllOrders } from './all_orders';
import { OrderActions } from './order_actions';
import { ReviewReasons } from './order_fraud';
import { PayUntil } from './order_prices';
import { OrderSearch } from './order_search';

function OrderDetails({ order }: { order: Order }) {
  const { customer, billing_address, review } = order.operator;
  return (
    <div>
      {order.status === 'needs_attention' && <p>{attentionDetails(order)}</p>}
      {order.status === 'in_review' && <ReviewReasons order={order} />}
      <ul>
        {order.lines.map((line) => (
          <li key={line.book_id}>
            {line.quantity} × <LineName line={line} />
          </li>
        ))}
      </ul>
      <p>
        <bdi>{customer.name}</bdi>, <bdi>{billing_address.city}</bdi>, {countryName(billing_address.country)}
      </p>
      {order.status === 'in_review' && review?.decide_until && (
        <p>Declined automatically on {date(review.decide_until)} unless reviewed.</p>
      )}
      <PayUntil order={order} />
      <Link href={`/console/orders/${order.id}#timeline`}>View timeline</Link>
    </div>
  );
}

function titleOf({ status, fraud_score, reason }: ListedOrder) {
  if (status === 'awaiting_payment') return 'Card not authorised yet';
  return status === 'in_review' ? reviewTitle(fraud_score) : attentionTitle(reason);
}

// One expandable order. Its details are fetched when it is opened.
function OrderItem({ listed, open: first }: { listed: ListedOrder; open: boolean }) {
  const [open, setOpen] = useState(first);
  const {
    data: order,
    error,
    setData: setOrder,
  } = useResource<Order>(`/admin/v1/orders/${listed.id}`, { enabled: open });
  return (
    <details className="case" open={open} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <b>{titleOf(listed)}</b>
        <span className="number">{money(listed.total)}</span>
        <span className="number">for {duration(Math.max(0, Date.now() - Date.parse(listed.updated_at)))}</span>
        <code>{orderNumber(listed.id)}</code>
      </summary>
      <div className="body">
        {order && <OrderDetails order={order} />}
        <div>
          {order && <OrderActions order={order} setOrder={setOrder} />}
          <p role="status">{error}</p>
        </div>
      </div>
    </details>
  );
}

interface OrderListProps {
  state: string;
  title: string;
  openFirst?: boolean;
  children: string;
}

// Renders nothing if no order is in `state`. The list is not refreshed, so that rows do not move
// while the operator acts on one.
function OrderList({ state, title, openFirst = false, children }: OrderListProps) {
  const { page, error, loadMore } = usePages<Schema<'OrderList'>>(`/admin/v1/orders?state=${state}&limit=50`);
  if (!page?.items.length && !error) return null;
  return (
    <section aria-labelledby={state}>
      <h2 id={state}>{title}</h2>
      <p>{children}</p>
      <div className="cases">
        {page?.items.map((listed, i) => (
          <OrderItem key={listed.id} listed={listed} open={openFirst && i === 0} />
        ))}
        {page?.next_cursor && (
          <button className="button text" onClick={loadMore}>
            Show more
          </button>
        )}
        <LoadError error={error} retry={loadMore} />
      </div>
    </section>
  );
}

export function Orders() {
  return (
    <main id="main" tabIndex={-1}>
      <div className="tools with-results">
        <h1>Orders</h1>
        <OrderSearch />
      </div>
      <SalesExport />
      <OrderList state="needs_attention" title="Needs attention" openFirst>
        Payment and stock are inconsistent for these orders. They stay blocked until an operator resolves them.
      </OrderList>
      <OrderList state="in_review" title="To review">
        Not charged yet. Orders that are not reviewed within four days are declined.
      </OrderList>
      <OrderList state="awaiting_payment" title="Awaiting payment">
        No action is needed. These orders continue when the card is authorised, and are otherwise rejected.
      </OrderList>
      <AllOrders />
    </main>
  );
}
