// Entry point of the admin console: session check, navigation and routing.
import { QueryClientProvider, useQuery } from '@tanstack/react-query';
import { useCallback, useEffect, useRef, useState, type ComponentType } from 'react';
import { createRoot } from 'react-dom/client';
import { RouteProvider, Link, useRouter } from '../shared/router';
import { ApiError, fetchJson, onSessionEnd, renewSession, signOut, type Token } from './api';
import { AuditLog } from './system/audit_log';
import { FaultInjectionPage } from './system/fault_injection';
import { Breakers } from './system/breakers';
import { Catalogue } from './catalogue/catalogue';
import { ClusterPage } from './system/cluster';
import { ImportExport } from './catalogue/import_export';
import { useFeed } from './system/feed';
import { Fraud } from './fraud/fraud';
import { Packing } from './fulfilment/packing';
import { summarizeHealth } from './system/health_summary';
import { Messages } from './messages/messages';
import { OrderPage } from './orders/order';
import { Orders } from './orders/orders';
import { Overview } from './overview';
import { queryClient, useResource } from './requests';
import { StatusIcon } from './components';
import { NeedsScope, TokenProvider, useSessionRenewal, useToken } from './session';
import { SignInDialog, SignInPage } from './sign_in';
import { Vouchers } from './vouchers/vouchers';
import { tolerateTranslation } from '../shared/translation';
import { SHOP_NAME, withBase } from '../shared/site';
import type { Schema } from '../shared/schema';
import { setTimeZone } from '../shared/time_zone';

interface Page {
  href: string;
  section: string;
  name?: string;
  View: ComponentType;
}

// A section's link leads to its first page. The pages with a `name` form its second row of links.
const PAGES: Page[] = [
  { href: '/console', section: 'Overview', View: Overview },
  { href: '/console/packing', section: 'Packing', View: Packing },
  { href: '/console/orders', section: 'Orders', View: Orders },
  { href: '/console/catalogue', section: 'Catalogue', name: 'Books', View: Catalogue },
  { href: '/console/import', section: 'Catalogue', name: 'Import and export', View: ImportExport },
  { href: '/console/vouchers', section: 'Vouchers', View: Vouchers },
  { href: '/console/messages', section: 'Messages', View: Messages },
  { href: '/console/fraud', section: 'Fraud', View: Fraud },
  { href: '/console/system', section: 'System', name: 'Cluster', View: ClusterPage },
  { href: '/console/breakers', section: 'System', name: 'Breakers', View: Breakers },
  { href: '/console/audit-log', section: 'System', name: 'Audit log', View: AuditLog },
  { href: '/console/faults', section: 'System', name: 'Faults', View: FaultInjectionPage },
];
const SECTIONS = PAGES.filter(({ section }, i) => section !== PAGES[i - 1]?.section);
const WALL_DISPLAYS = ['/console', '/console/system'];
const TITLE = `${SHOP_NAME} console`;
const SETTINGS_REFRESH_MS = 60_000;

const pageAt = (path: string) => PAGES.find(({ href }) => href === path.split('/', 3).join('/'));

function Content({ path }: { path: string }) {
  // Waits for the time zone, but shows the page after a failure too, because it is needed in an outage.
  const { data: timeZone, isFetched } = useQuery({
    queryKey: ['time zone'],
    queryFn: async () => (await fetchJson<Schema<'Shop'>>('/v1/shop')).time_zone,
    refetchInterval: SETTINGS_REFRESH_MS,
  });
  if (!isFetched) return <main id="main" aria-busy />;
  if (timeZone) setTimeZone(timeZone);
  const View = pageAt(path)?.View;
  const id = path.split('/')[3];
  if (!View)
    return (
      <main id="main" tabIndex={-1}>
        <h1>Page not found</h1>
      </main>
    );
  return View === Orders && id ? <OrderPage key={id} id={decodeURIComponent(id)} /> : <View />;
}

function SectionLinks({ current }: { current: Page }) {
  const faultsEnabled = useResource('/admin/v1/faults', { enabled: current.section === 'System' }).data !== undefined;
  const pages = PAGES.filter(
    ({ section, View }) => section === current.section && (faultsEnabled || View !== FaultInjectionPage),
  );
  return (
    <nav className="section-links" aria-label={current.section}>
      <ul>
        {pages.map(({ href, name }) => (
          <li key={href}>
            <Link href={href} aria-current={href === current.href ? 'page' : undefined}>
              {name}
            </Link>
          </li>
        ))}
      </ul>
    </nav>
  );
}

