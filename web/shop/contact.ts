// The buyer's contact details. One table defines their form fields and their part of the request.
import type { InputHTMLAttributes } from 'react';
import { withAsciiDigits } from './digits';
import type { Values } from './form';
import type { MessageKey } from './messages';
import type { Schema } from '../shared/schema';

// The name is entered with an address.
type Contact = Omit<Schema<'CheckoutRequest'>['customer'], 'name'>;

interface ContactField {
  label: MessageKey;
  optional?: boolean;
  // `autoComplete` names the `shipping` section, so that one autofill choice fills the address too.
  input: Omit<InputHTMLAttributes<HTMLInputElement>, 'form'>;
  normalise?: (typed: string) => string;
}

export const CONTACT_FIELDS: Record<keyof Contact, ContactField> = {
  email: {
    label: 'checkout.email',
    // With type="email", Chromium would convert an international domain to Punycode.
    input: {
      inputMode: 'email',
      autoComplete: 'shipping email',
      autoCapitalize: 'none',
      autoCorrect: 'off',
      spellCheck: false,
    },
    // Converts the characters of an input method as the server does (base::clean_code).
    normalise: (typed) => withAsciiDigits(typed).replaceAll('。', '.'),
  },
};

// Omits optional fields that are empty.
export function contactOf(values: Values): Contact {
  const entries = Object.entries(CONTACT_FIELDS).flatMap(([name, { optional, normalise }]) => {
    const typed = values[`/customer/${name}`] ?? '';
    const text = (normalise?.(typed) ?? typed).trim();
    return optional && !text ? [] : [[name, text]];
  });
  return Object.fromEntries(entries);
}
