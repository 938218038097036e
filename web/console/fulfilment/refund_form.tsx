// The form that refunds an order in full, by line or by amount. The server computes the amount,
// which the operator confirms in a second step.
import { useState } from 'react';
import { money } from '../../shared/money';
import type { Schema } from '../../shared/schema';
import { Field } from '../book_form';
import { Checkbox, RadioGroup } from '../components';
import type { ReportOutcome } from '../outcome';
import { SubmissionForm, useSubmission } from '../submission';
import { quantityError, readAmount, readQuantities, type Texts } from './form_values';
import type { Fulfilment } from './types';

const KINDS = { all: 'Everything', lines: 'Some books', amount: 'An amount' };

interface Values { kind: string; quantities: Texts; notRestocked: Record<string, boolean>; restockAll: boolean; delivery: boolean; amount: string; reason: string }

const rowsOf = ({ lines }: Fulfilment) => lines.flatMap(({ book_id, title, to_ship, returnable }) => [
  { name: `unshipped ${book_id}`, book_id, title, available: to_ship, returned: false },
  { name: `returned ${book_id}`, book_id, title, available: returnable, returned: true },
]).filter(({ available }) => available > 0);

const readLines = (fulfilment: Fulfilment, { quantities }: Values) => readQuantities(rowsOf(fulfilment), ({ name }) => quantities[name] ?? '');

// Returns the part of the request that selects what is refunded, and the fields that could not be read.
function selectionOf(fulfilment: Fulfilment, values: Values): { errors: Texts; [field: string]: unknown } {
  if (values.kind === 'all') return { all: true, restock: values.restockAll, errors: {} };
  if (values.kind === 'amount') return readAmount(values.amount, fulfilment.paid.currency);
  const { chosen, errors } = readLines(fulfilment, values);
  // The API accepts each book once per request.
  const repeated = chosen.find(({ book_id }, i) => chosen[i - 1]?.book_id === book_id);
  if (repeated) errors[repeated.name] = 'Refund the returned and the unshipped copies of a book in two steps.';
  const lines = chosen.map(({ name, book_id, quantity, returned }) => ({ book_id, quantity, returned, restock: !values.notRestocked[name] }));
  return { lines: lines.length > 0 ? lines : undefined, delivery: (values.delivery && fulfilment.delivery_refundable.minor > 0) || undefined, errors };
}

interface FieldsProps { fulfilment: Fulfilment; values: Values; errors: Texts; change: (part: Partial<Values>) => void }

function LineFields({ fulfilment, values, errors, change }: FieldsProps) {
  const { chosen } = readLines(fulfilment, values);
  return <>
    <div className="quantities">{rowsOf(fulfilment).map((row) => (
      <div key={row.name} role="group" aria-label={`${row.title}, ${row.returned ? 'returned' : 'not shipped'}`}>
        <Field label={`${row.title}, ${row.returned ? 'returned' : 'not shipped'}`} value={values.quantities[row.name] ?? ''} error={quantityError(errors, row, chosen)}
          inputMode="numeric" hint={`of ${row.available}`} onChange={(text) => change({ quantities: { ...values.quantities, [row.name]: text } })} />
        <Checkbox checked={!values.notRestocked[row.name]} onChange={(restock) => change({ notRestocked: { ...values.notRestocked, [row.name]: !restock } })}>Put back in stock</Checkbox>
      </div>
    ))}</div>
    {fulfilment.delivery_refundable.minor > 0 && (
      <Checkbox checked={values.delivery} onChange={(delivery) => change({ delivery })}>Refund the delivery, {money(fulfilment.delivery_refundable)}</Checkbox>
    )}
  </>;
}

function Selection(props: FieldsProps) {
  const { fulfilment: { refundable }, values, errors, change } = props;
  if (values.kind === 'lines') return <LineFields {...props} />;
  return values.kind === 'amount'
    ? <div className="book-fields"><Field label={`Amount in ${refundable.currency}`} value={values.amount} error={errors['/amount']} wide inputMode="decimal"
      hint={`At most ${money(refundable)}. Stock and the books to ship do not change.`} onChange={(amount) => change({ amount })} /></div>
    : <div>
      <p>Refunds the remaining {money(refundable)}. Shipped books count as returned, and the others will not be shipped.</p>
      <Checkbox checked={values.restockAll} onChange={(restockAll) => change({ restockAll })}>Put the books back in stock</Checkbox>
    </div>;
}

type Preview = Schema<'RefundPreview'> & { request: { version: number } };

export function RefundForm({ fulfilment, report, onClose }: { fulfilment: Fulfilment; report: ReportOutcome; onClose: () => void }) {
  const [values, setValues] = useState<Values>({
    kind: 'all', quantities: {}, notRestocked: {}, restockAll: fulfilment.shipments.every(({ voided }) => voided), delivery: false, amount: '', reason: fulfilment.withdrawals.some(({ open }) => open) ? 'Withdrawal' : '',
  });
  const [lastPreview, setPreview] = useState<Preview & { values: Values }>();
  // An edit invalidates the preview, also one that was made while the preview was loading.
  const preview = lastPreview?.values === values ? lastPreview : undefined;
  const { submit, reject, failure, busy } = useSubmission((text, failed) => { setPreview(undefined); report(text, failed); });
  const change = (part: Partial<Values>) => setValues({ ...values, ...part });
  const path = `/admin/v1/orders/${fulfilment.order_id}/refunds`;

  const review = async () => {
    const { errors, ...selection } = selectionOf(fulfilment, values);
    if (!values.reason.trim()) errors['/reason'] = 'Enter a reason.';
    if (Object.keys(errors).length > 0) return reject(errors);
    if (Object.values(selection).every((value) => value === undefined)) return reject({}, 'Enter a number of copies, or select the delivery.');
    const request = { version: fulfilment.version, reason: values.reason.trim(), ...selection };
    const amounts = await submit<Schema<'RefundPreview'>>(path, { ...request, preview: true });
    if (amounts) setPreview({ ...amounts, request, values });
  };
  const refund = async ({ request, amount }: Preview) => {
    if (!await submit(path, request)) return;
    onClose();
    report(`A refund of ${money(amount)} is recorded.`);
  };
  // The confirmation is not the submit button, so that a repeated click or Enter cannot move money.
  return (
    <SubmissionForm name="Refund" failure={failure} onSubmit={review} buttons={<>
      <button className={preview ? 'button second' : 'button'} aria-disabled={busy}>Review refund</button>
      <button type="button" className="button second" onClick={onClose}>Cancel</button>
      <div className="preview" aria-live="polite">{preview && <div className="notice wait">
        <p>{money(preview.amount)}, including {money(preview.tax)} tax, is returned to the customer’s card. This cannot be undone.</p>
        <button type="button" className="button" aria-disabled={busy} onClick={() => refund(preview)}>Refund {money(preview.amount)}</button>
      </div>}</div>
    </>}>
      <RadioGroup name="What to refund" showLegend options={KINDS} selected={values.kind} select={(kind) => change({ kind })} />
      <Selection fulfilment={fulfilment} values={values} errors={failure.errors} change={change} />
      {values.kind !== 'amount' && fulfilment.shipments.some(({ voided }) => voided === 'lost') && <p className="soft">The lost copies have left the stock. Only their replacements are put back.</p>}
      <Field label="Reason" value={values.reason} error={failure.errors['/reason']} hint="Recorded with the refund." onChange={(reason) => change({ reason })} />
    </SubmissionForm>
  );
}
