// The operators' console: one page that follows the address, for those who are signed in.
import { useEffect, useRef, useState, type ReactNode } from 'react';
import { createRoot } from 'react-dom/client';
import { AtPlace, Link, useAddress } from '../shared/router';
import { Refused, isSignedIn, onSignedOut, signOut } from './api';
import { Break, askPlay } from './break';
import { Breakers } from './breakers';
import { Catalogue } from './catalogue';
import { useHeard } from './feed';
import { judge } from './health_summary';
import { OrderPage } from './order';
import { Orders } from './orders';
import { Overview } from './overview';
import { Sign } from './parts';
import { SignIn } from './sign_in';

const PAGES = [['/console', 'Overview'], ['/console/orders', 'Orders'], ['/console/breakers', 'Breakers'], ['/console/catalogue', 'Catalogue']];
const PLAY = ['/console/break', 'Break it'];  // where that is allowed
const TITLE = 'Bookstore console';

function pageAt(path: string): ReactNode {
  const [, , first, id] = path.split('/');
  if (!first) return <Overview />;
  if (first === 'catalogue') return <Catalogue />;
  if (first === 'breakers') return <Breakers />;
  if (first === 'break') return <Break />;
  if (first !== 'orders') return <main id="main" tabIndex={-1}><h1>There is no such page.</h1></main>;
  return id ? <OrderPage key={id} id={decodeURIComponent(id)} /> : <Orders />;
}

// What all pages have in common: where one can go, and how the shop is.
function Head({ path }: { path: string }) {
  const { state, now } = useHeard();
  const { level, headline, trouble } = judge(state, now);
  const { needs_attention, in_review } = state.seconds.at(-1)?.waiting ?? {};
  const waiting = (needs_attention?.orders ?? 0) + (in_review?.orders ?? 0);
  const [mayBreak, setMayBreak] = useState(false);
  useEffect(() => { askPlay().then(() => setMayBreak(true), () => {}); }, []);
  const pages = mayBreak ? [...PAGES, PLAY] : PAGES;
  const here = pages.findLast(([href]) => path === href || (href !== '/console' && path.startsWith(`${href}/`)))?.[0];
  useEffect(() => { document.title = level === 'well' ? TITLE : `${headline} – ${TITLE}`; }, [level, headline]);
  return (
    <header id="top">
      <a className="skip" href="#main" onClick={(event) => { event.preventDefault(); document.getElementById('main')?.focus(); }}>To the content</a>
      <Link className="home" href="/console">Bookstore</Link>
      <nav aria-label="Console"><ul>{pages.map(([href, name]) => (
        <li key={href}><Link href={href} aria-current={href === here ? 'page' : undefined}>{name}{name === 'Orders' && waiting > 0 && <span className="count"> {waiting}</span>}</Link></li>
      ))}</ul></nav>
      {path !== '/console' && <Link className="pulse" href="/console"><Sign kind={level} />{headline}</Link>}
      <button className="button text leave" onClick={() => signOut().catch(() => location.reload())}>Sign out</button>
      <span className="unseen" role="status">{headline}. {trouble}</span>
    </header>
  );
}

function Console() {
  const place = useAddress();
  const [signedIn, setSignedIn] = useState<boolean | null>(null);  // null: nobody has said
  const asking = useRef(0);
  useEffect(() => {
    onSignedOut(() => setSignedIn(false));
    const look = () => isSignedIn().then(setSignedIn, (error) => {
      if (error instanceof Refused && error.status < 500) return setSignedIn(false);
      asking.current = window.setTimeout(look, 2000);  // the server is away
    });
    look();
    return () => clearTimeout(asking.current);
  }, []);
  if (signedIn === null) return <main id="main" aria-busy />;
  if (!signedIn) return <SignIn done={() => setSignedIn(true)} />;
  return <AtPlace value={place}><Head path={place.path} />{pageAt(place.path)}</AtPlace>;
}

createRoot(document.getElementById('console')!).render(<Console />);
