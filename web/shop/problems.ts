// What people read when something is not right: by the API's pointers and codes, in the shop's words.
// Every sentence says what is, or what to do; none says "invalid", "error" or "please try again later".
import type { FieldError } from './api';

export interface About { label?: string; like?: string; cvc: number; choice?: boolean }

// Beside a field. {label}, {like} and {cvc} are the field's own.
const FIELDS: Record<string, Record<string, string>> = {
  '/customer/email': { required: 'We need an e-mail address to reach you.', invalid: 'This is not a whole e-mail address. They look like ada@example.org.' },
  '/customer/name': { required: 'Who pays? Enter the name for the bill.' },
  '/shipping_address/name': { required: 'Who gets the books? Enter a name.' },
  country: { required: 'Choose a country.' },
  line1: { required: 'Enter the {label}.' },
  city: { required: 'Enter the {label}.' },
  region: { required: 'Choose the {label}.' },
  postal_code: {
    required: 'Enter the {label}.',
    invalid: 'We do not know this {label}. They look like {like}.',
    not_in_region: 'This {label} belongs to another region. Which of the two is right?',
  },
  '/card/number': {
    required: 'Enter the long number of your card.',
    not_digits: 'Enter the digits of your card alone.',
    luhn_failed: 'One digit is not right. Compare it with your card.',
    incorrect_number: 'One digit is not right. Compare it with your card.',
    wrong_length: 'A digit is missing or too many. Compare it with your card.',
    unknown_brand: 'We know no card that begins like this. Compare it with yours.',
    card_declined: 'Your bank declined this card.',
    processing_error: 'Your bank did not answer for this card. Another one may work.',
  },
  '/card/expiry': {
    required: 'Enter month and year as on the card.',
    out_of_range: 'Enter month and year as on the card, such as 04 / 29.',
    too_far_ahead: 'No card is valid for that long. Compare the year with your card.',
    expired: 'This card has expired. Another one will do.',
    expired_card: 'This card has expired. Another one will do.',
  },
  '/card/cvc': {
    required: 'Enter the {cvc} digits of the code.',
    wrong_length: 'The code of this card has {cvc} digits.',
    incorrect_cvc: 'Your bank says this code is not right.',
  },
};
const ANYWHERE: Record<string, string> = {
  too_long: 'This is longer than we can print on a parcel.',
  card_number: 'This looks like a card number. It belongs further down.',
};

export function sentence(pointer: string, { code, detail }: FieldError, about: About): string {
  const own = FIELDS[pointer] ?? FIELDS[pointer.slice(pointer.lastIndexOf('/') + 1)] ?? {};
  const said = own[code] ?? ANYWHERE[code] ?? detail ?? own.required ?? 'This needs another look.';
  const words: Record<string, unknown> = { ...about };
  return said.replace(/{(\w+)}/g, (_, name) => `${words[name]}`);
}

// Above the button: tone, what happened, what follows, a link.
export interface Notice { tone: '' | 'good' | 'wait' | 'bad'; what: string; then: string; link?: [text: string, href: string] }

const BUSY: Notice = { tone: 'wait', what: 'Many people are buying right now. Nothing was ordered yet.', then: 'We try again every few seconds, as long as you stay on this page.' };
const HELD_UP: Notice = { ...BUSY, what: 'Our checkout is held up for a moment. Nothing was ordered yet.' };
const STOPPED: Notice = { tone: '', what: 'We have stopped trying. Nothing was ordered.', then: 'Change what you like. The button below begins anew.' };
const OTHER: Notice = { tone: 'wait', what: 'Something on our side did not go as planned.', then: 'Press the button once more. You cannot be charged twice.' };

const NOTICES: Record<string, Notice> = {
  card_declined: { tone: 'bad', what: 'Your bank declined the card. Nothing was charged.', then: 'Another card may work, or your bank can tell you why.' },
  order_declined: { tone: 'bad', what: 'We cannot take this order. Nothing was charged.', then: 'Fewer copies, or another card, may change that.' },
  total_mismatch: { tone: 'wait', what: 'A price has changed. Nothing was ordered.', then: 'The new total is on the button. Press it if that is fine with you.' },
  out_of_stock: { tone: 'wait', what: 'Somebody was faster. Nothing was ordered.', then: 'The rest of your cart is still there, and the total is the new one.', link: ['Change the cart', '/cart'] },
  books: { tone: 'wait', what: 'We cannot sell this cart as it is. Nothing was ordered.', then: 'One book less, or another one, and the rest can go out.', link: ['Change the cart', '/cart'] },
  in_progress: { tone: '', what: 'Your order is on its way.', then: 'It was sent a moment ago, here or in another tab. This page goes on when there is an answer.' },
  key_reused: { tone: '', what: 'You have already bought this cart.', then: 'Nothing was ordered a second time.' },
  no_answer: { tone: 'wait', what: 'The connection broke while you were ordering.', then: 'We are finding out whether your order arrived. You cannot be charged twice.' },
  too_many_tries: { tone: 'bad', what: 'This was refused ten times, so we stopped. Nothing was charged.', then: 'Your bank can tell you why. After that, another card and the button below begin anew.' },
  slow: { tone: 'wait', what: 'This takes longer than usual.', then: 'Your order is sent, and we wait for the answer. You cannot be charged twice.' },
  other_tab: { tone: 'wait', what: 'Another tab is placing this order.', then: 'This page goes on when there is an answer.' },
  looking: { tone: '', what: 'We are finding out whether your order arrived.', then: 'Nothing more is sent. What had left already may still become an order, and is then charged. This page goes on when we know.' },
  stopped: STOPPED,
  cart_changed: { ...STOPPED, then: 'Your cart was changed meanwhile. The button below buys it as it is now.' },
  gave_up: { ...STOPPED, then: 'It took so long that you may no longer want it. The button below begins anew.' },
  left: { tone: '', what: 'Your order had not arrived when you left the checkout. Nothing was charged.', then: 'The button below begins anew.' },
  other_form: { tone: 'wait', what: 'Something in your last try needed another look. Nothing was ordered.', then: 'Fill in the form and press the button: we show you what.' },
  perhaps: { tone: 'wait', what: 'This page was closed while your order was on its way.', then: 'Enter your card once more and press the button: if the order had arrived, you will see it, and you are not charged twice.' },
  lost: { tone: 'wait', what: 'No answer from the shop just now.', then: 'You can go on typing. The button works as soon as there is one.' },
  disk_full: { ...BUSY, what: 'We cannot take orders right now. Nothing was ordered yet.' },
};
NOTICES.outcome_unknown = { ...NOTICES.no_answer, what: 'Our checkout was held up in the middle of your order.' };
NOTICES.card_invalid = { ...NOTICES.other_form, what: 'Something about the card was not right. Nothing was ordered.' };
NOTICES.billing_invalid = { ...NOTICES.other_form, what: 'Something in the address or the e-mail was not right. Nothing was ordered.' };
for (const code of ['queue_full', 'overloaded', 'expired']) NOTICES[code] = BUSY;
for (const code of ['timeout', 'no_leader', 'payment_unavailable', 'fraud_unavailable', 'verification_unavailable', 'database_unavailable']) NOTICES[code] = HELD_UP;

export const notice = (code: string): Notice => NOTICES[code] ?? OTHER;
export const fieldsNotice = (count: number): Notice => ({
  tone: 'bad', what: count === 1 ? 'One field needs another look.' : `${count} fields need another look.`, then: 'Nothing was ordered yet.',
});
