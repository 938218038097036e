// All calls to Stripe.js. The shop loads this module, and with it Stripe's script, only where a card is
// entered or a challenge is due. The flow is https://docs.stripe.com/payments/finalize-payments-on-the-server-legacy.
import type { Stripe, StripeElementLocale } from '@stripe/stripe-js';
import type { Money } from '../../shared/money';
import type { Billing, CardElement } from './method';

// The release must match the API version of the payment service and the types in package.json.
const SCRIPT_URL = 'https://js.stripe.com/dahlia/stripe.js';
const LOAD_TIMEOUT_MS = 20_000;

// Rejects if the script fails to load in time. A later call tries again.
async function loadStripe(publishableKey: string): Promise<Stripe> {
  if (!window.Stripe) {
    await new Promise((resolve, reject) => {
      setTimeout(reject, LOAD_TIMEOUT_MS);
      document.head.append(
        Object.assign(document.createElement('script'), { src: SCRIPT_URL, onload: resolve, onerror: reject }),
      );
    });
  }
  return window.Stripe!(publishableKey, { locale: document.documentElement.lang as StripeElementLocale });
}

const amountOf = ({ currency, minor }: Money) => ({ amount: minor, currency: currency.toLowerCase() });

// Stripe rejects some empty strings.
const billingDetails = ({ name, email, address: { region, ...address } }: Billing) => ({
  name,
  email,
  address: { ...address, ...(region && { state: region }) },
});

// Mounts the Payment Element, without a PaymentIntent. Rejects if Stripe.js cannot be loaded, and calls
// `onLoadError` if the element cannot.
export async function mountCardElement(
  publishableKey: string,
  container: HTMLElement,
  total: Money,
  onLoadError: () => void,
): Promise<CardElement> {
  const stripe = await loadStripe(publishableKey);
  const elements = stripe.elements({
    mode: 'payment',
    ...amountOf(total),
    captureMethod: 'manual',
    paymentMethodCreation: 'manual',
    paymentMethodTypes: ['card'],
    appearance: { theme: matchMedia('(prefers-color-scheme: dark)').matches ? 'night' : 'stripe' },
  });
  // The checkout has its own address fields. With 'never', Stripe would require even the parts that a country lacks.
  const element = elements.create('payment', {
    fields: { billingDetails: { address: 'if_required' } },
    wallets: { applePay: 'auto', googlePay: 'auto', link: 'never' },
  });
  element.on('loaderror', onLoadError);
  element.mount(container);
  return {
    setTotal: (next) => {
      elements.update(amountOf(next));
    },
    setReadOnly: (readOnly) => {
      element.update({ readOnly });
    },
    destroy: () => element.destroy(),
    async createMethod(billing) {
      const submitted = await elements.submit();
      if (submitted.error) return { error: submitted.error.message };
      const { error, paymentMethod } = await stripe.createPaymentMethod({
        elements,
        params: { billing_details: billingDetails(billing) },
      });
      return error ? { error: error.message } : { id: paymentMethod.id, last4: paymentMethod.card?.last4 };
    },
  };
}

// Shows the bank's challenge and resolves when it ends, with any result: the server reads the result
// from Stripe. Rejects if Stripe.js cannot be loaded.
export async function runChallenge(publishableKey: string, clientSecret: string): Promise<void> {
  const stripe = await loadStripe(publishableKey);
  try {
    await stripe.handleNextAction({ clientSecret });
  } catch (error) {
    // Also thrown if the intent no longer requires an action, as after a challenge in another tab.
    console.warn('Stripe.js could not show the challenge', error);
  }
}
