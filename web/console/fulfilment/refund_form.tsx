// The form that refunds an order in full, by line or by amount, or books a refund that was made at the
// provider. The server computes the amount, which the operator confirms in a second step.
import { useState } from 'react';
import { money, plain } from '../../shared/money';
import type { Schema } from '../../shared/schema';
import { Field } from '../catalogue/book_form';
import { Checkbox, RadioGroup } from '../components';
import type { ReportOutcome } from '../outcome';
import { SubmissionForm, useSubmission } from '../submission';
import { quantityError, readAmount, readQuantities, type Texts } from './form_values';
import type { Fulfilment, UnmatchedRefund } from './types';

const KINDS = { all: 'Everything', lines: 'Some books', amount: 'An amount' };
const DISPUTED = { yes: 'Yes, deduct it', no: 'No, about something else' };

interface Values {
  kind: string;
  quantities: Texts;
  notRestocked: Record<string, boolean>;
  restockAll: boolean;
  delivery: boolean;
  amount: string;
  bookId: string;
  disputed: string;
  reason: string;
}

const rowsOf = ({ lines }: Fulfilment) =>
  lines
    .flatMap(({ book_id, title, to_ship, returnable }) => [
      { name: `unshipped ${book_id}`, book_id, title, available: to_ship, returned: false },
      { name: `returned ${book_id}`, book_id, title, available: returnable, returned: true },
    ])
    .filter(({ available }) => available > 0);

const readLines = (fulfilment: Fulfilment, { quantities }: Values) =>
  readQuantities(rowsOf(fulfilment), ({ name }) => quantities[name] ?? '');

// Returns the part of the request that selects what is refunded, and the fields that could not be read.
function selectionOf(fulfilment: Fulfilment, values: Values): { errors: Texts; [field: string]: unknown } {
  if (values.kind === 'all') return { all: true, restock: values.restockAll, errors: {} };
  if (values.kind === 'amount')
    return { ...readAmount(values.amount, fulfilment.paid.currency), book_id: values.bookId || undefined };
  const { chosen, errors } = readLines(fulfilment, values);
  // The API accepts each book once per request.
  const repeated = chosen.find(({ book_id }, i) => chosen[i - 1]?.book_id === book_id);
  if (repeated) errors[repeated.name] = 'Refund the returned and the unshipped copies of a book in two steps.';
  const lines = chosen.map(({ name, book_id, quantity, returned }) => ({
    book_id,
    quantity,
    returned,
    restock: !values.notRestocked[name],
  }));
  return {
    lines: lines.length > 0 ? lines : undefined,
    delivery: (values.delivery && fulfilment.delivery_refundable.minor > 0) || undefined,
    errors,
  };
}

interface FieldsProps {
  fulfilment: Fulfilment;
  unmatched?: UnmatchedRefund;
  values: Values;
  errors: Texts;
  change: (part: Partial<Values>) => void;
}

function LineFields({ fulfilment, values, errors, change }: FieldsProps) {
  const { chosen } = readLines(fulfilment, values);
  return (
    <>
      <div className="quantities">
        {rowsOf(fulfilment).map((row) => (
          <div key={row.name} role="group" aria-label={`${row.title}, ${row.returned ? 'returned' : 'not shipped'}`}>
            <Field
              label={`${row.title}, ${row.returned ? 'returned' : 'not shipped'}`}
              value={values.quantities[row.name] ?? ''}
              error={quantityError(errors, row, chosen)}
              inputMode="numeric"
              hint={`of ${row.available}`}
              onChange={(text) => change({ quantities: { ...values.quantities, [row.name]: text } })}
            />
            <Checkbox
              checked={!values.notRestocked[row.name]}
              onChange={(restock) => change({ notRestocked: { ...values.notRestocked, [row.name]: !restock } })}
            >
              Put back in stock
            </Checkbox>
          </div>
        ))}
      </div>
      {fulfilment.delivery_refundable.minor > 0 && (
        <Checkbox checked={values.delivery} onChange={(delivery) => change({ delivery })}>
          Refund the delivery, {money(fulfilment.delivery_refundable)}
        </Checkbox>
      )}
    </>
  );
}

function AmountFields({ fulfilment: { refundable, lines }, unmatched, values, errors, change }: FieldsProps) {
  const books = { '': 'The whole order', ...Object.fromEntries(lines.map(({ book_id, title }) => [book_id, title])) };
  const limit = lines.find(({ book_id }) => book_id === values.bookId)?.refundable ?? refundable;
  return (
    <div className="book-fields">
      {!unmatched && (
        <Field
          label={`Amount in ${refundable.currency}`}
          value={values.amount}
          error={errors['/amount']}
          wide
          inputMode="decimal"
          hint={`At most ${money(limit)}.`}
          onChange={(amount) => change({ amount })}
        />
      )}
      <Field
        label="For"
        value={values.bookId}
        choices={books}
        wide
        onChange={(bookId) => change({ bookId })}
        hint="A later refund of this is lower by the amount. Stock and the books to ship do not change."
      />
    </div>
  );
}

function Selection(props: FieldsProps) {
  const {
    fulfilment: { refundable },
    unmatched,
    values,
    change,
  } = props;
  if (values.kind === 'lines') return <LineFields {...props} />;
  if (values.kind === 'amount') return <AmountFields {...props} />;
  return (
    <div>
      <p>
        {!unmatched && `Refunds the remaining ${money(refundable)}. `}Shipped books count as returned, and the others
        will not be shipped.
      </p>
      <Checkbox checked={values.restockAll} onChange={(restockAll) => change({ restockAll })}>
        Put the books back in stock
      </Checkbox>
    </div>
  );
}

