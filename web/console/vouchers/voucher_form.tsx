// The form of a voucher. It creates the voucher if it has no id, and replaces it otherwise.
import { useEffect, useRef, useState, type FormEvent } from 'react';
import { ApiError, errorMessage, fetchJson } from '../api';
import { Checkbox, RadioGroup } from '../components';
import { Field, type FieldOptions } from '../field';
import { ExcludedBooks } from './excluded_books';
import {
  fieldErrorsOf,
  inputOf,
  textsOf,
  type FieldErrors,
  type Texts,
  type Voucher,
  type VoucherInput,
} from './voucher_fields';

export const VOUCHERS = '/admin/v1/vouchers';

function send(input: VoucherInput, { id, version }: Partial<Voucher>) {
  const request = { body: JSON.stringify(input), headers: { 'Content-Type': 'application/json' } };
  if (id === undefined) return fetchJson<Voucher>(VOUCHERS, { ...request, method: 'POST' });
  return fetchJson<Voucher>(`${VOUCHERS}/${id}`, {
    ...request,
    method: 'PUT',
    headers: { ...request.headers, 'If-Match': `"${version}"` },
  });
}

interface VoucherFormProps {
  voucher: Partial<Voucher>;
  currency: string;
  onSaved: (voucher: Voucher) => void;
  onClose: () => void;
}

// Holds the form's values and saves them. A failed save keeps them.
function useVoucherForm({ voucher, currency, onSaved }: VoucherFormProps) {
  const [texts, setTexts] = useState(() => textsOf(voucher, currency));
  const [books, setBooks] = useState(voucher.excluded_books ?? []);
  const [usedOnly, setUsedOnly] = useState(voucher.used_only ?? false);
  const [disabled, setDisabled] = useState(voucher.disabled ?? false);
  const [failure, setFailure] = useState<{ errors: FieldErrors; message?: string }>({ errors: {} });
  const [saving, setSaving] = useState(false);
  const reject = (errors: FieldErrors) =>
    setFailure({ errors, message: 'Nothing was saved. Correct the marked fields.' });
  const save = async (event: FormEvent) => {
    event.preventDefault();
    if (saving) return;
    const { input, errors } = inputOf(texts, voucher);
    if (Object.keys(errors).length > 0) return reject(errors);
    setSaving(true);
    try {
      onSaved(
        await send(
          { ...input, used_only: usedOnly, disabled, excluded_books: books.map(({ id }) => ({ id })) },
          voucher,
        ),
      );
    } catch (error) {
      const advice = error instanceof ApiError && error.status === 412 ? ' Cancel, and edit it again.' : '';
      if (error instanceof ApiError && error.errors.length > 0) reject(fieldErrorsOf(error.errors));
      else setFailure({ errors: {}, message: errorMessage(error) + advice });
    }
    setSaving(false);
  };
  const set = (name: keyof Texts) => (value: string) => setTexts((all) => ({ ...all, [name]: value }));
  return { texts, set, books, setBooks, usedOnly, setUsedOnly, disabled, setDisabled, failure, saving, save };
}

// `currency` is the initial currency of a voucher that has none.
export function VoucherForm(props: VoucherFormProps) {
  const { texts, set, books, setBooks, usedOnly, setUsedOnly, disabled, setDisabled, failure, saving, save } =
    useVoucherForm(props);
  const { id, code, uses } = props.voucher;
  const form = useRef<HTMLFormElement>(null);
  useEffect(() => form.current?.focus(), []);
  useEffect(() => form.current?.querySelector<HTMLElement>('[aria-invalid=true]')?.focus(), [failure]);
  const field = (name: keyof Texts, label: string, more: FieldOptions) => (
    <Field label={label} value={texts[name]} error={failure.errors[name]} onChange={set(name)} {...more} />
  );
  const title = id === undefined ? 'New voucher' : `Voucher ${code}`;
  return (
    <form ref={form} className="book-form voucher-form" tabIndex={-1} aria-label={title} onSubmit={save}>
      <h2>{title}</h2>
      <RadioGroup
        name="Kind of discount"
        showLegend
        options={{ percentage: 'Percentage', amount: 'Amount' }}
        selected={texts.kind}
        select={set('kind')}
      />
      <div className="book-fields">
        {field('value', texts.kind === 'amount' ? 'Amount off' : 'Per cent off', {
          inputMode: 'decimal',
          hint: 'Off the books, not the delivery.',
        })}
        {field('minimum', 'Minimum order', {
          inputMode: 'decimal',
          hint: 'Optional. Of all books, before the discount.',
        })}
        {(texts.kind === 'amount' || texts.minimum !== '') &&
          field('currency', 'Currency code', { hint: 'The voucher applies only in this currency.' })}
      </div>
      <div className="book-fields">
        {field('lastDay', 'Last valid day', { type: 'date', hint: 'Optional. In the shop’s time zone.' })}
        {field('usesMax', 'Number of uses', {
          inputMode: 'numeric',
          hint: `Optional. By all shoppers together.${uses ? ` Used so far: ${uses}.` : ''}`,
        })}
        {id === undefined &&
          field('code', 'Code', {
            wide: true,
            hint: 'At least 6 letters or digits. Leave it empty for a random code that cannot be guessed.',
          })}
      </div>
      <Checkbox checked={usedOnly} onChange={setUsedOnly}>
        Used copies only, for countries with fixed book prices
      </Checkbox>
      <ExcludedBooks books={books} error={failure.errors.books} onChange={setBooks} />
      {id !== undefined && (
        <Checkbox checked={disabled} onChange={setDisabled}>
          Disabled: shoppers cannot use it
        </Checkbox>
      )}
      {failure.message && (
        <div className="notice bad">
          <p role="alert">{failure.message}</p>
        </div>
      )}
      <div className="actions">
        <button className="button" aria-disabled={saving}>
          Save
        </button>
        <button type="button" className="button second" onClick={props.onClose}>
          Cancel
        </button>
      </div>
    </form>
  );
}
