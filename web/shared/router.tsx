// Where the shopper is: the address, links that change it without a new page, and the way back to the
// same spot.
import { createContext, forwardRef, useContext, useEffect, useLayoutEffect, useState, type AnchorHTMLAttributes } from 'react';
import { flushSync } from 'react-dom';

export interface Place { path: string; query: URLSearchParams; visit: number }

const here = (visit: number): Place => ({ path: location.pathname, query: new URLSearchParams(location.search), visit });

const Context = createContext<Place>(here(0));
export const usePlace = () => useContext(Context);
export const AtPlace = Context.Provider;

type Told = (how: 'new' | 'back' | 'same') => void;
let tell: Told = () => {};

const spots = new Map<string, number>();  // how far down each entry of the history was
const spot = () => history.state?.spot ?? 'first';

// `same`: another question of the same page, so nothing moves.
export function go(url: string, { same = false, replace = false } = {}) {
  spots.set(spot(), scrollY);
  history[replace ? 'replaceState' : 'pushState']({ spot: replace ? spot() : crypto.getRandomValues(new Uint32Array(1))[0] }, '', url);
  tell(same ? 'same' : 'new');
}

// A book that is pressed goes from its shelf to its own page, where browsers can show that and motion is
// welcome: the cover here and the one there have one name (shop.css).
export function take(cover: Element | null | undefined, url: string) {
  const still = matchMedia('(prefers-reduced-motion: reduce)').matches;
  if (!cover || still || !('startViewTransition' in document)) return go(url);
  cover.classList.add('taken');
  const moving = (document as { startViewTransition: (change: () => void) => { ready: Promise<void> } }).startViewTransition(() => flushSync(() => go(url)));
  moving.ready.catch(() => {});  // a second press cuts it short
}

export function useAddress(): Place {
  const [place, setPlace] = useState(() => here(0));
  const [how, setHow] = useState<Parameters<Told>[0]>('same');
  useEffect(() => {
    history.scrollRestoration = 'manual';
    let left = spot();
    tell = (kind) => {
      left = spot();
      setHow(kind);
      setPlace((before) => here(before.visit + (kind === 'same' ? 0 : 1)));
    };
    const back = () => {
      spots.set(left, scrollY);
      tell('back');
    };
    addEventListener('popstate', back);
    return () => removeEventListener('popstate', back);
  }, []);
  // A new page is read from its beginning; a page that was left, from where it was left.
  useLayoutEffect(() => {
    if (how === 'same') return;
    scrollTo(0, how === 'back' ? spots.get(spot()) ?? 0 : 0);
    if (how === 'new') document.querySelector<HTMLElement>('main')?.focus({ preventScroll: true });
  }, [place.visit]);
  return place;
}

type LinkProps = AnchorHTMLAttributes<HTMLAnchorElement> & {
  href: string; same?: boolean; go?: (link: HTMLAnchorElement, url: string) => void;
};

export const Link = forwardRef<HTMLAnchorElement, LinkProps>(function Link({ href, same, go: way, onClick, ...rest }, ref) {
  return <a ref={ref} href={href} {...rest} onClick={(event) => {
    onClick?.(event);
    if (event.defaultPrevented || event.button || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    if (way) way(event.currentTarget, href);
    else go(href, { same });
  }} />;
});

export function useTitle(title?: string) {
  useEffect(() => { document.title = title ? `${title} · Bookstore` : 'Bookstore'; }, [title]);
}
