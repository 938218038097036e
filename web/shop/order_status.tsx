// An order's status in words, and its progress.
import { useEffect, useState, type ReactNode } from 'react';
import { isOwn, stageOf, type Order, type OwnOrder } from './api';
import { brandName } from './card';
import { isFailedOrRejected } from './storage';
import { LOCALE } from '../shared/locale';
import { TIME_ZONE } from '../shared/time_zone';
import { money } from './components';
import { hasMessage, rich, t } from './messages';
import { useLatestCallback } from '../shared/hooks';

export const Time = ({ at }: { at: string }) => (
  <time dateTime={at}>
    {new Date(at).toLocaleTimeString(LOCALE, {
      hour: 'numeric',
      minute: '2-digit',
      timeZone: TIME_ZONE,
      timeZoneName: 'short',
    })}
  </time>
);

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
export const isDeclined = (order: Order) => isFailedOrRejected(order) && DECLINES.includes(order.reason ?? '');
// The other reasons for which a payment ends without an authorisation.
export const unpaidReason = ({ reason }: Order) =>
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
export function useIsLate(order?: Order): boolean {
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
export function statusMessage(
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

const STEPS = ['accepted', 'executing', 'completed'] as const;

export function Steps({ order }: { order: Order }) {
  const currentStep = Math.max(
    0,
    STEPS.findIndex((status) => status === order.status),
  );
  const classOf = (step: number) => {
    if (step < currentStep || order.status === 'completed') return 'done';
    return step === currentStep ? 'now' : undefined;
  };
  const labelOf = (step: number) => {
    if (step === currentStep && order.status === 'executing') return t('order.step.executing_now');
    if (step === currentStep && order.status !== STEPS[step]) return t('orders.status.received');
    return t(`order.step.${STEPS[step]}`);
  };
  const timeOf = (step: number) => {
    if (step === 0) return <Time at={order.created_at} />;
    return step === currentStep && <Time at={order.updated_at} />;
  };
  return (
    <ol className="steps">
      {STEPS.map((status, step) => (
        <li key={status} className={classOf(step)} aria-current={step === currentStep ? 'step' : undefined}>
          {labelOf(step)} {timeOf(step)}
        </li>
      ))}
    </ol>
  );
}
