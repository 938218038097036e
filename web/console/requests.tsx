// Hooks that load data from the admin API and send changes to it.
import { QueryClient, keepPreviousData, useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useCallback, useRef, useState, type FormEvent } from 'react';
import { navigate, useRoute } from '../shared/router';
import { errorMessage, fetchJson } from './api';

// Data is dropped with its page and is not refreshed unasked, so that an operator acts neither on an
// old copy nor on a row that has just moved. The shop may be local, so requests are sent offline too.
export const queryClient = new QueryClient({
  defaultOptions: {
    queries: {
      gcTime: 0,
      retry: false,
      refetchOnWindowFocus: false,
      networkMode: 'always',
      placeholderData: keepPreviousData,
    },
    mutations: { networkMode: 'always' },
  },
});

// Stores the response to a change. Cancels first, so that an earlier request cannot overwrite it.
export const replaceData = (queryKey: unknown[], data: unknown) =>
  queryClient.cancelQueries({ queryKey }).then(() => queryClient.setQueryData(queryKey, data));

interface ResourceOptions<T> {
  version?: unknown; // A change reloads the data.
  enabled?: boolean;
  refreshMs?: number | ((data?: T) => number | false); // Applies while the tab is visible.
}

// Loads `path`. After a change of the path, `data` is that of the previous one while `outdated` is set.
export function useResource<T>(path: string, { version, enabled, refreshMs }: ResourceOptions<T> = {}) {
  const queryKey = [path, version];
  const { data, error, isPlaceholderData, refetch } = useQuery({
    queryKey,
    enabled,
    queryFn: () => fetchJson<T>(path),
    refetchInterval: ({ state }) => (typeof refreshMs === 'function' ? refreshMs(state.data) : refreshMs),
  });
  return {
    data,
    error: error ? errorMessage(error) : '',
    outdated: isPlaceholderData,
    reload: () => refetch(),
    setData: (next: T) => replaceData(queryKey, next),
  };
}

// Like useResource(), for a list with cursor pagination. loadMore() appends the next page to the
// properties in `lists`.
export function usePages<P extends { items: unknown[]; next_cursor: string | null }>(
  path: string,
  lists = ['items'] as (keyof P)[],
) {
  const separator = path.includes('?') ? '&' : '?';
  const { data, error, refetch, fetchNextPage } = useInfiniteQuery({
    queryKey: [path],
    queryFn: ({ pageParam }) =>
      fetchJson<P>(pageParam ? `${path}${separator}cursor=${encodeURIComponent(pageParam)}` : path),
    initialPageParam: '',
    getNextPageParam: (last) => last.next_cursor,
  });
  const page =
    data &&
    lists.reduce((all, list) => ({ ...all, [list]: data.pages.flatMap((each) => each[list]) }), data.pages.at(-1)!);
  const reload = useCallback(() => refetch(), [refetch]);
  return { page, error: error ? errorMessage(error) : '', reload, loadMore: () => fetchNextPage() };
}

// Keeps a list's filters in the page's URL. `query` is the "&name=value" of each filter that is set,
// and filter() returns the properties of its field.
export function useFilters(names: string[]) {
  const { path, query: values } = useRoute();
  const filter = (name: string) => ({
    value: values.get(name) ?? '',
    onChange: (value: string) => {
      const next = new URLSearchParams(
        Object.entries({ ...Object.fromEntries(values), [name]: value }).filter(([, text]) => text),
      );
      navigate(`${path}?${next}`.replace(/\?$/, ''), { same: true, replace: true });
    },
  });
  return {
    filter,
    query: names
      .filter((name) => values.get(name))
      .map((name) => `&${name}=${encodeURIComponent(values.get(name)!)}`)
      .join(''),
  };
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
    setOutcome(
      await change().then(
        (text) => ({ text, failed: false }),
        (error) => ({ text: `Failed: ${errorMessage(error)}`, failed: true }),
      ),
    );
    busy.current = false;
    reload();
  };
  return {
    run,
    status: (
      <p role="status" className={outcome.failed ? 'action-error' : undefined}>
        {outcome.text}
      </p>
    ),
  };
}

export const postJson = <T,>(path: string, body: object) =>
  fetchJson<T>(path, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) });

// Returns a submit handler that passes the form's fields to `send`.
export const onFields = (send: (fields: Record<string, string>) => void) => (event: FormEvent<HTMLFormElement>) => {
  event.preventDefault();
  send(Object.fromEntries(new FormData(event.currentTarget)) as Record<string, string>);
};
