// The delivery times and prices on a book's page.
import { apiRequest, type Money, type ShopInfo } from './api';
import { useOptional } from './cache';
import { t } from './messages';
import { countryName } from './recipient';
import { useShop } from './shop_info';
import { loadFromTab } from './tab_storage';
import { deliveryPrice, deliveryTerms } from './totals';
import { likelyRegion } from '../shared/locale';
import type { Schema } from '../shared/schema';

// Returns the served country to which the shopper most likely orders.
function destination({ countries, seller }: ShopInfo): string {
  const typed = loadFromTab<Record<string, string>>('typed')?.['/shipping_address/country'];
  return [typed, likelyRegion(), seller.country].find((code) => code && countries.includes(code)) ?? countries[0];
}

export function Delivery({ price }: { price: Money }) {
  const { shop } = useShop();
  const country = shop && destination(shop);
  const url = `/v1/delivery?country=${country}&currency=${price.currency}&goods_minor=${price.minor}`;
  const options = useOptional(country && url, () => apiRequest<Schema<'DeliveryOptionList'>>(url)).value?.body.items;
  if (!country || !options?.length) return null;
  return (
    <section className="delivery small" aria-labelledby="delivery-title">
      <h2 id="delivery-title">{t('delivery.to', { country: countryName(country) })}</h2>
      <ul>
        {options.map((option) => (
          <li key={option.shipping_class}>
            <span>
              {t(`delivery.${option.shipping_class}`)} <span className="soft">{deliveryTerms(option)}</span>
            </span>{' '}
            <span className="number">{deliveryPrice(option.price)}</span>
          </li>
        ))}
      </ul>
    </section>
  );
}
