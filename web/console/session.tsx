// The signed-in token: its scopes, and the renewal of the session.
import { createContext, useContext, useEffect, type ReactNode } from 'react';
import { renewSession, type Scope, type Token } from './api';

const TokenContext = createContext<Token>({ name: '', scopes: [] });
export const TokenProvider = TokenContext.Provider;
export const useToken = () => useContext(TokenContext);
export const useHasScope = (scope: Scope) => useToken().scopes.includes(scope);

// Renders `children` if the token has `scope`, and otherwise says that `task` needs it.
export function NeedsScope({ scope, task, children }: { scope: Scope; task: string; children: ReactNode }) {
  const { name, scopes } = useToken();
  return scopes.includes(scope) ? (
    <>{children}</>
  ) : (
    <p className="soft">
      {task} needs the scope <code>{scope}</code>, which the token <code>{name}</code> does not have.
    </p>
  );
}

const RENEW_MS = 60_000;

// Restarts the server's idle timeout once a minute while the operator is active. A wall display has
// no input, so it renews regardless if `unattended` is set.
export function useSessionRenewal(signedIn: boolean, unattended: boolean) {
  useEffect(() => {
    if (!signedIn) return undefined;
    let active = false;
    const onInput = () => {
      active = true;
    };
    const listeners = new AbortController();
    for (const type of ['pointerdown', 'keydown', 'wheel'])
      addEventListener(type, onInput, { passive: true, signal: listeners.signal });
    const timer = setInterval(() => {
      if (active || unattended) renewSession().catch(() => {});
      active = false;
    }, RENEW_MS);
    return () => {
      listeners.abort();
      clearInterval(timer);
    };
  }, [signedIn, unattended]);
}
