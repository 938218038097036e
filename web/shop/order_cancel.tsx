// The cancellation of an order by its customer.
import { useEffect, useRef, useState } from 'react';
import { type Problem, isPermanent, stageOf, type Order } from './api';
import { orderRequest } from './order_link';
import { t } from './messages';

const CANCEL_TRIES = 30;
const CANCEL_RETRY_MS = 2000;
// Without a response the outcome is unknown: the executors may have committed the cancellation
// before they became unreachable.
type CancelOutcome = 'trying' | 'unknown' | 'rejected';

const isCancellable = (order: Order) =>
  ['awaiting_payment', 'accepted', 'in_review', 'executing', 'completed'].includes(stageOf(order));

// The order's current status takes precedence over the response to the cancel request.
function outcomeMessage(order: Order, outcome?: CancelOutcome): string {
  if (!outcome) return '';
  if (isCancellable(order)) return t(`order.cancel.${outcome}`);
  const stage = stageOf(order);
  if (stage === 'needs_attention') return t('order.cancel.rejected');
  return stage.endsWith('shipped') ? t('order.cancel.was_late') : '';
}

// `cancel` retries while the outcome is unknown or the order executes.
function useCancellation(order: Order, applyOrder: (order: Order) => void) {
  const [step, setStep] = useState<'idle' | 'confirming' | 'cancelling' | 'dismissed'>('idle');
  const [outcome, setOutcome] = useState<CancelOutcome>();
  const cancellable = isCancellable(order);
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

  return { cancellable, step, setStep, cancel, message: outcomeMessage(order, outcome) };
}

// The cancel button with an inline confirmation.
export function Cancel({ order, applyOrder }: { order: Order; applyOrder: (order: Order) => void }) {
  const { cancellable, step, setStep, cancel, message } = useCancellation(order, applyOrder);
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    if (step === 'dismissed') button.current?.focus();
  }, [step]);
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
