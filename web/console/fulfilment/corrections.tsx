// The forms that correct a paid order: its recipient and e-mail address, and a shipment's tracking data.
import { useState } from 'react';
import type { Schema } from '../../shared/schema';
import type { Order } from '../api';
import { Field } from '../field';
import { SubmissionForm, SubmitOrCancel, useSubmission } from '../submission';
import type { ActionProps } from './action_buttons';
import type { Texts } from './form_values';
import type { Shipment } from './types';

type FormProps = ActionProps & { onClose: () => void };

// A correction replaces all its fields. `Name` lists them from the request's schema, so that a field
// without a label or a stored value fails the type check.
interface CorrectionProps<Name extends string> extends FormProps {
  name: string;
  path: string; // Below the order.
  labels: Record<Name, string>;
  initial: Record<Name, string | null | undefined>;
  requestOf?: (texts: Texts) => object;
  note: string;
}

function CorrectionForm<Name extends string>({
  fulfilment,
  report,
  onClose,
  name,
  path,
  labels,
  initial,
  requestOf = (texts) => texts,
  note,
}: CorrectionProps<Name>) {
  const fields = Object.keys(labels) as Name[];
  // The form keeps the version that it was filled from, so that it cannot undo another operator's correction.
  const [version] = useState(fulfilment.version);
  const [texts, setTexts] = useState(() => Object.fromEntries(fields.map((field) => [field, initial[field] ?? ''])));
  const finish: typeof report = (...outcome) => {
    onClose();
    report(...outcome);
  };
  const { submit, failure, busy } = useSubmission(finish);
  const save = async () => {
    if (await submit(`/admin/v1/orders/${fulfilment.order_id}/${path}`, { version, ...requestOf(texts) }))
      finish('The correction is saved.');
  };
  const errorOf = (field: string) =>
    Object.entries(failure.errors).find(([pointer]) => pointer.endsWith(`/${field}`))?.[1];
  return (
    <SubmissionForm
      name={name}
      failure={failure}
      onSubmit={save}
      buttons={<SubmitOrCancel label="Save" busy={busy} onCancel={onClose} />}
    >
      <p>{note}</p>
      <div className="book-fields">
        {fields.map((field) => (
          <Field
            key={field}
            label={labels[field]}
            wide
            value={texts[field]}
            error={errorOf(field)}
            onChange={(text) => setTexts({ ...texts, [field]: text })}
          />
        ))}
      </div>
    </SubmissionForm>
  );
}

export const TrackingForm = ({
  shipment: { id, carrier, tracking_number, tracking_url },
  ...props
}: FormProps & { shipment: Shipment }) => (
  <CorrectionForm<Exclude<keyof Schema<'TrackingRequest'>, 'version'>>
    {...props}
    name="Tracking"
    path={`shipments/${id}/tracking`}
    note="The customer gets the new details by e-mail."
    labels={{ carrier: 'Carrier', tracking_number: 'Tracking number', tracking_url: 'Tracking link' }}
    initial={{ carrier, tracking_number, tracking_url }}
  />
);

export const EmailForm = ({ order, ...props }: FormProps & { order: Order }) => (
  <CorrectionForm<'email'>
    {...props}
    name="E-mail address"
    path="recipient"
    labels={{ email: 'E-mail address' }}
    initial={{ email: order.operator.customer.email }}
    note="The new address gets the confirmation and can see and cancel this order, so make sure that the request comes from the customer."
  />
);

const ADDRESS_LABELS = {
  name: 'Recipient',
  line1: 'Street',
  line2: 'Second line',
  postal_code: 'Postal code',
  city: 'City',
  region: 'State or region',
  country: 'Country code',
};

export const RecipientForm = ({ order: { operator }, ...props }: FormProps & { order: Order }) => (
  <CorrectionForm<keyof Schema<'ShippingAddress'>>
    {...props}
    name="Recipient"
    path="recipient"
    labels={ADDRESS_LABELS}
    requestOf={(shipping_address) => ({ shipping_address })}
    initial={{ name: operator.customer.name, ...(operator.shipping_address ?? operator.billing_address) }}
    note="The tax and the delivery price must stay the same. Fraud detection does not check the new address."
  />
);
