// Client-side router on the History API, with scroll restoration. Used by the shop and the console.
import {
  createContext,
  forwardRef,
  useContext,
  useEffect,
  useLayoutEffect,
  useState,
  type AnchorHTMLAttributes,
} from 'react';
import { flushSync } from 'react-dom';
import { restoreScroll, saveScroll } from './scroll';
import { SHOP_NAME, withBase, withoutBase } from './site';
import { useLatestCallback } from './hooks';

// The current URL, without the shop's sub-path, like every URL that this file takes.
// `visit` increases with every navigation that does not stay on the same page.
export interface Route {
  path: string;
  query: URLSearchParams;
  visit: number;
}

const currentRoute = (visit: number): Route => ({
  path: withoutBase(location.pathname),
  query: new URLSearchParams(location.search),
  visit,
});

const Context = createContext<Route>(currentRoute(0));
export const useRoute = () => useContext(Context);
export const RouteProvider = Context.Provider;

type Listener = (navigationKind: 'new' | 'back' | 'same') => void;
let notify: Listener = () => {};

const newEntry = () => ({ spot: crypto.getRandomValues(new Uint32Array(1))[0] });

// Returns the id of the current history entry. An entry that the browser created gets one first.
function entryId(): number {
  if (!history.state?.spot) history.replaceState(newEntry(), '');
  return history.state.spot;
}

// Navigates without a page load. `same` marks a new query on the same page, which keeps the scroll
// position and focus. `replace` replaces the current history entry.
export function navigate(url: string, { same = false, replace = false } = {}) {
  saveScroll(entryId());
  history[replace ? 'replaceState' : 'pushState'](
    replace && same ? { spot: entryId() } : newEntry(),
    '',
    withBase(url),
  );
  notify(same ? 'same' : 'new');
}

// Navigates to a book's page and animates `cover` to its new position, if the browser supports view
// transitions and reduced motion is off. Both covers have the same view-transition-name (shop.css).
export function navigateWithTransition(cover: Element | null | undefined, url: string) {
  const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)').matches;
  if (!cover || reducedMotion || !('startViewTransition' in document)) return navigate(url);
  cover.classList.add('taken');
  const transition = (
    document as { startViewTransition: (change: () => void) => { ready: Promise<void> } }
  ).startViewTransition(() => flushSync(() => navigate(url)));
  transition.ready.catch(() => {}); // Rejects if a second click interrupts the transition.
}

// Returns the current route and updates it on navigation. Call it once, in the root component.
export function useRouter(): Route {
  const [route, setRoute] = useState(() => currentRoute(0));
  const [navigationKind, setNavigationKind] = useState<Parameters<Listener>[0]>('same');
  useEffect(() => {
    history.scrollRestoration = 'manual';
    let previousEntry = entryId();
    notify = (kind) => {
      // The server's metadata describes the first page. A browser would share its canonical URL.
      for (const element of document.head.querySelectorAll('[data-page]')) element.remove();
      previousEntry = entryId();
      setNavigationKind(kind);
      setRoute((before) => currentRoute(before.visit + (kind === 'same' ? 0 : 1)));
    };
    const onPopState = () => {
      saveScroll(previousEntry);
      notify('back');
    };
    const onLeave = () => saveScroll(previousEntry);
    const listeners = new AbortController();
    const { signal } = listeners;
    addEventListener('popstate', onPopState, { signal });
    addEventListener('pagehide', onLeave, { signal });
    addEventListener('visibilitychange', onLeave, { signal }); // A hidden tab can be discarded without pagehide.
    return () => listeners.abort();
  }, []);
  const focusNewPage = useLatestCallback(() => {
    if (navigationKind === 'new') document.querySelector<HTMLElement>('main')?.focus({ preventScroll: true });
  });
  // Scroll a new page to the top, and restore the previous position after Back or a reload.
  useLayoutEffect(() => {
    focusNewPage();
    return restoreScroll(entryId());
  }, [route.visit, focusNewPage]);
  return route;
}

type LinkProps = AnchorHTMLAttributes<HTMLAnchorElement> & {
  href: string;
  same?: boolean;
  navigate?: (link: HTMLAnchorElement, url: string) => void;
};

// An anchor that navigates without a page load. Clicks with a modifier key keep their default
// behaviour.
export const Link = forwardRef<HTMLAnchorElement, LinkProps>(function Link(
  { href, same, navigate: customNavigate, onClick, ...rest },
  ref,
) {
  return (
    <a
      ref={ref}
      href={withBase(href)}
      {...rest}
      onClick={(event) => {
        onClick?.(event);
        if (event.defaultPrevented || event.button || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey)
          return;
        event.preventDefault();
        if (customNavigate) customNavigate(event.currentTarget, href);
        else navigate(href, { same });
      }}
    />
  );
});

export function useTitle(title?: string) {
  useEffect(() => {
    document.title = title ? `${title} · ${SHOP_NAME}` : SHOP_NAME;
  }, [title]);
}
