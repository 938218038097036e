// Entry point of the admin console: session check, navigation and routing.
import { useEffect, useRef, useState, type ReactNode } from 'react';
import { createRoot } from 'react-dom/client';
import { RouteProvider, Link, useRouter } from '../shared/router';
import { ApiError, onSignedOut, renewSession, signOut, type Token } from './api';
import { AuditLog } from './audit_log';
import { FaultInjectionPage, fetchFaultState } from './fault_injection';
import { Breakers } from './breakers';
import { Catalogue } from './import_export';
import { useFeed } from './feed';
import { Fraud } from './fraud';
import { Packing } from './fulfilment/packing';
import { summarizeHealth } from './health_summary';
import { Messages } from './messages/messages';
import { OrderPage } from './order';
import { Orders } from './orders';
import { Overview } from './cluster';
import { StatusIcon } from './components';
import { NeedsScope, TokenProvider, useSessionRenewal, useToken } from './session';
import { SignIn } from './sign_in';
import { Vouchers } from './vouchers';
import { tolerateTranslation } from '../shared/translation';
import { SHOP_NAME } from '../shared/site';

const PAGES = [
  ['/console', 'Overview'], ['/console/packing', 'Packing'], ['/console/orders', 'Orders'], ['/console/messages', 'Messages'], ['/console/catalogue', 'Catalogue'],
  ['/console/vouchers', 'Vouchers'], ['/console/fraud', 'Fraud'], ['/console/breakers', 'Breakers'], ['/console/audit-log', 'Audit log'],
];
const FAULTS_PAGE = ['/console/faults', 'Faults'];  // Listed only if fault injection is enabled.
const TITLE = `${SHOP_NAME} console`;

function pageAt(path: string): ReactNode {
  const [, , first, id] = path.split('/');
  if (!first) return <Overview />;
  if (first === 'packing') return <Packing />;
  if (first === 'messages') return <Messages />;
  if (first === 'catalogue') return <Catalogue />;
  if (first === 'vouchers') return <Vouchers />;
  if (first === 'fraud') return <Fraud />;
  if (first === 'breakers') return <Breakers />;
  if (first === 'audit-log') return <AuditLog />;
  if (first === 'faults') return <FaultInjectionPage />;
  if (first !== 'orders') return <main id="main" tabIndex={-1}><h1>Page not found</h1></main>;
  return id ? <OrderPage key={id} id={decodeURIComponent(id)} /> : <Orders />;
}

const Account = () => (
  <div className="account">
    <span><span className="visually-hidden">Signed in as </span>{useToken().name}</span>
    <button className="button text" onClick={() => signOut().catch(() => location.reload())}>Sign out</button>
  </div>
);

// Header of every page: navigation and the current health summary.
function Header({ path }: { path: string }) {
  const { state, now } = useFeed();
  const { level, headline, issue } = summarizeHealth(state, now);
  const { needs_attention, in_review } = state.seconds.at(-1)?.waiting ?? {};
  const waiting = (needs_attention?.orders ?? 0) + (in_review?.orders ?? 0);
  const [faultsEnabled, setFaultsEnabled] = useState(false);
  useEffect(() => { fetchFaultState().then(() => setFaultsEnabled(true), () => {}); }, []);
  const pages = faultsEnabled ? [...PAGES, FAULTS_PAGE] : PAGES;
  const activeHref = pages.findLast(([href]) => path === href || (href !== '/console' && path.startsWith(`${href}/`)))?.[0];
  useEffect(() => { document.title = level === 'ok' ? TITLE : `${headline} – ${TITLE}`; }, [level, headline]);
  return (
    <header id="top">
      <a className="skip" href="#main" onClick={(event) => { event.preventDefault(); document.getElementById('main')?.focus(); }}>Skip to content</a>
      <Link className="home" href="/console">{SHOP_NAME}</Link>
      <nav aria-label="Console"><ul>{pages.map(([href, name]) => (
        <li key={href}><Link href={href} aria-current={href === activeHref ? 'page' : undefined}>{name}{name === 'Orders' && waiting > 0 && <span className="count"> {waiting}</span>}</Link></li>
      ))}</ul></nav>
      {path !== '/console' && <Link className="health-link" href="/console"><StatusIcon kind={level} />{headline}</Link>}
      <Account />
      <span className="visually-hidden" role="status">{headline}. {issue}</span>
    </header>
  );
}

function Console() {
  const route = useRouter();
  // Undefined until the session check returns, and null when signed out.
  const [token, setToken] = useState<Token | null>();
  const retryTimer = useRef(0);
  useEffect(() => {
    onSignedOut(() => setToken(null));
    const loadToken = () => renewSession().then(setToken, (error) => {
      if (error instanceof ApiError && error.status < 500) return setToken(null);
      retryTimer.current = window.setTimeout(loadToken, 2000);  // The server is unavailable; retry.
    });
    loadToken();
    return () => clearTimeout(retryTimer.current);
  }, []);
  useSessionRenewal(route.path === '/console' && token?.scopes.join() === 'read');
  if (token === undefined) return <main id="main" aria-busy />;
  if (!token) return <SignIn done={setToken} />;
  return (
    <TokenProvider value={token}>{token.scopes.includes('read')
      ? <RouteProvider value={route}><Header path={route.path} />{pageAt(route.path)}</RouteProvider>
      : <main id="main" className="sign-in"><h1>Admin console</h1><NeedsScope scope="read" task="The console">{null}</NeedsScope><Account /></main>}
    </TokenProvider>
  );
}

tolerateTranslation();
createRoot(document.getElementById('console')!).render(<Console />);
