// The services' log lines about an order: all of them, or those of one event.
import { plural, time } from '../format';
import type { PlacedEvent } from './causality';
import { isRelated, serviceOf, type LogLine } from './event_context';

// Null if the orchestrator cannot read the services' logs.
export type Log = LogLine[] | null;
const LOG_LINES_MAX = 5;

const Line = ({ line }: { line: LogLine }) => (
  <>
    <time>{time(line.at)}</time>{' '}
    <code>
      {line.level} {line.event} {line.text}
    </code>
  </>
);

// Shows the log lines of the event's service for this order, those related to the event first.
export function EventLog({ event, log }: { event: PlacedEvent; log: LogLine[] }) {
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
      {lines.length === 0 && <p>No log entries.</p>}
      {lines.length > 0 && (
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

export function FullLog({ log }: { log: Log }) {
  if (log === null)
    return <p>The services' logs are not available here. Search for the order id in your log system.</p>;
  return (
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
}
