// Follows the payment of an order in `awaiting_payment` and shows the bank's challenge (3-D Secure) if
// one is due. The order's own updates report the outcome. The client secret stays in a local variable.
import { useEffect, useRef, useState } from 'react';
import { apiRequest, isPermanent, type ShopInfo } from '../api';
import { customerRequest } from '../customer';
import { t } from '../messages';
import type { Schema } from '../../shared/schema';

const POLL_MS = 1000; // The server reads the provider at most once a second.
const POLL_MAX_MS = 5000;

type SandboxResult = 'passed' | 'failed' | undefined; // Undefined if the dialog was closed.

// 'paused': the challenge ended without a result. 'unavailable': it could not be shown.
type Step = 'waiting' | 'paused' | 'unavailable';

// Shows at most one challenge. Resolves with the step at which the shopper has to act, or with
// 'waiting' if the payment is decided or `signal` is aborted.
async function followPayment(
  orderId: string,
  signal: AbortSignal,
  challenge: (clientSecret: string) => Promise<SandboxResult | void>,
): Promise<Step> {
  let challenged = false;
  let result: SandboxResult | void = undefined;
  for (let tries = 0; !signal.aborted; tries++) {
    const payment = await customerRequest<Schema<'PaymentCheck'>>(`/v1/orders/${orderId}/payment`, {
      method: 'POST',
      body: { sandbox_challenge: result },
      signal,
    }).then(
      ({ body }) => body,
      (error) => {
        if (isPermanent(error)) throw error;
      },
    );
    if (signal.aborted || payment?.status === 'authorised' || payment?.status === 'failed') break;
    if (payment?.status !== 'action_required') {
      await new Promise((resolve) => {
        setTimeout(resolve, Math.min(POLL_MAX_MS, POLL_MS * 1.1 ** tries));
      });
    } else if (challenged) {
      return 'paused';
    } else {
      challenged = true;
      result = await challenge(payment.client_secret ?? '');
    }
  }
  return 'waiting';
}

function SandboxDialog({ onClose }: { onClose: (result: SandboxResult) => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog
      ref={dialog}
      className="challenge"
      aria-labelledby="challenge-title"
      onClose={({ currentTarget }) => onClose((currentTarget.returnValue as SandboxResult) || undefined)}
    >
      <form method="dialog">
        <h2 id="challenge-title">{t('challenge.title')}</h2>
        <p>{t('challenge.text')}</p>
        <button className="button" value="passed">
          {t('challenge.pass')}
        </button>
        <button className="button second" value="failed">
          {t('challenge.fail')}
        </button>
        <button className="button text" value="">
          {t('challenge.close')}
        </button>
      </form>
    </dialog>
  );
}

export function Challenge({ orderId }: { orderId: string }) {
  const [step, setStep] = useState<Step>('waiting');
  const [resumptions, setResumptions] = useState(0);
  const [dialog, setDialog] = useState<{ resolve: (result: SandboxResult) => void }>();
  useEffect(() => {
    const stop = new AbortController();
    const challenge = async (clientSecret: string) => {
      const { publishable_key: key } = (await apiRequest<ShopInfo>('/v1/shop', { signal: stop.signal })).body.payment;
      if (key) return (await import('./stripe')).runChallenge(key, clientSecret);
      return new Promise<SandboxResult>((resolve) => {
        setDialog({ resolve });
      }).finally(() => setDialog(undefined));
    };
    followPayment(orderId, stop.signal, challenge).then(setStep, () => setStep('unavailable'));
    return () => stop.abort();
  }, [orderId, resumptions]);
  const resume = () => {
    setStep('waiting');
    setResumptions(resumptions + 1);
  };
  return (
    <>
      {dialog && <SandboxDialog onClose={dialog.resolve} />}
      {step === 'paused' && (
        <p>
          <button className="button" autoFocus onClick={resume}>
            {t('challenge.resume')}
          </button>
        </p>
      )}
      {step === 'unavailable' && (
        <p className="notice bad" role="alert">
          <span>{t('challenge.load_failed')}</span> <a href="">{t('shop.reload')}</a>
        </p>
      )}
    </>
  );
}
