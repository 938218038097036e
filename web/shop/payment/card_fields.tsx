// The card in the checkout: Stripe's Payment Element, or the sandbox's own fields.
import { useEffect, useRef, useState, type MutableRefObject } from 'react';
import type { Money } from '../api';
import { brandOf, formatCardNumber, formatExpiry } from '../card';
import { digitsOf } from '../digits';
import { Field, type Form, type Values } from '../form';
import { t } from '../messages';
import type { CardElement, PaymentMethod } from './method';

const CHALLENGE_CARD = '4000000000003220';

// Returns a new method if the sandbox's card is the test card for 3-D Secure. Other cards are sent as they are.
export const sandboxMethod = (values: Values): PaymentMethod | undefined =>
  digitsOf(values['/card/number'] ?? '') === CHALLENGE_CARD
    ? {
        id: `pm_card_threeDSecure2Required_${crypto.getRandomValues(new Uint32Array(2)).join('')}`,
        last4: CHALLENGE_CARD.slice(-4),
      }
    : undefined;

export function SandboxCard({ form }: { form: Form }) {
  const { name, cvc } = brandOf(digitsOf(form.values['/card/number'] ?? ''));
  return (
    <>
      <div className="card">
        <Field
          form={form}
          name="/card/number"
          label={t('checkout.card_number')}
          inputMode="numeric"
          autoComplete="cc-number"
          format={formatCardNumber}
          beside={<output translate="no">{name}</output>}
        />
        <Field
          form={form}
          name="/card/expiry"
          label={t('checkout.expiry')}
          inputMode="numeric"
          autoComplete="cc-exp"
          placeholder={t('checkout.expiry_format')}
          format={formatExpiry}
        />
        <Field
          form={form}
          name="/card/cvc"
          label={t('checkout.cvc')}
          inputMode="numeric"
          autoComplete="cc-csc"
          format={digitsOf}
          hint={t(cvc === 4 ? 'checkout.cvc_front' : 'checkout.cvc_back')}
        />
      </div>
      <p className="small soft">{t('payment.test_cards')}</p>
    </>
  );
}

interface StripeCardProps {
  publishableKey: string;
  total?: Money;
  readOnly: boolean;
  handle: MutableRefObject<CardElement | undefined>;
}

// Mounts the element once there is a total, which Stripe requires. `handle` holds it while it is usable.
export function StripeCard({ publishableKey, total, readOnly, handle }: StripeCardProps) {
  const container = useRef<HTMLDivElement>(null);
  const lastTotal = useRef(total);
  lastTotal.current = total ?? lastTotal.current;
  const hasTotal = lastTotal.current !== undefined;
  const [element, setElement] = useState<CardElement>();
  const [failed, setFailed] = useState(false);
  useEffect(() => {
    const firstTotal = lastTotal.current;
    if (!firstTotal || failed) return undefined;
    // Each mount has its own node, so that a late one cannot replace its successor.
    const node = container.current!.appendChild(document.createElement('div'));
    const fail = () => {
      if (node.isConnected) setFailed(true);
    };
    import('./stripe')
      .then((stripe) => stripe.mountCardElement(publishableKey, node, firstTotal, fail))
      .then((mounted) => (node.isConnected ? setElement((handle.current = mounted)) : mounted.destroy()), fail);
    return () => {
      handle.current?.destroy();
      setElement((handle.current = undefined));
      node.remove();
    };
  }, [publishableKey, hasTotal, failed, handle]);
  const { minor, currency } = total ?? {};
  useEffect(() => {
    if (minor !== undefined && currency) handle.current?.setTotal({ minor, currency });
  }, [element, minor, currency, handle]);
  useEffect(() => handle.current?.setReadOnly(readOnly), [element, readOnly, handle]);
  return (
    <div>
      <div ref={container} />
      {failed && (
        <p className="notice bad" role="alert">
          <span>{t('payment.load_failed')}</span> <a href="">{t('shop.reload')}</a>
        </p>
      )}
      {!failed && !element && <p className="soft">{t(hasTotal ? 'payment.loading' : 'payment.needs_total')}</p>}
    </div>
  );
}
