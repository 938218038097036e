// Audit log page: lists operators' actions, newest first.
import { Link } from '../../shared/router';
import type { Schema } from '../../shared/schema';
import { DamageMark, StatusIcon } from '../components';
import { date } from '../format';
import { usePages } from '../requests';

const RESULTS = { ok: null, denied: 'bad', failed: 'wait', unknown: 'unknown' } as const;

function Row({
  entry: { at, actor, client_address, action, target, result, damage },
}: {
  entry: Schema<'AuditEntry'>;
}) {
  const icon = RESULTS[result];
  return (
    <tr>
      <td className="nowrap">
        <time dateTime={at}>{date(at)}</time>
      </td>
      <td>{actor}</td>
      <td>{client_address}</td>
      <td>{action}</td>
      <td className="wrap">
        {/^ord_\w{26}$/.test(target) ? <Link href={`/console/orders/${target}`}>{target}</Link> : target}
      </td>
      <td className="nowrap">
        {icon && <StatusIcon kind={icon} />}
        {result}
        <DamageMark damage={damage} />
      </td>
    </tr>
  );
}

export function AuditLog() {
  const { page, error, loadMore } = usePages<Schema<'AuditLog'>>('/admin/v1/audit-log');
  return (
    <main id="main" className="audit-log" tabIndex={-1} aria-busy={!page && !error}>
      <h1>Audit log</h1>
      <p>
        Changes, sign-ins and denied requests of the last 400 days, newest first. To filter them, run{' '}
        <code>./bookstore audit-log</code>.
      </p>
      {page && (
        <div className="scroll" tabIndex={0} role="region" aria-label="Entries">
          <table>
            <thead>
              <tr>
                {['Time', 'Actor', 'Address', 'Action', 'Target', 'Result'].map((name) => (
                  <th key={name} scope="col">
                    {name}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {page.items.map((entry) => (
                <Row key={entry.id} entry={entry} />
              ))}
            </tbody>
          </table>
        </div>
      )}
      {page?.next_cursor && (
        <button className="button text" onClick={loadMore}>
          Show older entries
        </button>
      )}
      {error && (
        <p role="alert">
          {error}{' '}
          <button className="button text" onClick={loadMore}>
            Retry
          </button>
        </p>
      )}
    </main>
  );
}
