// Fault injection page: injects process faults, generates demo load and shows the audit. Available
// only on a platform started with `up --fault-injection`.
import { useMutation, useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import type { Schema } from '../../shared/schema';
import { ApiError, fetchJson } from '../api';
import { RadioGroup, StatusIcon } from '../components';
import { count, duration, plural, time } from '../format';
import { postJson, replaceData } from '../requests';
import { NeedsScope } from '../session';
import { RecentEvents } from './cluster';
import { FAULTS, expected, type Fault } from './faults';
import { useFeed } from './feed';
import { Rows } from './rows';
import type { Cluster } from './state';
import { Axis, HatchPattern, type TimeRange } from './time_chart';

type Audit = NonNullable<FaultState['audit']>;
export type FaultState = Schema<'FaultInjection'>;
type Process = FaultState['processes'][number];
type Action = Schema<'FaultAction'>;

const PATH = '/admin/v1/faults';
const SPAN_MS = 60_000;
const POLL_MS = 1000;
const RATES = { 0: 'Off', 1: '1 per second', 5: '5 per second', 20: '20 per second' };

const Stat = ({ name, bad, children }: { name: string; bad?: boolean; children: ReactNode }) => (
  <div className={bad ? 'bad' : ''}>
    <dt>{name}</dt>
    <dd>{children}</dd>
  </div>
);

// Shows the latest audit of all orders and any invariant violations.
function AuditPanel({ audit, now }: { audit: Audit | null; now: number }) {
  if (!audit) return <p className="audit soft">Running the audit.</p>;
  const { at, completed, in_flight, lost, charged_wrongly, oversold, other, findings } = audit;
  const clean = lost + charged_wrongly + oversold + other === 0;
  return (
    <section className="audit" aria-label="Audit">
      <p className={clean ? '' : 'bad'}>
        <StatusIcon kind={clean ? 'ok' : 'bad'} />
        <b>{clean ? 'All invariants hold' : 'Invariant violated'}</b>{' '}
        <span className="soft">{duration(Math.max(1000, now - Date.parse(at)))} ago</span>
      </p>
      <dl>
        <Stat name="completed">{count(completed)}</Stat>
        <Stat name="in flight">{count(in_flight)}</Stat>
        <Stat name="lost" bad={lost > 0}>
          {count(lost)}
        </Stat>
        <Stat name="wrongly charged" bad={charged_wrongly > 0}>
          {count(charged_wrongly)}
        </Stat>
        <Stat name="oversold" bad={oversold > 0}>
          {count(oversold)}
        </Stat>
      </dl>
      {!clean && (
        <ul>
          {findings.slice(0, 5).map((finding) => (
            <li key={finding}>{finding}</li>
          ))}
        </ul>
      )}
    </section>
  );
}

function buttonLabel({ name, running, fault: active }: Process, fault: Fault) {
  if (active) return `${name} is ${FAULTS[active].done}`;
  return running ? `${FAULTS[fault].name} ${name}` : `${name} is starting`;
}

const describeEffect = ({ name, possible }: Process, fault: Fault, cluster: Cluster) =>
  possible.includes(fault) ? expected(fault, name, cluster) : 'Not available: it is not reached over the network.';

interface ProcessesProps {
  faultState: FaultState;
  fault: Fault;
  cluster: Cluster;
  act: (action: Action) => void;
}

// Rows keep their position and only their text changes, so that a button never moves under the
// pointer.
const Processes = ({ faultState: { processes }, fault, cluster, act }: ProcessesProps) => (
  <ul className="processes">
    {processes.map((process) => {
      const { name, running, possible, fault: active, remaining_ms } = process;
      const unavailable = active !== null || !running || !possible.includes(fault);
      return (
        <li key={name}>
          <button
            className={active || !running ? 'button second broken' : 'button second'}
            aria-disabled={unavailable}
            onClick={() => unavailable || act({ action: fault, process: name })}
          >
            {buttonLabel(process, fault)}
          </button>
          {active ? (
            <span>
              Recovers in {duration(Math.max(1000, remaining_ms))}.{' '}
              <button className="button text" onClick={() => act({ action: 'heal', process: name })}>
                Heal {name} now
              </button>
            </span>
          ) : (
            <span>{describeEffect(process, fault, cluster)}</span>
          )}
        </li>
      );
    })}
  </ul>
);

const DemoLoad = ({
  orders: { per_second, accepted, rejected, retries, waiting },
  act,
}: {
  orders: FaultState['orders'];
  act: (action: Action) => void;
}) => (
  <div className="load">
    <RadioGroup
      name="Demo orders"
      showLegend
      options={RATES}
      selected={`${per_second}`}
      select={(rate) => act({ action: 'orders', per_second: Number(rate) })}
    />
    <p aria-live="off">
      {accepted + rejected + waiting === 0 ? (
        'Start the demo orders, then inject a fault.'
      ) : (
        <>
          {plural(accepted, 'order')} accepted, {count(waiting)} awaiting a response,{' '}
          {plural(retries, 'retry', 'retries')}
          {rejected > 0 && `, ${count(rejected)} abandoned or rejected`}.
        </>
      )}
    </p>
  </div>
);

function LiveStatus() {
  const { state, now } = useFeed();
  const second = state.seconds.at(-1);
  const range: TimeRange = { from: now - SPAN_MS, to: now, receivedAt: state.received_at };
  return (
    <section className="watch" aria-label="Live status">
      {second && (
        <>
          <Rows range={range} state={state} second={second} />
          <div className="row">
            <div className="strip">
              <Axis range={range} step={30_000} seconds />
            </div>
          </div>
        </>
      )}
      <RecentEvents state={state} />
      <HatchPattern />
    </section>
  );
}

// Polls the fault injection state every second. The response to an action updates it immediately.
function useFaultState() {
  const queryKey = ['fault state'];
  const isDisabled = (problem: unknown) => problem instanceof ApiError && problem.code === 'not_for_breaking';
  const state = useQuery({
    queryKey,
    queryFn: () => fetchJson<FaultState>(PATH),
    refetchInterval: (query) => !isDisabled(query.state.error) && POLL_MS,
  });
  const action = useMutation({
    mutationFn: (body: Action) => postJson<FaultState>(PATH, body),
    onSuccess: (latest) => replaceData(queryKey, latest),
  });
  // An action that stops this orchestrator gets no response, so only its error response is shown.
  const problem = state.error ?? (action.error instanceof ApiError ? action.error : null);
  const error =
    problem &&
    (problem instanceof ApiError
      ? problem.message
      : 'The orchestrator that serves this page is not responding. Retrying every second.');
  return { faultState: state.data, disabled: isDisabled(state.error), error, act: action.mutate };
}

export function FaultInjectionPage() {
  const { faultState, disabled, error, act } = useFaultState();
  const {
    state: { cluster },
    now,
  } = useFeed();
  const [fault, setFault] = useState<Fault>('kill');
  return (
    <main id="main" tabIndex={-1} aria-busy={!faultState && !disabled}>
      <h1>Fault injection</h1>
      {disabled && (
        <div className="notice wait">
          <p>Fault injection is disabled on this platform.</p>
          <p>
            Start a separate one with it enabled:{' '}
            <code>./bookstore up --fault-injection --state var-faults --http 8090</code>
          </p>
        </div>
      )}
      {faultState && cluster && !disabled && (
        <div className="break">
          <AuditPanel audit={faultState.audit} now={now} />
          <section aria-label="Faults">
            <NeedsScope scope="cluster" task="Injecting faults">
              <DemoLoad orders={faultState.orders} act={act} />
              <RadioGroup
                name="Fault type"
                options={Object.fromEntries(Object.entries(FAULTS).map(([kind, { name }]) => [kind, name]))}
                selected={fault}
                select={(kind) => setFault(kind as Fault)}
              />
              <p>{FAULTS[fault].description}</p>
              <p role="status" className="action-error">
                {error && `${error} (${time(now)})`}
              </p>
              <Processes faultState={faultState} fault={fault} cluster={cluster} act={act} />
            </NeedsScope>
          </section>
          <LiveStatus />
        </div>
      )}
    </main>
  );
}