const Account = ({ onSignedOut }: { onSignedOut: () => void }) => (
  <div className="account">
    <a href={withBase('/')} target="_blank">
      View shop
    </a>
    <span>
      <span className="visually-hidden">Signed in as </span>
      {useToken().name}
    </span>
    <button className="button text" onClick={() => signOut().then(onSignedOut, () => location.reload())}>
      Sign out
    </button>
  </div>
);

// Header of every page: navigation and the current health summary.
function Header({ path, onSignedOut }: { path: string; onSignedOut: () => void }) {
  const { state, now } = useFeed();
  const { level, headline, issue } = summarizeHealth(state, now);
  const { needs_attention, in_review } = state.seconds.at(-1)?.waiting ?? {};
  const waiting = (needs_attention?.orders ?? 0) + (in_review?.orders ?? 0);
  const current = pageAt(path);
  useEffect(() => {
    document.title = level === 'ok' ? TITLE : `${headline} – ${TITLE}`;
  }, [level, headline]);
  return (
    <header id="top">
      <a
        className="skip"
        href="#main"
        onClick={(event) => {
          event.preventDefault();
          document.getElementById('main')?.focus();
        }}
      >
        Skip to content
      </a>
      <Link className="home" href="/console">
        {SHOP_NAME}
      </Link>
      <nav aria-label="Console">
        <ul>
          {SECTIONS.map(({ href, section }) => (
            <li key={href}>
              <Link href={href} aria-current={section === current?.section || undefined}>
                {section}
                {section === 'Orders' && waiting > 0 && <span className="count"> {waiting}</span>}
              </Link>
            </li>
          ))}
        </ul>
      </nav>
      {path !== '/console/system' && (
        <Link className="health-link" href="/console/system">
          <StatusIcon kind={level} />
          {headline}
        </Link>
      )}
      <Account onSignedOut={onSignedOut} />
      {current?.name && <SectionLinks current={current} />}
      <span className="visually-hidden" role="status">
        {headline}. {issue}
      </span>
    </header>
  );
}

function Console() {
  const route = useRouter();
  // Undefined until the session check returns, and null when signed out.
  const [token, setToken] = useState<Token | null>();
  const [sessionEnded, setSessionEnded] = useState(false);
  const onSignedIn = useCallback((signedIn: Token) => {
    setToken(signedIn);
    setSessionEnded(false);
  }, []);
  const onSignedOut = () => setToken(null);
  const retryTimer = useRef(0);
  useEffect(() => {
    onSessionEnd(() => setSessionEnded(true));
    const loadToken = () =>
      renewSession().then(setToken, (error) => {
        if (error instanceof ApiError && error.status < 500) return setToken(null);
        retryTimer.current = window.setTimeout(loadToken, 2000); // The server is unavailable; retry.
      });
    loadToken();
    return () => clearTimeout(retryTimer.current);
  }, []);
  useSessionRenewal(!!token && !sessionEnded, WALL_DISPLAYS.includes(route.path) && token?.scopes.join() === 'read');
  if (token === undefined) return <main id="main" aria-busy />;
  if (!token) return <SignInPage onSignedIn={onSignedIn} />;
  return (
    <TokenProvider value={token}>
      {token.scopes.includes('read') ? (
        <RouteProvider value={route}>
          <Header path={route.path} onSignedOut={onSignedOut} />
          <Content path={route.path} />
        </RouteProvider>
      ) : (
        <main id="main" className="sign-in">
          <h1>Admin console</h1>
          <NeedsScope scope="read" task="The console">
            {null}
          </NeedsScope>
          <Account onSignedOut={onSignedOut} />
        </main>
      )}
      {sessionEnded && <SignInDialog onSignedIn={onSignedIn} />}
    </TokenProvider>
  );
}

tolerateTranslation();
createRoot(document.getElementById('console')!).render(
  <QueryClientProvider client={queryClient}>
    <Console />
  </QueryClientProvider>,
);
