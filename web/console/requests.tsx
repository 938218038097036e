// Hooks that load data from the admin API and send changes to it.
import { useEffect, useRef, useState, type FormEvent } from 'react';
import { navigate, useRoute } from '../shared/router';
import { errorMessage, fetchJson } from './api';

// Loads `path` on mount, on reload() and whenever `version` changes. Ignores superseded responses.
export function useResource<T>(path: string, version?: unknown) {
  const [data, setData] = useState<T | null>(null);
  const [error, setError] = useState('');
  const latest = useRef(0);
  const load = (url: string, combine: (next: T) => T) => {
    const request = ++latest.current;
    return fetchJson<T>(url).then(
      (next) => { if (request === latest.current) { setData(combine(next)); setError(''); } },
      (failure) => { if (request === latest.current) setError(errorMessage(failure)); });
  };
  const reload = () => load(path, (next) => next);
  useEffect(() => { reload(); }, [version]);
  return { data, error, reload, load };
}

const POLL_FIRST_MS = 300;
const POLL_MAX_MS = 30_000;

// Calls `reload` with a growing delay while `active` is set. A new `version` resets the delay.
export function usePolling(active: boolean, version: unknown, reload: () => unknown) {
  useEffect(() => {
    if (!active) return;
    let timer = 0;
    const poll = (delayMs: number) => { timer = window.setTimeout(() => { reload(); poll(Math.min(2 * delayMs, POLL_MAX_MS)); }, delayMs); };
    poll(POLL_FIRST_MS);
    return () => clearTimeout(timer);
  }, [active, version]);
}

// Like useResource(), for a list with cursor pagination. loadMore() appends the next page to the
// properties in `lists`.
export function usePages<P extends { items: unknown[]; next_cursor: string | null }>(path: string, lists = ['items'] as (keyof P)[]) {
  const { data: page, error, reload, load } = useResource<P>(path, path);
  const loadMore = () => (page?.next_cursor
    ? load(`${path}${path.includes('?') ? '&' : '?'}cursor=${encodeURIComponent(page.next_cursor)}`, (next) => lists.reduce((all, list) => ({ ...all, [list]: [page[list], next[list]].flat() }), next))
    : reload());
  return { page, error, reload, loadMore };
}

// Keeps a list's filters in the page's URL. `query` is the "&name=value" of each filter that is set,
// and filter() returns the properties of its field.
export function useFilters(names: string[]) {
  const { path, query: values } = useRoute();
  const filter = (name: string) => ({
    value: values.get(name) ?? '',
    onChange: (value: string) => {
      const next = new URLSearchParams(Object.entries({ ...Object.fromEntries(values), [name]: value }).filter(([, text]) => text));
      navigate(`${path}?${next}`.replace(/\?$/, ''), { same: true, replace: true });
    },
  });
  return { filter, query: names.filter((name) => values.get(name)).map((name) => `&${name}=${encodeURIComponent(values.get(name)!)}`).join('') };
}

// Returns run(), which sends one change at a time and then calls `reload`, and an element that
// shows the outcome. `change` resolves to the text for a success.
export function useChange(reload: () => unknown) {
  const [outcome, setOutcome] = useState({ text: '', failed: false });
  const busy = useRef(false);
  const run = async (change: () => Promise<string>) => {
    if (busy.current) return;
    busy.current = true;
    setOutcome({ text: 'Sending.', failed: false });
    setOutcome(await change().then((text) => ({ text, failed: false }), (error) => ({ text: `Failed: ${errorMessage(error)}`, failed: true })));
    busy.current = false;
    reload();
  };
  return { run, status: <p role="status" className={outcome.failed ? 'action-error' : undefined}>{outcome.text}</p> };
}

export const postJson = <T,>(path: string, body: object) => fetchJson<T>(path, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) });

// Returns a submit handler that passes the form's fields to `send`.
export const onFields = (send: (fields: Record<string, string>) => void) => (event: FormEvent<HTMLFormElement>) => {
  event.preventDefault();
  send(Object.fromEntries(new FormData(event.currentTarget)) as Record<string, string>);
};
