// Which service is not asked, why, since when, and what do orders do meanwhile?
import { useEffect, useState, type FormEvent } from 'react';
import { answerTo, ask, said } from './api';
import { useHeard } from './feed';
import { count, duration, plural, time } from './format';
import { Sign } from './parts';
import { Axis, Hatching, Lane, type Span } from './time_chart';
import { nameOf, type Cluster, type Stretch } from './state';

interface Change { at: string; state: 'closed' | 'open'; calls: number; failures: number; slow: number; last_error: string }
export interface Breaker {
  target: string; work: string; name: string; address: string; state: 'closed' | 'open' | 'half_open' | 'forced_open' | 'observing'; by_operator?: boolean; said?: { by: string; reason: string } | null; since: string | null;
  calls: number; failures: number; slow: number; refused: number; trial_in_ms: number | null; changes: Change[];
}

const HOUR_MS = 3_600_000;
const LOOK_MS = 2000;
// A closed breaker lets calls through and an open one does not. Everybody but electricians reads that the
// wrong way round, so the page says what happens.
const STATES = {
  closed: { kind: 'work', sign: 'well', does: 'is asked' },
  half_open: { kind: 'gone', sign: 'late', does: 'is being tried' },
  open: { kind: 'gone', sign: 'bad', does: 'is not asked' },
  forced_open: { kind: 'gone', sign: 'bad', does: 'is not asked, because a person said so' },
  observing: { kind: 'work', sign: 'late', does: 'is asked whatever happens, because a person said so' },
} as const;
const WITHOUT: Record<string, string> = {
  verification: 'an order is turned away, uncharged.',
  payment: 'an order is turned away, uncharged. An accepted one is charged later, once.',
  fraud: 'the failure policy decides about an order.',
  suggestions: 'an order goes on without suggestions.',
  executor: 'the others of the group are asked.',
};
interface Policy { calls: { fraud: { checkout: { without_it: string } } } }
const WITHOUT_FRAUD: Record<string, string> = {
  accept_small: 'a cheap order is accepted, a dear one waits for a person.',
  review: 'every order waits for a person.',
  refuse: 'an order is turned away, uncharged.',
};

// Beside orders, each with a breaker of its own.
const OTHER_WORK: Record<string, { name: string; without: string }> = {
  execution: { name: 'for accepted orders', without: 'accepted orders wait, and are executed afterwards. None is lost.' },
  browse: { name: 'for readers', without: 'searches go by words alone, and pages have no recommendations.' },
  background: { name: 'in the background', without: 'the same is asked again later. No shopper waits for it.' },
};

const failed = ({ calls, failures, slow }: Pick<Change, 'calls' | 'failures' | 'slow'>) =>
  `${count(failures)} of ${plural(calls, 'call')} failed${slow > 0 ? `, ${count(slow)} took over a second` : ''}`;

function why({ state, said: word, since, refused, trial_in_ms, changes, ...now }: Breaker, at: number): string {
  if (state === 'closed' || state === 'observing') return now.calls > 0 ? `${failed(now)} in ten seconds` : 'no calls in ten seconds';
  const trip = changes.findLast((change) => change.state === 'open');
  if (state === 'forced_open') return `${since ? `for ${duration(Math.max(0, at - Date.parse(since)))}` : 'since before this process started'}. ${plural(refused, 'call')} spared.${word ? ` ${word.by}: “${word.reason}”` : ''}`;
  const next = state === 'half_open' ? 'A few calls try now.' : trial_in_ms ? `Tried again in ${duration(trial_in_ms)}.` : 'The next call tries.';
  return `for ${duration(Math.max(0, at - Date.parse(since!)))}${trip ? `: ${failed(trip)}` : ''}. ${plural(refused, 'call')} spared. ${next}`;
}

// Its last hour, as a life.
function life({ state, changes }: Breaker, { from, to }: Span): Stretch[] {
  const kindOf = (open: boolean) => (open ? 'gone' : 'work');
  const before = changes.length > 0 ? changes[0].state === 'closed' : STATES[state].kind === 'gone';
  const starts = [{ at: from, kind: kindOf(before), guessed: true }, ...changes.map((change) => ({ at: Date.parse(change.at), kind: kindOf(change.state === 'open'), guessed: false }))];
  return starts.map(({ at, kind, guessed }, i) => ({ kind, from: at, to: starts[i + 1]?.at ?? to, guessed } as Stretch));
}

function nameFor({ target, work, name, address }: Breaker, cluster: Cluster | null): string {
  const member = target === 'executor' && cluster?.members.find((one) => one.address === address);
  return [member ? nameOf(member) : name, OTHER_WORK[work]?.name].filter(Boolean).join(' ');
}

// What becomes of an order meanwhile: as long as another process does the same work, nothing.
function without({ target, work, name, state }: Breaker, all: Breaker[], policy?: Policy): string {
  if (target === 'executor' && state === 'forced_open') return 'no order is taken: no executor is asked.';
  const another = all.some((one) => one.target === target && one.work === work && one.name !== name && STATES[one.state].kind === 'work');
  if (another) return 'another one is asked.';
  if (policy && target === 'fraud' && work === 'checkout') return WITHOUT_FRAUD[policy.calls.fraud.checkout.without_it];
  if (target === 'executor') return WITHOUT.executor;  // in the background, too: so the leader is found
  return OTHER_WORK[work]?.without ?? WITHOUT[target];
}

