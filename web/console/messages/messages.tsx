// Messages page: e-mails to customers, webhook deliveries and webhook endpoints.
import type { Schema } from '../../shared/schema';
import { fetchJson } from '../api';
import { Field } from '../field';
import { plural } from '../format';
import { useChange, useFilters, usePages } from '../requests';
import { useHasScope } from '../session';
import { MESSAGES, MessageItems, STATUSES, type MessageList } from './message_list';
import { Webhooks } from './webhooks';

function Deliveries() {
  const { query, filter } = useFilters(['channel', 'status']);
  const list = usePages<MessageList>(`${MESSAGES}?limit=25${query}`);
  const { run, status } = useChange(list.reload);
  const canRetry = useHasScope('orders') && list.page?.items.some((message) => message.status === 'failed');
  const retryAll = () =>
    run(() =>
      fetchJson<Schema<'RetriedMessages'>>(`${MESSAGES}/retry`, { method: 'POST' }).then(
        ({ retried, has_more }) =>
          `${plural(retried, 'message')} queued again.${has_more ? ' Repeat this for the rest.' : ''}`,
      ),
    );
  return (
    <section aria-labelledby="deliveries-title">
      <h2 id="deliveries-title">E-mails and webhook deliveries</h2>
      {list.page?.smtp_configured === false && (
        <div className="notice wait">
          <p>Customers receive no e-mail.</p>
          <p>
            The messages are only kept here. To send them, start the shop with{' '}
            <code className="nowrap">--smtp-url</code>.
          </p>
        </div>
      )}
      <div className="fields">
        <Field label="Channel" choices={{ '': 'Any', email: 'E-mail', webhook: 'Webhook' }} {...filter('channel')} />
        <Field label="Status" choices={{ '': 'Any', ...STATUSES }} {...filter('status')} />
        <button className="button second" onClick={list.reload}>
          Refresh
        </button>
        {canRetry && (
          <button className="button" onClick={retryAll}>
            Send all failed messages again
          </button>
        )}
      </div>
      {status}
      <MessageItems list={list} empty={query ? 'No message matches these filters.' : 'There are no messages yet.'} />
    </section>
  );
}

export const Messages = () => (
  <main id="main" className="messages" tabIndex={-1}>
    <h1>Messages</h1>
    <div className="columns">
      <Deliveries />
      <Webhooks />
    </div>
  </main>
);
