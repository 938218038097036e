// What became of an order while the shopper was not at the checkout. Who is not told buys again, or waits
// for books that never come.
import { useEffect } from 'react';
import { awaitEnd, isSending, lookBack } from './buying';
import { seen, useKept } from './storage';
import { Link, type Place } from '../shared/router';

const CHECKOUT = '/cart/checkout';

const Told = ({ what, link, href = CHECKOUT }: { what: string; link: string; href?: string }) => (
  <aside className="meanwhile" aria-label="Your order"><p className="notice wait" role="alert"><span>{what}</span> <Link href={href}>{link}</Link></p></aside>
);

// Keeps up with all that is undecided, but for the order that this page follows itself.
function useOutcomes(path: string) {
  const { cart, placed } = useKept();
  useEffect(() => { if (cart?.press) lookBack(cart.key, cart.press.id); }, [cart?.press?.id]);
  const open = placed.filter(({ id, items }) => items && path !== `/orders/${id}`).map(({ id }) => id);
  useEffect(() => {
    const stop = new AbortController();
    for (const id of open) awaitEnd(id, stop.signal);
    return () => stop.abort();
  }, [open.join()]);
}

export function Unseen({ path }: Place) {
  const { cart, placed } = useKept();
  useOutcomes(path);
  const unseen = placed.filter((order) => order.unseen);
  const shown = unseen.find(({ id }) => path === `/orders/${id}`);
  useEffect(() => { if (shown) seen(shown.id); }, [shown]);
  const order = unseen.find((one) => one !== shown);
  const which = order === placed[0] ? 'Your order' : 'An earlier order';
  if (order && !order.key) return <Told what={`${which} did not work out, and nothing was charged for it.`} link="See why" href={`/orders/${order.id}`} />;
  if (order) return <Told what={`${which} reached us after you had left the checkout.`} link="See what you ordered" href={`/orders/${order.id}`} />;
  if (path === CHECKOUT) return null;
  if (isSending(cart?.press)) return <Told what="Another tab is placing your order." link="See it, or stop it" />;
  if (cart?.press) return <Told what="An order of yours has had no answer yet. It may still arrive as it was sent." link="See what was sent" />;
  if (!cart?.untold) return null;
  if (['perhaps', 'key_reused'].includes(cart.untold.code)) return <Told what="Your order may have reached us." link="Find out" />;
  return <Told what="Your order was not placed, and nothing was charged." link="See why" />;
}
