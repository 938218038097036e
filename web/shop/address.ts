// Per-country address forms for the checkout: field order, labels, and the fields that the server
// requires. tables/make_tables.js generates the table.
import table from 'tables/addresses.json';
import { LOCALE, likelyRegion } from '../shared/locale';
import { t, type MessageKey } from './messages';
import { countryName } from './recipient';
import type { Schema } from '../shared/schema';

type FieldName = Exclude<keyof Schema<'Address'>, 'country'>;
// One table entry. In `form`, "/" ends a row and "?" marks an optional field. `example` is a sample
// postal code and `regions` a "|"-separated list. A field's entry names its label in the message
// files, where English labels are in lower case, because error messages embed them.
type Country = { form: string; example?: string; regions?: string } & Partial<Record<FieldName, string>>;

// One input of an address form. `digits` is true if a numeric keyboard is sufficient.
export interface AddressField {
  name: FieldName;
  label: string;
  optional: boolean;
  autocomplete: string;
  regions?: string[];
  example?: string;
  digits: boolean;
}

const countries = table as unknown as Record<string, Country>;
const GENERIC: Country = { form: 'line1 / postal_code? city' };
const AUTOCOMPLETE: Record<FieldName, string> = {
  line1: 'address-line1',
  line2: 'address-line2',
  city: 'address-level2',
  region: 'address-level1',
  postal_code: 'postal-code',
};

// Returns the countries of `codes`, or all, in the order of their names.
export const sortedCountries = (codes = Object.keys(countries)) =>
  codes.map((code) => ({ code, name: countryName(code) })).sort((a, b) => a.name.localeCompare(b.name, LOCALE));

// Returns the country to preselect, or '' if the browser's region is no country, as for "es-419".
export const defaultCountry = () => (countries[likelyRegion()] ? likelyRegion() : '');

// Returns the rows of the address form for an ISO 3166-1 alpha-2 code, or a generic form for an
// unknown code.
export function addressForm(code: string): AddressField[][] {
  const country = countries[code] ?? GENERIC;
  const field = (text: string): AddressField => {
    const name = text.replace('?', '') as FieldName;
    const example = name === 'postal_code' ? country.example : undefined;
    return {
      name,
      example,
      label: t(`address.${country[name] ?? name}` as MessageKey),
      optional: text.endsWith('?'),
      autocomplete: AUTOCOMPLETE[name],
      regions: name === 'region' ? country.regions?.split('|') : undefined,
      digits: /^[\d -]+$/.test(example ?? ''), // Spaces and hyphens are optional in all postal codes.
    };
  };
  return country.form.split(' / ').flatMap((row) => {
    const fields = row.split(' ').map(field);
    return fields[0].name === 'line1' ? [fields, [field('line2?')]] : [fields];
  });
}
