// What happened to this order, host by host?
import { useEffect, useMemo, useState } from 'react';
import { Link } from '../shared/router';
import { ask, said } from './api';
import { Bought } from './bought';
import { layout, type Event, type Layout, type Placed } from './causality';
import type { Order } from './consequences';
import { Decide } from './decision';
import { Diagram, standsTo } from './diagram';
import { count, plural, time } from './format';
import { explains, serviceOf, twinOf, type LogLine } from './moments';
import { Choice } from './parts';

interface Told { events: Event[]; missing: { host: string; events: number }[] }
interface Timeline extends Told { order_id: string; checked_attempt: number; complete: boolean; cleaned_up: boolean }
interface Abandoned extends Told { attempt: number }
interface Attempt extends Told { number: number; placed: Layout; end: string; more: boolean }
interface Chosen { attempt: Attempt; event: Placed }

const OUTCOMES = ['completed', 'failed', 'rejected', 'canceled', 'needs_attention', 'in_review'];
const LINES = 5;

function attemptOf(number: number, told: Told, more: boolean, fallback: string): Attempt {
  const placed = layout(told.events);
  const end = placed.events.findLast(({ event }) => OUTCOMES.includes(event))?.event.replace('_', ' ') ?? fallback;
  return { ...told, number, placed, end, more };
}

const Line = ({ line }: { line: LogLine }) => <><time>{time(line.at)}</time> <code>{line.level} {line.event} {line.text}</code></>;

// What its service logged about the order: the lines that say more about the chosen event first.
function LogOf({ event, log }: { event: Placed; log: LogLine[] }) {
  const service = serviceOf(event.host, log.map((line) => line.service));
  const own = log.filter((line) => line.service === service);
  const lines = [...own.filter((line) => explains(line, event)), ...own.filter((line) => !explains(line, event))].slice(0, LINES);
  return (
    <div>
      <h3>Log of {service} in the order’s time</h3>
      {lines.length === 0 ? <p>Nothing to complain of.</p> : (
        <ul className="log">{lines.map((line, i) => <li key={i} className={explains(line, event) ? '' : 'soft'}><Line line={line} /></li>)}</ul>
      )}
    </div>
  );
}

function Moment({ chosen, other, log }: { chosen: Chosen | null; other?: Attempt; log: LogLine[] }) {
  const standing = (kind: string) => count(chosen!.attempt.placed.events.filter((one) => standsTo(one, chosen!.event) === kind).length);
  return (
    <section className="moment" aria-label="The chosen event" aria-live="polite">
      {chosen ? <>
        <div>
          <h2>{chosen.event.host}: {chosen.event.event}</h2>
          <p>{standing('past')} events before it, {standing('future')} after it, {standing('aside')} beside it.
            {other && (twinOf(chosen.event, chosen.attempt.placed.events, other.placed.events) ? ' The other attempt has this step, too: ringed.' : ' Only this attempt has this step.')}</p>
        </div>
        <LogOf event={chosen.event} log={log} />
      </> : (
        <p>Point at an event, or press an arrow key: ↑ ↓ along a host, ← → along a message. Full dots: what it knew. Rings: what came of it. Pale: neither knew of the other; nobody can say which was first.</p>
      )}
    </section>
  );
}

// All that the picture says, for who does not see it or rather reads. Events can be chosen here, too.
const Table = ({ name, events, choose }: { name: string; events: Placed[]; choose: (event: Placed) => void }) => (
  <details className="tables">
    <summary>{name} as a table</summary>
    <div className="scroll" tabIndex={0} role="region" aria-label={`${name} as a table`}>
      <table>
        <thead><tr>{['Event', 'Host', 'Hears from', 'Knows of, by host'].map((head) => <th key={head} scope="col">{head}</th>)}</tr></thead>
        <tbody>{events.map((event) => (
          <tr key={`${event.host} ${event.number}`}>
            <th scope="row"><button className="plain" onClick={() => choose(event)}>{event.event}</button></th>
            <td>{event.host}</td>
            <td>{event.from.map((from) => `${from.host}: ${from.event}`).join(', ')}</td>
            <td className="soft">{Object.entries(event.clock).map(([host, n]) => `${host} ${n}`).join(', ')}</td>
          </tr>
        ))}</tbody>
      </table>
    </div>
  </details>
);

