// The choices in the checkout that change the total: the delivery method and the voucher.
import type { Quote } from './api';
import { isEnter } from './digits';
import { Field, type Form } from './form';
import { t } from './messages';
import { fieldMessage } from './problems';
import { deliveryPrice, deliveryTerms } from './totals';
import { money } from '../shared/money';

export function DeliveryOptions({ form, quote, locked }: { form: Form; quote: Quote; locked: boolean }) {
  const chosen = form.values.shipping_class || quote.shipping_class;
  return (
    <fieldset className="options" disabled={locked}>
      <legend>{t('delivery.method')}</legend>
      {quote.delivery_options.map((option) => (
        <label className="tick" key={option.shipping_class}>
          <input
            type="radio"
            name="delivery"
            checked={option.shipping_class === chosen}
            onChange={() => form.set('shipping_class', option.shipping_class)}
          />
          <span>
            {t(`delivery.${option.shipping_class}`)} <span className="small soft">{deliveryTerms(option)}</span>
          </span>{' '}
          <span className="number">{deliveryPrice(option.price)}</span>
        </label>
      ))}
    </fieldset>
  );
}

// Applies the typed code. Returns false if there is none, or if it was already applied or rejected.
export function applyNewVoucher({ values, set }: Form): boolean {
  const code = values['/voucher']?.trim();
  if (!code || values.voucher || values.voucher_error) return false;
  set('voucher', code);
  return true;
}

// The form's values hold the typed text ('/voucher'), the applied code (`voucher`) and the code of its
// rejection (`voucher_error`). The field is outside the <form>, so that Enter cannot place the order.
export function VoucherField({ form, quote, locked }: { form: Form; quote?: Quote; locked: boolean }) {
  const { voucher: applied, voucher_error: error, '/voucher': typed = '' } = form.values;
  const change = (text: string, code = '') => {
    form.set('/voucher', text);
    form.set('voucher', code);
    form.set('voucher_error', '');
  };
  const apply = () => change(typed, typed.trim());
  const message = error ? fieldMessage('/voucher', error, {}) : '';
  return (
    <fieldset className="voucher" disabled={locked}>
      <Field
        form={{ ...form, set: (_, text) => change(text), fieldErrors: { '/voucher': message } }}
        name="/voucher"
        label={t('voucher.label')}
        optional
        maxLength={64}
        autoComplete="off"
        autoCapitalize="characters"
        spellCheck={false}
        onKeyDown={({ nativeEvent }) => {
          if (isEnter(nativeEvent)) apply();
        }}
        after={
          <button className="button second" onClick={() => (applied ? change('') : apply())}>
            {t(applied ? 'cart.remove' : 'voucher.apply')}
          </button>
        }
      />
      <p role="status" className={message ? 'visually-hidden' : 'state good small'}>
        {message ||
          (applied && quote?.totals.discount && t('voucher.applied', { amount: money(quote.totals.discount) }))}
      </p>
    </fieldset>
  );
}
