// Order detail page: summary, fulfilment, operator actions, and the timeline and log of each attempt.
import { useMemo, useState } from 'react';
import { Link } from '../../shared/router';
import { OrderSummary } from './order_summary';
import { layout, type Layout, type PlacedEvent } from './causality';
import { attentionDetails, attentionTitle, type Order } from './action_effects';
import { OrderActions } from './order_actions';
import { OrderFraudSection } from './order_fraud';
import { Diagram, relationClass } from './diagram';
import { count, plural, time } from '../format';
import { OrderFulfilment } from '../fulfilment/order_fulfilment';
import { OrderMessages } from '../messages/message_list';
import { isRelated, serviceOf, counterpartOf, type LogLine } from './event_context';
import { useResource } from '../requests';
import { RadioGroup } from '../components';
import { withBase } from '../../shared/site';
import type { Schema } from '../../shared/schema';
import { orderNumber } from '../../shared/order_number';

type History = Pick<Timeline, 'events' | 'missing'>;
type Timeline = Schema<'Timeline'>;
interface Attempt extends History {
  number: number;
  placed: Layout;
  outcome: string;
  pending: boolean;
}
// Null if the orchestrator cannot read the services' logs.
type Log = LogLine[] | null;
interface Selection {
  attempt: Attempt;
  event: PlacedEvent;
}

const OUTCOMES = ['completed', 'failed', 'rejected', 'canceled', 'needs_attention', 'in_review'];
const LOG_LINES_MAX = 5;
const IN_PROGRESS = ['submitting', 'accepted', 'executing'];
const POLL_MS = 1000;

const isInProgress = ({ status, operator }: Order) =>
  IN_PROGRESS.includes(status) || (status === 'needs_attention' && Boolean(operator.payment_resolution));

function attemptOf(number: number, history: History, pending: boolean, fallback: string): Attempt {
  const placed = layout(history.events);
  const outcome = placed.events.findLast(({ event }) => OUTCOMES.includes(event))?.event.replace('_', ' ') ?? fallback;
  return { ...history, number, placed, outcome, pending };
}

const Line = ({ line }: { line: LogLine }) => (
  <>
    <time>{time(line.at)}</time>{' '}
    <code>
      {line.level} {line.event} {line.text}
    </code>
  </>
);

// Shows the log lines of the event's service for this order, those related to the event first.
function EventLog({ event, log }: { event: PlacedEvent; log: LogLine[] }) {
  const service = serviceOf(
    event.host,
    log.map((line) => line.service),
  );
  const own = log.filter((line) => line.service === service);
  const lines = [
    ...own.filter((line) => isRelated(line, event)),
    ...own.filter((line) => !isRelated(line, event)),
  ].slice(0, LOG_LINES_MAX);
  return (
    <div>
      <h3>Log of {service} during this order</h3>
      {lines.length === 0 ? (
        <p>No log entries.</p>
      ) : (
        <ul className="log">
          {lines.map((line, i) => (
            <li key={i} className={isRelated(line, event) ? '' : 'soft'}>
              <Line line={line} />
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}

function EventDetails({ selected, other, log }: { selected: Selection | null; other?: Attempt; log: Log }) {
  const countOf = (kind: string) =>
    count(selected!.attempt.placed.events.filter((one) => relationClass(one, selected!.event) === kind).length);
  return (
    <section className="event-details" aria-label="Selected event" aria-live="polite">
      {selected ? (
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
      ) : (
        <p>
          Hover over an event, or press an arrow key: ↑ ↓ along a host, ← → along a message. Filled dots happened before
          it, rings after it. Dimmed events are concurrent with it and have no defined order.
        </p>
      )}
    </section>
  );
}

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

const FullLog = ({ log }: { log: Log }) =>
  log === null ? (
    <p>The services' logs are not available here. Search for the order id in your log system.</p>
  ) : (
    <details className="tables">
      <summary>
        {log.length === 0 ? 'No log entries for this order' : `Full log (${plural(log.length, 'line')})`}
      </summary>
      <ol className="log">
        {log.map((line, i) => (
          <li key={i}>
            {line.service} <Line line={line} />
          </li>
        ))}
      </ol>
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

function Attempts({ attempts, log }: { attempts: Attempt[]; log: Log }) {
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

export function OrderPage({ id }: { id: string }) {
  const path = `/admin/v1/orders/${encodeURIComponent(id)}`;
  const {
    data: order,
    reload,
    setData: setOrder,
  } = useResource<Order>(path, { refreshMs: (latest) => latest !== undefined && isInProgress(latest) && POLL_MS });
  const { data: timeline, error } = useResource<Timeline>(`${path}/timeline`);
  // Optional: the diagram is useful without these two.
  const earlier = useResource<Schema<'AttemptList'>>(`${path}/attempts`);
  const abandoned = earlier.data?.items;
  const logged = useResource<Schema<'OrderLog'>>(`${path}/log`).data;
  const log = logged?.available ? logged.items : null;
  // The timeline has no event for the end of the wait for a payment.
  const paymentOutcome = order?.operator.pay_until ? order.status.replace('_', ' ') : undefined;
  const attempts = useMemo(
    () =>
      timeline && [
        ...(abandoned ?? []).map((one) => attemptOf(one.attempt, one, false, 'abandoned')),
        attemptOf(timeline.checked_attempt, timeline, !timeline.cleaned_up, paymentOutcome ?? 'in progress'),
      ],
    [timeline, abandoned, paymentOutcome],
  );
  return (
    <main id="main" className="order" tabIndex={-1} aria-busy={!timeline && !error}>
      <h1>Order {orderNumber(id)}</h1>
      {error && (
        <p role="alert">
          {error} <Link href="/console/orders">Back to orders</Link>
        </p>
      )}
      {order && (
        <>
          {order.status === 'needs_attention' && (
            <div className="notice wait">
              <p>{attentionTitle(order.reason)}</p>
              <p>{attentionDetails(order)}</p>
            </div>
          )}
          <div className="order-columns">
            <OrderSummary order={order} />
            {order.status === 'completed' ? (
              <OrderFulfilment order={order} reloadOrder={reload} />
            ) : (
              <OrderMessages orderId={order.id} version={order.version} />
            )}
          </div>
          <OrderFraudSection order={order} />
          <OrderActions order={order} setOrder={setOrder} />
        </>
      )}
      {timeline && (
        <>
          <h2>Timeline</h2>
          <p>
            <a href={withBase(`/admin/v1/orders/${timeline.order_id}/timeline?format=shiviz`)}>Export for ShiViz</a> ·
            as text: <code className="wrap">./bookstore logs --why {timeline.order_id}</code>
          </p>
        </>
      )}
      {timeline?.expired ? (
        <p>The timeline was deleted at the end of its retention period.</p>
      ) : (
        attempts && (abandoned || earlier.error) && <Attempts attempts={attempts} log={log} />
      )}
    </main>
  );
}
