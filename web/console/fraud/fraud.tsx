// Fraud page: the scorer in use, the labels, and the block and allow lists.
import { useState, type ReactNode } from 'react';
import { Link } from '../../shared/router';
import type { Schema } from '../../shared/schema';
import { orderNumber } from '../../shared/order_number';
import { ApiError, fetchJson } from '../api';
import { DamageMark } from '../components';
import { count, day, plural } from '../format';
import { ListForm } from './fraud_forms';
import { SUBJECTS } from './fraud_text';
import { useChange, usePages, useResource } from '../requests';
import { NeedsScope, useToken } from '../session';

type ImportReport = Schema<'FraudLabelReport'>;

const FILE_BYTES_MAX = 4 << 20; // Must match the server's kImportBytesMax.
const PROMOTION_MS = 30_000;

const Section = ({
  title,
  loaded,
  error,
  retry,
  children,
}: {
  title: string;
  loaded: boolean;
  error: string;
  retry: () => void;
  children: ReactNode;
}) => (
  <section aria-label={title} aria-busy={!loaded && !error}>
    <h2>{title}</h2>
    {error && (
      <p role="alert">
        {error}{' '}
        <button className="button text" onClick={retry}>
          Retry
        </button>
      </p>
    )}
    {loaded && children}
  </section>
);

const Table = ({ name, headers, children }: { name: string; headers: string[]; children: ReactNode[] }) =>
  children.length === 0 ? null : (
    <div className="scroll" tabIndex={0} role="region" aria-label={name}>
      <table>
        <thead>
          <tr>
            {headers.map((header) => (
              <th key={header} scope="col">
                {header}
              </th>
            ))}
            <th scope="col">
              <span className="visually-hidden">Action</span>
            </th>
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );

const OrderLink = ({ id }: { id: string }) => (
  <Link href={`/console/orders/${id}`}>
    <code>{orderNumber(id)}</code>
  </Link>
);

function Scorer() {
  const { data, error, reload } = useResource<Schema<'FraudModelList'>>('/admin/v1/fraud/models');
  const { run, status } = useChange(reload);
  const permitted = useToken().scopes.includes('cluster');
  const [confirming, setConfirming] = useState<{ path: string; effect: string; action: string; done: string } | null>(
    null,
  );
  const post = (path: string, done: string) => {
    setConfirming(null);
    run(() => fetchJson(`/admin/v1/fraud/models/${path}`, { method: 'POST' }, PROMOTION_MS).then(() => done));
  };
  const active = data?.items.find(({ state }) => state === 'active');
  return (
    <Section title="Scoring" loaded={data !== null} error={error} retry={reload}>
      <p>
        {active?.error ? (
          'The active model cannot be loaded. Each instance keeps its last valid scorer, or uses the rules after a restart.'
        ) : active ? (
          <>
            The model <code>{active.version}</code> scores orders. Lists and rules can still force a verdict, which the
            order then shows.
          </>
        ) : (
          <>
            The rules <code>{data?.rules_version}</code> score orders.
          </>
        )}{' '}
        {data?.items.length ? (
          'A model is promoted only if it has beaten the current scorer on later orders.'
        ) : (
          <>
            Once 30 orders are labelled as fraud, <code>./bookstore fraud train</code> can fit a model.
          </>
        )}
      </p>
      <Table name="Stored models" headers={['Model', 'State', 'Created', 'By']}>
        {data?.items.map(({ version, state, created_at, created_by, error: invalid }) => (
          <tr key={version}>
            <td className="nowrap">
              <code>{version}</code>
            </td>
            <td>
              {state}
              {invalid && (
                <>
                  , <strong className="bad">invalid</strong>: {invalid}
                </>
              )}
            </td>
            <td className="nowrap">{day(created_at)}</td>
            <td>{created_by}</td>
            <td>
              {permitted &&
                (state === 'active' ? (
                  <button
                    className="plain"
                    onClick={() =>
                      setConfirming({
                        path: 'demote',
                        effect: `The rules will score new orders instead of the model ${version}.`,
                        action: 'Use the rules',
                        done: 'The rules score orders again.',
                      })
                    }
                  >
                    Return to the rules
                  </button>
                ) : (
                  !invalid && (
                    <button
                      className="plain"
                      aria-label={`Promote ${version}`}
                      onClick={() =>
                        setConfirming({
                          path: `${encodeURIComponent(version)}/promote`,
                          effect: `The model ${version} will decide which new orders are approved, held or rejected.`,
                          action: 'Use the model',
                          done: `The model ${version} is active.`,
                        })
                      }
                    >
                      Promote
                    </button>
                  )
                ))}
            </td>
          </tr>
        )) ?? []}
      </Table>
      {confirming && (
        <div className="notice">
          <p>{confirming.effect}</p>
          <p className="actions">
            <button className="button" onClick={() => post(confirming.path, confirming.done)}>
              {confirming.action}
            </button>{' '}
            <button className="button second" onClick={() => setConfirming(null)}>
              Cancel
            </button>
          </p>
        </div>
      )}
      {Boolean(data?.items.length) && (
        <NeedsScope scope="cluster" task="Changing the scorer">
          {null}
        </NeedsScope>
      )}
      {status}
    </Section>
  );
}

