// The sign-in form, as a page and as a dialog. It exchanges an operator's token for a session cookie.
import { useEffect, useRef, useState } from 'react';
import { ApiError, errorMessage, renewSession, signIn, type Token } from './api';

const SIGN_IN_ERRORS: Record<string, string> = {
  token_wrong: 'This token is incorrect, expired or revoked. Each platform has its own tokens.',
  rate_limited: 'There were too many attempts. Check the token, and try again in a minute.',
  no_such_route: 'The console is disabled because this server has no admin token. Start it with --admin-token-file.',
};

interface SignInProps {
  onSignedIn: (token: Token) => void;
}

function SignInForm({ onSignedIn }: SignInProps) {
  const [error, setError] = useState('');
  return (
    <form
      method="post"
      onSubmit={(event) => {
        event.preventDefault();
        const token = new FormData(event.currentTarget).get('token')!.toString().trim();
        setError('');
        signIn(token).then(onSignedIn, (failure) =>
          setError(
            failure instanceof ApiError
              ? (SIGN_IN_ERRORS[failure.code] ?? errorMessage(failure))
              : 'No response. Is the platform running?',
          ),
        );
      }}
    >
      {/* Password managers store a password under a user name. The server needs none. */}
      <input name="username" autoComplete="username" defaultValue="console" hidden />
      <div className="field">
        <label htmlFor="token">Token</label>
        <input
          id="token"
          name="token"
          type="password"
          required
          autoComplete="current-password"
          spellCheck={false}
          aria-invalid={error !== ''}
          aria-describedby="token-error token-hint"
        />
        <p className="error" id="token-error" role="alert">
          {error}
        </p>
        <p className="hint" id="token-hint">
          64 characters. On the platform’s host, <code>./bookstore tokens create</code> makes one, and{' '}
          <code>./bookstore status</code> shows the file with the first one. The session ends after 30 idle minutes or
          twelve hours.
        </p>
      </div>
      <button className="button">Sign in</button>
    </form>
  );
}

export const SignInPage = (props: SignInProps) => (
  <main id="main" className="sign-in" tabIndex={-1}>
    <h1>Admin console</h1>
    <SignInForm {...props} />
  </main>
);

// Covers the open page, which keeps its input, until the operator has signed in here or in another tab.
export function SignInDialog({ onSignedIn }: SignInProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    const element = dialog.current!;
    const focused = document.activeElement as HTMLElement | null;
    element.showModal();
    const check = () => document.hidden || renewSession().then(onSignedIn, () => {});
    document.addEventListener('visibilitychange', check);
    return () => {
      document.removeEventListener('visibilitychange', check);
      focused?.focus({ preventScroll: true });
    };
  }, [onSignedIn]);
  return (
    <dialog
      ref={dialog}
      className="sign-in"
      aria-labelledby="sign-in-heading"
      onClose={({ currentTarget }) => currentTarget.showModal()}
    >
      <h2 id="sign-in-heading">Sign in again</h2>
      <p>Your session has ended. What you have typed on this page is kept.</p>
      <SignInForm onSignedIn={onSignedIn} />
    </dialog>
  );
}
