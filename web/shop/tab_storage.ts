// JSON values in sessionStorage, which survive a reload of this tab. The browser can block the storage
// or run out of space at any time, so a saved value may be missing later.
import { BASE_PATH } from '../shared/site';

// Shops under different sub-paths of one host share the browser's storage.
export const storageKey = (name: string) => name + BASE_PATH;

// Returns the object in `json`, or undefined if it holds anything else.
export function parseObject<T>(json: string | null): T | undefined {
  try {
    const value = JSON.parse(json ?? '');
    return value instanceof Object ? value : undefined;
  } catch {
    return undefined;
  }
}

// The checkout form, the payment method of its last attempt, the state that localStorage did not accept, and the
// token of an order link.
type Name = 'typed' | 'method' | 'unsaved' | 'link';

export function loadFromTab<T>(name: Name): T | undefined {
  try {
    return parseObject<T>(sessionStorage.getItem(storageKey(name)));
  } catch {
    return undefined;
  }
}

// Deletes the entry if `value` is undefined. A failed write leaves no outdated value behind.
export function saveInTab(name: Name, value?: object) {
  try {
    sessionStorage.removeItem(storageKey(name));
    if (value) sessionStorage.setItem(storageKey(name), JSON.stringify(value));
  } catch {
    /* The value does not survive a reload. */
  }
}
