// The order page: live status, progress, cancellation, fulfilment and the ordered books.
import { useEffect, useLayoutEffect, useRef, useState, type ReactNode } from 'react';
import { type Problem, isOwn, isPermanent, stageOf, type Order, type OwnOrder } from './api';
import { brandName } from './card';
import { Fulfilment } from './fulfilment';
import { linkToken, orderRequest } from './order_link';
import { isTerminal, useOrder } from './order_updates';
import { isFailedOrRejected, cart, findReorder, isPersistent, settleOrder, useStore } from './storage';
import { LOCALE } from '../shared/locale';
import { TIME_ZONE } from '../shared/time_zone';
import { Covers, Title, UsedCopy, money } from './components';
import { hasMessage, rich, t } from './messages';
import { Challenge } from './payment/challenge';
import { RecipientFacts } from './recipient';
import { OrderSuggestions } from './suggestions';
import { Totals, daysText } from './totals';
import { Link, navigate, useTitle } from '../shared/router';
import { orderNumber } from '../shared/order_number';
import { useShop } from './shop_info';
import { useOrderCovers } from './order_covers';
import { useLatestCallback } from '../shared/hooks';

const STEPS = ['accepted', 'executing', 'completed'] as const;
const time = (text: string) =>
  new Date(text).toLocaleTimeString(LOCALE, {
    hour: 'numeric',
    minute: '2-digit',
    timeZone: TIME_ZONE,
    timeZoneName: 'short',
  });

// ---- Status messages ----

// The decline codes that the server shows to buyers (docs/protocol.md C6).
const DECLINES = [
  'card_declined',
  'do_not_honor',
  'expired_card',
  'incorrect_cvc',
  'incorrect_number',
  'insufficient_funds',
  'invalid_expiry',
  'invalid_holder_name',
  'processing_error',
];
const isDeclined = (order: Order) => isFailedOrRejected(order) && DECLINES.includes(order.reason ?? '');
// The other reasons for which a payment ends without an authorisation.
const unpaidReason = ({ reason }: Order) =>
  (['authentication_failed', 'payment_abandoned', 'unavailable'] as const).find((known) => known === reason);

function declineHint({ reason }: Order): string {
  const key = `order.decline.${reason}`;
  return t(hasMessage(key) ? key : 'order.decline.other');
}

function chargedText({ totals, payment: { brand, last4 } }: OwnOrder): ReactNode {
  const amount = <span className="number">{money(totals.grand)}</span>;
  const name = brandName(brand);
  return rich(name && last4 ? 'order.charged_to_card' : 'order.charged', { amount, brand: name, last4 });
}

const LATE_MS = 15_000;

// Returns true once the order has had its status for LATE_MS.
function useIsLate(order?: Order): boolean {
  const [late, setLate] = useState(false);
  const waitedMs = useLatestCallback(() => (order ? Math.max(0, Date.now() - Date.parse(order.updated_at)) : 0));
  useEffect(() => {
    setLate(false);
    const timer = setTimeout(() => setLate(true), LATE_MS - waitedMs());
    return () => clearTimeout(timer);
  }, [order?.status, waitedMs]);
  return late;
}

// Returns the heading and explanation for the order's status. `late`: the status has not changed
// for LATE_MS. `inCart`: one of its books is in the cart.
function statusMessage(
  order: Order,
  { late, inCart }: Record<'late' | 'inCart', boolean>,
): [heading: string, explanation: ReactNode] {
  const notCharged = t(inCart ? 'order.not_charged_in_cart' : 'order.not_charged');
  if (order.reason === 'order_lost') return [t('order.failed'), t('order.lost_text')];
  if (isDeclined(order)) return [t('order.declined'), inCart ? `${notCharged} ${declineHint(order)}` : notCharged];
  const stage = stageOf(order);
  switch (stage) {
    case 'awaiting_payment':
      return [t('order.awaiting_payment'), t('order.awaiting_payment_text')];
    case 'received':
    case 'submitting':
      return [t('order.received'), t('order.received_text')];
    case 'accepted':
      return [t('order.accepted'), t('order.accepted_text')];
    case 'executing':
      return [t('order.executing'), t(late ? 'order.late_text' : 'order.executing_text')];
    case 'in_review':
      return [t('order.in_review'), t('order.in_review_text')];
    case 'needs_attention':
      return [t('order.needs_attention'), t('order.needs_attention_text')];
    case 'completed':
    case 'partly_shipped':
    case 'shipped':
      return [t(`order.${stage}`), isOwn(order) ? chargedText(order) : t('order.completed_text')];
    case 'failed': {
      if (order.reason === 'out_of_stock') return [t('order.sold_out'), `${t('order.sold_out_text')} ${notCharged}`];
      return [t('order.failed'), notCharged];
    }
    case 'canceled':
      return [t('order.canceled'), t(order.status === 'completed' ? 'order.canceled_text' : 'order.not_charged')];
    case 'rejected':
      return [t(`order.${unpaidReason(order) ?? 'rejected'}`), notCharged];
  }
}

// ---- Progress ----

