// The order history of this browser's customer, or of an order link's address, newest first.
import { useCallback, useEffect, useRef, useState } from 'react';
import { isPermanent, apiRequest, stageOf, type Order } from './api';
import { adoptLink, linkExpired, linkToken, orderRequest } from './order_link';
import { SendForm } from './send_form';
import { store, useStore } from './storage';
import { Covers, Title, offerText, formatDate, money } from './components';
import { t } from './messages';
import { Link, useRoute, useTitle } from '../shared/router';
import type { Schema } from '../shared/schema';
import { offerOfLine } from '../shared/offer';
import { orderNumber } from '../shared/order_number';
import { useShop } from './shop_info';
import { useOrderCovers } from './order_covers';

const PAGE_SIZE = 10;

// CSS class by order status.
const TONES: Partial<Record<ReturnType<typeof stageOf>, string>> = {
  completed: 'good',
  partly_shipped: 'good',
  shipped: 'good',
  awaiting_payment: 'wait',
  in_review: 'wait',
  needs_attention: 'wait',
  failed: 'bad',
  rejected: 'bad',
  canceled: 'over',
};

type ListedOrder = Schema<'CustomerOrder'> | Order;
interface Page {
  items: ListedOrder[];
  next_cursor: string | null;
}

// Fetches one page of orders by link or customer token. Without a token, or if the server rejects the
// request, falls back to the order ids stored in this browser; the cursor is then a numeric offset,
// and the orders have only their status.
async function readOrders(cursor: string | null): Promise<Page> {
  const { token, placed } = store.read();
  if ((token || linkToken()) && !/^\d+$/.test(cursor ?? '')) {
    try {
      const { body } = await orderRequest<Schema<'CustomerOrderPage'>>(
        undefined,
        `/v1/customers/me/orders?${new URLSearchParams({ limit: `${PAGE_SIZE}`, ...(cursor && { cursor }) })}`,
      );
      return body;
    } catch (error) {
      if (!isPermanent(error)) throw error;
    }
  }
  const from = Number(cursor ?? 0);
  const ignoreClientError = (error: unknown) => {
    if (isPermanent(error)) return undefined;
    throw error;
  };
  const orders = await Promise.all(
    placed
      .slice(from, from + PAGE_SIZE)
      .map(({ id }) => apiRequest<Order>(`/v1/orders/${id}`).then(({ body }) => body, ignoreClientError)),
  );
  return {
    items: orders.flatMap((order) => order ?? []),
    next_cursor: placed.length > from + PAGE_SIZE ? `${from + PAGE_SIZE}` : null,
  };
}

function Entry({ order }: { order: ListedOrder }) {
  const { id, created_at } = order;
  const status = stageOf(order);
  const lines = order.lines ?? [];
  const covers = useOrderCovers(lines);
  return (
    <li>
      {covers ? <Covers books={covers} /> : <div className="standing" />}
      <div>
        <h2>
          <Link href={`/orders/${id}`}>{formatDate(created_at)}</Link>
        </h2>
        <p className="small soft">
          {t('order.number')} {orderNumber(id)}
        </p>
        {'damaged' in order && <p>{t('orders.damaged')}</p>}
        <p className="small">
          {lines.map(({ title, ...line }, i) => [
            i > 0 && ', ',
            <Title key={i} title={title} />,
            offerText(offerOfLine(line)) && ` (${offerText(offerOfLine(line))})`,
          ])}
        </p>
      </div>
      <p className={`state ${TONES[status] ?? ''}`}>
        {t(`orders.status.${status === 'submitting' ? 'received' : status}`)}
      </p>
      <p className="number">{order.totals && money(order.totals.grand)}</p>
    </li>
  );
}

async function requestLink(email: string) {
  await apiRequest('/v1/order-links', { method: 'POST', body: { email } });
  return t('orders.link.sent');
}

// Returns the orders loaded so far. Starts again when this browser places an order or one of its orders ends.
function useOrderHistory() {
  const [page, setPage] = useState<Page>();
  const [offline, setOffline] = useState(false);
  const { placed } = useStore();
  const newestId = placed[0]?.id;
  const unfinishedCount = placed.filter(({ items }) => items).length;
  const route = useRoute(); // Changes when a link is opened in a tab that already shows this page.
  const lastRequest = useRef(0); // Responses to earlier requests are discarded.
  const loadMore = useCallback(async (previous: Page) => {
    const request = ++lastRequest.current;
    const next = await readOrders(previous.next_cursor).catch(() => undefined);
    if (request !== lastRequest.current) return 'superseded';
    setOffline(!next);
    if (next) setPage({ ...next, items: [...previous.items, ...next.items] });
    return next ? 'loaded' : 'failed';
  }, []);
  useEffect(() => {
    adoptLink();
    let retryTimer = 0;
    const loadFirstPage = async () => {
      if ((await loadMore({ items: [], next_cursor: null })) === 'failed')
        retryTimer = window.setTimeout(loadFirstPage, 3000);
    };
    loadFirstPage();
    return () => {
      lastRequest.current += 1;
      clearTimeout(retryTimer);
    };
  }, [route, newestId, unfinishedCount, loadMore]);
  return { page, offline, loadMore };
}

export function Orders() {
  useShop(); // Renders again when the shop's time zone is known.
  useTitle(t('orders.title'));
  const { page, offline, loadMore } = useOrderHistory();
  const { cart } = useStore();
  return (
    <main id="main" className="orders" tabIndex={-1} aria-busy={!page}>
      <h1>{t('orders.title')}</h1>
      {offline && (
        <p className="notice wait" role="status">
          <span>{t('notice.offline.summary')}</span> {t('orders.offline')}
        </p>
      )}
      {linkExpired && (
        <p className="notice wait" role="alert">
          {t('orders.link.expired')}
        </p>
      )}
      {page && page.items.length > 0 && (
        <ul>
          {page.items.map((order) => (
            <Entry key={order.id} order={order} />
          ))}
        </ul>
      )}
      {page?.next_cursor && (
        <button className="button second" onClick={() => loadMore(page)}>
          {t('orders.older')}
        </button>
      )}
      {page && !page.items.length && !cart?.press && (
        <div className="empty">
          <p>{t('orders.empty')}</p>
          <Link className="button" href="/">
            {t('cart.find_book')}
          </Link>
        </div>
      )}
      {page && (
        <SendForm
          intro={t('orders.link.text')}
          label={t('checkout.email')}
          button={t('orders.link.send')}
          send={requestLink}
          type="email"
          autoComplete="email"
          required
        />
      )}
    </main>
  );
}
