// What happens between the button and the order, as the page shows it.
import { useEffect, useLayoutEffect, useRef, useState, type RefObject } from 'react';
import type { FieldError } from './api';
import { buy, isSending, newLease } from './buying';
import type { Form } from './form';
import { cart, kept, press, useKept, type Press, type Refusal } from './storage';
import type { useLines } from './lines';
import { go } from '../shared/router';
import { fieldsNotice, notice, type Notice } from './problems';
import { fieldOf, foundHere, request, sentences, whereTo, withCard } from './request';

export interface Said extends Notice {
  details?: string[];  // the server's own words about what no field stands for
  fields?: number;     // so many needed another look
}

const SLOW_MS = 3000;  // without any answer, before the page says so

const ofBank = ({ code }: FieldError) => code === 'card_declined' || code === 'processing_error';

function saidOf({ code, errors, orderId }: Refusal, elsewhere: FieldError[], fields: number): Said {
  const books = code === 'validation_failed' && elsewhere.some(({ pointer }) => pointer.startsWith('/items'));
  return {
    ...fields > 0 && !errors.some(ofBank) ? { ...fieldsNotice(fields), fields } : notice(books ? 'books' : code),
    ...code === 'key_reused' && orderId && { link: ['See the order', `/orders/${orderId}`] },
    details: code === 'total_mismatch' ? [] : elsewhere.flatMap(({ detail }) => detail ?? []),
  };
}

type FormElement = RefObject<HTMLFormElement>;

// A refusal as the form shows it: a sentence at each field, and one above the button.
function useRefusal(element: FormElement, form: Form, renew: () => void) {
  const [said, setSaid] = useState<Said>();

  function refused({ errors, ...rest }: Refusal) {
    const refusal: Refusal = { ...rest, errors: withCard(errors, form.values) };
    const hasField = ({ pointer }: FieldError) => Boolean(element.current?.elements.namedItem(fieldOf(pointer, form.values)));
    const elsewhere = refusal.errors.filter((error) => error.pointer && !hasField(error));
    const wrong = sentences(refusal.errors.filter(hasField), form.values);
    if (elsewhere.length) renew();  // prices and copies are no longer what they were
    if (refusal.code === 'too_many_tries') cart.beginAgain();
    form.setWrong(wrong);
    setSaid(saidOf(refusal, elsewhere, Object.keys(wrong).length));
  }

  // The first wrong field gets the focus; without one, the sentence that says what happened.
  useEffect(() => {
    if (said) element.current?.querySelector<HTMLElement>('[aria-invalid], .notice')?.focus();
  }, [said]);

  return { said, refused, forgive: () => setSaid(undefined) };
}

// The last press of this page's button, and the code of the last answer to it. It ends with the page.
function useOwnPress() {
  const [own, setOwn] = useState<{ id: string; heard?: string }>();
  useEffect(() => {
    if (!own) return undefined;
    const slow = setTimeout(() => setOwn((now) => now && { heard: 'slow', ...now }), SLOW_MS);
    return () => {
      clearTimeout(slow);
      press.stop(own.id, 'left');
    };
  }, [own?.id]);

  function begin(key: string, { values }: Form, lines: Press['lines']) {
    const begun = press.begin({ lines, to: whereTo(values), leaseUntil: newLease() });
    const { id } = begun;
    setOwn({ id });
    buy(key, begun, request(values, lines), (heard) => setOwn((now) => (now?.id === id ? { id, heard } : now)));
  }
  return { ...own, begin };
}

// What was wrong with another page's form says nothing of the fields of this one.
const withoutFields = ({ code, ...rest }: Refusal): Refusal => ({ ...rest, code: code === 'validation_failed' ? 'other_form' : code, errors: [] });

function waitingFor(now: Press, own: { id?: string; heard?: string }): Said | undefined {
  if (!isSending(now)) return notice('looking');
  if (now.id !== own.id) return notice('other_tab');
  return own.heard ? notice(own.heard) : undefined;
}

export function usePurchase(element: FormElement, form: Form, { lines, ready, renew }: ReturnType<typeof useLines>) {
  const { cart: purchase, placed } = useKept();
  const { press: underWay, untold } = purchase ?? {};
  const { said, refused, forgive } = useRefusal(element, form, renew);
  const own = useOwnPress();
  const found = purchase ? undefined : placed.find(({ unseen }) => unseen);  // while this page was being loaded
  const [cameToWait] = useState(Boolean(underWay ?? found));
  const key = useRef((purchase ?? found)?.key);  // outlives the cart, to find its order
  if (underWay) key.current = purchase?.key;
  const bought = placed.find((order) => key.current && order.key === key.current);
  const earlier = own.heard === 'key_reused';
  const goesOn = bought !== undefined && !earlier && (cameToWait || own.id !== undefined);

  useLayoutEffect(() => { if (goesOn) go(`/orders/${bought.id}`, { replace: true }); }, [goesOn]);
  useEffect(() => { if (underWay) forgive(); }, [underWay?.id]);
  useLayoutEffect(() => { if (untold) refused(untold.press === own.id ? untold : withoutFields(untold)); }, [untold?.press]);
  useEffect(() => cart.told, []);

  function submit() {
    const now = kept.read().cart;
    if (!now || now.press || !ready || !element.current) return;  // a double click buys once
    const errors = foundHere(element.current.elements, form.values);
    if (errors.length) return refused({ code: 'validation_failed', errors });
    element.current.querySelector('button')?.focus();  // a field that is locked would lose it
    own.begin(now.key, form, lines);
  }

  const waits = underWay && waitingFor(underWay, own);
  return {
    submit, underWay, bought, earlier,
    said: underWay ? waits : said,
    fromHere: underWay?.id === own.id,
    stop: waits && isSending(underWay) ? () => press.stop(underWay.id, 'stopped') : undefined,
  };
}
