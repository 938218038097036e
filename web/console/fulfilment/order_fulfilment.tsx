// The part of the order page for a paid order: books, shipments, refunds, disputes and withdrawal.
import { useRef, useState } from 'react';
import { money } from '../../shared/money';
import { withBase } from '../../shared/site';
import type { Order } from '../api';
import { LineName } from '../offer';
import { LoadError } from '../components';
import { OrderMessages } from '../messages/message_list';
import { useOutcome } from '../outcome';
import { useResource } from '../requests';
import { NeedsScope } from '../session';
import type { ActionProps } from './action_buttons';
import { EmailForm, RecipientForm } from './corrections';
import { DeliveryDue, Disputes, RefundsDue, UnshippedAfterLostDispute, Withdrawals } from './notices';
import { RefundForm } from './refund_form';
import { Refunds, UnmatchedRefunds } from './refunds';
import { canShip, hasOpenDispute, hasPackingSlip } from './selectors';
import { ShipmentForm } from './shipment_form';
import { Shipments } from './shipments';
import type { Fulfilment } from './types';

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
      {fulfilment.lines.map(({ book_id, to_ship, shipped, refunded_unshipped, returned, ...line }) => (
        <tr key={book_id}>
          <th scope="row">
            <LineName line={line} />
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
