// The operators' part of the API. The browser keeps a cookie that no script can read; the header tells the
// server that it is this page that wants a change, and not one that rides on the cookie.
export class Refused extends Error {
  constructor(readonly status: number, readonly code: string, detail: string) { super(detail); }
}

const ANSWER_MS = 15_000;

export async function answerTo<T>(path: string, { headers, ...rest }: RequestInit = {}, withinMs = ANSWER_MS): Promise<{ status: number; body: T }> {
  const answer = await fetch(path, { ...rest, headers: { 'Bookstore-Console': '1', ...headers }, signal: AbortSignal.timeout(withinMs) });
  const body = answer.status === 204 ? null : await answer.json().catch(() => null);
  if (answer.ok) return { status: answer.status, body };
  if (answer.status === 401) signedOut();
  throw new Refused(answer.status, body?.code ?? 'no_answer', body?.errors?.[0]?.detail || body?.detail || body?.title || `The server answered ${answer.status}.`);
}

export const ask = async <T>(path: string, request?: RequestInit, withinMs?: number) => (await answerTo<T>(path, request, withinMs)).body;

export const said = (error: unknown) => (error instanceof Refused ? error.message : 'No answer. Look again before you press once more.');

// ---- The session ---------------------------------------------------------------------------------------

const SESSION = '/admin/v1/session';
export const isSignedIn = () => ask<null>(SESSION).then(() => true);
export const signIn = (token: string) => ask<null>(SESSION, { method: 'POST', headers: { Authorization: `Bearer ${token}` } });
export const signOut = () => ask<null>(SESSION, { method: 'DELETE' }).catch((error) => {
  if (!(error instanceof Refused && error.status === 401)) throw error;  // it had ended by itself
}).then(() => signedOut());

let signedOut = () => {};
export const onSignedOut = (tell: () => void) => { signedOut = tell; };
