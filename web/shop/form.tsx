// State and input components of the checkout form. A field's name is its JSON pointer in the
// request, so API errors map to fields by name.
import { useEffect, useId, useMemo, useRef, useState, type InputHTMLAttributes, type ReactNode } from 'react';
import { addressForm, sortedCountries, type AddressField } from './address';
import { capitalise } from './components';
import { digitsOf } from './digits';
import { t } from './messages';
import { loadFromTab, saveInTab } from './tab_storage';

export type Values = Record<string, string>;

const isCard = (name: string) => name.startsWith('/card/');

export interface Form {
  values: Values;
  fieldErrors: Values; // Error message by field name.
  set: (name: string, value: string) => void;
  setFieldErrors: (fieldErrors: Values) => void;
}

// The values survive a reload of this tab, except for the card's, which are never saved. `initialValues`
// receives the saved ones.
export function useForm(initialValues: (saved: Values) => Values): Form {
  const [values, setValues] = useState(() => initialValues(loadFromTab<Values>('typed') ?? {}));
  const [fieldErrors, setFieldErrors] = useState<Values>({});
  useEffect(
    () => saveInTab('typed', Object.fromEntries(Object.entries(values).filter(([name]) => !isCard(name)))),
    [values],
  );
  const set = (name: string, value: string) => {
    setValues((previous) => ({ ...previous, [name]: value }));
    setFieldErrors(({ [name]: _, ...others }) => others); // Editing a field clears its error.
  };
  return { values, fieldErrors, set, setFieldErrors };
}

// Returns the values, after adopting those that autofill put into the fields without an event.
export function currentValues(form: Form, element: HTMLFormElement): Values {
  const filled = [...new FormData(element)]
    .map(([name, value]) => [name, `${value}`])
    .filter(([name, value]) => value && value !== form.values[name]);
  for (const [name, value] of filled) form.set(name, value);
  return { ...form.values, ...Object.fromEntries(filled) };
}

type Input = Omit<InputHTMLAttributes<HTMLInputElement>, 'form' | 'name' | 'value' | 'onChange'>;
type FieldProps = Input & {
  form: Form;
  name: string;
  label: string;
  optional?: boolean;
  kind?: string;
  hint?: string;
  beside?: ReactNode;
  after?: ReactNode;
  choices?: { value: string; text: string }[];
  format?: (text: string) => string;
};

// A labelled input, or a select if `choices` is given, with its hint and error message. `format`
// reformats the text during typing; the caret stays after the same digit. Text that an input method
// is still composing is left alone, because a changed value makes the input method insert it again.
export function Field({
  form,
  name,
  label,
  optional,
  kind = '',
  hint,
  beside,
  after,
  choices,
  format,
  ...input
}: FieldProps) {
  const id = useId();
  const caret = useRef<number>();
  const element = useRef<HTMLInputElement>(null);
  const error = form.fieldErrors[name];
  useEffect(() => {
    if (caret.current !== undefined) element.current?.setSelectionRange(caret.current, caret.current);
    caret.current = undefined;
  });
  const change = (target: HTMLInputElement, keepText: boolean) => {
    const { value, selectionStart } = target;
    if (!format || keepText) return form.set(name, value);
    const text = format(value);
    if (selectionStart !== null && selectionStart < value.length) {
      const digits = digitsOf(value.slice(0, selectionStart)).length;
      caret.current = new RegExp(`^(\\D*\\d){${digits}}`).exec(text)?.[0].length ?? text.length;
    }
    form.set(name, text);
  };
  const commonProps = {
    id,
    name,
    required: !optional,
    value: form.values[name] ?? '',
    autoComplete: input.autoComplete,
    'aria-invalid': error ? true : undefined,
    'aria-describedby': [error && `${id}-error`, hint && `${id}-hint`].filter(Boolean).join(' ') || undefined,
  };
  return (
    <div className={`field ${kind}`}>
      <label htmlFor={id}>
        {label}
        {optional && <span className="optional"> {t('checkout.optional')}</span>}
      </label>
      {beside}
      {choices ? (
        <select {...commonProps} onChange={({ target }) => form.set(name, target.value)}>
          {choices.map(({ value, text }) => (
            <option key={value} value={value}>
              {text}
            </option>
          ))}
        </select>
      ) : (
        <input
          ref={element}
          {...input}
          {...commonProps}
          onCompositionEnd={format && (({ currentTarget }) => change(currentTarget, false))}
          onChange={({ target, nativeEvent }) => {
            const { isComposing, inputType } = nativeEvent as Partial<InputEvent>;
            change(target, Boolean(isComposing || inputType?.startsWith('delete')));
          }}
        />
      )}
      {after}
      {hint && (
        <p className="hint" id={`${id}-hint`}>
          {hint}
        </p>
      )}
      <p className="error" id={`${id}-error`}>
        {error}
      </p>
    </div>
  );
}

const noChoice = () => ({ value: '', text: t('checkout.choose') });
const regionChoices = ({ regions }: AddressField) =>
  regions && [noChoice(), ...regions.map((region) => ({ value: region, text: region }))];

// The address fields of the selected country. Fields that two countries share keep their values
// when the country changes. `served` limits the choice of countries.
export function Address({
  form,
  prefix,
  purpose,
  served,
}: {
  form: Form;
  prefix: string;
  purpose: 'shipping' | 'billing';
  served?: string[];
}) {
  const countries = useMemo(
    () => [noChoice(), ...sortedCountries(served).map(({ code, name }) => ({ value: code, text: name }))],
    [served],
  );
  return (
    <div className="address">
      <Field
        form={form}
        name={`${prefix}/country`}
        label={t('checkout.country')}
        autoComplete={`${purpose} country`}
        choices={countries}
      />
      {addressForm(form.values[`${prefix}/country`]).map((row) => (
        <div className="pair" key={row.map(({ name }) => name).join()}>
          {row.map((field) => (
            <Field
              key={field.name}
              form={form}
              name={`${prefix}/${field.name}`}
              kind={field.name}
              label={capitalise(field.label)}
              optional={field.optional}
              autoComplete={`${purpose} ${field.autocomplete}`}
              dir="auto"
              choices={regionChoices(field)}
              inputMode={field.digits ? 'numeric' : undefined}
              autoCapitalize={field.name === 'postal_code' ? 'characters' : undefined}
            />
          ))}
        </div>
      ))}
    </div>
  );
}
