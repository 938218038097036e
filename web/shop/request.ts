// Builds the bodies of POST /v1/quotes and /v1/checkout from the form values and maps errors back to form fields.
import { addressForm } from './address';
import type { FieldError, Quote } from './api';
import { brandOf, parseExpiry, validateCard } from './card';
import { digitsOf } from './digits';
import type { Values } from './form';
import type { Line, Recipient } from './storage';
import type { Billing, PaymentMethod } from './payment/method';
import { fieldMessage } from './problems';
import { contactOf } from './contact';
import type { Complete, Schema } from '../shared/schema';

export const SHIPPING = '/shipping_address';
export const BILLING = '/billing_address';

// Billing name and address default to the shipping ones until the shopper clears the checkbox.
export const billingSameAsShipping = (values: Values) => values.same !== 'no';

// ---- Form to request ----

function addressAt(values: Values, prefix: string): Values & Pick<Schema<'Address'>, 'line1' | 'country'> {
  const country = values[`${prefix}/country`];
  const fields = addressForm(country)
    .flat()
    .map(({ name, regions }) => {
      const value = (values[`${prefix}/${name}`] ?? '').trim();
      // Drop a region left over from another country.
      return [name, regions && !regions.includes(value) ? '' : value];
    });
  return { ...Object.fromEntries(fields.filter(([, value]) => value)), country };
}

const itemsOf = (lines: Line[]) =>
  lines.filter(({ quantity }) => quantity > 0).map(({ item, quantity }) => ({ book_id: item.book_id, quantity }));

// Has only what affects the price, so that typing the rest of the address needs no new quote.
export function quoteRequest(values: Values, lines: Line[], withPostalCode: boolean): Complete<Schema<'QuoteRequest'>> {
  const { country, region, postal_code } = addressAt(values, SHIPPING);
  const shipping_address = { country, region, postal_code: withPostalCode ? postal_code : undefined };
  return {
    items: itemsOf(lines),
    shipping_address,
    shipping_class: (values.shipping_class as Schema<'ShippingClass'>) || undefined,
    voucher: values.voucher || undefined,
  };
}

export function billingOf(values: Values) {
  const same = billingSameAsShipping(values);
  return {
    name: values[same ? `${SHIPPING}/name` : '/customer/name']?.trim(),
    email: contactOf(values).email,
    address: addressAt(values, same ? SHIPPING : BILLING),
  } satisfies Billing;
}

// validateLocally() has checked the expiry.
const cardOf = (values: Values) => ({
  number: digitsOf(values['/card/number']),
  cvc: digitsOf(values['/card/cvc']),
  ...parseExpiry(values['/card/expiry'])!,
});

// `quote` is the one on screen. Without a `method`, the request has the sandbox's card details.
export function buildRequest(
  values: Values,
  lines: Line[],
  quote: Quote,
  method?: PaymentMethod,
): Complete<Schema<'CheckoutRequest'>> {
  const { name, address } = billingOf(values);
  return {
    items: itemsOf(lines),
    customer: { name, ...contactOf(values) },
    billing_address: address,
    shipping_address: billingSameAsShipping(values)
      ? undefined
      : { ...addressAt(values, SHIPPING), name: values[`${SHIPPING}/name`]?.trim() },
    payment: method && { method: method.id },
    card: method ? undefined : cardOf(values),
    shipping_class: quote.shipping_class,
    voucher: quote.voucher,
    expected_total: quote.totals.grand,
  };
}

export function recipientOf(values: Values): Complete<Recipient> {
  const { country, ...rest } = addressAt(values, SHIPPING);
  return {
    to: [values[`${SHIPPING}/name`], ...Object.values(rest)].filter(Boolean),
    country,
    email: contactOf(values).email,
  };
}

// ---- Errors to form fields ----

// Returns the name of the form field for an API pointer. Expiry month and year share one field.
// Billing errors go to the shipping fields while the two addresses are the same.
export function fieldOf(pointer: string, values: Values): string {
  const name = pointer.replace(/expiry_(month|year)$/, 'expiry');
  return billingSameAsShipping(values)
    ? name.replace(BILLING, SHIPPING).replace('/customer/name', `${SHIPPING}/name`)
    : name;
}

// Returns the first error message for each field, using the labels of the address's country.
export function fieldMessages(errors: FieldError[], values: Values): Values {
  const { cvc } = brandOf(digitsOf(values['/card/number'] ?? ''));
  const messages: Values = {};
  for (const error of errors) {
    const name = fieldOf(error.pointer, values);
    const [, prefix, part] = name.split('/');
    const field = prefix.endsWith('_address')
      ? addressForm(values[`/${prefix}/country`])
          .flat()
          .find((candidate) => candidate.name === part)
      : undefined;
    messages[name] ??= fieldMessage(name, error.code, { label: field?.label, example: field?.example, cvc });
  }
  return messages;
}

const toFieldErrors = (codes: Record<string, string>): FieldError[] =>
  Object.entries(codes).map(([pointer, code]) => ({ pointer, code }));

const cardErrors = (values: Values) =>
  validateCard({
    number: values['/card/number'] ?? '',
    expiry: values['/card/expiry'] ?? '',
    cvc: values['/card/cvc'] ?? '',
  });

// Adds locally detected card errors to address and customer errors. The server validates the card
// only once those are valid, and the shopper should see all errors at once.
export function withCardErrors(errors: FieldError[], values: Values): FieldError[] {
  if (!errors.some(({ pointer }) => pointer.includes('_address/') || pointer.startsWith('/customer/'))) return errors;
  return [...errors, ...toFieldErrors(cardErrors(values))];
}

// Validates an incomplete form locally and returns errors in the API's format. Returns none if all
// required fields are filled and the server can validate the card, if the form has one. `sendsCard`: the
// server will receive the card's details.
export function validateLocally(fields: HTMLFormControlsCollection, values: Values, sendsCard: boolean): FieldError[] {
  const empty = [...fields]
    .filter((field) => field instanceof HTMLInputElement || field instanceof HTMLSelectElement)
    .filter(({ required, value }) => required && !value.trim())
    .map(({ name }) => ({ pointer: name, code: 'required' }));
  const { email } = contactOf(values);
  if (
    !empty.length &&
    (sendsCard ? parseExpiry(values['/card/expiry'] ?? '') : !Object.keys(cardErrors(values)).length)
  )
    return [];
  const codes = {
    ...(email && !/.@[^@]+\.[^@]+$/.test(email) && { '/customer/email': 'invalid' }),
    ...cardErrors(values),
  };
  return [...empty, ...toFieldErrors(codes)];
}
