// Hooks that give a dependency of an effect a stable identity.
import { useCallback, useInsertionEffect, useMemo, useRef } from 'react';

// Returns a function that never changes and calls the `callback` of the latest render, like useEffectEvent of
// React 19. An effect uses it to read values whose change must not run it again. Do not call it while rendering.
export function useLatestCallback<Result>(callback: () => Result): () => Result {
  const latest = useRef(callback);
  // Insertion effects run before layout effects, which may call the function.
  useInsertionEffect(() => {
    latest.current = callback;
  });
  return useCallback(() => latest.current(), []);
}

// Returns a copy of `list` whose identity changes only with its contents.
export function useStableList(list: string[]): string[] {
  const json = JSON.stringify(list);
  return useMemo(() => JSON.parse(json), [json]);
}
