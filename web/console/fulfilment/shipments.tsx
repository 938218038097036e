// An order's shipments, with the actions that correct or void one.
import { useRef, useState } from 'react';
import { date } from '../format';
import { fullNameOf } from '../offer';
import { ActionButtons, type ActionProps } from './action_buttons';
import { TrackingForm } from './corrections';
import { lineOf } from './selectors';
import type { Shipment } from './types';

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
            {quantity} × <bdi>{fullNameOf(lineOf(props.fulfilment, book_id))}</bdi>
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

export const Shipments = (props: ActionProps) =>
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
