// Notices about a paid order's disputes and withdrawals, and about refunds that are due.
import { money } from '../../shared/money';
import { date } from '../format';
import { fullNameOf } from '../offer';
import { ActionButtons, type ActionProps } from './action_buttons';
import { canShip, hasCopiesToShip, hasOpenDispute, hasOpenWithdrawal } from './selectors';
import type { Fulfilment } from './types';

const DISPUTES = {
  open: 'Shipments and refunds are blocked until it is decided. Submit your evidence in the provider’s dashboard.',
  inquiry:
    'The customer’s bank has a question. Respond in the provider’s dashboard, or refund the order to avoid a chargeback.',
  lost: 'The bank has returned this amount to the customer. It counts like a refund, and pays failed refunds first.',
  won: 'You keep the money, except for any refund that is still owed.',
};

export const Disputes = ({ fulfilment }: { fulfilment: Fulfilment }) =>
  fulfilment.disputes.map(({ id, status, reason, amount }) => (
    <div key={id} className={status === 'won' ? 'notice' : 'notice bad'}>
      <p>
        {status === 'inquiry'
          ? `An inquiry about ${money(amount)} is open`
          : `A dispute of ${money(amount)} is ${status}`}
        {reason && ` (${reason.replaceAll('_', ' ')})`}.
      </p>
      <p>{DISPUTES[status]}</p>
    </div>
  ));

export function Withdrawals(props: ActionProps) {
  const { withdrawals, order_id } = props.fulfilment;
  const open = hasOpenWithdrawal(props.fulfilment);
  const close = {
    name: 'Close the withdrawal',
    path: `orders/${order_id}/withdrawal/close`,
    question: 'Close the withdrawal without a further refund?',
    done: 'The withdrawal is closed.',
  };
  return (
    withdrawals.length > 0 && (
      <div className={open ? 'notice wait' : 'notice'}>
        {withdrawals.map(({ declared_at, note }, i) => (
          <p key={i}>
            The customer withdrew from the purchase on {date(declared_at)}.
            {note && (
              <>
                {' '}
                Their note: “<bdi>{note}</bdi>”
              </>
            )}
          </p>
        ))}
        <p>
          {open
            ? 'A refund of everything closes the withdrawal. If the customer keeps a part, refund the rest and then close it.'
            : 'The withdrawal is closed.'}
        </p>
        {open && <ActionButtons {...props} actions={[close]} />}
      </div>
    )
  );
}

export function UnshippedAfterLostDispute(props: ActionProps) {
  const { order_id, status, lines, charged_back, refundable } = props.fulfilment;
  if (charged_back.minor === 0 || !hasCopiesToShip(props.fulfilment) || hasOpenDispute(props.fulfilment)) return null;
  if (refundable.minor > 0) {
    const advice = canShip(props.fulfilment)
      ? 'Ship the remaining books, or refund them.'
      : 'The remaining books cannot be shipped, so refund them.';
    return (
      <div className="notice wait">
        You still have {money(refundable)} of this payment. {advice}
      </div>
    );
  }
  const unshipped = lines
    .filter(({ to_ship }) => to_ship > 0)
    .map(({ book_id, to_ship }) => ({ book_id, quantity: to_ship, restock: true }));
  const end = {
    name: 'End the order',
    path: `orders/${order_id}/refunds`,
    fields: { reason: 'Lost dispute', lines: unshipped, delivery: status === 'unshipped' },
    question: 'Put the unshipped books back in stock? No money is sent, because the customer has received all of it.',
    done: 'The order is ended.',
  };
  return <ActionButtons {...props} actions={[end]} />;
}

export const RefundsDue = ({ fulfilment }: { fulfilment: Fulfilment }) =>
  !hasOpenDispute(fulfilment) &&
  fulfilment.lines
    .filter(({ refund_due }) => refund_due.minor > 0)
    .map(({ book_id, refund_due, ...line }) => (
      <div key={book_id} className="notice wait">
        You still have {money(refund_due)} for canceled or returned copies of <bdi>{fullNameOf(line)}</bdi>. Refund this
        amount for that book.
      </div>
    ));

export function DeliveryDue({ fulfilment }: { fulfilment: Fulfilment }) {
  const { status, shipments, delivery_refundable } = fulfilment;
  return (
    status === 'canceled' &&
    shipments.length === 0 &&
    delivery_refundable.minor > 0 &&
    !hasOpenDispute(fulfilment) && (
      <div className="notice wait">
        Nothing was shipped, but you still have {money(delivery_refundable)} for the delivery. Refund it too.
      </div>
    )
  );
}
