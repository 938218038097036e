// Selects the checkout's messages by the API's JSON pointers and problem codes. The API's `detail`
// texts are English and meant for developers, so they are never shown.
import { hasMessage, t } from './messages';

// Values for the placeholders in field messages. `cvc` is the length of the security code.
export type FieldContext = { label?: string; example?: string; cvc?: number };

// Codes that share the message of another code.
const FIELD_CODES: Record<string, string> = {
  incorrect_number: 'luhn_failed',
  expired_card: 'expired',
  withdrawn_country: 'unknown_country',
  region_required: 'required',
  postal_code_required: 'required',
};

// Returns the most specific message for an error code at a form field.
export function fieldMessage(pointer: string, code: string, context: FieldContext): string {
  const field = pointer === '/customer/name' ? 'billing_name' : pointer.slice(pointer.lastIndexOf('/') + 1);
  const name = FIELD_CODES[code] ?? code;
  const key = [`field.${field}.${name}`, ...(context.label ? [`field.address.${name}`] : []), `field.any.${name}`].find(
    hasMessage,
  );
  return t(key ?? 'field.any.invalid', context);
}

// Returns the message for an error about the cart, or about its book `title`.
export function itemMessage(code: string, title?: string): string | undefined {
  const key = `item.${code}`;
  return hasMessage(key) ? t(key, { title }) : undefined;
}

// A message above the order button: what happened (`summary`) and what comes next (`advice`).
export interface Notice {
  tone: '' | 'good' | 'wait' | 'bad';
  summary: string;
  advice: string;
  link?: [text: string, href: string];
}

// The notices that do not have the tone 'wait'.
const TONES: Record<string, Notice['tone']> = {
  card_declined: 'bad',
  order_declined: 'bad',
  order_lost: 'bad',
  too_many_tries: 'bad',
  too_many_cards: 'bad',
  in_progress: '',
  key_reused: '',
  checking: '',
  stopped: '',
  cart_changed: '',
  gave_up: '',
  left: '',
};
// Codes that share the summary, or the advice, of another notice.
const SUMMARIES = {
  busy: ['queue_full', 'cards_pending', 'overloaded'],
  unavailable: [
    'timeout',
    'no_leader',
    'payment_unavailable',
    'fraud_unavailable',
    'verification_unavailable',
    'database_unavailable',
  ],
  stopped: ['cart_changed', 'gave_up'],
};
const ADVICE = {
  busy: [...SUMMARIES.busy, ...SUMMARIES.unavailable, 'rate_limited', 'disk_full'],
  no_answer: ['outcome_unknown'],
  other_form: ['card_invalid', 'billing_invalid'],
  total_mismatch: ['check_total', 'voucher_rejected'],
};

function noticeText(part: 'summary' | 'advice', shared: Record<string, string[]>, code: string): string {
  const key = `notice.${Object.keys(shared).find((name) => shared[name].includes(code)) ?? code}.${part}`;
  return t(hasMessage(key) ? key : `notice.unknown.${part}`);
}

// Returns the notice for a problem code or a client-side state, or a generic one for an unknown
// code. `checkout_closed` must not state that nothing was ordered: an earlier try may have been charged.
export const notice = (code: string): Notice => ({
  tone: TONES[code] ?? 'wait',
  summary: noticeText('summary', SUMMARIES, code),
  advice: noticeText('advice', ADVICE, code),
  ...(['out_of_stock', 'books', 'total_below_minimum'].includes(code) && {
    link: [t('checkout.change_cart'), '/cart'],
  }),
});
export const fieldsNotice = (count: number): Notice => ({
  tone: 'bad',
  summary: t('notice.fields.summary', { count }),
  advice: t('notice.fields.advice'),
});
