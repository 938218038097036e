// Helpers for data that a page shows from memory and then refreshes.
import { useEffect, useState } from 'react';
import { useLatestCallback } from '../shared/hooks';

// Sets an entry, and deletes the least recently set one if there are more than `capacity`.
export function setNewest<Value>(cache: Map<string, Value>, key: string, value: Value, capacity: number) {
  cache.delete(key);
  cache.set(key, value);
  if (cache.size > capacity) cache.delete(cache.keys().next().value!);
}

// Counts how often the shopper has returned to the page: from another tab or application, or through
// the browser's back/forward cache. Prices and stock may have changed by then.
export function useReturnCount(): number {
  const [count, setCount] = useState(0);
  useEffect(() => {
    const onVisibilityChange = () => {
      if (!document.hidden) setCount((previous) => previous + 1);
    };
    document.addEventListener('visibilitychange', onVisibilityChange);
    return () => document.removeEventListener('visibilitychange', onVisibilityChange);
  }, []);
  return count;
}

const OPTIONAL_VALUES_MAX = 50;
const optionalValues = new Map<string, unknown>();

// Loads data that a page can do without. Returns the last value for `key` at once, if there is one,
// and refreshes it. Ignores a failure, and loads nothing without a key. `pending` is true until there is a
// value or a failure.
export function useOptional<Value>(key: string | undefined, load: () => Promise<Value>) {
  const [settled, setSettled] = useState<{ key?: string }>({});
  const loadLatest = useLatestCallback(load);
  const returnCount = useReturnCount();
  useEffect(() => {
    if (!key) return undefined;
    let current = true;
    loadLatest().then(
      (value) => {
        if (!current) return;
        setNewest(optionalValues, key, value, OPTIONAL_VALUES_MAX);
        setSettled({ key });
      },
      () => current && setSettled({ key }),
    );
    return () => {
      current = false;
    };
  }, [key, returnCount, loadLatest]);
  const value = key ? (optionalValues.get(key) as Value | undefined) : undefined;
  return { value, pending: Boolean(key) && value === undefined && settled.key !== key };
}
