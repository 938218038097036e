// The labelled orders, and the import of labels.
import { useState } from 'react';
import type { Schema } from '../../shared/schema';
import { ApiError, fetchJson } from '../api';
import { DamageMark } from '../components';
import { count, day, plural } from '../format';
import { useChange, usePages } from '../requests';
import { NeedsScope, useToken } from '../session';
import { OrderLink, Section, Table } from './section';

type ImportReport = Schema<'FraudLabelReport'>;

const FILE_BYTES_MAX = 4 << 20; // Must match the server's kImportBytesMax.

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

export function Labels() {
  const { page, error, reload, loadMore } = usePages<Schema<'FraudLabelPage'>>('/admin/v1/fraud/labels');
  const { run, status } = useChange(reload);
  const permitted = useToken().scopes.includes('orders');
  const withdraw = (id: string) => () =>
    run(() =>
      fetchJson(`/admin/v1/orders/${id}/label`, { method: 'DELETE' }).then(() => `The label of ${id} is withdrawn.`),
    );
  return (
    <Section title="Labels" loaded={page !== undefined} error={error} retry={reload}>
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
