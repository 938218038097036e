// The form that refunds an order in full, by line or by amount, or books a refund that was made at the
// provider. The server computes the amount, which the operator confirms in a second step.
import { useState } from 'react';
import { money, plain } from '../../shared/money';
import type { Schema } from '../../shared/schema';
import { RadioGroup } from '../components';
import { Field } from '../field';
import type { ReportOutcome } from '../outcome';
import { SubmissionForm, useSubmission } from '../submission';
import { Selection, selectionOf, type Values } from './refund_selection';
import type { Fulfilment, UnmatchedRefund } from './types';

const KINDS = { all: 'Everything', lines: 'Some books', amount: 'An amount' };
const DISPUTED = { yes: 'Yes, deduct it', no: 'No, about something else' };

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

// Holds the form's values. review() requests a preview, and refund() sends the previewed request.
function useRefundForm({ fulfilment, unmatched, report, onClose }: RefundFormProps) {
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
  return { values, change, question, preview, review, refund, failure, busy };
}

export function RefundForm(props: RefundFormProps) {
  const { fulfilment, unmatched, onClose } = props;
  const { values, change, question, preview, review, refund, failure, busy } = useRefundForm(props);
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
