// What a shopper may want to know before paying. Each sentence is a promise that the platform keeps.
import { useState } from 'react';
import { forget, kept } from './storage';
import { Link, useTitle } from '../shared/router';

// For a computer that others use too. It leaves a way back, as long as the page is open.
function Forget() {
  const [before, setBefore] = useState<ReturnType<typeof kept.read>>();
  return (
    <p role="status">
      {before && 'Nothing is kept here any more. Your orders go on. '}
      <button className={`button ${before ? 'text' : 'second'}`} onClick={() => {
        if (before) kept.change(() => before);
        setBefore(before ? undefined : forget());
      }}>{before ? 'Put it back' : 'Forget it all in this browser'}</button>
    </p>
  );
}

export function Help() {
  useTitle('How buying works');
  return (
    <main id="main" className="help" tabIndex={-1}>
      <h1>How buying works</h1>
      <section>
        <h2>Paying</h2>
        <p>We charge your card once all your books are set aside for you. If one of them is gone by then, nothing is charged.</p>
        <p>However often you press the button, and whatever happens to the connection, a cart is bought once.</p>
      </section>
      <section>
        <h2>Changing your mind</h2>
        <p>An order can be cancelled on its page until we begin to set the books aside. That is often a matter of seconds.</p>
      </section>
      <section>
        <h2>What is kept</h2>
        <p>Your cart, and a list of your <Link href="/orders">orders</Link> with the addresses they go to, stay in this browser. You need no account.</p>
        <p>The number and the security code of your card are kept nowhere in your browser.</p>
        <Forget />
        <p>There is no advertising here, and nothing is loaded from anybody else.</p>
      </section>
    </main>
  );
}
