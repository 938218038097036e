// React hooks that connect the checkout form to the submit attempt and select the notice to show.
import { useEffect, useLayoutEffect, useRef, useState, type RefObject } from 'react';
import type { FieldError } from './api';
import { runAttempt, isSending, newLease } from './submit_attempt';
import type { Form } from './form';
import { cart, store, attempts, useStore, type SubmitAttempt, type Rejection } from './storage';
import type { useLines } from './cart_lines';
import { navigate } from '../shared/router';
import { fieldsNotice, notice, type Notice } from './problems';
import { fieldOf, validateLocally, buildRequest, fieldMessages, recipientLines, withCardErrors } from './request';

export interface FormNotice extends Notice {
  details?: string[];  // The server's messages for errors that belong to no form field.
  fields?: number;  // Number of invalid fields at the time of the rejection.
}

const SLOW_MS = 3000;  // Time without a response before the "slow" notice appears.

const isDecline = ({ code }: FieldError) => code === 'card_declined' || code === 'processing_error';

function rejectionNotice({ code, errors, orderId }: Rejection, otherErrors: FieldError[], fields: number): FormNotice {
  const cartInvalid = code === 'validation_failed' && otherErrors.some(({ pointer }) => pointer.startsWith('/items'));
  return {
    ...fields > 0 && !errors.some(isDecline) ? { ...fieldsNotice(fields), fields } : notice(cartInvalid ? 'books' : code),
    ...code === 'key_reused' && orderId && { link: ['See the order', `/orders/${orderId}`] },
    details: code === 'total_mismatch' ? [] : otherErrors.flatMap(({ detail }) => detail ?? []),
    ...code === 'order_lost' && orderId && { details: [`Your order number is ${orderId}.`] },
  };
}

type FormElement = RefObject<HTMLFormElement>;

// Shows a rejection in the form: a message at each invalid field and a notice above the button.
function useRejection(element: FormElement, form: Form, refresh: () => void) {
  const [currentNotice, setCurrentNotice] = useState<FormNotice>();

  function showRejection({ errors, ...rest }: Rejection) {
    const rejection: Rejection = { ...rest, errors: withCardErrors(errors, form.values) };
    const hasField = ({ pointer }: FieldError) => Boolean(element.current?.elements.namedItem(fieldOf(pointer, form.values)));
    const otherErrors = rejection.errors.filter((error) => error.pointer && !hasField(error));
    const fieldErrors = fieldMessages(rejection.errors.filter(hasField), form.values);
    if (otherErrors.length) refresh();  // Prices or stock may have changed.
    if (rejection.code === 'too_many_tries') cart.renewKey();
    form.setFieldErrors(fieldErrors);
    setCurrentNotice(rejectionNotice(rejection, otherErrors, Object.keys(fieldErrors).length));
  }

  // Focus the first invalid field, or the notice if there is none.
  useEffect(() => {
    if (currentNotice) element.current?.querySelector<HTMLElement>('[aria-invalid], .notice')?.focus();
  }, [currentNotice]);

  return { currentNotice, showRejection, clearNotice: () => setCurrentNotice(undefined) };
}

// Tracks the last attempt started from this page and its latest problem code. Unmounting stops the
// attempt.
function useOwnAttempt() {
  const [own, setOwn] = useState<{ id: string; lastCode?: string }>();
  useEffect(() => {
    if (!own) return undefined;
    const slowTimer = setTimeout(() => setOwn((current) => current && { lastCode: 'slow', ...current }), SLOW_MS);
    return () => {
      clearTimeout(slowTimer);
      attempts.stop(own.id, 'left');
    };
  }, [own?.id]);

  function begin(key: string, { values }: Form, lines: SubmitAttempt['lines']) {
    const attempt = attempts.begin({ lines, to: recipientLines(values), leaseUntil: newLease() });
    const { id } = attempt;
    setOwn({ id });
    runAttempt(key, attempt, buildRequest(values, lines), (lastCode) => setOwn((current) => (current?.id === id ? { id, lastCode } : current)));
  }
  return { ...own, begin };
}

// Drops the field errors of an attempt made from another page, whose form had other values.
const withoutFields = ({ code, ...rest }: Rejection): Rejection => ({ ...rest, code: code === 'validation_failed' ? 'other_form' : code, errors: [] });

// Returns the notice for an unresolved attempt, or undefined if there is nothing to report yet.
function pendingNotice(attempt: SubmitAttempt, own: { id?: string; lastCode?: string }): FormNotice | undefined {
  if (!isSending(attempt)) return notice('checking');
  if (attempt.id !== own.id) return notice('other_tab');
  return own.lastCode ? notice(own.lastCode) : undefined;
}

// Drives the checkout page and navigates to the order once it is placed. Returns:
// - `attempt`: the unresolved attempt of any tab; `isOwnAttempt` if this page started it.
// - `bought`: the order placed for this cart; `earlier` if an earlier request created it.
// - `currentNotice`: the notice to show, if any.
// - `submit`, and `stop` while the attempt can be stopped.
export function usePurchase(element: FormElement, form: Form, { lines, ready, refresh }: ReturnType<typeof useLines>) {
  const { cart: storedCart, placed } = useStore();
  const { press: attempt, untold } = storedCart ?? {};
  const { currentNotice, showRejection, clearNotice } = useRejection(element, form, refresh);
  const own = useOwnAttempt();
  // Placed while this page was loading.
  const unseenOrder = storedCart ? undefined : placed.find(({ unseen }) => unseen);
  const [pendingAtMount] = useState(Boolean(attempt ?? unseenOrder));
  const key = useRef((storedCart ?? unseenOrder)?.key);  // Identifies the order after the cart is deleted.
  if (attempt) key.current = storedCart?.key;
  const bought = placed.find((order) => key.current && order.key === key.current);
  const earlier = own.lastCode === 'key_reused';
  const shouldRedirect = bought !== undefined && !earlier && (pendingAtMount || own.id !== undefined);

  useLayoutEffect(() => { if (shouldRedirect) navigate(`/orders/${bought.id}`, { replace: true }); }, [shouldRedirect]);
  useEffect(() => { if (attempt) clearNotice(); }, [attempt?.id]);
  useLayoutEffect(() => { if (untold) showRejection(untold.press === own.id ? untold : withoutFields(untold)); }, [untold?.press]);
  useEffect(() => cart.clearRejection, []);

  function submit() {
    const current = store.read().cart;
    // Also ignores the second click of a double click.
    if (!current || current.press || !ready || !element.current) return;
    const errors = validateLocally(element.current.elements, form.values);
    if (errors.length) return showRejection({ code: 'validation_failed', errors });
    element.current.querySelector('button')?.focus();  // A disabled field would lose the focus.
    own.begin(current.key, form, lines);
  }

  const waitNotice = attempt && pendingNotice(attempt, own);
  return {
    submit, attempt, bought, earlier,
    currentNotice: attempt ? waitNotice : currentNotice,
    isOwnAttempt: attempt?.id === own.id,
    stop: waitNotice && isSending(attempt) ? () => attempts.stop(attempt.id, 'stopped') : undefined,
  };
}
