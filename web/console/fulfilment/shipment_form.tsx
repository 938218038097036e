// The form that records a shipment of all or some of an order's remaining books.
import { useState } from 'react';
import { orderNumber } from '../../shared/order_number';
import { Checkbox } from '../components';
import { Field } from '../field';
import { fullNameOf } from '../offer';
import { plural } from '../format';
import type { ReportOutcome } from '../outcome';
import { SubmissionForm, SubmitOrCancel, useSubmission } from '../submission';
import { quantityError, readQuantities, trackingUrlFor, type Texts, type Tracking } from './form_values';
import type { Line } from './types';

const STORAGE_KEY = 'bookstore-console-tracking';

// Local storage may be blocked or full. The form then starts empty.
function previousTracking(): Tracking {
  const empty = { carrier: '', number: '', url: '' };
  try {
    return { ...empty, ...JSON.parse(localStorage.getItem(STORAGE_KEY) ?? '{}') };
  } catch {
    return empty;
  }
}

function rememberTracking(tracking: Tracking) {
  const previous = previousTracking();
  // A parcel without a link keeps the carrier's earlier link as the pattern.
  if (tracking.carrier === previous.carrier && !tracking.url) return;
  try {
    localStorage.setItem(STORAGE_KEY, JSON.stringify(tracking));
  } catch {
    /* See previousTracking(). */
  }
}

// The link follows from the previous parcel's until the operator types one.
function useTrackingInput() {
  const [previous] = useState(previousTracking);
  const [carrier, setCarrier] = useState(previous.carrier);
  const [number, setNumber] = useState('');
  const [typedUrl, setTypedUrl] = useState<string>();
  const url = typedUrl ?? trackingUrlFor(previous, carrier, number);
  return { carrier, number, url, setCarrier, setNumber, setTypedUrl };
}

function TrackingFields({ input, errors }: { input: ReturnType<typeof useTrackingInput>; errors: Texts }) {
  const { carrier, number, url, setCarrier, setNumber, setTypedUrl } = input;
  return (
    <div className="book-fields">
      <Field label="Carrier" value={carrier} error={errors['/carrier']} hint="Such as DHL." onChange={setCarrier} />
      <Field
        label="Tracking number"
        value={number}
        error={errors['/tracking_number']}
        hint="Optional."
        onChange={setNumber}
      />
      <Field
        label="Tracking link"
        value={url}
        error={errors['/tracking_url']}
        wide
        inputMode="url"
        onChange={setTypedUrl}
        hint="Optional. If it contains the number, it is filled in for the next parcel."
      />
    </div>
  );
}

interface ShipmentFormProps {
  orderId: string;
  version: number;
  lines: Pick<Line, 'book_id' | 'title' | 'condition' | 'offer' | 'to_ship'>[];
  report: ReportOutcome;
  onClose: () => void;
}

export function ShipmentForm({ orderId, version, lines, report, onClose }: ShipmentFormProps) {
  const { submit, reject, failure, busy } = useSubmission(
    report,
    `Do not send the parcel of order ${orderNumber(orderId)} yet: the order has changed, and the shipment was not saved. If the order has left the packing list, it was canceled, refunded or shipped in the meantime.`,
  );
  const trackingInput = useTrackingInput();
  const [partial, setPartial] = useState(false);
  const [quantities, setQuantities] = useState<Texts>({});
  const rows = lines
    .filter(({ to_ship }) => to_ship > 0)
    .map((line) => ({ ...line, name: line.book_id, available: line.to_ship }));
  const textOf = ({ name, available }: (typeof rows)[number]) =>
    (partial ? quantities[name] : undefined) ?? `${available}`;
  const { chosen, errors } = readQuantities(rows, textOf);
  const copies = chosen.reduce((sum, { quantity }) => sum + quantity, 0);

  const save = async () => {
    if (Object.keys(errors).length > 0) return reject(errors);
    if (copies === 0) return reject({}, 'Enter the number of copies in this parcel.');
    const { carrier, number, url } = trackingInput;
    const tracking = { carrier: carrier.trim(), number: number.trim(), url: url.trim() };
    const saved = await submit(`/admin/v1/orders/${orderId}/shipments`, {
      version,
      lines: chosen.map(({ book_id, quantity }) => ({ book_id, quantity })),
      carrier: tracking.carrier,
      tracking_number: tracking.number,
      tracking_url: tracking.url,
    });
    if (!saved) return;
    rememberTracking(tracking);
    onClose();
    report(`Order ${orderNumber(orderId)}: ${plural(copies, 'copy', 'copies')} shipped with ${tracking.carrier}.`);
  };
  return (
    <SubmissionForm
      name="Shipment"
      failure={failure}
      onSubmit={save}
      buttons={<SubmitOrCancel label="Mark as shipped" busy={busy} onCancel={onClose} />}
    >
      <TrackingFields input={trackingInput} errors={failure.errors} />
      {(partial || copies > 1) && (
        <Checkbox checked={partial} onChange={setPartial}>
          Ship only some of the books
        </Checkbox>
      )}
      {partial && (
        <div className="quantities">
          {rows.map((row) => (
            <Field
              key={row.name}
              label={fullNameOf(row)}
              value={textOf(row)}
              error={quantityError(failure.errors, row, chosen)}
              inputMode="numeric"
              hint={`of ${row.available} to ship`}
              onChange={(text) => setQuantities({ ...quantities, [row.name]: text })}
            />
          ))}
        </div>
      )}
    </SubmissionForm>
  );
}
