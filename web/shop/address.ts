// Per-country address forms for the checkout: field order, labels, and the fields that the server
// requires. tables/make_tables.py generates the table.
import table from 'tables/addresses.json';
import { LOCALE, region } from '../shared/locale';

type FieldName = 'line1' | 'line2' | 'city' | 'region' | 'postal_code';
// One table entry. In `form`, "/" ends a row and "?" marks an optional field. `example` is a sample
// postal code and `regions` a "|"-separated list. Labels are in lower case, except for proper
// names, because error messages embed them.
type Country = { form: string; example?: string; regions?: string } & Partial<Record<FieldName, string>>;

// One input of an address form. `digits` is true if a numeric keyboard is sufficient.
export interface AddressField {
  name: FieldName; label: string; optional: boolean; autocomplete: string; regions?: string[]; example?: string; digits: boolean;
}

const countries = table as unknown as Record<string, Country>;
const LABELS: Record<FieldName, string> = { line1: 'street and number', line2: 'flat, floor or company', city: 'city', region: 'region', postal_code: 'postal code' };
const AUTOCOMPLETE: Record<FieldName, string> = {
  line1: 'address-line1', line2: 'address-line2', city: 'address-level2', region: 'address-level1', postal_code: 'postal-code',
};

const regionNames = new Intl.DisplayNames(LOCALE, { type: 'region' });
export const countryName = (code: string) => regionNames.of(code) ?? code;
export const allCountries = Object.keys(countries).map((code) => ({ code, name: countryName(code) }))
  .sort((a, b) => a.name.localeCompare(b.name, LOCALE));

// The country to preselect: the region of the browser's preferred languages, or Ireland.
export const defaultCountry = region && countries[region] ? region : 'IE';

// Returns the rows of the address form for an ISO 3166-1 alpha-2 code. An unknown code gets the
// Irish form.
export function addressForm(code: string): AddressField[][] {
  const country = countries[code] ?? countries.IE;
  const field = (text: string): AddressField => {
    const name = text.replace('?', '') as FieldName;
    const example = name === 'postal_code' ? country.example : undefined;
    return {
      name, example,
      label: country[name] ?? LABELS[name],
      optional: text.endsWith('?'),
      autocomplete: AUTOCOMPLETE[name],
      regions: name === 'region' ? country.regions?.split('|') : undefined,
      digits: /^[\d -]+$/.test(example ?? ''),  // Spaces and hyphens are optional in all postal codes.
    };
  };
  return country.form.split(' / ').flatMap((row) => {
    const fields = row.split(' ').map(field);
    return fields[0].name === 'line1' ? [fields, [field('line2?')]] : [fields];
  });
}
