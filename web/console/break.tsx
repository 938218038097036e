// What if this process dies now? Only on a platform that was started to be broken.
import { useEffect, useRef, useState, type ReactNode } from 'react';
import { Refused, ask } from './api';
import { FAULTS, expected, type Fault } from './faults';
import { useHeard } from './feed';
import { count, duration, plural, time } from './format';
import { Story } from './overview';
import { Choice, Sign } from './parts';
import { Axis, Hatching, type Span } from './time_chart';
import { Rows } from './rows';
import type { Cluster } from './state';

interface Process { name: string; runs: boolean; ended: number; possible: Fault[]; fault: Fault | null; left_ms: number }
interface Audit { at: string; completed: number; under_way: number; lost: number; charged_wrongly: number; oversold: number; other: number; findings: string[] }
export interface Play {
  processes: Process[]; audit: Audit | null;
  orders: { a_second: number; promised: number; refused: number; again: number; waiting: number };
}
type Action = { does: Fault | 'mend'; process: string } | { does: 'orders'; a_second: number };

const PATH = '/admin/v1/play';
const SPAN_MS = 60_000;
const LOOK_MS = 1000;
const RATES = { 0: 'Nobody', 1: '1 a second', 5: '5 a second', 20: '20 a second' };

export const askPlay = () => ask<Play>(PATH);

const Figure = ({ name, bad, children }: { name: string; bad?: boolean; children: ReactNode }) => (
  <div className={bad ? 'bad' : ''}><dt>{name}</dt><dd>{children}</dd></div>
);

// All orders of this platform, and whether what must never happen has.
function Audited({ audit, now }: { audit: Audit | null; now: number }) {
  if (!audit) return <p className="audit soft">The audit is being taken.</p>;
  const { at, completed, under_way, lost, charged_wrongly, oversold, other, findings } = audit;
  const clean = lost + charged_wrongly + oversold + other === 0;
  return (
    <section className="audit" aria-label="Audit">
      <p className={clean ? '' : 'bad'}><Sign kind={clean ? 'well' : 'bad'} /><b>{clean ? 'Every invariant holds' : 'Something is wrong'}</b> <span className="soft">{duration(Math.max(1000, now - Date.parse(at)))} ago</span></p>
      <dl>
        <Figure name="executed">{count(completed)}</Figure>
        <Figure name="under way">{count(under_way)}</Figure>
        <Figure name="lost" bad={lost > 0}>{count(lost)}</Figure>
        <Figure name="charged wrongly" bad={charged_wrongly > 0}>{count(charged_wrongly)}</Figure>
        <Figure name="oversold" bad={oversold > 0}>{count(oversold)}</Figure>
      </dl>
      {!clean && <ul>{findings.slice(0, 5).map((finding) => <li key={finding}>{finding}</li>)}</ul>}
    </section>
  );
}

interface ProcessesProps { play: Play; fault: Fault; cluster: Cluster; act: (action: Action) => void }

// Rows stay where they are, so that nothing moves under a finger: only their words change.
const Processes = ({ play: { processes }, fault, cluster, act }: ProcessesProps) => (
  <ul className="processes">{processes.map(({ name, runs, possible, fault: has, left_ms }) => {
    const off = has !== null || !runs || !possible.includes(fault);
    return (
      <li key={name}>
        <button className={has || !runs ? 'button second broken' : 'button second'} aria-disabled={off} onClick={() => off || act({ does: fault, process: name })}>
          {has ? `${name} is ${FAULTS[has].done}` : runs ? `${FAULTS[fault].name} ${name}` : `${name} is starting`}
        </button>
        {has ? <span>Whole again in {duration(Math.max(1000, left_ms))}. <button className="button text" onClick={() => act({ does: 'mend', process: name })}>Mend {name} now</button></span>
          : <span>{possible.includes(fault) ? expected(fault, name, cluster) : 'Not possible: it is reached without a network.'}</span>}
      </li>
    );
  })}</ul>
);

const Shoppers = ({ orders: { a_second, promised, refused, again, waiting }, act }: { orders: Play['orders']; act: (action: Action) => void }) => (
  <div className="shoppers">
    <Choice name="Demo shoppers buy" shown options={RATES} chosen={`${a_second}`} choose={(rate) => act({ does: 'orders', a_second: Number(rate) })} />
    <p aria-live="off">{promised + refused + waiting === 0 ? 'Let them buy, then break something.' : <>
      {plural(promised, 'order')} promised to them, {count(waiting)} waiting for an answer. They tried again {count(again)} times{refused > 0 ? `, and ${count(refused)} gave up or were refused` : ''}.
    </>}</p>
  </div>
);

function Watch() {
  const { state, now } = useHeard();
  const second = state.seconds.at(-1);
  const span: Span = { from: now - SPAN_MS, to: now, heardAt: state.heard_at };
  return (
    <section className="watch" aria-label="Orders meanwhile">
      {second && <>
        <Rows span={span} state={state} second={second} />
        <div className="row"><div className="strip"><Axis span={span} step={30_000} seconds /></div></div>
      </>}
      <Story state={state} />
      <Hatching />
    </section>
  );
}

// Looked at each second; what was pressed shows at once.
function usePlay() {
  const [play, setPlay] = useState<Play | null>(null);
  const [refused, setRefused] = useState('');  // it is not for breaking
  const [error, setError] = useState('');
  const acting = useRef(0);  // an older answer must not undo a newer one
  const hear = (look: Promise<Play>) => {
    const mine = ++acting.current;
    return look.then((now) => {
      if (mine === acting.current) setPlay(now);
      setError('');
    }, (problem) => {
      if (problem instanceof Refused && problem.code === 'not_for_breaking') setRefused(problem.message);
      else setError(problem instanceof Refused ? problem.message : 'The orchestrator that serves this page does not answer. It is asked again each second.');
    });
  };
  useEffect(() => {
    let timer = 0, over = false;
    const look = () => hear(askPlay()).then(() => { if (!over) timer = window.setTimeout(look, LOOK_MS); });
    look();
    return () => { over = true; clearTimeout(timer); };
  }, []);
  const act = (action: Action) => hear(ask<Play>(PATH, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(action) }));
  return { play, refused, error, act };
}

export function Break() {
  const { play, refused, error, act } = usePlay();
  const { state: { cluster }, now } = useHeard();
  const [fault, setFault] = useState<Fault>('kill');
  return (
    <main id="main" tabIndex={-1} aria-busy={!play && !refused}>
      <h1>Break it yourself</h1>
      {refused && <div className="notice wait">
        <p>People buy here: this platform was not started to be broken.</p>
        <p>Start another one beside it: <code>./bookstore up --play --state play --http 8090</code></p>
      </div>}
      {play && cluster && !refused && <div className="break">
        <Audited audit={play.audit} now={now} />
        <section aria-label="Faults">
          <Shoppers orders={play.orders} act={act} />
          <Choice name="What happens" options={Object.fromEntries(Object.entries(FAULTS).map(([kind, { name }]) => [kind, name]))} chosen={fault} choose={(kind) => setFault(kind as Fault)} />
          <p>{FAULTS[fault].means}</p>
          <p role="status" className="refusal">{error && `${error} (${time(now)})`}</p>
          <Processes play={play} fault={fault} cluster={cluster} act={act} />
        </section>
        <Watch />
      </div>}
    </main>
  );
}
