// The timeline of an order's attempts, with the details of the selected event.
import { useState } from 'react';
import type { Schema } from '../../shared/schema';
import { RadioGroup } from '../components';
import { count, plural } from '../format';
import { layout, type Layout, type PlacedEvent } from './causality';
import { Diagram, relationClass } from './diagram';
import { counterpartOf } from './event_context';
import { EventLog, FullLog, type Log } from './order_log';

type History = Pick<Timeline, 'events' | 'missing' | 'hosts'>;

export type Timeline = Schema<'Timeline'>;

interface Attempt extends History {
  number: number;
  placed: Layout;
  outcome: string;
  pending: boolean;
}

interface Selection {
  attempt: Attempt;
  event: PlacedEvent;
}

const OUTCOMES = ['completed', 'failed', 'rejected', 'canceled', 'needs_attention', 'in_review'];

export function attemptOf(number: number, history: History, pending: boolean, fallback: string): Attempt {
  const placed = layout(history.events);
  const outcome = placed.events.findLast(({ event }) => OUTCOMES.includes(event))?.event.replace('_', ' ') ?? fallback;
  return { ...history, number, placed, outcome, pending };
}

function SelectedEvent({ selected, other, log }: { selected: Selection; other?: Attempt; log: Log }) {
  const countOf = (kind: string) =>
    count(selected.attempt.placed.events.filter((one) => relationClass(one, selected.event) === kind).length);
  return (
    <>
      <div>
        <h2>
          {selected.event.host}: {selected.event.event}
        </h2>
        <p>
          {countOf('past')} events before it, {countOf('future')} after it, {countOf('concurrent')} concurrent.
          {other &&
            (counterpartOf(selected.event, selected.attempt.placed.events, other.placed.events)
              ? ' The same step is circled in the other attempt.'
              : ' Only this attempt has this step.')}
        </p>
      </div>
      {log && <EventLog event={selected.event} log={log} />}
    </>
  );
}

function EventDetails({ selected, other, log }: { selected: Selection | null; other?: Attempt; log: Log }) {
  return (
    <section className="event-details" aria-label="Selected event" aria-live="polite">
      {selected ? (
        <SelectedEvent selected={selected} other={other} log={log} />
      ) : (
        <p>
          Hover over an event, or press an arrow key: ↑ ↓ along a host, ← → along a message. Filled dots happened before
          it, rings after it. Dimmed events are concurrent with it and have no defined order.
        </p>
      )}
    </section>
  );
}

const HostLegend = ({ hosts }: { hosts: Record<string, string> }) => (
  <details className="host-legend">
    <summary>What the columns stand for</summary>
    <p className="soft">
      Each column is a host: one counter of the vector clock. Work that another process could take over has its own, so
      one process can have several columns.
    </p>
    <dl>
      {Object.entries(hosts).map(([host, meaning]) => (
        <div key={host}>
          <dt>{host}</dt>
          <dd>{meaning}</dd>
        </div>
      ))}
    </dl>
  </details>
);

// Accessible alternative to the diagram. Events can also be selected here.
const Table = ({
  name,
  events,
  select,
}: {
  name: string;
  events: PlacedEvent[];
  select: (event: PlacedEvent) => void;
}) => (
  <details className="tables">
    <summary>{name} as a table</summary>
    <div className="scroll" tabIndex={0} role="region" aria-label={`${name} as a table`}>
      <table>
        <thead>
          <tr>
            {['Event', 'Host', 'Received from', 'Vector clock'].map((head) => (
              <th key={head} scope="col">
                {head}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {events.map((event) => (
            <tr key={`${event.host} ${event.number}`}>
              <th scope="row">
                <button className="plain" onClick={() => select(event)}>
                  {event.event}
                </button>
              </th>
              <td>{event.host}</td>
              <td>{event.from.map((from) => `${from.host}: ${from.event}`).join(', ')}</td>
              <td className="soft">
                {Object.entries(event.clock)
                  .map(([host, n]) => `${host} ${n}`)
                  .join(', ')}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  </details>
);

// Shows one attempt, or two side by side with the selected step circled in the other one.
function AttemptDiagrams({ attempts, log }: { attempts: Attempt[]; log: Log }) {
  const [selected, setSelected] = useState<Selection | null>(null);
  const other = selected ? attempts.find((attempt) => attempt !== selected.attempt) : undefined;
  const counterpart =
    selected && other ? counterpartOf(selected.event, selected.attempt.placed.events, other.placed.events) : null;
  const select = (attempt: Attempt) => (event: PlacedEvent | null) => setSelected(event && { attempt, event });
  return (
    <>
      <div className="diagrams">
        {attempts.map((attempt) => (
          <section key={attempt.number} aria-label={`Attempt ${attempt.number}`}>
            <h2>
              Attempt {attempt.number}: {attempt.outcome}.{' '}
              <span className="soft">
                {attempt.missing.map(
                  ({ host, events }) =>
                    `${plural(events, 'event')} of ${host} ${events === 1 ? 'is' : 'are'} missing. `,
                )}
                {attempt.pending && 'Checker events have not been collected yet; reload in a minute.'}
              </span>
            </h2>
            {attempt.hosts && <HostLegend hosts={attempt.hosts} />}
            <Diagram
              name={`Events of attempt ${attempt.number}`}
              id={`attempt-${attempt.number}`}
              layout={attempt.placed}
              counterpart={attempt === other ? counterpart : null}
              selected={selected?.attempt === attempt ? selected.event : null}
              select={select(attempt)}
            />
            <Table name={`Attempt ${attempt.number}`} events={attempt.placed.events} select={select(attempt)} />
          </section>
        ))}
      </div>
      <FullLog log={log} />
      <EventDetails selected={selected} other={other} log={log} />
    </>
  );
}

export function Attempts({ attempts, log }: { attempts: Attempt[]; log: Log }) {
  const [shown, setShown] = useState(`${attempts.at(-1)!.number}`);
  const options = Object.fromEntries([
    ...attempts.map(({ number, outcome }) => [`${number}`, `Attempt ${number}, ${outcome}`]),
    ['both', 'Compare the last two'],
  ]);
  // The element confines the sticky event details to the timeline.
  return (
    <div>
      {attempts.length > 1 && (
        <RadioGroup name="Attempts to show" options={options} selected={shown} select={setShown} />
      )}
      <AttemptDiagrams
        key={shown}
        attempts={shown === 'both' ? attempts.slice(-2) : attempts.filter(({ number }) => `${number}` === shown)}
        log={log}
      />
    </div>
  );
}
