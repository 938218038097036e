// Forms that label an order and put a subject on the block or allow list.
import { useId, type InputHTMLAttributes } from 'react';
import { onFields, postJson } from '../requests';
import { describeEntry, type ListEntry } from './fraud_text';
import { startOfDay } from '../format';

type Run = (change: () => Promise<string>) => void;

function Select({ label, name, options }: { label: string; name: string; options: Record<string, string> }) {
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <select id={id} name={name}>
        {Object.entries(options).map(([value, text]) => (
          <option key={value} value={value}>
            {text}
          </option>
        ))}
      </select>
    </div>
  );
}

function Input({ label, ...attributes }: { label: string } & InputHTMLAttributes<HTMLInputElement>) {
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <input id={id} autoComplete="off" {...attributes} />
    </div>
  );
}

export function LabelForm({ orderId, run }: { orderId: string; run: Run }) {
  // A date means its start in the shop's time zone, so that today is never in the future.
  const send = ({ label, source, known }: Record<string, string>) =>
    run(() =>
      postJson(`/admin/v1/orders/${orderId}/label`, {
        label,
        source,
        ...(known && { known_at: startOfDay(known).toISOString() }),
      }).then(() => `The order is labelled as ${label}.`),
    );
  return (
    <form className="fields" aria-label="Label" onSubmit={onFields(send)}>
      <Select label="Outcome" name="label" options={{ fraud: 'fraud', genuine: 'genuine' }} />
      <Select label="Source" name="source" options={{ chargeback: 'chargeback', refund: 'refund', review: 'review' }} />
      <Input label="Known since (default: now)" name="known" type="date" max="9999-12-31" />
      <button className="button second">Save label</button>
    </form>
  );
}

// Takes the subject from the order `orderId`. Without an order, the operator enters a value, which
// can only be blocked.
export function ListForm({ orderId, subjects, run }: { orderId?: string; subjects: Record<string, string>; run: Run }) {
  const send = ({ list = 'block', subject, value, days, note }: Record<string, string>) =>
    run(() =>
      postJson<ListEntry>(`/admin/v1/fraud/lists/${list}/${subject}`, {
        order_id: orderId,
        value,
        days: Number(days),
        note,
      }).then(describeEntry),
    );
  return (
    <form className="fields" aria-label="List entry" onSubmit={onFields(send)}>
      {orderId && <Select label="List" name="list" options={{ block: 'block', allow: 'allow' }} />}
      <Select label="Subject" name="subject" options={subjects} />
      {!orderId && <Input label="E-mail or IP address" name="value" required maxLength={320} />}
      <Input label="Expires in days" name="days" type="number" min={1} max={365} defaultValue={90} required />
      <Input label="Note (no personal data)" name="note" maxLength={120} />
      <button className="button second">{orderId ? 'Add to list' : 'Block'}</button>
    </form>
  );
}
