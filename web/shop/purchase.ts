// React hooks that connect the checkout form to the submit attempt and select the notice to show.
import { useEffect, useLayoutEffect, useRef, useState, type RefObject } from 'react';
import { flushSync } from 'react-dom';
import type { FieldError, Quote } from './api';
import { EARLIER_ORDER_CODES, runAttempt, isSending, newLease } from './submit_attempt';
import { currentValues, type Form, type Values } from './form';
import { cart, store, attempts, useStore, type Item, type Line, type SubmitAttempt, type Rejection } from './storage';
import { hasChangedOffer, titleOf, type useLines } from './cart_lines';
import { applyNewVoucher } from './checkout_choices';
import { t } from './messages';
import { sandboxMethod } from './payment/card_fields';
import { saveMethod, savedMethod, type CardElement, type PaymentMethod } from './payment/method';
import { dropVoucher, voucherErrorOf, type useQuote } from './quote';
import { navigate } from '../shared/router';
import { fieldsNotice, itemMessage, notice, type Notice } from './problems';
import {
  billingOf,
  fieldOf,
  validateLocally,
  buildRequest,
  fieldMessages,
  recipientOf,
  withCardErrors,
} from './request';
import { useLatestCallback } from '../shared/hooks';

export interface FormNotice extends Notice {
  details?: { text: string; bookId?: string }[]; // Errors that belong to no form field.
  fields?: number; // Number of invalid fields at the time of the rejection.
}

const SLOW_MS = 3000; // Time without a response before the "slow" notice appears.

const isDecline = ({ code }: FieldError) => code === 'card_declined' || code === 'processing_error';

// `sent` holds the lines of the rejected request, to which the pointers refer by position.
const itemDetails = (errors: FieldError[], sent: Line[]) =>
  errors.flatMap(({ pointer, code }) => {
    const line: Line | undefined = sent.filter(({ quantity }) => quantity > 0)[Number(pointer.split('/')[2])];
    const text = pointer.startsWith('/items') && itemMessage(code, line && titleOf(line));
    return text ? { text, bookId: line?.item.book_id } : [];
  });

function rejectionNotice(
  { code, errors, orderId }: Rejection,
  otherErrors: FieldError[],
  fields: number,
  sent: Line[],
): FormNotice {
  if (!fields && voucherErrorOf({ code, errors })) return notice('voucher_rejected');
  const cartInvalid = code === 'validation_failed' && otherErrors.some(({ pointer }) => pointer.startsWith('/items'));
  return {
    ...(fields > 0 && !errors.some(isDecline)
      ? { ...fieldsNotice(fields), fields }
      : notice(cartInvalid ? 'books' : code)),
    ...(EARLIER_ORDER_CODES.includes(code) && orderId && { link: [t('checkout.see_order'), `/orders/${orderId}`] }),
    details: itemDetails(otherErrors, sent),
    ...(code === 'order_lost' && orderId && { details: [{ text: t('checkout.order_number', { id: orderId }) }] }),
  };
}

// Returns the notice for a quote that was rejected because of the cart. The totals explain the other rejections.
const cartNotice = (problem: Rejection | undefined, lines: Line[]) =>
  problem && !problem.errors.some(({ pointer }) => pointer.includes('_address'))
    ? rejectionNotice(problem, problem.errors, 0, lines)
    : undefined;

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

// Returns the notice for an unresolved attempt, or undefined if there is nothing to report yet.
function pendingNotice(attempt: SubmitAttempt, own: { id?: string; lastCode?: string }): FormNotice | undefined {
  if (!isSending(attempt)) return notice('checking');
  if (attempt.id !== own.id) return notice('other_tab');
  return own.lastCode ? notice(own.lastCode) : undefined;
}

// The card for the next attempt. `saved` is the method of an undecided attempt, which is sent again
// until `discard()`. `element` holds Stripe's card fields. `methodFor` resolves with the method, with
// undefined for a sandbox card that is sent as it is, or with an error.
function useCard(usesStripe: boolean, lastRejection: Parameters<typeof savedMethod>[0]) {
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
  const { cart: storedCart, placed } = useStore();
  const { press: attempt, untold } = storedCart ?? {};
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
  // Placed while this page was loading.
  const unseenOrder = storedCart ? undefined : placed.find(({ unseen }) => unseen);
  const [pendingAtMount] = useState(Boolean(attempt ?? unseenOrder));
  const key = useRef((storedCart ?? unseenOrder)?.key); // Identifies the order after the cart is deleted.
  if (attempt) key.current = storedCart?.key;
  const placedOrder = placed.find((order) => key.current && order.key === key.current);
  const earlier = EARLIER_ORDER_CODES.includes(own.lastCode ?? '');
  const shouldRedirect = placedOrder !== undefined && !earlier && (pendingAtMount || own.id !== undefined);
  const redirectId = shouldRedirect ? placedOrder.id : undefined;
  useLayoutEffect(() => {
    if (redirectId) navigate(`/orders/${redirectId}`, { replace: true });
  }, [redirectId]);

  const attemptId = attempt?.id;
  useEffect(() => {
    if (attemptId) showNotice(undefined);
  }, [attemptId, showNotice]);
  const showStoredRejection = useLatestCallback(() => {
    if (untold) showRejection(untold.press === own.id ? untold : withoutFields(untold), own.lines);
  });
  useLayoutEffect(() => showStoredRejection(), [untold?.press, showStoredRejection]);
  useEffect(() => cart.clearRejection, []);

  // Returns undefined during an attempt, and if another tab has changed the cart since this page was
  // rendered.
  function keyToSubmit() {
    const current = store.read().cart;
    return current && !current.press && contentsOf(current.items) === contentsOf(lines.map(({ item }) => item))
      ? current.key
      : undefined;
  }

  // Sends an order only for the quote that was on screen at the click and still applies.
  async function submit() {
    if (preparing || !keyToSubmit() || !ready || !element.current) return;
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
    const cartKey = keyToSubmit();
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
