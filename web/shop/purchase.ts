// What happens between the button and the order, as the page shows it.
import { useEffect, useRef, useState, type RefObject } from 'react';
import type { FieldError, Order, Problem } from './api';
import { buy, lookBack } from './buying';
import type { Form } from './form';
import { cart, kept } from './kept';
import type { useLines } from './lines';
import { go } from '../shared/place';
import { fieldsNotice, notice, type Notice } from './problems';
import { fieldOf, foundHere, request, sentences, whereTo, withCard } from './request';

export interface Said extends Notice {
  details?: string[];  // the server's own words about what no field stands for
  fields?: number;     // so many needed another look
}

type Refusal = Pick<Problem, 'code' | 'errors'> & { orderId?: string };
const ofBank = ({ code }: FieldError) => code === 'card_declined' || code === 'processing_error';

function saidOf({ code, errors, orderId }: Refusal, elsewhere: FieldError[], fields: number): Said {
  const books = code === 'validation_failed' && elsewhere.some(({ pointer }) => pointer.startsWith('/items'));
  return {
    ...fields > 0 && !errors.some(ofBank) ? { ...fieldsNotice(fields), fields } : notice(books ? 'books' : code),
    ...code === 'key_reused' && orderId && { link: ['See the order', `/orders/${orderId}`] },
    details: code === 'total_mismatch' ? [] : elsewhere.flatMap(({ detail }) => detail ?? []),
  };
}

export function usePurchase(element: RefObject<HTMLFormElement>, form: Form, { lines, ready, renew }: ReturnType<typeof useLines>) {
  const [said, setSaid] = useState<Said>();
  const [working, setWorking] = useState(false);
  const [key, setKey] = useState(cart.key);
  const open = useRef(true);
  const sending = useRef<AbortController>();
  const focus = useRef(false);

  const arrived = ({ id }: Order) => { if (open.current) go(`/orders/${id}`, { replace: true }); };
  const waits = (code: string) => setSaid(notice(code));

  function refused({ errors, ...rest }: Refusal) {
    const refusal: Refusal = { ...rest, errors: withCard(errors, form.values) };
    const hasField = ({ pointer }: FieldError) => Boolean(element.current?.elements.namedItem(fieldOf(pointer, form.values)));
    const elsewhere = refusal.errors.filter((error) => error.pointer && !hasField(error));
    const wrong = sentences(refusal.errors.filter(hasField), form.values);
    if (elsewhere.length) renew();  // prices and copies are no longer what they were
    if (refusal.code === 'too_many_tries') cart.beginAgain();
    focus.current = true;
    form.setWrong(wrong);
    setSaid(saidOf(refusal, elsewhere, Object.keys(wrong).length));
    setWorking(false);
  }

  // The first wrong field gets the focus; without one, the sentence that says what happened.
  useEffect(() => {
    if (focus.current) element.current?.querySelector<HTMLElement>('[aria-invalid], .notice')?.focus();
    focus.current = false;
  }, [said]);

  // The page was closed, or reloaded, while an order was on its way.
  useEffect(() => {
    open.current = true;
    const before = kept.read().cart;
    if (before?.sentAt) {
      setWorking(true);
      waits('looking');
      lookBack(before, whereTo(form.values)).then(arrived, refused);
    }
    return () => {
      open.current = false;
      sending.current?.abort();
    };
  }, []);

  function submit() {
    const now = cart.key();
    if (working || !ready || !now || !element.current) return;  // a double click buys once
    const errors = foundHere(element.current.elements, form.values);
    if (errors.length) return refused({ code: 'validation_failed', errors });
    setSaid(undefined);
    setWorking(true);
    setKey(now);
    element.current.querySelector('button')?.focus();  // a field that is locked would lose it
    sending.current = new AbortController();
    buy(now, request(form.values, lines), whereTo(form.values), waits, sending.current.signal).then(arrived, refused);
  }

  function stop() {
    sending.current?.abort();
    waits('looking');
  }

  const triesAgain = working && said !== undefined && said !== notice('looking');
  return { said, working, submit, key, stop: triesAgain ? stop : undefined };
}
