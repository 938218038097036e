// Obtains an attempt's payment method from Stripe, the sandbox or the previous attempt.
import { useRef } from 'react';
import type { Values } from '../form';
import { cart } from '../storage';
import { t } from '../messages';
import { sandboxMethod } from './card_fields';
import { saveMethod, savedMethod, type CardElement, type PaymentMethod } from './method';
import { billingOf } from '../request';

// The card for the next attempt. `saved` is the method of an undecided attempt, which is sent again
// until `discard()`. `element` holds Stripe's card fields. `methodFor` resolves with the method, with
// undefined for a sandbox card that is sent as it is, or with an error.
export function useCard(usesStripe: boolean, lastRejection: Parameters<typeof savedMethod>[0]) {
  const element = useRef<CardElement>();
  const saved = savedMethod(lastRejection);
  const discard = () => {
    saveMethod('');
    cart.clearRejection();
  };
  async function methodFor(values: Values): Promise<PaymentMethod | { error?: string } | undefined> {
    if (saved || !usesStripe) return saved ?? sandboxMethod(values);
    const logFailure = (error: unknown) => {
      console.error('Stripe.js could not create the payment method', error);
      return {};
    };
    return element.current?.createMethod(billingOf(values)).catch(logFailure) ?? { error: t('payment.not_ready') };
  }
  return {
    element,
    saved,
    discard,
    methodFor,
    sendsDetails: (values: Values) => !saved && !usesStripe && !sandboxMethod(values),
  };
}
export type Card = ReturnType<typeof useCard>;
