// The shop: one page that follows the address. What a path shows is listed here, and in routes.json for
// the server.
import { Component, Suspense, lazy, type ComponentType, type ReactNode } from 'react';
import { createRoot } from 'react-dom/client';
import { BookPage } from './book';
import { CartPage } from './cart';
import { Help } from './help';
import { useKept } from './storage';
import { AtPlace, Link, go, useAddress, type Place } from '../shared/router';
import { Search } from './search';
import { Unseen } from './unseen';

// Pages that come when they are needed. One that does not come has no connection, or belongs to an older
// shop than the server's: the address is opened anew as soon as somebody answers there.
const later = <Page extends ComponentType<any>>(load: () => Promise<Page>) => lazy(() => load().then((page) => ({ default: page }), async () => {
  while (!await fetch(location.href).then(({ ok }) => ok, () => false)) await new Promise((resolve) => { setTimeout(resolve, 2000); });
  location.reload();
  return new Promise<never>(() => {});
}));
const Checkout = later(() => import('./checkout').then((page) => page.Checkout));
const OrderPage = later(() => import('./order').then((page) => page.OrderPage));
const Orders = later(() => import('./orders').then((page) => page.Orders));

const NoSuchPage = () => (
  <main id="main" className="order" tabIndex={-1}>
    <div><h1>There is no such page.</h1><p className="lead">But there are <Link href="/">books</Link>.</p></div>
  </main>
);

// A fault of ours takes down this page, not the way out of it.
class Fault extends Component<{ children: ReactNode }, { broken: boolean }> {
  override state = { broken: false };
  static getDerivedStateFromError = () => ({ broken: true });
  override render() {
    if (!this.state.broken) return this.props.children;
    return (
      <main id="main" className="order" tabIndex={-1}>
        <div role="alert"><h1>This page does not work.</h1><p className="lead">That is our fault. Your cart and your orders are safe. <a href={location.href}>Open it anew</a></p></div>
      </main>
    );
  }
}

function plain(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;  // half of a link
  }
}

function pageAt({ path }: Place): ReactNode {
  const [, first = '', second, third] = path.split('/').map(plain);
  if (third) return <NoSuchPage />;
  if (!first) return <Search />;
  if (first === 'books' && second) return <BookPage key={second} id={second} />;
  if (first === 'orders') return second ? <OrderPage key={second} id={second} /> : <Orders />;
  if (first === 'cart') return second === 'checkout' ? <Checkout /> : <CartPage />;
  if (first === 'help') return <Help />;
  return <NoSuchPage />;
}

function Head({ path }: Place) {
  const count = useKept().cart?.items.reduce((sum, { quantity }) => sum + quantity, 0) ?? 0;
  const paying = path === '/cart/checkout';
  return (
    <header className="head">
      <Link className="shop-name" href="/">Bookstore</Link>
      {path !== '/' && !paying && (
        <form role="search" action="/" onSubmit={(event) => {
          event.preventDefault();
          const q = new FormData(event.currentTarget).get('q')?.toString().trim();
          go(q ? `/?${new URLSearchParams({ q })}` : '/');
        }}><input type="search" name="q" aria-label="Find a book" placeholder="Find a book" maxLength={200} enterKeyHint="search" /></form>
      )}
      {paying ? <nav aria-label="Back"><Link href="/cart">Back to the cart</Link></nav> : (
        <nav aria-label="Yours">
          <Link href="/orders">Orders</Link>
          <Link href="/cart">Cart {count > 0 && <span className="count">{count}</span>}</Link>
        </nav>
      )}
    </header>
  );
}

function Shop() {
  const place = useAddress();
  return (
    <AtPlace value={place}>
      <a className="skip" href={place.path === '/' ? '#books' : '#main'} onClick={(event) => {
        event.preventDefault();
        document.querySelector<HTMLElement>('#books, main')?.focus();
      }}>Skip to the {place.path === '/' ? 'books' : 'page'}</a>
      <Head {...place} />
      <Unseen {...place} />
      <Fault key={place.path}><Suspense fallback={<main id="main" aria-busy tabIndex={-1} />}>{pageAt(place)}</Suspense></Fault>
      <footer className="foot small soft"><Link href="/help">How buying works</Link></footer>
    </AtPlace>
  );
}

createRoot(document.getElementById('shop')!).render(<Shop />);
