// The to-do list on the overview page.
import { Link } from '../../shared/router';
import type { Schema } from '../../shared/schema';
import { orderNumber } from '../../shared/order_number';
import { LoadError } from '../components';
import { count, date, plural } from '../format';
import type { MessageList } from '../messages/message_list';
import { useResource } from '../requests';

type TaskList = Schema<'Tasks'>;

const REFRESH_MS = 15_000;
const ORDER_TASKS: Record<TaskList['items'][number]['task'], string> = {
  withdrawal: 'Refund a withdrawal',
  refund_failed: 'Repeat a failed refund',
  refund_unknown: 'Check a refund with an unknown outcome',
  refund_due: 'Return the money for canceled or returned books',
  unmatched_refund: 'Record a refund that was made at the provider',
  dispute: 'Respond to a dispute',
  dispute_lost: 'Ship or refund the books after a lost dispute',
};

const Total = ({
  href,
  total,
  more,
  one,
  many,
}: {
  href: string;
  total: number;
  more?: boolean;
  one: string;
  many: string;
}) =>
  total > 0 && (
    <li>
      <Link href={href}>
        <b>
          {count(total)}
          {more && '+'}
        </b>{' '}
        {total === 1 ? one : many}
      </Link>
    </li>
  );

export function Tasks() {
  const { data: tasks, error, reload } = useResource<TaskList>('/admin/v1/tasks', { refreshMs: REFRESH_MS });
  const failed = useResource<MessageList>('/admin/v1/messages?status=failed&limit=20', { refreshMs: REFRESH_MS });
  const refresh = () => {
    reload();
    failed.reload();
  };
  const failedCount = failed.data?.items.length ?? 0;
  const nothing =
    tasks &&
    failed.data &&
    tasks.to_pack +
      tasks.in_review +
      tasks.needs_attention +
      tasks.items.length +
      tasks.shortfalls.length +
      failedCount ===
      0;
  return (
    <section className="tasks" aria-labelledby="tasks-title" aria-busy={!tasks && !error}>
      <h2 id="tasks-title">To do</h2>
      {nothing && <p className="soft">Nothing. Paid orders appear here until they are shipped.</p>}
      {tasks && (
        <>
          <ul className="totals">
            <Total href="/console/packing" total={tasks.to_pack} one="order to pack" many="orders to pack" />
            <Total
              href="/console/orders"
              total={tasks.needs_attention}
              one="order needs attention"
              many="orders need attention"
            />
            <Total href="/console/orders" total={tasks.in_review} one="order to review" many="orders to review" />
            <Total
              href="/console/messages?status=failed"
              total={failedCount}
              more={Boolean(failed.data?.next_cursor)}
              one="failed message"
              many="failed messages"
            />
          </ul>
          <ul className="single">
            {tasks.items.map(({ id, task, since }, i) => (
              <li key={i}>
                <Link href={`/console/orders/${id}`}>
                  {ORDER_TASKS[task]}: order {orderNumber(id)}
                </Link>{' '}
                <span className="soft nowrap">since {date(since)}</span>
              </li>
            ))}
            {tasks.shortfalls.map(({ book_id, title, on_hand, committed }) => (
              <li key={book_id}>
                <Link href="/console/packing">
                  Obtain or refund {plural(committed - on_hand, 'missing copy', 'missing copies')}: <bdi>{title}</bdi>
                </Link>{' '}
                <span className="soft nowrap">
                  {count(on_hand)} on hand, {count(committed)} to ship
                </span>
              </li>
            ))}
          </ul>
        </>
      )}
      <LoadError error={error || failed.error} retry={refresh} />
    </section>
  );
}
