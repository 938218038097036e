// The list of all orders with its filters.
import { money } from '../../shared/money';
import { orderNumber } from '../../shared/order_number';
import { Link } from '../../shared/router';
import type { Schema } from '../../shared/schema';
import { DamageMark, LoadError } from '../components';
import { Field } from '../field';
import { date } from '../format';
import { useFilters, usePages } from '../requests';
import { STATUS_FILTERS, statusText } from './order_status';

const Row = ({
  order: { id, created_at, customer_name, status, fulfilment, total, damage },
}: {
  order: Schema<'ListedOrder'>;
}) => (
  <tr>
    <th scope="row">
      <Link href={`/console/orders/${id}`}>{orderNumber(id)}</Link>
    </th>
    <td className="nowrap">{date(created_at)}</td>
    <td className="wrap">
      <bdi>{customer_name || 'Anonymised'}</bdi>
    </td>
    <td>
      {statusText(status, fulfilment)}
      <DamageMark damage={damage} />
    </td>
    <td className="number">{money(total)}</td>
  </tr>
);

export function AllOrders() {
  const { query, filter } = useFilters(['from', 'to', 'status']);
  const { page, error, reload, loadMore } = usePages<Schema<'OrderList'>>(
    `/admin/v1/orders?limit=25${query.replace(/status=(\w+)\./, '$1=')}`,
  );
  return (
    <section className="all-orders" aria-labelledby="all-title" aria-busy={!page && !error}>
      <h2 id="all-title">All orders</h2>
      <div className="fields">
        <Field label="Ordered from" type="date" {...filter('from')} />
        <Field label="Ordered until" type="date" {...filter('to')} />
        <Field label="Status" choices={STATUS_FILTERS} {...filter('status')} />
      </div>
      <LoadError error={error} retry={reload} />
      {!error && page?.items.length === 0 && (
        <p className="soft">{query ? 'No order matches these filters.' : 'There are no orders yet.'}</p>
      )}
      {!error && page && page.items.length > 0 && (
        <div className="scroll" tabIndex={0} role="region" aria-label="Matching orders">
          <table>
            <thead>
              <tr>
                {['Order', 'Ordered', 'Customer', 'Status'].map((name) => (
                  <th key={name} scope="col">
                    {name}
                  </th>
                ))}
                <th scope="col" className="number">
                  Total
                </th>
              </tr>
            </thead>
            <tbody>
              {page.items.map((order) => (
                <Row key={order.id} order={order} />
              ))}
            </tbody>
          </table>
        </div>
      )}
      {!error && page?.next_cursor && (
        <button className="button text" onClick={loadMore}>
          Show more orders
        </button>
      )}
    </section>
  );
}
