// Circuit breakers page: the state and history of each breaker, its effect on orders, and manual
// overrides.
import { useState, type FormEvent } from 'react';
import type { Schema } from '../../shared/schema';
import { errorMessage, fetchWithStatus } from '../api';
import { StatusIcon } from '../components';
import { count, duration, plural, time } from '../format';
import { useResource } from '../requests';
import { NeedsScope } from '../session';
import { useFeed } from './feed';
import { nameOf, type Cluster, type Interval } from './state';
import { Axis, HatchPattern, Lane, type TimeRange } from './time_chart';

type Change = Breaker['changes'][number];
export type Breaker = Schema<'Breaker'>;

const HOUR_MS = 3_600_000;
const POLL_MS = 2000;
// The labels also state the effect, because "open" is easily misread as "calls pass".
const STATES = {
  closed: { kind: 'up', icon: 'ok', label: 'closed, passing calls' },
  half_open: { kind: 'down', icon: 'late', label: 'half-open, probing' },
  open: { kind: 'down', icon: 'bad', label: 'open, blocking calls' },
  forced_open: { kind: 'down', icon: 'bad', label: 'forced open, blocking calls' },
  observing: { kind: 'up', icon: 'late', label: 'observing only, passing all calls' },
} as const;
// Effect on checkouts while a service's breaker is open, by target.
const IMPACT: Record<string, string> = {
  verification: 'new orders are rejected, not charged.',
  payment: 'new orders are rejected, not charged. Accepted ones are charged later, once.',
  fraud: 'orders follow the failure policy.',
  suggestions: 'orders continue without suggestions.',
  executor: 'calls go to the other cluster members.',
};
type Policy = Schema<'FailurePolicy'>;
const FRAUD_IMPACT: Record<string, string> = {
  accept_small: 'small orders are accepted, large ones need manual review.',
  review: 'every order needs manual review.',
  refuse: 'new orders are rejected, not charged.',
};

// Traffic classes other than checkout. Each has its own breaker.
const TRAFFIC_CLASSES: Record<string, { name: string; impact: string }> = {
  execution: { name: '(execution)', impact: 'accepted orders are queued and executed later. None is lost.' },
  browse: { name: '(browsing)', impact: 'search uses keywords only, and pages show no recommendations.' },
  background: { name: '(background)', impact: 'calls are retried later. Shoppers are not affected.' },
};

const describeFailures = ({ calls, failures, slow }: Pick<Change, 'calls' | 'failures' | 'slow'>) =>
  `${count(failures)} of ${plural(calls, 'call')} failed${slow > 0 ? `, ${count(slow)} took over a second` : ''}`;

function describeProbe({ state, probe_in_ms }: Pick<Breaker, 'state' | 'probe_in_ms'>) {
  if (state === 'half_open') return 'Probes are in flight.';
  return probe_in_ms ? `Next probe in ${duration(probe_in_ms)}.` : 'The next call is a probe.';
}

function describeState(
  { state, override, since, rejected, probe_in_ms, changes, ...now }: Breaker,
  at: number,
): string {
  if (state === 'closed' || state === 'observing')
    return now.calls > 0 ? `${describeFailures(now)} in the last 10 s` : 'no calls in the last 10 s';
  const trip = changes.findLast((change) => change.state === 'open');
  if (state === 'forced_open')
    return `${since ? `for ${duration(Math.max(0, at - Date.parse(since)))}` : 'since before this process started'}. ${plural(rejected, 'call')} rejected.${override ? ` ${override.by}: “${override.reason}”` : ''}`;
  const next = describeProbe({ state, probe_in_ms });
  return `for ${duration(Math.max(0, at - Date.parse(since!)))}${trip ? `: ${describeFailures(trip)}` : ''}. ${plural(rejected, 'call')} rejected. ${next}`;
}

// Converts the breaker's state changes into the intervals of its lane.
function intervalsOf({ state, changes }: Breaker, { from, to }: TimeRange): Interval[] {
  const kindOf = (open: boolean) => (open ? 'down' : 'up');
  const before = changes.length > 0 ? changes[0].state === 'closed' : STATES[state].kind === 'down';
  const starts = [
    { at: from, kind: kindOf(before), startUnknown: true },
    ...changes.map((change) => ({
      at: Date.parse(change.at),
      kind: kindOf(change.state === 'open'),
      startUnknown: false,
    })),
  ];
  return starts.map(
    ({ at, kind, startUnknown }, i) => ({ kind, from: at, to: starts[i + 1]?.at ?? to, startUnknown }) as Interval,
  );
}

function nameFor({ target, traffic_class, name, address }: Breaker, cluster: Cluster | null): string {
  const member = target === 'executor' && cluster?.members.find((one) => one.address === address);
  return [member ? nameOf(member) : name, TRAFFIC_CLASSES[traffic_class]?.name].filter(Boolean).join(' ');
}

// Describes the effect on orders while this breaker is open. There is none as long as another
// instance serves the same traffic class.
function impactOf({ target, traffic_class, name, state }: Breaker, all: Breaker[], policy?: Policy): string {
  if (target === 'executor' && state === 'forced_open')
    return 'no orders are accepted: all executor calls are blocked.';
  const hasHealthyPeer = all.some(
    (one) =>
      one.target === target &&
      one.traffic_class === traffic_class &&
      one.name !== name &&
      STATES[one.state].kind === 'up',
  );
  if (hasHealthyPeer) return 'calls go to another instance.';
  if (policy && target === 'fraud' && traffic_class === 'checkout')
    return FRAUD_IMPACT[policy.calls.fraud.checkout.fallback!];
  // Also true of background calls, which discover the leader.
  if (target === 'executor') return IMPACT.executor;
  return TRAFFIC_CLASSES[traffic_class]?.impact ?? IMPACT[target];
}

