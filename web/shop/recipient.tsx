// Shows where an order goes, so that the shopper can notice a typing mistake.
import { LOCALE } from '../shared/locale';
import { t } from './messages';
import type { Recipient } from './storage';

export const countryName = (code: string) => new Intl.DisplayNames(LOCALE, { type: 'region' }).of(code) ?? code;

// Terms and descriptions for a <dl>. The browser's translator must not alter what the shopper typed.
export function RecipientFacts({ to = [], country, email }: Recipient) {
  const parts = country ? [...to, countryName(country)] : to;
  return (
    <>
      {parts.length > 0 && (
        <>
          <dt>{t('order.goes_to')}</dt>
          <dd translate="no">{parts.map((part, i) => [i > 0 && ', ', <bdi key={i}>{part}</bdi>])}</dd>
        </>
      )}
      {email && (
        <>
          <dt>{t('checkout.email')}</dt>
          <dd translate="no">
            <bdi>{email}</bdi>
          </dd>
        </>
      )}
    </>
  );
}
