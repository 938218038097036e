// React hooks that connect the checkout form to the submit attempt.
import { useEffect, useLayoutEffect, useRef, useState, type RefObject } from 'react';
import { flushSync } from 'react-dom';
import type { FieldError, Quote } from './api';
import { EARLIER_ORDER_CODES, runAttempt, isSending, newLease } from './submit_attempt';
import { currentValues, type Form, type Values } from './form';
import { cart, store, attempts, useStore, type Item, type Line, type Rejection } from './storage';
import { hasChangedOffer, type useLines } from './cart_lines';
import { applyNewVoucher } from './checkout_choices';
import { t } from './messages';
import { saveMethod, type PaymentMethod } from './payment/method';
import { dropVoucher, voucherErrorOf, type useQuote } from './quote';
import { navigate } from '../shared/router';
import { notice } from './problems';
import { fieldOf, validateLocally, buildRequest, fieldMessages, recipientOf, withCardErrors } from './request';
import { useLatestCallback } from '../shared/hooks';
import { useCard } from './payment/use_card';
import { cartNotice, pendingNotice, rejectionNotice, type FormNotice } from './purchase_notices';

const SLOW_MS = 3000; // Time without a response before the "slow" notice appears.

export const contentsOf = (items: Item[]) => items.map(({ book_id, quantity }) => `${book_id} ${quantity}`).join();

type FormElement = RefObject<HTMLFormElement>;

// Shows a rejection in the form: a message at each invalid field and a notice above the button.
function useRejection(element: FormElement, form: Form, refresh: () => void) {
  const [currentNotice, setCurrentNotice] = useState<FormNotice>();

  function showRejection({ errors, ...rest }: Rejection, sent: Line[] = [], values = form.values) {
    const rejection: Rejection = { ...rest, errors: withCardErrors(errors, values) };
    const hasField = ({ pointer }: FieldError) =>
      Boolean(element.current?.elements.namedItem(fieldOf(pointer, values)));
    const otherErrors = rejection.errors.filter((error) => error.pointer && !hasField(error));
    const fieldErrors = fieldMessages(rejection.errors.filter(hasField), values);
    const voucherError = voucherErrorOf(rejection);
    if (voucherError) dropVoucher(form, voucherError);
    if (otherErrors.length || rejection.code === 'total_mismatch') refresh(); // Prices or stock may have changed.
    if (rejection.code === 'too_many_tries') cart.renewKey();
    form.setFieldErrors(fieldErrors);
    setCurrentNotice(rejectionNotice(rejection, otherErrors, Object.keys(fieldErrors).length, sent));
  }

  // Focus the first invalid field, or the notice if there is none.
  useEffect(() => {
    if (currentNotice) element.current?.querySelector<HTMLElement>('[aria-invalid], .notice[tabindex]')?.focus();
  }, [currentNotice, element]);

  return { currentNotice, showRejection, showNotice: setCurrentNotice };
}

// Tracks the last attempt started from this page and its latest problem code. Unmounting stops the
// attempt.
function useOwnAttempt() {
  const [own, setOwn] = useState<{ id: string; lines: Line[]; lastCode?: string }>();
  const ownId = own?.id;
  useEffect(() => {
    if (!ownId) return undefined;
    const slowTimer = setTimeout(() => setOwn((current) => current && { lastCode: 'slow', ...current }), SLOW_MS);
    return () => {
      clearTimeout(slowTimer);
      attempts.stop(ownId, 'left');
    };
  }, [ownId]);

  function begin(key: string, values: Values, lines: Line[], quote: Quote, method?: PaymentMethod) {
    const attempt = attempts.begin({
      lines,
      price: { totals: quote.totals, voucher: quote.voucher },
      ...recipientOf(values),
      leaseUntil: newLease(),
    });
    const { id } = attempt;
    saveMethod(id, method);
    setOwn({ id, lines });
    runAttempt(key, attempt, buildRequest(values, lines, quote, method), (lastCode) =>
      setOwn((current) => (current?.id === id ? { ...current, lastCode } : current)),
    );
  }
  return { ...own, begin };
}

// Drops the field errors of an attempt made from another page, whose form had other values.
const withoutFields = ({ code, ...rest }: Rejection): Rejection => ({
  ...rest,
  code: code === 'validation_failed' ? 'other_form' : code,
  errors: [],
});

