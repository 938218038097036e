// Sign-in page. Exchanges an operator's token for a session cookie.
import { useState } from 'react';
import { ApiError, errorMessage, signIn, type Token } from './api';

const SIGN_IN_ERRORS: Record<string, string> = {
  token_wrong: 'This token is incorrect, expired or revoked. Each platform has its own tokens.',
  rate_limited: 'There were too many attempts. Check the token, and try again in a minute.',
  no_such_route: 'The console is disabled because this server has no admin token. Start it with --admin-token-file.',
};

export function SignIn({ done }: { done: (token: Token) => void }) {
  const [error, setError] = useState('');
  return (
    <main id="main" className="sign-in" tabIndex={-1}>
      <h1>Admin console</h1>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          const token = new FormData(event.currentTarget).get('token')!.toString().trim();
          setError('');
          signIn(token).then(done, (failure) =>
            setError(
              failure instanceof ApiError
                ? (SIGN_IN_ERRORS[failure.code] ?? errorMessage(failure))
                : 'No response. Is the platform running?',
            ),
          );
        }}
      >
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
    </main>
  );
}
