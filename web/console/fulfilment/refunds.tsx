// An order's refunds, with the actions on failed, unknown and unmatched ones (docs/protocol.md B3, B4).
import type { ReactNode } from 'react';
import { money } from '../../shared/money';
import { StatusIcon } from '../components';
import { date } from '../format';
import type { ReportOutcome } from '../outcome';
import { useHasScope } from '../session';
import { useSubmission } from '../submission';
import type { Fulfilment, Refund } from './types';

const STATUSES: Record<Refund['status'], string> = {
  requested: 'Being sent', pending: 'Pending at the provider', succeeded: 'Refunded', paid_outside: 'Paid outside the shop', failed: 'Failed', unknown: 'Outcome unknown',
};
const ADVICE: Partial<Record<Refund['status'], string>> = {
  failed: 'You still owe this amount. Send it again, or pay it in another way, such as a bank transfer.',
  unknown: 'The provider has not confirmed it. Check the provider’s dashboard first. You can send it again after 24 hours.',
};

const CANCELED_BY_CUSTOMER = 'canceled_by_customer';

export interface ActionProps { fulfilment: Fulfilment; report: ReportOutcome }
interface Action { name: string; path: string; fields?: object; question?: string; done: string }

// Buttons for changes that need no input. They are hidden if the token cannot change orders.
export function ActionButtons({ fulfilment: { version }, report, actions, children }: ActionProps & { actions: Action[]; children?: ReactNode }) {
  const { submit, failure, busy } = useSubmission(report);
  const run = async ({ path, fields, question, done }: Action) => {
    if (busy || (question && !confirm(question))) return;
    if (await submit(`/admin/v1/${path}`, { version, ...fields })) report(done);
  };
  return useHasScope('orders') && <>
    <div className="actions">{children}{actions.map((action, i) => <button key={i} className="button second" aria-disabled={busy} onClick={() => run(action)}>{action.name}</button>)}</div>
    {failure.message && <p className="action-error" role="alert">{failure.message}</p>}
  </>;
}

export const titleOf = ({ lines }: Fulfilment, bookId: string) => lines.find(({ book_id }) => book_id === bookId)?.title ?? bookId;

function RefundItem({ refund: { id, amount, tax, status, failure, created_at, reason, lines, actions }, ...props }: ActionProps & { refund: Refund }) {
  const retry = { name: 'Send the refund again', path: `refunds/${id}/retry`, done: `The refund of ${money(amount)} is sent again.` };
  const paidOutside = {
    name: 'Mark as paid outside', path: `refunds/${id}/paid-outside`, done: `The refund of ${money(amount)} is marked as paid outside the shop.`,
    question: `Have you paid ${money(amount)} to the customer in another way? This cannot be undone.`,
  };
  return (
    <li>
      {amount.minor === 0 ? <p>No money was left to refund.</p>
        : <p><b>{money(amount)}</b>, including {money(tax)} tax: <b>{ADVICE[status] && <StatusIcon kind="bad" />}{STATUSES[status]}</b>{failure && <> (<code>{failure}</code>)</>}</p>}
      <p className="soft">{date(created_at)}, <bdi>{reason === CANCELED_BY_CUSTOMER ? 'Canceled by the customer' : reason}</bdi></p>
      <ul>{lines.map(({ book_id, quantity, returned, restock }, i) => (
        <li key={i}>{quantity} × <bdi>{titleOf(props.fulfilment, book_id)}</bdi>, {returned ? 'returned' : 'not shipped'}{restock ? ', back in stock' : ''}</li>
      ))}</ul>
      {ADVICE[status] && <>
        <p>{ADVICE[status]}</p>
        <ActionButtons {...props} actions={[...actions.includes('retry') ? [retry] : [], ...actions.includes('paid_outside') ? [paidOutside] : []]} />
      </>}
    </li>
  );
}

export const Refunds = (props: ActionProps) => props.fulfilment.refunds.length > 0 && <>
  <h3>Refunds</h3>
  <ul className="records" aria-label="Refunds">{props.fulfilment.refunds.map((refund) => <RefundItem key={refund.id} refund={refund} {...props} />)}</ul>
</>;

export const UnmatchedRefunds = (props: ActionProps) => props.fulfilment.unmatched_refunds.map(({ id, amount }) => {
  const { order_id, refunds } = props.fulfilment;
  const assignments = refunds.filter((refund) => refund.actions.includes('assign') && refund.amount.minor === amount.minor).map((refund) => ({
    name: `Assign to the refund of ${date(refund.created_at)}`, path: `refunds/${refund.id}/assign`, fields: { provider_refund_id: id }, done: `The refund of ${money(amount)} is assigned.`,
  }));
  const booking = {
    name: 'Book as a new refund', path: `orders/${order_id}/refunds`, fields: { provider_refund_id: id, amount: amount.minor, reason: 'Refunded at the payment provider' },
    question: assignments.length > 0 ? `The open refund of ${money(amount)} stays owed, so the customer may receive both. Continue?` : undefined, done: `The refund of ${money(amount)} is booked.`,
  };
  return (
    <div key={id} className="notice wait">
      <p>The provider lists a refund of {money(amount)} that was not made here.</p>
      <p>Record it before you ship; other refunds of this order are held until then. Recording it moves no money. Its id is <code>{id}</code>.</p>
      <ActionButtons {...props} actions={[...assignments, booking]} />
    </div>
  );
});
