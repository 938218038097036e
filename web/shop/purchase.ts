// React hooks that connect the checkout form to the submit attempt and select the notice to show.
import { useEffect, useLayoutEffect, useRef, useState, type RefObject } from 'react';
import type { FieldError } from './api';
import { runAttempt, isSending, newLease } from './submit_attempt';
import { currentValues, type Form, type Values } from './form';
import { cart, store, attempts, useStore, type Item, type Line, type SubmitAttempt, type Rejection } from './storage';
import { hasChangedOffer, titleOf, type useLines } from './cart_lines';
import { t } from './messages';
import { navigate } from '../shared/router';
import { fieldsNotice, itemMessage, notice, type Notice } from './problems';
import { fieldOf, validateLocally, buildRequest, fieldMessages, recipientOf, withCardErrors } from './request';

export interface FormNotice extends Notice {
  details?: { text: string; bookId?: string }[];  // Errors that belong to no form field.
  fields?: number;  // Number of invalid fields at the time of the rejection.
}

const SLOW_MS = 3000;  // Time without a response before the "slow" notice appears.

const isDecline = ({ code }: FieldError) => code === 'card_declined' || code === 'processing_error';

// `sent` holds the lines of the rejected request, to which the pointers refer by position.
const itemDetails = (errors: FieldError[], sent: Line[]) => errors.flatMap(({ pointer, code }) => {
  const line: Line | undefined = sent.filter(({ quantity }) => quantity > 0)[Number(pointer.split('/')[2])];
  const text = pointer.startsWith('/items') && itemMessage(code, line && titleOf(line));
  return text ? { text, bookId: line?.item.book_id } : [];
});

function rejectionNotice({ code, errors, orderId }: Rejection, otherErrors: FieldError[], fields: number, sent: Line[]): FormNotice {
  const cartInvalid = code === 'validation_failed' && otherErrors.some(({ pointer }) => pointer.startsWith('/items'));
  return {
    ...fields > 0 && !errors.some(isDecline) ? { ...fieldsNotice(fields), fields } : notice(cartInvalid ? 'books' : code),
    ...code === 'key_reused' && orderId && { link: [t('checkout.see_order'), `/orders/${orderId}`] },
    details: itemDetails(otherErrors, sent),
    ...code === 'order_lost' && orderId && { details: [{ text: t('checkout.order_number', { id: orderId }) }] },
  };
}

export const contentsOf = (items: Item[]) => items.map(({ book_id, quantity }) => `${book_id} ${quantity}`).join();

type FormElement = RefObject<HTMLFormElement>;

// Shows a rejection in the form: a message at each invalid field and a notice above the button.
function useRejection(element: FormElement, form: Form, refresh: () => void) {
  const [currentNotice, setCurrentNotice] = useState<FormNotice>();

  function showRejection({ errors, ...rest }: Rejection, sent: Line[] = [], values = form.values) {
    const rejection: Rejection = { ...rest, errors: withCardErrors(errors, values) };
    const hasField = ({ pointer }: FieldError) => Boolean(element.current?.elements.namedItem(fieldOf(pointer, values)));
    const otherErrors = rejection.errors.filter((error) => error.pointer && !hasField(error));
    const fieldErrors = fieldMessages(rejection.errors.filter(hasField), values);
    if (otherErrors.length) refresh();  // Prices or stock may have changed.
    if (rejection.code === 'too_many_tries') cart.renewKey();
    form.setFieldErrors(fieldErrors);
    setCurrentNotice(rejectionNotice(rejection, otherErrors, Object.keys(fieldErrors).length, sent));
  }

  // Focus the first invalid field, or the notice if there is none.
  useEffect(() => {
    if (currentNotice) element.current?.querySelector<HTMLElement>('[aria-invalid], .notice[tabindex]')?.focus();
  }, [currentNotice]);

  return { currentNotice, showRejection, clearNotice: () => setCurrentNotice(undefined) };
}

// Tracks the last attempt started from this page and its latest problem code. Unmounting stops the
// attempt.
function useOwnAttempt() {
  const [own, setOwn] = useState<{ id: string; lines: Line[]; lastCode?: string }>();
  useEffect(() => {
    if (!own) return undefined;
    const slowTimer = setTimeout(() => setOwn((current) => current && { lastCode: 'slow', ...current }), SLOW_MS);
    return () => {
      clearTimeout(slowTimer);
      attempts.stop(own.id, 'left');
    };
  }, [own?.id]);

  function begin(key: string, values: Values, lines: Line[]) {
    const attempt = attempts.begin({ lines, ...recipientOf(values), leaseUntil: newLease() });
    const { id } = attempt;
    setOwn({ id, lines });
    runAttempt(key, attempt, buildRequest(values, lines), (lastCode) => setOwn((current) => (current?.id === id ? { ...current, lastCode } : current)));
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
// - `preparing`: the books are being checked before an attempt.
// - `submit`, and `stop` while the attempt can be stopped.
export function usePurchase(element: FormElement, form: Form, { lines, ready, refresh }: ReturnType<typeof useLines>) {
  const { cart: storedCart, placed } = useStore();
  const { press: attempt, untold } = storedCart ?? {};
  const { currentNotice, showRejection, clearNotice } = useRejection(element, form, refresh);
  const own = useOwnAttempt();
  const [preparing, setPreparing] = useState(false);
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
  useLayoutEffect(() => { if (untold) showRejection(untold.press === own.id ? untold : withoutFields(untold), own.lines); }, [untold?.press]);
  useEffect(() => cart.clearRejection, []);

  // Returns undefined during an attempt, and if another tab has changed the cart since this page was
  // rendered.
  function keyToSubmit() {
    const current = store.read().cart;
    return current && !current.press && contentsOf(current.items) === contentsOf(lines.map(({ item }) => item)) ? current.key : undefined;
  }

  async function submit() {
    if (preparing || !keyToSubmit() || !ready || !element.current) return;
    const values = currentValues(form, element.current);
    const errors = validateLocally(element.current.elements, values);
    if (errors.length) return showRejection({ code: 'validation_failed', errors }, [], values);
    element.current.querySelector('button')?.focus();  // A disabled field would lose the focus.
    setPreparing(true);
    const changed = await hasChangedOffer(lines);
    setPreparing(false);
    const cartKey = keyToSubmit();
    if (!cartKey || !element.current) return;
    if (!changed) return own.begin(cartKey, values, lines);
    refresh();
    showRejection({ code: 'offer_changed', errors: [] });
  }

  const waitNotice = attempt && pendingNotice(attempt, own);
  return {
    submit, preparing, attempt, bought, earlier,
    currentNotice: attempt ? waitNotice : currentNotice,
    isOwnAttempt: attempt?.id === own.id,
    stop: waitNotice && isSending(attempt) ? () => attempts.stop(attempt.id, 'stopped') : undefined,
  };
}
