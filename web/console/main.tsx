// Entry point of the admin console: session check, navigation and routing.
import { useEffect, useRef, useState, type ReactNode } from 'react';
import { createRoot } from 'react-dom/client';
import { RouteProvider, Link, useRouter } from '../shared/router';
import { ApiError, isSignedIn, onSignedOut, signOut } from './api';
import { FaultInjectionPage, fetchFaultState } from './fault_injection';
import { Breakers } from './breakers';
import { Catalogue } from './catalogue';
import { useFeed } from './feed';
import { summarizeHealth } from './health_summary';
import { OrderPage } from './order';
import { Orders } from './orders';
import { Overview } from './overview';
import { StatusIcon } from './components';
import { SignIn } from './sign_in';

const PAGES = [['/console', 'Overview'], ['/console/orders', 'Orders'], ['/console/breakers', 'Breakers'], ['/console/catalogue', 'Catalogue']];
const FAULTS_PAGE = ['/console/faults', 'Faults'];  // Listed only if fault injection is enabled.
const TITLE = 'Bookstore console';

function pageAt(path: string): ReactNode {
  const [, , first, id] = path.split('/');
  if (!first) return <Overview />;
  if (first === 'catalogue') return <Catalogue />;
  if (first === 'breakers') return <Breakers />;
  if (first === 'faults') return <FaultInjectionPage />;
  if (first !== 'orders') return <main id="main" tabIndex={-1}><h1>Page not found</h1></main>;
  return id ? <OrderPage key={id} id={decodeURIComponent(id)} /> : <Orders />;
}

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
      <Link className="home" href="/console">Bookstore</Link>
      <nav aria-label="Console"><ul>{pages.map(([href, name]) => (
        <li key={href}><Link href={href} aria-current={href === activeHref ? 'page' : undefined}>{name}{name === 'Orders' && waiting > 0 && <span className="count"> {waiting}</span>}</Link></li>
      ))}</ul></nav>
      {path !== '/console' && <Link className="health-link" href="/console"><StatusIcon kind={level} />{headline}</Link>}
      <button className="button text sign-out" onClick={() => signOut().catch(() => location.reload())}>Sign out</button>
      <span className="visually-hidden" role="status">{headline}. {issue}</span>
    </header>
  );
}

function Console() {
  const route = useRouter();
  // Null until the session check returns.
  const [signedIn, setSignedIn] = useState<boolean | null>(null);
  const retryTimer = useRef(0);
  useEffect(() => {
    onSignedOut(() => setSignedIn(false));
    const checkSession = () => isSignedIn().then(setSignedIn, (error) => {
      if (error instanceof ApiError && error.status < 500) return setSignedIn(false);
      retryTimer.current = window.setTimeout(checkSession, 2000);  // The server is unavailable; retry.
    });
    checkSession();
    return () => clearTimeout(retryTimer.current);
  }, []);
  if (signedIn === null) return <main id="main" aria-busy />;
  if (!signedIn) return <SignIn done={() => setSignedIn(true)} />;
  return <RouteProvider value={route}><Header path={route.path} />{pageAt(route.path)}</RouteProvider>;
}

createRoot(document.getElementById('console')!).render(<Console />);
