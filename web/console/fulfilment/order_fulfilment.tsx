// The part of the order page for a paid order: books, shipments, refunds, disputes and withdrawal.
import { useRef, useState } from 'react';
import { money } from '../../shared/money';
import { withBase } from '../../shared/site';
import { LoadError } from '../components';
import { date } from '../format';
import { OrderMessages } from '../messages/message_list';
import { useOutcome } from '../outcome';
import { usePolling, useResource } from '../requests';
import { NeedsScope } from '../session';
import { RefundForm } from './refund_form';
import { ActionButtons, Refunds, UnmatchedRefunds, titleOf, type ActionProps } from './refunds';
import { ShipmentForm } from './shipment_form';
import { FULFILMENT_STATUSES, type Fulfilment } from './types';

const DISPUTES = {
  open: 'Shipments and refunds are blocked until it is decided. Submit your evidence in the provider’s dashboard.',
  lost: 'The bank has returned the money to the customer. Shipments and refunds stay blocked.',
  won: 'You keep the money.',
};

const Disputes = ({ fulfilment }: { fulfilment: Fulfilment }) => fulfilment.disputes.map(({ id, status, reason, amount }) => (
  <div key={id} className={status === 'won' ? 'notice' : 'notice bad'}>
    <p>A dispute of {money(amount)} is {status}{reason && ` (${reason.replaceAll('_', ' ')})`}.</p>
    <p>{DISPUTES[status]}</p>
  </div>
));

function Withdrawal(props: ActionProps) {
  const { withdrawal, order_id } = props.fulfilment;
  const close = { name: 'Close without a refund', path: `orders/${order_id}/withdrawal/close`, question: 'Close the withdrawal without a further refund?', done: 'The withdrawal is closed.' };
  return withdrawal && (
    <div className={withdrawal.open ? 'notice wait' : 'notice'}>
      <p>The customer withdrew from the purchase on {date(withdrawal.declared_at)}.</p>
      {withdrawal.note && <p>Their note: “<bdi>{withdrawal.note}</bdi>”</p>}
      <p>{withdrawal.open ? 'Refund the returned books and any unshipped ones to close the withdrawal.' : 'The withdrawal is closed.'}</p>
      {withdrawal.open && <ActionButtons {...props} actions={[close]} />}
    </div>
  );
}

const Lines = ({ fulfilment }: { fulfilment: Fulfilment }) => (
  <table className="copies" aria-label="Copies">
    <thead><tr><th scope="col">Book</th>{['To ship', 'Shipped', 'Refunded'].map((name) => <th key={name} scope="col" className="number">{name}</th>)}</tr></thead>
    <tbody>{fulfilment.lines.map(({ book_id, title, to_ship, shipped, refunded_unshipped, returned }) => (
      <tr key={book_id}><th scope="row"><bdi>{title}</bdi></th>{[to_ship, shipped, refunded_unshipped + returned].map((copies, i) => <td key={i} className="number">{copies}</td>)}</tr>
    ))}</tbody>
  </table>
);

const Shipments = ({ fulfilment }: { fulfilment: Fulfilment }) => fulfilment.shipments.length > 0 && <>
  <h3>Shipments</h3>
  <ul className="records" aria-label="Shipments">{fulfilment.shipments.map(({ id, created_at, carrier, tracking_number, tracking_url, lines }) => (
    <li key={id}>
      <p><b><bdi>{carrier}</bdi></b> {tracking_url ? <a href={tracking_url} target="_blank" rel="noreferrer">{tracking_number || 'Tracking'}</a> : tracking_number}</p>
      <p className="soft">{date(created_at)}</p>
      <ul>{lines.map(({ book_id, quantity }) => <li key={book_id}>{quantity} × <bdi>{titleOf(fulfilment, book_id)}</bdi></li>)}</ul>
    </li>
  ))}</ul>
</>;

const hasCopiesToShip = ({ lines }: Fulfilment) => lines.some(({ to_ship }) => to_ship > 0);
const isDisputed = ({ disputes }: Fulfilment) => disputes.some(({ status }) => status !== 'won');

function Forms({ fulfilment, report }: ActionProps) {
  const { order_id, version, lines, refundable } = fulfilment;
  const [chosen, setOpen] = useState<'shipment' | 'refund'>();
  const buttons = useRef<HTMLDivElement>(null);
  const close = () => { setOpen(undefined); buttons.current?.focus(); };
  const canShip = hasCopiesToShip(fulfilment);
  const canRefund = canShip || refundable.minor > 0 || lines.some(({ returnable }) => returnable > 0);
  // A concurrent change may leave nothing to ship or refund.
  const open = chosen && { shipment: canShip, refund: canRefund }[chosen] ? chosen : undefined;
  if (isDisputed(fulfilment)) return null;
  return <>
    <div ref={buttons} className="actions" tabIndex={-1}>{!open && <>
      {canShip && <button className="button" onClick={() => setOpen('shipment')}>Record shipment</button>}
      {canRefund && <button className="button second" onClick={() => setOpen('refund')}>Refund</button>}
    </>}</div>
    {open === 'shipment' && <ShipmentForm orderId={order_id} version={version} lines={lines} report={report} onClose={close} />}
    {open === 'refund' && <RefundForm fulfilment={fulfilment} report={report} onClose={close} />}
  </>;
}

const hasPackingSlip = (fulfilment: Fulfilment) => hasCopiesToShip(fulfilment) && !isDisputed(fulfilment) && fulfilment.unmatched_refunds.length === 0
  && !fulfilment.withdrawal?.open && fulfilment.refundable.minor > 0;

export function OrderFulfilment({ orderId }: { orderId: string }) {
  const { data: fulfilment, error, reload } = useResource<Fulfilment>(`/admin/v1/orders/${orderId}/fulfilment`);
  usePolling(fulfilment?.refunds.some(({ status }) => status === 'requested' || status === 'pending') ?? false, fulfilment?.version, reload);
  const { report, outcome } = useOutcome(reload);
  const props = fulfilment && { fulfilment, report };
  return (
    <section className="fulfilment" aria-labelledby="fulfilment-title" aria-busy={!fulfilment && !error}>
      <h2 id="fulfilment-title">Shipping and refunds</h2>
      {outcome}
      <LoadError error={error} retry={reload} />
      {props && <>
        <p><b>{FULFILMENT_STATUSES[fulfilment.status]}.</b> Paid {money(fulfilment.paid)}{fulfilment.refunded.minor > 0 && `, refunds ${money(fulfilment.refunded)}`}.{' '}
          <a href={withBase(`/admin/v1/orders/${orderId}/receipt`)} target="_blank">Receipt</a>
          {hasPackingSlip(fulfilment) && <> · <a href={withBase(`/admin/v1/packing/slips?orders=${orderId}`)} target="_blank">Packing slip</a></>}
        </p>
        <Disputes {...props} />
        <Withdrawal {...props} />
        <UnmatchedRefunds {...props} />
        <Lines {...props} />
        <NeedsScope scope="orders" task="Shipping and refunding"><Forms {...props} /></NeedsScope>
        <Shipments {...props} />
        <Refunds {...props} />
        <OrderMessages orderId={orderId} version={fulfilment.version} />
      </>}
    </section>
  );
}
