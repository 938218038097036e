// Entry point of the shop, a single-page application. routeToPage() must list the same paths as
// routes.json, which the server uses.
import { Component, Suspense, lazy, useState, type ComponentType, type ReactNode } from 'react';
import { createRoot } from 'react-dom/client';
import { BookPage } from './book';
import { CartPage } from './cart';
import { Help } from './help';
import { LegalLinks } from './shop_info';
import { deleteExpiredOrders, useStore } from './storage';
import { RouteProvider, Link, navigate, useRouter, type Route } from '../shared/router';
import { Search } from './search';
import {
  LANGUAGES,
  language,
  loadLanguage,
  preferredLanguage,
  rememberLanguage,
  rich,
  t,
  type Language,
} from './messages';
import { tolerateTranslation } from '../shared/translation';
import { OrderAlerts } from './order_alerts';
import { LOGO_URL, SHOP_NAME, withBase } from '../shared/site';

// Loads a page's script on demand. Loading fails when the browser is offline or the server has a
// newer build; in both cases the page is reloaded as soon as the server responds.
const lazyPage = <Props extends object>(select: (pages: typeof import('./purchase_pages')) => ComponentType<Props>) =>
  lazy(() =>
    import('./purchase_pages').then(
      (pages) => ({ default: select(pages) }),
      async () => {
        while (
          !(await fetch(location.href).then(
            ({ ok }) => ok,
            () => false,
          ))
        )
          await new Promise((resolve) => {
            setTimeout(resolve, 2000);
          });
        location.reload();
        return new Promise<never>(() => {});
      },
    ),
  );
const Checkout = lazyPage((pages) => pages.Checkout);
const OrderPage = lazyPage((pages) => pages.OrderPage);
const Orders = lazyPage((pages) => pages.Orders);

const NotFoundPage = () => (
  <main id="main" className="order" tabIndex={-1}>
    <div>
      <h1>{t('shop.no_page')}</h1>
      <p className="lead">{rich('shop.no_page_advice', { link: <Link href="/">{t('shop.no_page_link')}</Link> })}</p>
    </div>
  </main>
);

// Confines a rendering error to the page content, so that the navigation keeps working.
class ErrorBoundary extends Component<{ children: ReactNode }, { failed: boolean }> {
  override state = { failed: false };
  static getDerivedStateFromError = () => ({ failed: true });
  override render() {
    if (!this.state.failed) return this.props.children;
    return (
      <main id="main" className="order" tabIndex={-1}>
        <div role="alert">
          <h1>{t('shop.broken')}</h1>
          <p className="lead">
            {t('shop.broken_advice')} <a href={location.href}>{t('shop.reload')}</a>
          </p>
        </div>
      </main>
    );
  }
}

function decodeSegment(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment; // Malformed escape, for example in a truncated link.
  }
}

function routeToPage({ path }: Route): ReactNode {
  const [, first = '', second, third] = path.split('/').map(decodeSegment);
  if (third) return <NotFoundPage />;
  if (!first) return <Search />;
  if (first === 'books' && second) return <BookPage key={second} id={second} />;
  if (first === 'orders') return second ? <OrderPage key={second} id={second} /> : <Orders />;
  if (first === 'cart') return second === 'checkout' ? <Checkout /> : <CartPage />;
  if (first === 'help') return <Help />;
  return <NotFoundPage />;
}

function Header({ path }: Route) {
  const count = useStore().cart?.items.reduce((sum, { quantity }) => sum + quantity, 0) ?? 0;
  const atCheckout = path === '/cart/checkout';
  return (
    <header className="head">
      <Link className="shop-name" href="/" translate="no">
        {LOGO_URL ? <img className="logo" alt={SHOP_NAME} src={LOGO_URL} /> : SHOP_NAME}
      </Link>
      {path !== '/' && !atCheckout && (
        <form
          role="search"
          action={withBase('/')}
          onSubmit={(event) => {
            event.preventDefault();
            const q = new FormData(event.currentTarget).get('q')?.toString().trim();
            navigate(q ? `/?${new URLSearchParams({ q })}` : '/');
          }}
        >
          <input
            type="search"
            name="q"
            aria-label={t('search.label')}
            placeholder={t('search.label')}
            maxLength={200}
            enterKeyHint="search"
          />
        </form>
      )}
      {atCheckout ? (
        <nav aria-label={t('shop.back')}>
          <Link href="/cart">{t('shop.back_to_cart')}</Link>
        </nav>
      ) : (
        <nav aria-label={t('shop.navigation')}>
          <Link href="/orders">{t('shop.orders')}</Link>
          <Link href="/cart">
            {t('shop.cart')} {count > 0 && <span className="count">{count}</span>}
          </Link>
        </nav>
      )}
    </header>
  );
}

function LanguageSwitch({ onChange }: { onChange: () => void }) {
  const [failed, setFailed] = useState(false);
  const choose = (next: Language) => {
    rememberLanguage(next);
    setFailed(false);
    loadLanguage(next).then(onChange, () => setFailed(true));
  };
  return (
    <div className="languages" role="group" aria-label={t('shop.language')}>
      {(Object.keys(LANGUAGES) as Language[]).map((code) => (
        <button
          key={code}
          className="button text"
          lang={code}
          translate="no"
          aria-pressed={code === language}
          onClick={() => choose(code)}
        >
          {LANGUAGES[code].name}
        </button>
      ))}
      {failed && <p role="alert">{t('shop.language_failed')}</p>}
    </div>
  );
}

function Shop() {
  const route = useRouter();
  // A change of language mounts the page again. That would clear the checkout form, so the checkout
  // has no switch.
  const [shownLanguage, setShownLanguage] = useState(language);
  return (
    <RouteProvider value={route}>
      <a
        className="skip"
        href={route.path === '/' ? '#books' : '#main'}
        onClick={(event) => {
          event.preventDefault();
          document.querySelector<HTMLElement>('#books, main')?.focus();
        }}
      >
        {t(route.path === '/' ? 'shop.skip_to_books' : 'shop.skip_to_page')}
      </a>
      <Header {...route} />
      <OrderAlerts {...route} />
      <ErrorBoundary key={`${shownLanguage} ${route.path}`}>
        <Suspense fallback={<main id="main" aria-busy tabIndex={-1} />}>{routeToPage(route)}</Suspense>
      </ErrorBoundary>
      <footer className="foot small soft">
        <Link href="/help">{t('help.title')}</Link>
        <Link href="/orders">{t('withdrawal.start')}</Link>
        <LegalLinks newTab={route.path === '/cart/checkout'} />
        {route.path !== '/cart/checkout' && <LanguageSwitch onChange={() => setShownLanguage(language)} />}
      </footer>
    </RouteProvider>
  );
}

deleteExpiredOrders();
tolerateTranslation();
loadLanguage(preferredLanguage())
  .catch(() => {
    /* The shop starts in English. */
  })
  .then(() => createRoot(document.getElementById('shop')!).render(<Shop />));
