// An order's fraud scores with their largest contributions, its label, and the forms that act on it.
import { fetchJson, type Order } from '../api';
import { DamageMark } from '../components';
import { day } from '../format';
import { LabelForm, ListForm } from '../fraud/fraud_forms';
import { SUBJECTS, describeReason, describeScore, type OrderFraud, type Scoring } from '../fraud/fraud_text';
import { useChange, useResource } from '../requests';
import { NeedsScope } from '../session';

function Contributions({ scoring, shadow = false }: { scoring: Scoring; shadow?: boolean }) {
  const { scorer, version, verdict, contributions, forced_by } = scoring;
  const name = scorer === 'model' ? 'Model' : 'Rules';
  const title = shadow ? `Shadow ${scorer}` : name;
  return (
    <div className="contributions">
      <p>
        <b>
          {title}: {describeScore(scoring)}, {shadow && 'would '}
          {verdict}
        </b>{' '}
        <code className="soft wrap">{version}</code>
      </p>
      {forced_by.length > 0 && (
        <p>
          Verdict forced regardless of the score: <b>{forced_by.map(describeReason).join('; ')}</b>.
        </p>
      )}
      {contributions.length > 0 && (
        <table>
          <thead>
            <tr>
              <th scope="col">Largest contributions</th>
              <th scope="col" className="number">
                {scorer === 'model' ? 'Log-odds' : 'Weight'}
              </th>
            </tr>
          </thead>
          <tbody>
            {contributions.map(({ code, weight }) => (
              <tr key={code}>
                <td>{describeReason(code)}</td>
                <td className="number">{weight.toFixed(2)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </div>
  );
}

// Falls back to the reasons in the order itself, which do not depend on the fraud service.
function Reasons({ order, fraud }: { order: Order; fraud: OrderFraud | undefined }) {
  const { reasons } = order.operator.fraud;
  if (!fraud?.assessment) return reasons.length > 0 ? <p>Reasons: {reasons.map(describeReason).join('; ')}.</p> : null;
  const { active, shadow } = fraud.assessment;
  return (
    <div className="scorings">
      <Contributions scoring={active} />
      {shadow && <Contributions scoring={shadow} shadow />}
    </div>
  );
}

export const ReviewReasons = ({ order }: { order: Order }) => (
  <Reasons order={order} fraud={useResource<OrderFraud>(`/admin/v1/orders/${order.id}/fraud`).data} />
);

export function OrderFraudSection({ order }: { order: Order }) {
  // A review decision changes the order's version and may record a label.
  const {
    data: fraud,
    error,
    reload,
  } = useResource<OrderFraud>(`/admin/v1/orders/${order.id}/fraud`, { version: order.version });
  const { run, status } = useChange(reload);
  const withdraw = () =>
    run(() =>
      fetchJson(`/admin/v1/orders/${order.id}/label`, { method: 'DELETE' }).then(() => 'The label is withdrawn.'),
    );
  const label = fraud?.label;
  const subjects = Object.entries(SUBJECTS).filter(([subject]) =>
    fraud?.assessment?.subjects.some((known) => known === subject),
  );
  return (
    <section className="order-fraud" aria-labelledby="fraud-title" aria-busy={!fraud && !error}>
      <h2 id="fraud-title">Fraud</h2>
      <Reasons order={order} fraud={fraud} />
      {error && (
        <p>
          The contributions and the label cannot be loaded: {error}{' '}
          <button className="button text" onClick={reload}>
            Retry
          </button>
        </p>
      )}
      {fraud && !fraud.assessment && <p className="soft">No assessment is stored for this order.</p>}
      {fraud && (
        <p>
          {label ? (
            <>
              Label: <b>{label.label}</b> ({label.source}), known since {day(label.known_at)}, recorded by{' '}
              <bdi>{label.recorded_by}</bdi>
              <DamageMark damage={label.damage} />.
            </>
          ) : (
            'The order has no label.'
          )}
        </p>
      )}
      {fraud && !order.operator.anonymised_at && (
        <details>
          <summary>Label, block or allow</summary>
          <NeedsScope scope="orders" task="Changing labels and lists">
            <LabelForm orderId={order.id} run={run} />
            {label && (
              <button className="button text" onClick={withdraw}>
                Withdraw label
              </button>
            )}
            {subjects.length > 0 && <ListForm orderId={order.id} subjects={Object.fromEntries(subjects)} run={run} />}
          </NeedsScope>
        </details>
      )}
      {status}
    </section>
  );
}
