// The order page: live status, progress, cancellation, fulfilment and the ordered books.
import { useLayoutEffect } from 'react';
import { isOwn, stageOf, type Order, type OwnOrder } from './api';
import { Fulfilment } from './fulfilment';
import { linkToken } from './order_link';
import { isTerminal, useOrder } from './order_updates';
import { isFailedOrRejected, cart, findReorder, isPersistent, settleOrder, useStore, type Recipient } from './storage';
import { Covers, OfferDescription, Title, money } from './components';
import { rich, t } from './messages';
import { Challenge } from './payment/challenge';
import { RecipientFacts } from './recipient';
import { OrderSuggestions } from './suggestions';
import { Totals, daysText } from './totals';
import { Link, navigate, useTitle } from '../shared/router';
import { offerOfLine } from '../shared/offer';
import { orderNumber } from '../shared/order_number';
import { useShop } from './shop_info';
import { useOrderCovers } from './order_covers';
import { useLatestCallback } from '../shared/hooks';
import { Cancel } from './order_cancel';
import { Steps, Time, isDeclined, statusMessage, unpaidReason, useIsLate } from './order_status';

// The server returns the ordered books only to the order's customer.
function Books({ order }: { order: OwnOrder }) {
  const covers = useOrderCovers(order.lines);
  return (
    <section aria-label={t('order.books')}>
      {covers && <Covers books={covers} />}
      <div className="summary">
        <ul>
          {order.lines.map(({ book_id, title, quantity, total, ...line }) => (
            <li key={book_id}>
              <p>
                <Title title={title} />
                {quantity > 1 && <span className="soft"> × {quantity}</span>}
                <OfferDescription offer={offerOfLine(line)} />
              </p>
              <p className="number">{money(total)}</p>
            </li>
          ))}
        </ul>
        <Totals {...order} />
      </div>
    </section>
  );
}

const OfflineNotice = ({ order }: { order?: Order }) => (
  <p className="notice wait" role="status">
    <span>{t('notice.offline.summary')}</span>{' '}
    {order && rich('order.offline_since', { time: <Time at={order.updated_at} /> })} {t('order.offline')}
  </p>
);

// The next action after a failed, rejected or cancelled order. `reorderId` is the id of a later
// order for the same books.
function NextAction({ order, reorderId, inCart }: { order: OwnOrder; reorderId?: string; inCart: boolean }) {
  if (reorderId)
    return (
      <Link className="button" href={`/orders/${reorderId}`}>
        {t('order.see_reorder')}
      </Link>
    );
  if (inCart && (isDeclined(order) || unpaidReason(order)))
    return (
      <Link className="button" href="/cart/checkout">
        {t(isDeclined(order) ? 'order.other_card' : 'order.to_checkout')}
      </Link>
    );
  if (inCart && isFailedOrRejected(order))
    return (
      <Link className="button" href="/cart">
        {t('order.to_cart')}
      </Link>
    );
  const putBack = () => {
    const missing = order.lines.filter((line) => !cart.items().some(({ book_id }) => book_id === line.book_id));
    cart.putBack(
      missing.map(({ book_id, quantity, title, unit_price: price, condition = 'new' }) => ({
        book_id,
        quantity,
        title,
        price,
        condition,
      })),
    );
    navigate('/cart');
  };
  return (
    <button className="button second" onClick={putBack}>
      {t('order.put_back')}
    </button>
  );
}

const isUnsuccessful = (order: Order) => ['failed', 'rejected', 'canceled'].includes(stageOf(order));

function Facts({ order, recipient }: { order: Order; recipient?: Recipient }) {
  const own = isOwn(order) ? order : undefined;
  const unsuccessful = isUnsuccessful(order);
  return (
    <dl className="facts">
      {recipient && !unsuccessful && <RecipientFacts {...recipient} />}
      {own?.delivery_days && !unsuccessful && (
        <>
          <dt>{t('delivery.time')}</dt>
          <dd>{daysText(own.delivery_days.min, own.delivery_days.max)}</dd>
        </>
      )}
      <dt>{t('order.number')}</dt>
      <dd>
        <code>{orderNumber(order.id)}</code>
      </dd>
      {!own && (
        <>
          <dt>{t('order.books_label')}</dt>
          <dd>{rich('order.other_browser', { link: <Link href="/orders">{t('order.other_browser_link')}</Link> })}</dd>
        </>
      )}
    </dl>
  );
}

export function OrderPage({ id }: { id: string }) {
  const { order, offline, applyOrder } = useOrder(id);
  useShop(); // Renders again when the shop's time zone is known.
  const state = useStore();
  const storedOrder = state.placed.find((entry) => entry.id === id);
  const loaded = order === 'not_found' ? undefined : order;
  useTitle(t('order.title'));
  const late = useIsLate(loaded);
  const settle = useLatestCallback(() => {
    if (loaded) settleOrder(loaded);
  });
  useLayoutEffect(() => settle(), [id, loaded?.status, storedOrder?.awaitsPayment, settle]);

  if (order === 'not_found') {
    return (
      <main id="main" className="order" tabIndex={-1}>
        <div role="status">
          <h1>{t('order.not_found')}</h1>
          <p className="lead">{t('order.not_found_text')}</p>
        </div>
      </main>
    );
  }
  if (!order)
    return (
      <main id="main" className="order" tabIndex={-1} aria-busy={!offline}>
        {offline && (
          <>
            <OfflineNotice />
            <h1>{t(storedOrder ? 'order.arrived' : 'order.title')}</h1>
          </>
        )}
      </main>
    );
  const own = isOwn(order) ? order : undefined;
  const lines = own?.lines ?? [];
  const reorders = lines.map(({ book_id }) => findReorder(state, id, book_id));
  const reorderId = isFailedOrRejected(order) && reorders.every(Boolean) ? reorders[0]?.id : undefined;
  const inCart = !reorderId && lines.some((line) => state.cart?.items.some(({ book_id }) => book_id === line.book_id));
  const [heading, explanation] = statusMessage(order, { late, inCart });
  const showSteps = ['received', 'submitting', 'accepted', 'executing', 'completed'].includes(stageOf(order));
  const unsuccessful = isUnsuccessful(order);
  return (
    <main id="main" className="order" tabIndex={-1}>
      {offline && !isTerminal(order) && <OfflineNotice order={order} />}
      <div role="status">
        <h1>{heading}</h1>
        <p className="lead">
          {explanation}
          {reorderId && ` ${t('order.reordered')}`}
        </p>
      </div>
      {storedOrder && !unsuccessful && !isPersistent() && <p className="notice wait">{t('order.not_saved')}</p>}
      {own && order.status === 'awaiting_payment' && !linkToken(id) && <Challenge orderId={order.id} />}
      {showSteps && <Steps order={order} />}
      {own && unsuccessful && (
        <p className="actions">
          <NextAction order={own} {...{ reorderId, inCart }} />
        </p>
      )}
      {own && <Cancel key={order.id} order={order} applyOrder={applyOrder} />}
      {own && order.status === 'completed' && <Fulfilment order={own} />}
      {own && <Books order={own} />}
      <Facts order={order} recipient={storedOrder} />
      {own && order.status === 'completed' && !unsuccessful && <OrderSuggestions order={own} />}
    </main>
  );
}
