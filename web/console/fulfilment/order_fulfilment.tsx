// The part of the order page for a paid order: books, shipments, refunds, disputes and withdrawal.
import { useRef, useState } from 'react';
import { money } from '../../shared/money';
import { withBase } from '../../shared/site';
import type { Order } from '../orders/action_effects';
import { LoadError } from '../components';
import { date } from '../format';
import { OrderMessages } from '../messages/message_list';
import { useOutcome } from '../outcome';
import { useResource } from '../requests';
import { NeedsScope } from '../session';
import { EmailForm, RecipientForm, TrackingForm } from './corrections';
import { RefundForm } from './refund_form';
import { ActionButtons, Refunds, UnmatchedRefunds, hasOpenDispute, titleOf, type ActionProps } from './refunds';
import { ShipmentForm } from './shipment_form';
import { type Fulfilment, type Shipment } from './types';

const DISPUTES = {
  open: 'Shipments and refunds are blocked until it is decided. Submit your evidence in the provider’s dashboard.',
  inquiry:
    'The customer’s bank has a question. Respond in the provider’s dashboard, or refund the order to avoid a chargeback.',
  lost: 'The bank has returned this amount to the customer. It counts like a refund, and pays failed refunds first.',
  won: 'You keep the money, except for any refund that is still owed.',
};

const Disputes = ({ fulfilment }: { fulfilment: Fulfilment }) =>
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

const hasOpenWithdrawal = ({ withdrawals }: Fulfilment) => withdrawals.some(({ open }) => open);

