// The payment method: the provider's id for a card, which the checkout sends instead of its number.
import type { Money } from '../../shared/money';
import { loadFromTab, saveInTab } from '../tab_storage';

export interface PaymentMethod {
  id: string;
  last4?: string;
}

export interface Billing {
  name?: string;
  email: string;
  address: Record<string, string>;
}

// The provider's card fields.
export interface CardElement {
  setTotal: (total: Money) => void;
  setReadOnly: (readOnly: boolean) => void;
  destroy: () => void;
  // Call it within the click, before any `await`: a wallet's payment sheet needs the user activation.
  // `error` is the provider's message, in the page's language.
  createMethod: (billing: Billing) => Promise<PaymentMethod | { error?: string }>;
}

// Outcomes of an attempt after which its request may still arrive or can be repeated unchanged.
const UNDECIDED = ['left', 'stopped', 'gave_up', 'cart_changed', 'perhaps', 'checkout_closed'];

// A method can charge the card, so only this tab keeps it, and only for its attempt (docs/protocol.md A9).
export const saveMethod = (attemptId: string, method?: PaymentMethod) =>
  saveInTab('method', method && { ...method, attemptId });

// Returns the method of the attempt that ended with `rejection`, if the next attempt should send it again.
export function savedMethod(rejection?: { press: string; code: string }): PaymentMethod | undefined {
  const saved = loadFromTab<PaymentMethod & { attemptId: string }>('method');
  return rejection && saved?.attemptId === rejection.press && UNDECIDED.includes(rejection.code) ? saved : undefined;
}
