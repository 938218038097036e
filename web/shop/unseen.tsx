// An order that went on after the shopper had left the checkout. Who is not told of it buys again.
import { useEffect } from 'react';
import { seen, useKept } from './kept';
import { Link, type Place } from '../shared/place';

const Told = ({ what, link, href }: { what: string; link: string; href: string }) => (
  <aside className="meanwhile" aria-label="Your order"><p className="notice wait" role="alert"><span>{what}</span> <Link href={href}>{link}</Link></p></aside>
);

export function Unseen({ path }: Place) {
  const { cart, placed } = useKept();
  const unseen = placed.filter((order) => order.unseen);
  const shown = unseen.find(({ id }) => path === `/orders/${id}`);
  useEffect(() => { if (shown) seen(shown.id); }, [shown]);
  const order = unseen.find((one) => one !== shown);
  if (order) return <Told what="Your order reached us after you had left the checkout." link="See what you ordered" href={`/orders/${order.id}`} />;
  if (!cart?.sentAt || path === '/cart/checkout') return null;
  return <Told what="An order of yours has had no answer yet." link="See what became of it" href="/cart/checkout" />;
}
