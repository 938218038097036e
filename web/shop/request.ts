// The checkout's form as a request, and the request's errors back at the form's fields.
import { addressForm, countryName } from './address';
import type { FieldError } from './api';
import { brandOf, digitsOf, monthAndYear, plainlyWrong } from './card';
import type { Values } from './form';
import type { Line } from './storage';
import { total } from './lines';
import { sentence } from './problems';

export const SHIPPING = '/shipping_address';
export const BILLING = '/billing_address';

// The bill has the name and the address of the parcel, unless somebody says no.
export const sameBill = (values: Values) => values.same !== 'no';

// ---- There ------------------------------------------------------------------------------------------------

function addressAt(values: Values, at: string): Values {
  const country = values[`${at}/country`];
  const fields = addressForm(country).flat().map(({ name, regions }) => {
    const value = (values[`${at}/${name}`] ?? '').trim();
    return [name, regions && !regions.includes(value) ? '' : value];  // a region of another country
  });
  return { ...Object.fromEntries(fields.filter(([, value]) => value)), country };
}

export function request(values: Values, lines: Line[]) {
  const name = values[`${SHIPPING}/name`]?.trim();
  const shipping = addressAt(values, SHIPPING);
  const same = sameBill(values);
  const price = total(lines);
  return {
    items: lines.filter(({ quantity }) => quantity > 0).map(({ item, quantity }) => ({ book_id: item.book_id, quantity })),
    customer: { name: same ? name : values['/customer/name']?.trim(), email: values['/customer/email']?.trim() },
    billing_address: same ? shipping : addressAt(values, BILLING),
    ...!same && { shipping_address: { ...shipping, name } },
    card: { number: digitsOf(values['/card/number']), cvc: values['/card/cvc'].trim(), ...monthAndYear(values['/card/expiry']) },
    shipping_class: 'standard',
    expected_total: { currency: price[0]?.currency, minor: price.reduce((all, { minor }) => all + minor, 0) },
  };
}

export function whereTo(values: Values): string[] {
  const { country, ...rest } = addressAt(values, SHIPPING);
  return [values[`${SHIPPING}/name`], ...Object.values(rest), countryName(country)].filter(Boolean);
}

// ---- And back -----------------------------------------------------------------------------------------------

// Errors of the API name month and year; the page has one field for both. While the bill goes to the
// same address, what is wrong with it is wrong there.
export function fieldOf(pointer: string, values: Values): string {
  const name = pointer.replace(/expiry_(month|year)$/, 'expiry');
  return sameBill(values) ? name.replace(BILLING, SHIPPING).replace('/customer/name', `${SHIPPING}/name`) : name;
}

// A sentence for each field, in the words of its country.
export function sentences(errors: FieldError[], values: Values): Values {
  const { cvc } = brandOf(digitsOf(values['/card/number'] ?? ''));
  const wrong: Values = {};
  for (const error of errors) {
    const name = fieldOf(error.pointer, values);
    const [, at, part] = name.split('/');
    const field = at.endsWith('_address') ? addressForm(values[`/${at}/country`]).flat().find((one) => one.name === part) : undefined;
    wrong[name] ??= sentence(name, error, { label: field?.label, like: field?.like, cvc });
  }
  return wrong;
}

const errorsOf = (wrong: Record<string, string>): FieldError[] => Object.entries(wrong).map(([pointer, code]) => ({ pointer, code }));

const cardFaults = (values: Values) =>
  plainlyWrong({ number: values['/card/number'] ?? '', until: values['/card/expiry'] ?? '', cvc: values['/card/cvc'] ?? '' });

// The server looks at the card only once the addresses are right: what is wrong with both is said at once.
export function withCard(errors: FieldError[], values: Values): FieldError[] {
  if (!errors.some(({ pointer }) => pointer.includes('_address/') || pointer.startsWith('/customer/'))) return errors;
  return [...errors, ...errorsOf(cardFaults(values))];
}

// What can be known without asking the server, in the shape of its errors. Nothing while the form is whole:
// the server is the judge then.
export function foundHere(fields: HTMLFormControlsCollection, values: Values): FieldError[] {
  const empty = [...fields].filter((field) => field instanceof HTMLInputElement || field instanceof HTMLSelectElement)
    .filter(({ required, value }) => required && !value.trim()).map(({ name }) => ({ pointer: name, code: 'required' }));
  const email = values['/customer/email']?.trim() ?? '';
  if (!empty.length && monthAndYear(values['/card/expiry'] ?? '')) return [];
  const wrong = {
    ...email && !/.@[^@]+\.[^@]+$/.test(email) && { '/customer/email': 'invalid' },
    ...cardFaults(values),
  };
  return [...empty, ...errorsOf(wrong)];
}