function initialValues({ shipments, withdrawals, refundable }: Fulfilment, unmatched?: UnmatchedRefund): Values {
  const values = {
    kind: 'all',
    quantities: {},
    notRestocked: {},
    restockAll: shipments.every(({ voided }) => voided),
    delivery: false,
    amount: '',
    bookId: '',
    disputed: '',
    reason: withdrawals.some(({ open }) => open) ? 'Withdrawal' : '',
  };
  if (!unmatched) return values;
  const kind = unmatched.amount.minor < refundable.minor ? 'lines' : 'all';
  return { ...values, kind, amount: plain(unmatched.amount), reason: 'Refunded at the payment provider' };
}

// A dispute names no book, so only the owner knows what it has paid for. Returns '' if that changes nothing.
function disputeQuestion({ charged_back, refunds, refundable }: Fulfilment, { kind }: Values) {
  const minor = refunds.reduce((left, refund) => left - refund.charged_back.minor, charged_back.minor);
  if (kind === 'all' || minor === 0 || refundable.minor === 0) return '';
  return `The bank has returned ${money({ ...charged_back, minor })}. Was that dispute about what you are refunding?`;
}

type Amounts = Required<Pick<Schema<'RefundResult'>, 'amount' | 'tax' | 'charged_back'>>;
type Preview = Amounts & { request: { version: number } };

function describe({ amount, tax, charged_back }: Preview, unmatched?: UnmatchedRefund) {
  const deducted = charged_back.minor > 0 ? `The bank has already returned ${money(charged_back)} of the price. ` : '';
  if (amount.minor === 0) return `${deducted}No money is sent.`;
  const effect = unmatched ? 'is recorded as refunded. No money is sent' : 'is returned to the customer’s card';
  return `${deducted}${money(amount)}, including ${money(tax)} tax, ${effect}.`;
}

interface RefundFormProps {
  fulfilment: Fulfilment;
  unmatched?: UnmatchedRefund;
  report: ReportOutcome;
  onClose: () => void;
}

export function RefundForm({ fulfilment, unmatched, report, onClose }: RefundFormProps) {
  const [values, setValues] = useState(() => initialValues(fulfilment, unmatched));
  const question = unmatched ? '' : disputeQuestion(fulfilment, values);
  const [lastPreview, setPreview] = useState<Preview & { values: Values }>();
  // An edit invalidates the preview, also one that was made while the preview was loading.
  const preview = lastPreview?.values === values ? lastPreview : undefined;
  const { submit, reject, failure, busy } = useSubmission((text, failed) => {
    setPreview(undefined);
    report(text, failed);
  });
  const change = (part: Partial<Values>) => setValues({ ...values, ...part });
  const path = `/admin/v1/orders/${fulfilment.order_id}/refunds`;

  const review = async () => {
    const { errors, ...selection } = selectionOf(fulfilment, values);
    if (!values.reason.trim()) errors['/reason'] = 'Enter a reason.';
    if (Object.keys(errors).length > 0) return reject(errors);
    if (Object.values(selection).every((value) => value === undefined))
      return reject({}, 'Enter a number of copies, or select the delivery.');
    if (question && !values.disputed) return reject({}, 'Choose whether the dispute was about what you are refunding.');
    const disputed = question ? values.disputed === 'yes' : undefined;
    const request = {
      version: fulfilment.version,
      reason: values.reason.trim(),
      provider_refund_id: unmatched?.id,
      disputed,
      ...selection,
    };
    const amounts = await submit<Amounts>(path, { ...request, preview: true });
    if (amounts) setPreview({ ...amounts, request, values });
  };
  const refund = async ({ request, amount }: Preview) => {
    if (!(await submit(path, request))) return;
    onClose();
    report(`A refund of ${money(amount)} is recorded.`);
  };
  // The confirmation is not the submit button, so that a repeated click or Enter cannot move money.
  return (
    <SubmissionForm
      name={unmatched ? 'Booking' : 'Refund'}
      failure={failure}
      onSubmit={review}
      buttons={
        <>
          <button className={preview ? 'button second' : 'button'} aria-disabled={busy}>
            Review refund
          </button>
          <button type="button" className="button second" onClick={onClose}>
            Cancel
          </button>
          <div className="preview" aria-live="polite">
            {preview && (
              <div className="notice wait">
                <p>{describe(preview, unmatched)} This cannot be undone.</p>
                <button type="button" className="button" aria-disabled={busy} onClick={() => refund(preview)}>
                  {unmatched ? 'Book' : 'Refund'} {money(preview.amount)}
                </button>
              </div>
            )}
          </div>
        </>
      }
    >
      <RadioGroup
        name={unmatched ? 'What was refunded' : 'What to refund'}
        showLegend
        options={KINDS}
        selected={values.kind}
        select={(kind) => change({ kind })}
      />
      <Selection
        fulfilment={fulfilment}
        unmatched={unmatched}
        values={values}
        errors={failure.errors}
        change={change}
      />
      {question && (
        <RadioGroup
          name={question}
          showLegend
          options={DISPUTED}
          selected={values.disputed}
          select={(disputed) => change({ disputed })}
        />
      )}
      {values.kind !== 'amount' && fulfilment.shipments.some(({ voided }) => voided === 'lost') && (
        <p className="soft">The lost copies have left the stock. Only their replacements are put back.</p>
      )}
      <Field
        label="Reason"
        value={values.reason}
        error={failure.errors['/reason']}
        hint="Recorded with the refund."
        onChange={(reason) => change({ reason })}
      />
    </SubmissionForm>
  );
}
