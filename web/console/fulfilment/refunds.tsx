// An order's refunds, with the actions on failed, unknown and unmatched ones (docs/protocol.md B3, B4).
import { useRef, useState } from 'react';
import { money } from '../../shared/money';
import { StatusIcon } from '../components';
import { date } from '../format';
import { fullNameOf } from '../offer';
import { ActionButtons, type ActionProps } from './action_buttons';
import { RefundForm } from './refund_form';
import { hasOpenDispute, lineOf } from './selectors';
import type { Fulfilment, Refund, UnmatchedRefund } from './types';

const STATUSES: Record<Refund['status'], string> = {
  requested: 'Being sent',
  pending: 'Pending at the provider',
  succeeded: 'Refunded',
  paid_outside: 'Paid outside the shop',
  failed: 'Failed',
  unknown: 'Outcome unknown',
  charged_back: 'Returned by the bank',
};
const ADVICE: Partial<Record<Refund['status'], string>> = {
  failed: 'You still owe this amount. Send it again, or pay it in another way, such as a bank transfer.',
  unknown:
    'The provider has not confirmed it. Check the provider’s dashboard first. You can send it again after 24 hours.',
};

const CANCELED_BY_CUSTOMER = 'canceled_by_customer';

const owedOf = ({ amount, charged_back }: Refund) => ({ ...amount, minor: amount.minor - charged_back.minor });

function adviceFor(refund: Refund, fulfilment: Fulfilment) {
  if (hasOpenDispute(fulfilment))
    return 'Pay nothing until the dispute is decided. If you lose it, the bank returns the money.';
  if (fulfilment.unmatched_refunds.length > 0) return 'Record the provider’s refund first. It may have paid this one.';
  if (refund.status === 'unknown') return ADVICE.unknown;
  if (refund.failure === 'charge_disputed' && fulfilment.charged_back.minor > 0) {
    return `The provider refuses refunds of this payment. Pay ${money(owedOf(refund))} in another way, such as a bank transfer.`;
  }
  return ADVICE.failed;
}

function RefundItem({ refund, ...props }: ActionProps & { refund: Refund }) {
  const { id, amount, tax, charged_back, status, failure, created_at, reason, book_id, lines, actions } = refund;
  const owed = money(owedOf(refund));
  const retry = {
    name: 'Send the refund again',
    path: `refunds/${id}/retry`,
    done: `The refund of ${owed} is sent again.`,
  };
  const paidOutside = {
    name: 'Mark as paid outside',
    path: `refunds/${id}/paid-outside`,
    done: `The refund of ${owed} is marked as paid outside the shop.`,
    question: `Have you paid ${owed} to the customer in another way? This cannot be undone.`,
  };
  return (
    <li>
      {amount.minor === 0 ? (
        <p>{status === 'paid_outside' ? 'A later refund includes this money.' : 'No money was left to refund.'}</p>
      ) : (
        <p>
          <b>{money(amount)}</b>, including {money(tax)} tax:{' '}
          <b>
            {ADVICE[status] && <StatusIcon kind="bad" />}
            {STATUSES[status]}
          </b>
          {failure && (
            <>
              {' '}
              (<code>{failure}</code>)
            </>
          )}
        </p>
      )}
      <p className="soft">
        {date(created_at)}, <bdi>{reason === CANCELED_BY_CUSTOMER ? 'Canceled by the customer' : reason}</bdi>
      </p>
      {book_id && (
        <p>
          For <bdi>{fullNameOf(lineOf(props.fulfilment, book_id))}</bdi>
        </p>
      )}
      <ul>
        {lines.map(({ book_id, quantity, returned, restock }, i) => (
          <li key={i}>
            {quantity} × <bdi>{fullNameOf(lineOf(props.fulfilment, book_id))}</bdi>,{' '}
            {returned ? 'returned' : 'not shipped'}
            {restock ? ', back in stock' : ''}
          </li>
        ))}
      </ul>
      {ADVICE[status] && (
        <>
          <p>
            {charged_back.minor > 0 && (
              <>
                The bank has returned {money(charged_back)} of it, which leaves <b>{owed}</b>.{' '}
              </>
            )}
            {adviceFor(refund, props.fulfilment)}
          </p>
          <ActionButtons
            {...props}
            actions={[
              ...(actions.includes('retry') ? [retry] : []),
              ...(actions.includes('paid_outside') ? [paidOutside] : []),
            ]}
          />
        </>
      )}
    </li>
  );
}

export const Refunds = (props: ActionProps) =>
  props.fulfilment.refunds.length > 0 && (
    <>
      <h3>Refunds</h3>
      <ul className="records" aria-label="Refunds">
        {props.fulfilment.refunds.map((refund) => (
          <RefundItem key={refund.id} refund={refund} {...props} />
        ))}
      </ul>
    </>
  );

function UnmatchedRefundNotice({ unmatched, ...props }: ActionProps & { unmatched: UnmatchedRefund }) {
  const { id, amount } = unmatched;
  const [booking, setBooking] = useState(false);
  const notice = useRef<HTMLDivElement>(null);
  const fits = (refund: Refund) => refund.actions.includes('assign');
  const assignments = props.fulfilment.refunds.filter(fits).map((refund) => ({
    name: `Assign to the refund of ${money(refund.amount)} (${date(refund.created_at)})`,
    path: `refunds/${refund.id}/assign`,
    fields: { provider_refund_id: id },
    done: `The refund of ${money(amount)} is assigned.`,
  }));
  const book = () =>
    setBooking(
      assignments.length === 0 ||
        confirm(
          'If this has paid an existing refund, even in part or with more, assign it instead. Otherwise the customer may receive both. Continue?',
        ),
    );
  return (
    <>
      <div ref={notice} className="notice wait" tabIndex={-1}>
        <p>The provider lists a refund of {money(amount)} that was not made here.</p>
        <p>
          Record it before you ship; other refunds of this order are held until then. Recording it moves no money. Its
          id is <code>{id}</code>.
        </p>
        {!booking && (
          <ActionButtons {...props} actions={assignments}>
            <button className="button second" onClick={book}>
              Book as a new refund
            </button>
          </ActionButtons>
        )}
      </div>
      {booking && (
        <RefundForm
          {...props}
          unmatched={unmatched}
          onClose={() => {
            setBooking(false);
            notice.current?.focus();
          }}
        />
      )}
    </>
  );
}

export const UnmatchedRefunds = (props: ActionProps) =>
  props.fulfilment.unmatched_refunds.map((unmatched) => (
    <UnmatchedRefundNotice key={unmatched.id} unmatched={unmatched} {...props} />
  ));
