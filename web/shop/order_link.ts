// Access to orders through a link from an e-mail (ADR 95). Its token stays in the tab that opened the link.
import { Problem, apiRequest, type ApiResponse, type RequestOptions } from './api';
import { customerRequest } from './customer';
import { store } from './storage';
import { loadFromTab, saveInTab } from './tab_storage';

let unsavedToken: string | undefined; // Used if session storage is blocked.
// True once the server has rejected the link.
export let linkExpired = false;

// Takes the token out of the URL, so that it is neither shown nor bookmarked.
export function adoptLink() {
  const token = /^#link=([\w.]+)/.exec(location.hash)?.[1];
  if (!token) return;
  saveInTab('link', { token });
  unsavedToken = loadFromTab('link') ? undefined : token;
  linkExpired = false;
  history.replaceState(history.state, '', location.pathname);
}

// Returns the link's token, unless the order `id` was placed from this browser, which has its own token.
export function linkToken(id?: string) {
  const { token, placed } = store.read();
  return token && placed.some((order) => order.id === id)
    ? undefined
    : (loadFromTab<{ token: string }>('link')?.token ?? unsavedToken);
}

// Like customerRequest(), with the link's token if it applies to the order `id`.
export async function orderRequest<T>(
  id: string | undefined,
  path: string,
  options: RequestOptions = {},
): Promise<ApiResponse<T>> {
  const token = linkToken(id);
  try {
    if (token)
      return await apiRequest<T>(path, {
        ...options,
        headers: { ...options.headers, Authorization: `Bearer ${token}` },
      });
  } catch (error) {
    if (!(error instanceof Problem && error.status === 401)) throw error;
    saveInTab('link');
    unsavedToken = undefined;
    linkExpired = true;
  }
  return customerRequest<T>(path, options);
}
