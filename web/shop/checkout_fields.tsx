// The checkout's fields for delivery and payment.
import type { ReactNode } from 'react';
import type { Money } from './api';
import { Address, Field, type Form } from './form';
import { t } from './messages';
import { SandboxCard, StripeCard } from './payment/card_fields';
import { BILLING, SHIPPING, billingSameAsShipping } from './request';
import type { Card } from './payment/use_card';
import { CONTACT_FIELDS } from './contact';

// `locked` disables the fields during a submit attempt, because edits would not be part of the
// order.
interface FieldsetProps {
  form: Form;
  locked: boolean;
}

export const DeliveryFields = ({ form, locked, served }: FieldsetProps & { served: string[] }) => (
  <fieldset disabled={locked}>
    <legend>{t('checkout.delivery')}</legend>
    {Object.entries(CONTACT_FIELDS).map(([name, { label, optional, input }]) => (
      <Field key={name} {...input} form={form} name={`/customer/${name}`} label={t(label)} optional={optional} />
    ))}
    <Field form={form} name={`${SHIPPING}/name`} label={t('checkout.name')} autoComplete="shipping name" dir="auto" />
    <Address form={form} prefix={SHIPPING} purpose="shipping" served={served} />
  </fieldset>
);

// The card of an attempt without an outcome, which the next attempt uses again.
const SavedCard = ({ card: { saved, discard } }: { card: Card }) => (
  <p>
    {t('payment.saved_card', { last4: saved?.last4 })}{' '}
    <button type="button" className="button text" onClick={discard}>
      {t('order.other_card')}
    </button>
  </p>
);

interface CardFieldsProps {
  form: Form;
  card: Card;
  publishableKey?: string;
  total?: Money;
  readOnly: boolean;
}

export function CardFields({ form, card, publishableKey, total, readOnly }: CardFieldsProps) {
  if (card.saved) return <SavedCard card={card} />;
  if (!publishableKey) return <SandboxCard form={form} />;
  return <StripeCard publishableKey={publishableKey} total={total} readOnly={readOnly} handle={card.element} />;
}

export function PaymentFields({ form, locked, children }: FieldsetProps & { children: ReactNode }) {
  const same = billingSameAsShipping(form.values);
  return (
    <fieldset disabled={locked}>
      <legend>{t('checkout.payment')}</legend>
      <label className="tick">
        <input
          type="checkbox"
          checked={same}
          onChange={({ target }) => {
            form.set('same', target.checked ? 'yes' : 'no');
            // Default to the shipping country.
            if (!form.values[`${BILLING}/line1`]) form.set(`${BILLING}/country`, form.values[`${SHIPPING}/country`]);
          }}
        />{' '}
        {t('checkout.same_address')}
      </label>
      {!same && (
        <div id="bill">
          <Field
            form={form}
            name="/customer/name"
            label={t('checkout.billing_name')}
            autoComplete="billing name"
            dir="auto"
          />
          <Address form={form} prefix={BILLING} purpose="billing" />
        </div>
      )}
      {children}
    </fieldset>
  );
}