function Withdrawals(props: ActionProps) {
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

const Lines = ({ fulfilment }: { fulfilment: Fulfilment }) => (
  <table className="copies" aria-label="Copies">
    <thead>
      <tr>
        <th scope="col">Book</th>
        {['To ship', 'Shipped', 'Refunded'].map((name) => (
          <th key={name} scope="col" className="number">
            {name}
          </th>
        ))}
      </tr>
    </thead>
    <tbody>
      {fulfilment.lines.map(({ book_id, title, to_ship, shipped, refunded_unshipped, returned }) => (
        <tr key={book_id}>
          <th scope="row">
            <bdi>{title}</bdi>
          </th>
          {[to_ship, shipped, refunded_unshipped + returned].map((copies, i) => (
            <td key={i} className="number">
              {copies}
            </td>
          ))}
        </tr>
      ))}
    </tbody>
  </table>
);

const VOID_REASONS = {
  never_sent: { name: 'never sent', question: 'Was this parcel never sent? Its books return to the packing list.' },
  lost: {
    name: 'lost',
    question: 'Is this parcel lost? Its books return to the packing list, and new copies are taken from the stock.',
  },
};

function ShipmentItem({ shipment, ...props }: ActionProps & { shipment: Shipment }) {
  const { id, created_at, carrier, tracking_number, tracking_url, lines, voided } = shipment;
  const [editing, setEditing] = useState(false);
  const item = useRef<HTMLLIElement>(null);
  const voids = Object.entries(VOID_REASONS).map(([reason, { name, question }]) => ({
    name: `Void as ${name}`,
    question,
    path: `orders/${props.fulfilment.order_id}/shipments/${id}/void`,
    fields: { reason },
    done: 'The shipment is voided.',
  }));
  return (
    <li ref={item} tabIndex={-1}>
      <p>
        <b>
          <bdi>{carrier}</bdi>
        </b>{' '}
        {tracking_url ? (
          <a href={tracking_url} target="_blank" rel="noreferrer">
            {tracking_number || 'Tracking'}
          </a>
        ) : (
          tracking_number
        )}
      </p>
      <p className="soft">
        {date(created_at)}
        {voided && (
          <>
            , <b>voided as {VOID_REASONS[voided].name}</b>
          </>
        )}
      </p>
      <ul>
        {lines.map(({ book_id, quantity }) => (
          <li key={book_id}>
            {quantity} × <bdi>{titleOf(props.fulfilment, book_id)}</bdi>
          </li>
        ))}
      </ul>
      {!voided &&
        (editing ? (
          <TrackingForm
            {...props}
            shipment={shipment}
            onClose={() => {
              setEditing(false);
              item.current?.focus();
            }}
          />
        ) : (
          <ActionButtons {...props} actions={voids}>
            <button className="button second" onClick={() => setEditing(true)}>
              Edit tracking
            </button>
          </ActionButtons>
        ))}
    </li>
  );
}

const Shipments = (props: ActionProps) =>
  props.fulfilment.shipments.length > 0 && (
    <>
      <h3>Shipments</h3>
      <ul className="records" aria-label="Shipments">
        {props.fulfilment.shipments.map((shipment) => (
          <ShipmentItem key={shipment.id} {...props} shipment={shipment} />
        ))}
      </ul>
    </>
  );

const hasCopiesToShip = ({ lines }: Fulfilment) => lines.some(({ to_ship }) => to_ship > 0);
const canShip = (fulfilment: Fulfilment) =>
  hasCopiesToShip(fulfilment) &&
  fulfilment.refundable.minor > 0 &&
  !hasOpenWithdrawal(fulfilment) &&
  fulfilment.disputes.every(({ status, reason }) => status === 'won' || (status !== 'open' && reason !== 'fraudulent'));

function UnshippedAfterLostDispute(props: ActionProps) {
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

const RefundsDue = ({ fulfilment }: { fulfilment: Fulfilment }) =>
  !hasOpenDispute(fulfilment) &&
  fulfilment.lines
    .filter(({ refund_due }) => refund_due.minor > 0)
    .map(({ book_id, title, refund_due }) => (
      <div key={book_id} className="notice wait">
        You still have {money(refund_due)} for canceled or returned copies of <bdi>{title}</bdi>. Refund this amount for
        that book.
      </div>
    ));

function DeliveryDue({ fulfilment }: { fulfilment: Fulfilment }) {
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

const FORM_BUTTONS = {
  shipment: 'Record shipment',
  refund: 'Refund',
  recipient: 'Change recipient',
  email: 'Change e-mail address',
};
type FormName = keyof typeof FORM_BUTTONS;

function Forms({ fulfilment, report, order }: ActionProps & { order: Order }) {
  const { order_id, version, lines, refundable } = fulfilment;
  const [chosen, setOpen] = useState<FormName>();
  const buttons = useRef<HTMLDivElement>(null);
  const props = {
    fulfilment,
    report,
    onClose: () => {
      setOpen(undefined);
      buttons.current?.focus();
    },
  };
  const allowed = {
    shipment: canShip(fulfilment),
    refund:
      !hasOpenDispute(fulfilment) &&
      (refundable.minor > 0 || lines.some(({ to_ship, returnable }) => to_ship + returnable > 0)),
    recipient: canShip(fulfilment) && !order.operator.anonymised_at,
    email: !order.operator.anonymised_at,
  };
  // A concurrent change may leave nothing to ship or refund.
  const open = chosen && allowed[chosen] ? chosen : undefined;
  return (
    <>
      <div ref={buttons} className="actions" tabIndex={-1}>
        {!open &&
          (Object.keys(allowed) as FormName[])
            .filter((name) => allowed[name])
            .map((name) => (
              <button
                key={name}
                className={name === 'shipment' ? 'button' : 'button second'}
                onClick={() => setOpen(name)}
              >
                {FORM_BUTTONS[name]}
              </button>
            ))}
      </div>
      {open === 'shipment' && <ShipmentForm {...props} orderId={order_id} version={version} lines={lines} />}
      {open === 'refund' && <RefundForm {...props} />}
      {open === 'recipient' && <RecipientForm {...props} order={order} />}
      {open === 'email' && <EmailForm {...props} order={order} />}
    </>
  );
}

const hasPackingSlip = (fulfilment: Fulfilment) => canShip(fulfilment) && fulfilment.unmatched_refunds.length === 0;

// A requested refund is decided within seconds, while a pending one can take days.
function refundPollMs(fulfilment?: Fulfilment) {
  const statuses = fulfilment?.refunds.map(({ status }) => status) ?? [];
  return statuses.includes('requested') ? 500 : statuses.includes('pending') && 5000;
}

export function OrderFulfilment({ order, reloadOrder }: { order: Order; reloadOrder: () => void }) {
  const orderId = order.id;
  const {
    data: fulfilment,
    error,
    reload,
  } = useResource<Fulfilment>(`/admin/v1/orders/${orderId}/fulfilment`, { refreshMs: refundPollMs });
  const { report, outcome } = useOutcome(() => {
    reload();
    reloadOrder();
  });
  const props = fulfilment && { fulfilment, report };
  return (
    <section className="fulfilment" aria-labelledby="fulfilment-title" aria-busy={!fulfilment && !error}>
      <h2 id="fulfilment-title">Shipping and refunds</h2>
      {outcome}
      <LoadError error={error} retry={reload} />
      {fulfilment?.trial && (
        <p>
          <strong>This is a trial order.</strong> No money was paid, so do not ship it. It cannot be changed.
        </p>
      )}
      {props && !fulfilment.trial && (
        <>
          <p>
            Paid {money(fulfilment.paid)}
            {fulfilment.refunded.minor > 0 && `, refunds ${money(fulfilment.refunded)}`}
            {fulfilment.charged_back.minor > 0 && `, returned by the bank ${money(fulfilment.charged_back)}`}.{' '}
            <a href={withBase(`/admin/v1/orders/${orderId}/receipt`)} target="_blank">
              Receipt
            </a>
            {hasPackingSlip(fulfilment) && (
              <>
                {' '}
                ·{' '}
                <a href={withBase(`/admin/v1/packing/slips?orders=${orderId}`)} target="_blank">
                  Packing slip
                </a>
              </>
            )}
          </p>
          <Disputes {...props} />
          <UnshippedAfterLostDispute {...props} />
          <RefundsDue {...props} />
          <DeliveryDue {...props} />
          <Withdrawals {...props} />
          <UnmatchedRefunds {...props} />
          <Lines {...props} />
          <NeedsScope scope="orders" task="Shipping and refunding">
            <Forms {...props} order={order} />
          </NeedsScope>
          <Shipments {...props} />
          <Refunds {...props} />
          <OrderMessages orderId={orderId} version={fulfilment.version} />
        </>
      )}
    </section>
  );
}
