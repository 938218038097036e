// Order detail page: summary, fulfilment, operator actions, and the timeline and log of each attempt.
import { useMemo } from 'react';
import { orderNumber } from '../../shared/order_number';
import { Link } from '../../shared/router';
import type { Schema } from '../../shared/schema';
import { withBase } from '../../shared/site';
import type { Order } from '../api';
import { OrderFulfilment } from '../fulfilment/order_fulfilment';
import { OrderMessages } from '../messages/message_list';
import { useResource } from '../requests';
import { attentionDetails, attentionTitle } from './action_effects';
import { Attempts, attemptOf, type Timeline } from './attempts';
import { OrderActions } from './order_actions';
import { OrderFraudSection } from './order_fraud';
import { OrderSummary } from './order_summary';

const IN_PROGRESS = ['submitting', 'accepted', 'executing'];
const POLL_MS = 1000;

const isInProgress = ({ status, operator }: Order) =>
  IN_PROGRESS.includes(status) || (status === 'needs_attention' && Boolean(operator.payment_resolution));

export function OrderPage({ id }: { id: string }) {
  const path = `/admin/v1/orders/${encodeURIComponent(id)}`;
  const {
    data: order,
    reload,
    setData: setOrder,
  } = useResource<Order>(path, { refreshMs: (latest) => latest !== undefined && isInProgress(latest) && POLL_MS });
  const { data: timeline, error } = useResource<Timeline>(`${path}/timeline`);
  // Optional: the diagram is useful without these two.
  const earlier = useResource<Schema<'AttemptList'>>(`${path}/attempts`);
  const abandoned = earlier.data?.items;
  const logged = useResource<Schema<'OrderLog'>>(`${path}/log`).data;
  const log = logged?.available ? logged.items : null;
  // The timeline has no event for the end of the wait for a payment.
  const paymentOutcome = order?.operator.pay_until ? order.status.replace('_', ' ') : undefined;
  const attempts = useMemo(
    () =>
      timeline && [
        ...(abandoned ?? []).map((one) => attemptOf(one.attempt, one, false, 'abandoned')),
        attemptOf(timeline.checked_attempt, timeline, !timeline.cleaned_up, paymentOutcome ?? 'in progress'),
      ],
    [timeline, abandoned, paymentOutcome],
  );
  const startsOpen = location.hash === '#timeline';
  return (
    <main id="main" className="order" tabIndex={-1} aria-busy={!timeline && !error}>
      <h1>Order {orderNumber(id)}</h1>
      {error && (
        <p role="alert">
          {error} <Link href="/console/orders">Back to orders</Link>
        </p>
      )}
      {order && (
        <>
          {order.status === 'needs_attention' && (
            <div className="notice wait">
              <p>{attentionTitle(order.reason)}</p>
              <p>{attentionDetails(order)}</p>
            </div>
          )}
          <div className="order-columns">
            <OrderSummary order={order} />
            {order.status === 'completed' ? (
              <OrderFulfilment order={order} reloadOrder={reload} />
            ) : (
              <OrderMessages orderId={order.id} version={order.version} />
            )}
          </div>
          <OrderFraudSection order={order} />
          <OrderActions order={order} setOrder={setOrder} />
        </>
      )}
      {timeline && (
        <details className="timeline" open={startsOpen}>
          <summary>
            <h2>Timeline</h2>
          </summary>
          <p>
            <a href={withBase(`/admin/v1/orders/${timeline.order_id}/timeline?format=shiviz`)}>Export for ShiViz</a> ·
            as text: <code className="wrap">./bookstore logs --why {timeline.order_id}</code>
          </p>
          {timeline.expired ? (
            <p>The timeline was deleted at the end of its retention period.</p>
          ) : (
            attempts && (abandoned || earlier.error) && <Attempts attempts={attempts} log={log} />
          )}
        </details>
      )}
    </main>
  );
}
