// Operator actions on an order that is in review, awaits its payment or needs attention.
import { useState } from 'react';
import { errorMessage, fetchJson, type Order } from '../api';
import { onFields } from '../requests';
import { NeedsScope } from '../session';
import { actionsFor, type OrderAction } from './action_effects';

const EFFECTS = { money: 'Payment', stock: 'Stock', customer: 'Customer', afterwards: 'Afterwards' } as const;

const OUTCOMES: Record<string, string> = {
  accepted: 'The order is accepted and queued.',
  executing: 'The order is executing.',
  completed: 'The order is completed and paid.',
  failed: 'The order failed. Nothing is charged.',
  rejected: 'The order is declined. Nothing is charged.',
  canceled: 'The order is canceled.',
  awaiting_payment: 'The order still awaits its payment.',
  needs_attention: 'The order still needs attention.',
  in_review: 'The order is still in review.',
  submitting: 'The order is being submitted to the executor.',
};

type Decide = (choice: OrderAction, fields: Record<string, string>) => void;

function ActionForm({
  id,
  choice,
  first,
  decide,
}: {
  id: string;
  choice: OrderAction;
  first: boolean;
  decide: Decide;
}) {
  const field = `why-${choice.action}-${id}`;
  return (
    <form onSubmit={onFields((fields) => decide(choice, fields))}>
      {choice.needsReason && (
        <div className="field">
          <label htmlFor={field}>Reason (recorded)</label>
          <input id={field} name="reason" required maxLength={500} />
        </div>
      )}
      {choice.action === 'decline' && (
        <label className="tick">
          <input type="checkbox" name="label" value="fraud" />
          Label as confirmed fraud
        </label>
      )}
      <button className={first ? 'button' : 'button second'}>{choice.name}</button>
    </form>
  );
}

// Compares the effects of the actions side by side, one column each.
function ActionTable({ order, decide }: { order: Order; decide: Decide }) {
  const choices = actionsFor(order);
  return (
    <table className="decision">
      <thead>
        <tr>
          <td />
          {choices.map(({ action, name }) => (
            <th key={action} scope="col">
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {Object.entries(EFFECTS).map(([key, title], i) => (
          <tr key={key}>
            <th scope="row">{title}</th>
            {choices.map((choice) => {
              if (!choice.unavailable) return <td key={choice.action}>{choice[key as keyof typeof EFFECTS]}</td>;
              return (
                i === 0 && (
                  <td key={choice.action} className="unavailable" rowSpan={4}>
                    Not available: {choice.unavailable}.
                  </td>
                )
              );
            })}
          </tr>
        ))}
      </tbody>
      <tfoot>
        <tr>
          <td />
          {choices.map((choice, i) => (
            <td key={choice.action}>
              {!choice.unavailable && <ActionForm id={order.id} choice={choice} first={i === 0} decide={decide} />}
            </td>
          ))}
        </tr>
      </tfoot>
    </table>
  );
}

// Sends the selected action and shows the outcome in place.
export function OrderActions({ order, setOrder }: { order: Order; setOrder: (order: Order) => void }) {
  const [status, setStatus] = useState('');
  const [busy, setBusy] = useState(false);
  const path = `/admin/v1/orders/${order.id}`;
  const decide = async ({ action, name }: OrderAction, { reason, label }: Record<string, string>) => {
    if (busy) return;
    setBusy(true);
    setStatus(`Sent: ${name}.`);
    try {
      const updated = await fetchJson<Order>(`${path}/${action}`, {
        method: 'POST',
        headers: { 'Content-Type': 'application/json', 'If-Match': `"${order.version}"` },
        body: JSON.stringify({ reason: reason?.trim(), label }),
      });
      setOrder(updated);
      setStatus(`Done: ${name}. ${OUTCOMES[updated.status] ?? updated.status} ${updated.warning ?? ''}`);
    } catch (error) {
      setStatus(`Failed: ${errorMessage(error)}`);
      fetchJson<Order>(path).then(setOrder, () => {});
    }
    setBusy(false);
  };
  return (
    <>
      {actionsFor(order).length > 0 && (
        <NeedsScope scope="orders" task="Acting on this order">
          <ActionTable order={order} decide={decide} />
        </NeedsScope>
      )}
      <p role="status">{status}</p>
    </>
  );
}