// A person knows what no call has shown yet: that a service is about to stop, or that it is back.
const MODES = { automatic: 'Let the shop decide again', forced_open: 'Do not ask it', observing: 'Ask it whatever happens' };
const NOT_IN_FORCE = 'not yet in force: the leading executor had not confirmed it, or calls from before could still be carried out.';

function Force({ breaker: { target, work, name, address, state, by_operator }, renew }: { breaker: Breaker; renew: () => void }) {
  const [status, setStatus] = useState('');
  const forced = state === 'forced_open' || state === 'observing';
  const choices = Object.entries(MODES).filter(([mode]) => mode !== state && (forced || mode !== 'automatic'));
  const id = `why-${target}-${work}-${address}`;
  const force = async (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const mode = (event.nativeEvent as SubmitEvent).submitter?.getAttribute('value');
    const reason = new FormData(event.currentTarget).get('reason')?.toString().trim();
    try {
      const answer = await answerTo(`/admin/v1/breakers/${target}/${work}/${mode}`, {
        method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ by: 'operator', reason }),
      });
      setStatus(answer.status === 202 ? `Stored. At ${time(new Date().toISOString())} it was ${NOT_IN_FORCE}` : 'Done.');
    } catch (error) {
      setStatus(`Not done: ${said(error)}`);
    }
    renew();
  };
  if (forced && by_operator === false) return <p className="then">Its <code>mode</code> in the failure policy’s file says so. It ends there.</p>;
  return (
    <details open={forced}>
      <summary>Decide it yourself{target === 'executor' ? ', for all executors: without them nothing is sold' : name !== target && `, for all instances of ${target}`}</summary>
      <form onSubmit={force}>
        <div className="field"><label htmlFor={id}>Why, for the log</label><input id={id} name="reason" required maxLength={500} /></div>
        {choices.map(([mode, name]) => <button key={mode} className="button second" value={mode}>{name}</button>)}
        <span role="status">{status}</span>
      </form>
    </details>
  );
}

function Row({ breaker, then, name, span, renew }: { breaker: Breaker; then: string; name: string; span: Span; renew: () => void }) {
  const { kind, sign, does } = STATES[breaker.state];
  const trips = breaker.changes.filter(({ state }) => state === 'open').reverse();
  return (
    <li className={`row breaker ${kind}`}>
      <div className="who"><Sign kind={sign} /><b>{name}</b> <span className="does">{does}</span></div>
      <div className="strip"><Lane span={span} stretches={life(breaker, span)} /></div>
      <div className="facts">{why(breaker, span.to)}</div>
      <div className="then">{kind === 'gone' ? 'Now ' : 'Without it '}{then}</div>
      {trips.length > 0 && <details>
        <summary>{plural(trips.length, 'outage')} in the last hour</summary>
        <ul>{trips.map((trip) => <li key={trip.at}><time>{time(trip.at)}</time> {failed(trip)}. The last said: <code>{trip.last_error || 'nothing, it was only slow'}</code></li>)}</ul>
      </details>}
      <Force breaker={breaker} renew={renew} />
    </li>
  );
}

export function Breakers() {
  const { state: { cluster }, now } = useHeard();
  const [breakers, setBreakers] = useState<Breaker[] | null>(null);
  const [policy, setPolicy] = useState<Policy>();
  const [error, setError] = useState('');
  const [asked, setAsked] = useState(0);
  const renew = () => setAsked((times) => times + 1);
  useEffect(() => {
    let timer = 0, over = false;
    const look = () => ask<{ items: Breaker[] }>('/admin/v1/breakers')
      .then(({ items }) => { setBreakers([...items].sort((a, b) => Number(a.state === 'closed') - Number(b.state === 'closed'))); setError(''); }, (refused) => setError(said(refused)))
      .then(() => ask<{ policy: Policy }>('/admin/v1/policy'))
      .then((answer) => setPolicy(answer.policy), () => setPolicy(undefined))
      .then(() => { if (!over) timer = window.setTimeout(look, LOOK_MS); });
    look();
    return () => { over = true; clearTimeout(timer); };
  }, [asked]);
  const span: Span = { from: now - HOUR_MS, to: now };
  return (
    <main id="main" tabIndex={-1} aria-busy={!breakers && !error}>
      <h1>What orders do without a service</h1>
      <p>A service that fails is not asked for a while, so that no shopper waits for it. Each orchestrator finds that out for itself; this is the one that serves this page. For accepted orders it is the executor that leads. What you decide yourself holds for the whole shop, until you end it.</p>
      {error && <p role="alert">{error}</p>}
      {breakers && <ul className="breakers">
        {breakers.map((breaker) => <Row key={`${breaker.target} ${breaker.work} ${breaker.address}`} breaker={breaker} then={without(breaker, breakers, policy)} name={nameFor(breaker, cluster)} span={span} renew={renew} />)}
        <li className="row breaker" aria-hidden><div className="strip"><Axis span={span} step={600_000} /></div></li>
      </ul>}
      <Hatching />
    </main>
  );
}