// A file is first checked in a dry run and imported only after confirmation.
function LabelImport({ reload }: { reload: () => void }) {
  const [checked, setChecked] = useState<File | null>(null);
  const { run, status } = useChange(reload);
  const send = (file: File, dryRun: boolean) =>
    run(async () => {
      setChecked(null);
      if (file.size > FILE_BYTES_MAX)
        throw new ApiError(413, 'body_too_large', `${file.name} is larger than 4 MiB. Split it.`);
      // Reports an expired session first: the server accepts a large body only when signed in.
      await fetchJson('/admin/v1/session');
      const { added, replaced, unchanged, without_assessment } = await fetchJson<ImportReport>(
        `/admin/v1/fraud/labels/import?dry_run=${dryRun}`,
        { method: 'POST', body: file, headers: { 'Content-Type': 'text/csv' } },
      );
      if (dryRun) setChecked(file);
      const skipped =
        without_assessment > 0
          ? ` Training will skip ${plural(without_assessment, 'order')} without stored features.`
          : '';
      return `${dryRun ? `Nothing has changed yet. ${file.name} has` : 'Imported'} ${count(added)} new, ${count(replaced)} changed and ${count(unchanged)} unchanged labels.${skipped}`;
    });
  return (
    <>
      <p className="upload">
        <label className="button second" htmlFor="file">
          Choose a CSV file
        </label>
        <input
          id="file"
          type="file"
          accept=".csv,.txt,text/csv"
          className="visually-hidden"
          onChange={({ target }) => {
            if (target.files?.[0]) send(target.files[0], true);
            target.value = '';
          }}
        />
        <span className="soft">
          Columns: <code>order_id, label, source, known_at</code>. If a line is invalid, nothing is stored.
        </span>
      </p>
      {status}
      {checked && (
        <p>
          <button className="button" onClick={() => send(checked, false)}>
            Import {checked.name}
          </button>
        </p>
      )}
    </>
  );
}

function Labels() {
  const { page, error, reload, loadMore } = usePages<Schema<'FraudLabelPage'>>('/admin/v1/fraud/labels');
  const { run, status } = useChange(reload);
  const permitted = useToken().scopes.includes('orders');
  const withdraw = (id: string) => () =>
    run(() =>
      fetchJson(`/admin/v1/orders/${id}/label`, { method: 'DELETE' }).then(() => `The label of ${id} is withdrawn.`),
    );
  return (
    <Section title="Labels" loaded={page !== null} error={error} retry={reload}>
      <p>
        Labelled orders: {count(page?.fraud ?? 0)} fraud, {count(page?.genuine ?? 0)} genuine. A fraud label raises the
        score of later orders with the same card, e-mail address, address or network. Label a single order on its page.
      </p>
      <NeedsScope scope="orders" task="Changing labels">
        <LabelImport reload={reload} />
      </NeedsScope>
      {status}
      <Table name="Labelled orders" headers={['Order', 'Label', 'Source', 'Known since', 'Recorded by']}>
        {page?.items.map(({ order_id, label, source, known_at, recorded_by, damage }) => (
          <tr key={order_id}>
            <td>
              <OrderLink id={order_id} />
            </td>
            <td>
              {label}
              <DamageMark damage={damage} />
            </td>
            <td>{source}</td>
            <td className="nowrap">{day(known_at)}</td>
            <td>{recorded_by}</td>
            <td>
              {permitted && (
                <button className="plain" aria-label={`Withdraw the label of ${order_id}`} onClick={withdraw(order_id)}>
                  Withdraw
                </button>
              )}
            </td>
          </tr>
        )) ?? []}
      </Table>
      {page?.next_cursor && (
        <button className="button text" onClick={loadMore}>
          Show more labels
        </button>
      )}
    </Section>
  );
}

function Lists() {
  const { page, error, reload, loadMore } = usePages<Schema<'FraudListPage'>>('/admin/v1/fraud/lists');
  const { run, status } = useChange(reload);
  const permitted = useToken().scopes.includes('orders');
  const remove = (id: number) => () =>
    run(() => fetchJson(`/admin/v1/fraud/lists/${id}`, { method: 'DELETE' }).then(() => `Entry ${id} is removed.`));
  return (
    <Section title="Block and allow lists" loaded={page !== null} error={error} retry={reload}>
      <p>
        Orders with a blocked subject are rejected. To block a card or a postal address, or to allow a subject, open one
        of its orders. Only a hash of the subject is stored, so it is not shown here.
      </p>
      <NeedsScope scope="orders" task="Changing the lists">
        <ListForm subjects={{ email: SUBJECTS.email, network: 'network of an IP address' }} run={run} />
      </NeedsScope>
      {status}
      <Table name="List entries" headers={['Entry', 'List', 'Subject', 'From order', 'Expires', 'Added by', 'Note']}>
        {page?.items.map(({ id, list, subject, order_id, expires_at, key_replaced, created_by, note, damage }) => (
          <tr key={id}>
            <td>{id}</td>
            <td>
              {list}
              <DamageMark damage={damage} />
            </td>
            <td>{SUBJECTS[subject] ?? subject}</td>
            <td>{order_id && <OrderLink id={order_id} />}</td>
            <td className="nowrap">{key_replaced ? 'No effect: key replaced' : day(expires_at)}</td>
            <td>{created_by}</td>
            <td className="wrap">{note}</td>
            <td>
              {permitted && (
                <button className="plain" aria-label={`Remove entry ${id}`} onClick={remove(id)}>
                  Remove
                </button>
              )}
            </td>
          </tr>
        )) ?? []}
      </Table>
      {page?.next_cursor && (
        <button className="button text" onClick={loadMore}>
          Show more entries
        </button>
      )}
    </Section>
  );
}

export const Fraud = () => (
  <main id="main" className="fraud" tabIndex={-1}>
    <h1>Fraud detection</h1>
    <Scorer />
    <Lists />
    <Labels />
  </main>
);
