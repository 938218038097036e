// The shop's settings (GET /v1/shop) and the texts and links that follow from them.
import { useEffect, useState } from 'react';
import { apiRequest, type ShopInfo } from './api';
import { language, t } from './messages';
import { withBase } from '../shared/site';
import { setTimeZone } from '../shared/time_zone';

const RETRY_MS = 3000;

let cached: ShopInfo | undefined;

// Returns the cached settings at once and refreshes them. `shop` is undefined until the first
// response, and `offline` is true while that request fails.
export function useShop() {
  const [shop, setShop] = useState(cached);
  const [failures, setFailures] = useState(0);
  useEffect(() => {
    const apply = ({ body }: { body: ShopInfo }) => {
      setTimeZone(body.time_zone);
      setShop((cached = body));
    };
    const timer = setTimeout(
      () => apiRequest<ShopInfo>('/v1/shop').then(apply, () => setFailures(failures + 1)),
      failures && RETRY_MS,
    );
    return () => clearTimeout(timer);
  }, [failures]);
  return { shop, offline: !shop && failures > 0 };
}

// States what a book's price includes. While loading, a blank line reserves its space.
export function PriceNote() {
  const { shop } = useShop();
  const note = shop && t(shop.prices_include_tax ? 'price.tax_included' : 'price.tax_added');
  return <p className="small soft">{note ?? '\u00a0'}</p>;
}

// Links to the legal pages that the owner has written, which the server renders. `newTab` keeps the
// checkout open, whose card fields are never saved.
export function LegalLinks({ only, newTab }: { only?: string[]; newTab?: boolean }) {
  const pages = useShop().shop?.legal_pages.filter(({ id }) => only?.includes(id) ?? true);
  return (
    <>
      {pages?.map(({ id }) => (
        <a key={id} href={withBase(`/legal/${id}?language=${language}`)} target={newTab ? '_blank' : undefined}>
          {t(`legal.${id}`)}
        </a>
      ))}
    </>
  );
}
