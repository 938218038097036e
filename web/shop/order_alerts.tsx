// A banner on every page that reports order outcomes which the shopper has not seen. Without it, a
// shopper who left the checkout might order twice or wait for an order that failed.
import { useEffect } from 'react';
import { pollOrder, isSending, resolveAttempt } from './submit_attempt';
import { markSeen, useStore } from './storage';
import { Link, type Route } from '../shared/router';

const CHECKOUT = '/cart/checkout';

const Alert = ({ message, link, href = CHECKOUT }: { message: string; link: string; href?: string }) => (
  <aside className="meanwhile" aria-label="Your order"><p className="notice wait" role="alert"><span>{message}</span> <Link href={href}>{link}</Link></p></aside>
);

// Resolves the pending submit attempt and polls all unfinished orders, except the one that the
// current order page already tracks.
function useOutcomes(path: string) {
  const { cart, placed } = useStore();
  useEffect(() => { if (cart?.press) resolveAttempt(cart.key, cart.press.id); }, [cart?.press?.id]);
  const unfinished = placed.filter(({ id, items }) => items && path !== `/orders/${id}`).map(({ id }) => id);
  useEffect(() => {
    const stop = new AbortController();
    for (const id of unfinished) pollOrder(id, stop.signal);
    return () => stop.abort();
  }, [unfinished.join()]);
}

export function OrderAlerts({ path }: Route) {
  const { cart, placed } = useStore();
  useOutcomes(path);
  const unseen = placed.filter((order) => order.unseen);
  const shown = unseen.find(({ id }) => path === `/orders/${id}`);
  useEffect(() => { if (shown) markSeen(shown.id); }, [shown]);
  const order = unseen.find((candidate) => candidate !== shown);
  const subject = order === placed[0] ? 'Your order' : 'An earlier order';
  if (order && !order.key) return <Alert message={`${subject} could not be completed, and nothing was charged for it.`} link="See why" href={`/orders/${order.id}`} />;
  if (order) return <Alert message={`${subject} reached us after you had left the checkout.`} link="See what you ordered" href={`/orders/${order.id}`} />;
  if (path === CHECKOUT) return null;
  if (isSending(cart?.press)) return <Alert message="Another tab is placing your order." link="See it, or stop it" />;
  if (cart?.press) return <Alert message="Your order has not been confirmed yet. It may still arrive as it was sent." link="See what was sent" />;
  if (!cart?.untold) return null;
  if (cart.untold.code === 'order_lost') return <Alert message="Your card was charged, but we could not complete your order." link="See what to do" />;
  if (['perhaps', 'key_reused'].includes(cart.untold.code)) return <Alert message="Your order may have reached us." link="Find out" />;
  return <Alert message="Your order was not placed, and nothing was charged." link="See why" />;
}