function Steps({ order }: { order: Order }) {
  const currentStep = Math.max(
    0,
    STEPS.findIndex((status) => status === order.status),
  );
  const done = order.status === 'completed';
  const currentLabel =
    order.status === 'executing'
      ? 'order.step.executing_now'
      : order.status !== STEPS[currentStep] && 'orders.status.received';
  return (
    <ol className="steps">
      {STEPS.map((status, i) => {
        const since = i === 0 ? order.created_at : i === currentStep ? order.updated_at : undefined;
        return (
          <li
            key={status}
            className={i < currentStep || done ? 'done' : i === currentStep ? 'now' : undefined}
            aria-current={i === currentStep ? 'step' : undefined}
          >
            {t(i === currentStep && currentLabel ? currentLabel : `order.step.${status}`)}{' '}
            {since && <time dateTime={since}>{time(since)}</time>}
          </li>
        );
      })}
    </ol>
  );
}

// ---- Cancellation ----

const CANCEL_TRIES = 30;
const CANCEL_RETRY_MS = 2000;
// Without a response the outcome is unknown: the executors may have committed the cancellation
// before they became unreachable.
type CancelOutcome = 'trying' | 'unknown' | 'rejected';

// The cancel button with an inline confirmation. Retries while the outcome is unknown or the order executes.
function Cancel({ order, applyOrder }: { order: Order; applyOrder: (order: Order) => void }) {
  const [step, setStep] = useState<'idle' | 'confirming' | 'cancelling' | 'dismissed'>('idle');
  const [outcome, setOutcome] = useState<CancelOutcome>();
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    if (step === 'dismissed') button.current?.focus();
  }, [step]);
  const stage = stageOf(order);
  const cancellable = ['awaiting_payment', 'accepted', 'in_review', 'executing', 'completed'].includes(stage);
  const shouldRetry = useRef(false); // False once the order cannot be cancelled or the page is left.
  useEffect(() => {
    shouldRetry.current = cancellable;
    return () => {
      shouldRetry.current = false;
    };
  }, [cancellable]);

  async function cancel(tries = 1) {
    setStep('cancelling');
    try {
      const { body } = await orderRequest<Order>(order.id, `/v1/orders/${order.id}/cancel`, {
        method: 'POST',
        body: {},
      });
      applyOrder(body);
      document.querySelector('main')?.focus();
    } catch (error) {
      const unknown = !isPermanent(error) || (error as Problem).retryable;
      if (unknown && tries < CANCEL_TRIES) {
        setOutcome('trying');
        setTimeout(() => shouldRetry.current && cancel(tries + 1), CANCEL_RETRY_MS);
        return;
      }
      setOutcome(unknown ? 'unknown' : 'rejected');
      setStep('dismissed');
      // A completed order is not polled, and may have been shipped.
      orderRequest<Order>(order.id, `/v1/orders/${order.id}`).then(
        ({ body }) => applyOrder(body),
        () => {},
      );
    }
  }

  // The order's current status takes precedence over the response to the cancel request.
  const message = !outcome
    ? ''
    : cancellable
      ? t(`order.cancel.${outcome}`)
      : stage === 'needs_attention'
        ? t('order.cancel.rejected')
        : stage.endsWith('shipped')
          ? t('order.cancel.was_late')
          : '';
  if (!cancellable && !message) return null;
  return (
    <p className="actions">
      {cancellable && (step === 'idle' || step === 'dismissed') && (
        <button ref={button} className="button text" onClick={() => setStep('confirming')}>
          {t('order.cancel.start')}
        </button>
      )}
      {cancellable && (step === 'confirming' || step === 'cancelling') && (
        <span id="sure" role="group" aria-label={t('order.cancel.question')}>
          <button
            className="button"
            aria-disabled={step === 'cancelling'}
            onClick={() => step === 'confirming' && cancel()}
          >
            {t(step === 'cancelling' ? 'order.cancel.running' : 'order.cancel.confirm')}
          </button>
          {step === 'confirming' && (
            <button className="button text" autoFocus onClick={() => setStep('dismissed')}>
              {t('order.cancel.keep')}
            </button>
          )}
        </span>
      )}
      <span role="status" className={message ? 'notice wait' : undefined}>
        {message}
      </span>
    </p>
  );
}

// ---- Ordered books, which the server returns only to the order's customer ----

function Books({ order }: { order: OwnOrder }) {
  const covers = useOrderCovers(order.lines);
  return (
    <section aria-label={t('order.books')}>
      {covers && <Covers books={covers} />}
      <div className="summary">
        <ul>
          {order.lines.map(({ book_id, title, quantity, total, condition }) => (
            <li key={book_id}>
              <p>
                <Title title={title} />
                {quantity > 1 && <span className="soft"> × {quantity}</span>}
                <UsedCopy condition={condition} />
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

// ---- Page ----

const OfflineNotice = ({ order }: { order?: Order }) => (
  <p className="notice wait" role="status">
    <span>{t('notice.offline.summary')}</span>{' '}
    {order && rich('order.offline_since', { time: <time dateTime={order.updated_at}>{time(order.updated_at)}</time> })}{' '}
    {t('order.offline')}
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
  const unsuccessful = ['failed', 'rejected', 'canceled'].includes(stageOf(order));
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
      <dl className="facts">
        {storedOrder && !unsuccessful && <RecipientFacts {...storedOrder} />}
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
            <dd>
              {rich('order.other_browser', { link: <Link href="/orders">{t('order.other_browser_link')}</Link> })}
            </dd>
          </>
        )}
      </dl>
      {own && order.status === 'completed' && !unsuccessful && <OrderSuggestions order={own} />}
    </main>
  );
}