const WholeLog = ({ log }: { log: LogLine[] }) => (
  <details className="tables">
    <summary>{log.length === 0 ? 'No service logged anything about it' : `All ${plural(log.length, 'line')} that services logged`}</summary>
    <ol className="log">{log.map((line, i) => <li key={i}>{line.service} <Line line={line} /></li>)}</ol>
  </details>
);

// One attempt, or two side by side: then the step that both have is ringed in the other.
function Shown({ attempts, log }: { attempts: Attempt[]; log: LogLine[] }) {
  const [chosen, setChosen] = useState<Chosen | null>(null);
  const other = chosen ? attempts.find((attempt) => attempt !== chosen.attempt) : undefined;
  const twin = chosen && other ? twinOf(chosen.event, chosen.attempt.placed.events, other.placed.events) : null;
  const choose = (attempt: Attempt) => (event: Placed | null) => setChosen(event && { attempt, event });
  return <>
    <div className="diagrams">{attempts.map((attempt) => (
      <section key={attempt.number} aria-label={`Attempt ${attempt.number}`}>
        <h2>Attempt {attempt.number}: {attempt.end}. <span className="soft">
          {attempt.missing.map(({ host, events }) => `${plural(events, 'event')} of ${host} ${events === 1 ? 'is' : 'are'} missing. `)}
          {attempt.more && 'The checkers still have theirs; look again in a minute.'}
        </span></h2>
        <Diagram name={`Events of attempt ${attempt.number}`} id={`attempt-${attempt.number}`} layout={attempt.placed} twin={attempt === other ? twin : null}
          chosen={chosen?.attempt === attempt ? chosen.event : null} choose={choose(attempt)} />
        <Table name={`Attempt ${attempt.number}`} events={attempt.placed.events} choose={choose(attempt)} />
      </section>
    ))}</div>
    <WholeLog log={log} />
    <Moment chosen={chosen} other={other} log={log} />
  </>;
}

function Attempts({ attempts, log }: { attempts: Attempt[]; log: LogLine[] }) {
  const [shown, setShown] = useState(`${attempts.at(-1)!.number}`);
  const options = Object.fromEntries([...attempts.map(({ number, end }) => [`${number}`, `Attempt ${number}, ${end}`]), ['both', 'The last two side by side']]);
  return <>
    {attempts.length > 1 && <Choice name="What to show" options={options} chosen={shown} choose={setShown} />}
    <Shown key={shown} attempts={shown === 'both' ? attempts.slice(-2) : attempts.filter(({ number }) => `${number}` === shown)} log={log} />
  </>;
}

export function OrderPage({ id }: { id: string }) {
  const [timeline, setTimeline] = useState<Timeline | null>(null);
  const [abandoned, setAbandoned] = useState<Abandoned[]>([]);
  const [log, setLog] = useState<LogLine[]>([]);
  const [order, setOrder] = useState<Order | null>(null);
  const [error, setError] = useState('');
  useEffect(() => {
    const path = encodeURIComponent(id);
    ask<Order>(`/admin/v1/orders/${path}`).then(setOrder, () => {});  // who does not know it says so below
    const items = <T,>(what: string) => ask<{ items: T[] }>(`/admin/v1/orders/${path}/${what}`).then((answer) => answer.items, () => []);  // the diagram says most
    Promise.all([ask<Timeline>(`/v1/orders/${path}/timeline`), items<Abandoned>('attempts'), items<LogLine>('log')]).then(([told, others, lines]) => {
      setAbandoned(others);
      setLog(lines);
      setTimeline(told);
    }, (refused) => setError(said(refused)));
  }, []);
  const attempts = useMemo(() => timeline && [
    ...abandoned.map((one) => attemptOf(one.attempt, one, false, 'given up')),
    attemptOf(timeline.checked_attempt, timeline, !timeline.cleaned_up, 'under way'),
  ], [timeline]);
  return (
    <main id="main" className="order" tabIndex={-1} aria-busy={!timeline && !error}>
      <h1>An order, and what happened to it</h1>
      {error && <p role="alert">{error} <Link href="/console/orders">Back to the orders</Link></p>}
      {timeline && <p>
        <code>{timeline.order_id}</code> · <a href={`/v1/orders/${timeline.order_id}/timeline?format=shiviz`}>the same for ShiViz</a> · in words: <code>./bookstore logs --why {timeline.order_id}</code>
      </p>}
      {order && <Bought order={order} />}
      {order && <Decide order={order} setOrder={setOrder} by="operator" />}
      {attempts && <Attempts attempts={attempts} log={log} />}
    </main>
  );
}
