// Client for the admin API. The session is an HttpOnly cookie. Every request also carries the
// Bookstore-Console header, which the server requires on changes as protection against cross-site
// request forgery.
import type { Schema } from '../shared/schema';
import { withBase } from '../shared/site';

export type Order = Schema<'OperatorOrder'>;

// An error response. `code` is its problem code, and `errors` are the invalid fields.
export class ApiError extends Error {
  constructor(
    readonly status: number,
    readonly code: string,
    detail: string,
    readonly errors: Schema<'FieldError'>[] = [],
  ) {
    super(detail);
  }
}

// Input that the console rejects without sending it.
export class InputError extends Error {}

const TIMEOUT_MS = 15_000;

// Sends a request and returns the successful response. Throws ApiError on an error response, and
// fetch's own error on a network failure or timeout. If the session has ended, a read waits for the
// next sign-in, so that the open page keeps its state. A change fails, because another operator may
// sign in.
export async function fetchResponse(
  path: string,
  request: RequestInit = {},
  timeoutMs = TIMEOUT_MS,
): Promise<Response> {
  const isRead = path !== SESSION && (request.method ?? 'GET') === 'GET';
  if (isRead) await nextSignIn?.promise;
  const response = await fetch(withBase(path), {
    ...request,
    headers: { 'Bookstore-Console': '1', ...request.headers },
    signal: AbortSignal.timeout(timeoutMs),
  });
  if (response.ok) return response;
  const body: Schema<'Problem'> | null = await response.json().catch(() => null);
  if (response.status === 401) {
    endSession();
    if (isRead) return fetchResponse(path, request, timeoutMs);
    throw new ApiError(
      401,
      body?.code ?? 'unknown',
      'The request was refused, because the session had ended. Try again.',
    );
  }
  throw new ApiError(
    response.status,
    body?.code ?? 'unknown',
    body?.errors?.[0]?.detail || body?.detail || body?.title || `The server returned HTTP ${response.status}.`,
    body?.errors,
  );
}

// Like fetchResponse(), but returns the status and the parsed body (null if it has none).
export async function fetchWithStatus<T>(
  path: string,
  request?: RequestInit,
  timeoutMs?: number,
): Promise<{ status: number; body: T }> {
  const response = await fetchResponse(path, request, timeoutMs);
  return { status: response.status, body: await response.json().catch(() => null) };
}

// Like fetchWithStatus(), but returns only the body.
export const fetchJson = async <T>(path: string, request?: RequestInit, timeoutMs?: number) =>
  (await fetchWithStatus<T>(path, request, timeoutMs)).body;

// Returns the text to show for a failed request. Without a response, the request may or may not
// have taken effect.
export const errorMessage = (error: unknown) =>
  error instanceof ApiError || error instanceof InputError
    ? error.message
    : 'No response. Check the current state before you retry.';

// ---- Session ----

const SESSION = '/admin/v1/session';
export type Scope = Token['scopes'][number];
export type Token = Schema<'OperatorToken'>;
// Returns the session's token and restarts its idle timeout.
export async function renewSession() {
  const token = await fetchJson<Token>(SESSION);
  nextSignIn?.resolve();
  nextSignIn = undefined;
  return token;
}
// Resolves when there is a session, after a sign-in if necessary. Does not restart the idle timeout.
export const checkSession = () => fetchJson('/admin/v1/policy');
export const signIn = (token: string) =>
  fetchJson<null>(SESSION, { method: 'POST', headers: { Authorization: `Bearer ${token}` } }).then(renewSession);
export const signOut = () =>
  fetchJson<null>(SESSION, { method: 'DELETE' }).catch((error) => {
    // 401: the session had already expired.
    if (!(error instanceof ApiError && error.status === 401)) throw error;
  });

let nextSignIn: { promise: Promise<void>; resolve: () => void } | undefined; // Set while there is no session.
let sessionEndHandler = () => {};
export const onSessionEnd = (handler: () => void) => {
  sessionEndHandler = handler;
};

function endSession() {
  if (!nextSignIn) {
    let resolve = () => {};
    const promise = new Promise<void>((done) => (resolve = done));
    nextSignIn = { promise, resolve };
  }
  sessionEndHandler();
}