// Returns the order for this page's cart. Navigates to it if this page `submitted` it or was opened during its
// attempt, unless an `earlier` request created it.
function usePlacedOrder({ earlier, submitted }: Record<'earlier' | 'submitted', boolean>) {
  const { cart: storedCart, placed } = useStore();
  const attempt = storedCart?.press;
  // Placed while this page was loading.
  const unseenOrder = storedCart ? undefined : placed.find(({ unseen }) => unseen);
  const [pendingAtMount] = useState(Boolean(attempt ?? unseenOrder));
  const key = useRef((storedCart ?? unseenOrder)?.key); // Identifies the order after the cart is deleted.
  if (attempt) key.current = storedCart?.key;
  const placedOrder = placed.find((order) => key.current && order.key === key.current);
  const shouldRedirect = placedOrder !== undefined && !earlier && (pendingAtMount || submitted);
  const redirectId = shouldRedirect ? placedOrder.id : undefined;
  useLayoutEffect(() => {
    if (redirectId) navigate(`/orders/${redirectId}`, { replace: true });
  }, [redirectId]);
  return placedOrder;
}

// Returns undefined during an attempt, and if another tab has changed the cart since this page was
// rendered.
function keyToSubmit(lines: Line[]) {
  const current = store.read().cart;
  return current && !current.press && contentsOf(current.items) === contentsOf(lines.map(({ item }) => item))
    ? current.key
    : undefined;
}

// Drives the checkout page and navigates to the order once it is placed. Returns:
// - `attempt`: the unresolved attempt of any tab; `isOwnAttempt` if this page started it.
// - `placedOrder`: the order for this cart, which need not be accepted; `earlier` if an earlier request created it.
// - `currentNotice`: the notice to show, if any.
// - `preparing`: the books and the card are being checked before an attempt.
// - `card`: see useCard().
// - `submit`, and `stop` while the attempt can be stopped.
export function usePurchase(
  element: FormElement,
  form: Form,
  { lines, ready, refresh }: ReturnType<typeof useLines>,
  pricing: ReturnType<typeof useQuote>,
  usesStripe: boolean,
) {
  const { press: attempt, untold } = useStore().cart ?? {};
  const reload = () => {
    refresh();
    pricing.renew();
  };
  const { currentNotice, showRejection, showNotice } = useRejection(element, form, reload);
  const card = useCard(usesStripe, untold);
  const latestQuote = useRef<Quote>();
  // A wallet's payment sheet can hide the page, and the return renews the quote. Until the response, the
  // previous quote counts; the server checks its total.
  latestQuote.current = pricing.shown;
  const own = useOwnAttempt();
  const [preparing, setPreparing] = useState(false);
  const earlier = EARLIER_ORDER_CODES.includes(own.lastCode ?? '');
  const placedOrder = usePlacedOrder({ earlier, submitted: own.id !== undefined });

  const attemptId = attempt?.id;
  useEffect(() => {
    if (attemptId) showNotice(undefined);
  }, [attemptId, showNotice]);
  const showStoredRejection = useLatestCallback(() => {
    if (untold) showRejection(untold.press === own.id ? untold : withoutFields(untold), own.lines);
  });
  useLayoutEffect(() => showStoredRejection(), [untold?.press, showStoredRejection]);
  useEffect(() => cart.clearRejection, []);

  // Sends an order only for the quote that was on screen at the click and still applies.
  async function submit() {
    if (preparing || !keyToSubmit(lines) || !ready || !element.current) return;
    const values = currentValues(form, element.current);
    const errors = validateLocally(element.current.elements, values, card.sendsDetails(values));
    if (errors.length) return showRejection({ code: 'validation_failed', errors }, [], values);
    if (pricing.problem) {
      pricing.renew();
      return showRejection(pricing.problem, lines, values);
    }
    const quote = pricing.quoteFor(values);
    if (applyNewVoucher(form) || !quote) return showNotice(notice('check_total'));
    element.current.querySelector<HTMLElement>('[type=submit]')?.focus(); // A disabled field would lose the focus.
    setPreparing(true);
    const method = await card.methodFor(values);
    const changed = await hasChangedOffer(lines); // Afterwards, because a payment sheet can stay open for minutes.
    setPreparing(false);
    const cartKey = keyToSubmit(lines);
    if (!cartKey || !element.current) return;
    if (changed) {
      refresh();
      return showRejection({ code: 'offer_changed', errors: [] });
    }
    if (method && !('id' in method))
      return showNotice({
        tone: 'bad',
        summary: method.error ?? t('payment.failed'),
        advice: t('notice.fields.advice'),
      });
    if (JSON.stringify(latestQuote.current?.totals) !== JSON.stringify(quote.totals))
      return showNotice(notice('check_total'));
    // A render between the stored attempt and `own` would replace the form, and Stripe's fields would lose the card.
    flushSync(() => own.begin(cartKey, values, lines, quote, method));
  }

  const waitNotice = attempt && pendingNotice(attempt, own);
  return {
    submit,
    preparing,
    card,
    attempt,
    placedOrder,
    earlier,
    currentNotice: attempt ? waitNotice : (currentNotice ?? cartNotice(pricing.problem, lines)),
    isOwnAttempt: attempt?.id === own.id,
    stop: waitNotice && isSending(attempt) ? () => attempts.stop(attempt.id, 'stopped') : undefined,
  };
}