// Override modes. An operator can know before any call fails that a service is about to stop or has
// recovered.
const MODES = { automatic: 'Clear override', forced_open: 'Force open', observing: 'Observe only' };
const NOT_ACTIVE = 'not yet active: the executor leader had not confirmed it, or earlier calls were still in flight.';

function OverrideForm({
  breaker: { target, traffic_class, name, address, state, by_operator },
  refresh,
}: {
  breaker: Breaker;
  refresh: () => void;
}) {
  const [status, setStatus] = useState('');
  const forced = state === 'forced_open' || state === 'observing';
  const choices = Object.entries(MODES).filter(([mode]) => mode !== state && (forced || mode !== 'automatic'));
  const id = `why-${target}-${traffic_class}-${address}`;
  const submit = async (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const mode = (event.nativeEvent as SubmitEvent).submitter?.getAttribute('value');
    const reason = new FormData(event.currentTarget).get('reason')?.toString().trim();
    try {
      const response = await fetchWithStatus(`/admin/v1/breakers/${target}/${traffic_class}/${mode}`, {
        method: 'POST',
        headers: { 'Content-Type': 'application/json' },
        body: JSON.stringify({ reason }),
      });
      setStatus(response.status === 202 ? `Saved. At ${time(new Date().toISOString())} it was ${NOT_ACTIVE}` : 'Done.');
    } catch (error) {
      setStatus(`Failed: ${errorMessage(error)}`);
    }
    refresh();
  };
  if (forced && by_operator === false)
    return (
      <p className="impact">
        Set by <code>mode</code> in the failure policy file. Change it there.
      </p>
    );
  return (
    <details open={forced}>
      <summary>
        Override
        {target === 'executor'
          ? ' for all executors (forcing it open stops all sales)'
          : name !== target && ` for all instances of ${target}`}
      </summary>
      <NeedsScope scope="cluster" task="An override">
        <form onSubmit={submit}>
          <div className="field">
            <label htmlFor={id}>Reason (logged)</label>
            <input id={id} name="reason" required maxLength={500} />
          </div>
          {choices.map(([mode, name]) => (
            <button key={mode} className="button second" value={mode}>
              {name}
            </button>
          ))}
          <span role="status">{status}</span>
        </form>
      </NeedsScope>
    </details>
  );
}

function Row({
  breaker,
  impact,
  name,
  range,
  refresh,
}: {
  breaker: Breaker;
  impact: string;
  name: string;
  range: TimeRange;
  refresh: () => void;
}) {
  const { kind, icon, label } = STATES[breaker.state];
  const trips = breaker.changes.filter(({ state }) => state === 'open').reverse();
  return (
    <li className={`row breaker ${kind}`}>
      <div className="row-label">
        <StatusIcon kind={icon} />
        <b>{name}</b> <span className="row-status">{label}</span>
      </div>
      <div className="strip">
        <Lane range={range} intervals={intervalsOf(breaker, range)} />
      </div>
      <div className="facts">{describeState(breaker, range.to)}</div>
      <div className="impact">
        {kind === 'down' ? 'Impact: ' : 'If open: '}
        {impact}
      </div>
      {trips.length > 0 && (
        <details>
          <summary>{plural(trips.length, 'outage')} in the last hour</summary>
          <ul>
            {trips.map((trip) => (
              <li key={trip.at}>
                <time>{time(trip.at)}</time> {describeFailures(trip)}. Last error:{' '}
                <code>{trip.last_error || 'none, only slow calls'}</code>
              </li>
            ))}
          </ul>
        </details>
      )}
      <OverrideForm breaker={breaker} refresh={refresh} />
    </li>
  );
}

export function Breakers() {
  const {
    state: { cluster },
    now,
  } = useFeed();
  const {
    data,
    error,
    reload: refresh,
  } = useResource<Schema<'BreakerList'>>('/admin/v1/breakers', { refreshMs: POLL_MS });
  const breakers = data && [...data.items].sort((a, b) => Number(a.state === 'closed') - Number(b.state === 'closed'));
  const policy = useResource<Schema<'ActivePolicy'>>('/admin/v1/policy', { refreshMs: POLL_MS }).data?.policy;
  const range: TimeRange = { from: now - HOUR_MS, to: now };
  return (
    <main id="main" tabIndex={-1} aria-busy={!breakers && !error}>
      <h1>Circuit breakers</h1>
      <p>
        An open breaker blocks calls to a failing service, so that shoppers do not wait for it. Each orchestrator has
        its own breakers; these belong to the one that serves this page. Execution breakers belong to the executor
        leader. An override applies to the whole platform until you clear it.
      </p>
      {error && <p role="alert">{error}</p>}
      {breakers && (
        <ul className="breakers">
          {breakers.map((breaker) => (
            <Row
              key={`${breaker.target} ${breaker.traffic_class} ${breaker.address}`}
              breaker={breaker}
              impact={impactOf(breaker, breakers, policy)}
              name={nameFor(breaker, cluster)}
              range={range}
              refresh={refresh}
            />
          ))}
          <li className="row breaker" aria-hidden>
            <div className="strip">
              <Axis range={range} step={600_000} />
            </div>
          </li>
        </ul>
      )}
      <HatchPattern />
    </main>
  );
}
