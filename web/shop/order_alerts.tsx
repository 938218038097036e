// A banner on every page that reports order outcomes which the shopper has not seen. Without it, a
// shopper who left the checkout might order twice or wait for an order that failed.
import { useEffect } from 'react';
import { EARLIER_ORDER_CODES, pollOrder, isSending, resolveAttempt } from './submit_attempt';
import { t, type MessageKey } from './messages';
import { markSeen, useStore } from './storage';
import { Link, type Route } from '../shared/router';
import { useStableList } from '../shared/hooks';

const CHECKOUT = '/cart/checkout';

const Alert = ({ message, link, href = CHECKOUT }: { message: MessageKey; link: MessageKey; href?: string }) => (
  <aside className="meanwhile" aria-label={t('order.title')}>
    <p className="notice wait" role="alert">
      <span>{t(message)}</span> <Link href={href}>{t(link)}</Link>
    </p>
  </aside>
);

// Resolves the pending submit attempt and polls all unfinished orders, except the one that the
// current order page already tracks.
function useOutcomes(path: string) {
  const { cart, placed } = useStore();
  const key = cart?.key;
  const attemptId = cart?.press?.id;
  useEffect(() => {
    if (key && attemptId) resolveAttempt(key, attemptId);
  }, [key, attemptId]);
  const unfinished = useStableList(
    placed.filter(({ id, items }) => items && path !== `/orders/${id}`).map(({ id }) => id),
  );
  useEffect(() => {
    const stop = new AbortController();
    for (const id of unfinished) pollOrder(id, stop.signal);
    return () => stop.abort();
  }, [unfinished]);
}

export function OrderAlerts({ path }: Route) {
  const { cart, placed } = useStore();
  useOutcomes(path);
  const unseen = placed.filter((order) => order.unseen);
  const shown = unseen.find(({ id }) => path === `/orders/${id}`);
  useEffect(() => {
    if (shown) markSeen(shown.id);
  }, [shown]);
  const unpaid = placed.find(({ id, awaitsPayment }) => awaitsPayment && path !== `/orders/${id}`);
  // The checkout shows the same message if the order is that of its cart.
  if (unpaid)
    return path === CHECKOUT && unpaid.key === cart?.key ? null : (
      <Alert message="alert.unpaid" link="alert.pay_or_cancel" href={`/orders/${unpaid.id}`} />
    );
  const order = unseen.find((candidate) => candidate !== shown);
  const isLatest = order === placed[0];
  if (order && !order.key)
    return (
      <Alert
        message={isLatest ? 'alert.failed' : 'alert.earlier_failed'}
        link="alert.see_why"
        href={`/orders/${order.id}`}
      />
    );
  if (order)
    return (
      <Alert
        message={isLatest ? 'alert.arrived' : 'alert.earlier_arrived'}
        link="alert.see_order"
        href={`/orders/${order.id}`}
      />
    );
  if (path === CHECKOUT) return null;
  if (isSending(cart?.press)) return <Alert message="alert.other_tab" link="alert.see_or_stop" />;
  if (cart?.press) return <Alert message="alert.unconfirmed" link="alert.see_sent" />;
  if (!cart?.untold) return null;
  if (cart.untold.code === 'order_lost') return <Alert message="alert.lost" link="alert.see_advice" />;
  if (['perhaps', ...EARLIER_ORDER_CODES].includes(cart.untold.code))
    return <Alert message="alert.perhaps" link="alert.find_out" />;
  return <Alert message="alert.not_placed" link="alert.see_why" />;
}
