// The block and allow lists.
import type { Schema } from '../../shared/schema';
import { fetchJson } from '../api';
import { DamageMark } from '../components';
import { day } from '../format';
import { useChange, usePages } from '../requests';
import { NeedsScope, useToken } from '../session';
import { ListForm } from './fraud_forms';
import { SUBJECTS } from './fraud_text';
import { OrderLink, Section, Table } from './section';

export function Lists() {
  const { page, error, reload, loadMore } = usePages<Schema<'FraudListPage'>>('/admin/v1/fraud/lists');
  const { run, status } = useChange(reload);
  const permitted = useToken().scopes.includes('orders');
  const remove = (id: number) => () =>
    run(() => fetchJson(`/admin/v1/fraud/lists/${id}`, { method: 'DELETE' }).then(() => `Entry ${id} is removed.`));
  return (
    <Section title="Block and allow lists" loaded={page !== undefined} error={error} retry={reload}>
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
