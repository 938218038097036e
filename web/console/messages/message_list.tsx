// A list of e-mails and webhook deliveries. Each can be opened and sent again.
import { useEffect, useState } from 'react';
import { orderNumber } from '../../shared/order_number';
import { Link } from '../../shared/router';
import type { Schema } from '../../shared/schema';
import { fetchJson } from '../api';
import { LoadError, StatusIcon } from '../components';
import { saveFile } from '../download';
import { date, plural } from '../format';
import { useChange, usePages, useResource } from '../requests';
import { NeedsScope, useHasScope } from '../session';

export type MessageList = Schema<'MessageList'>;
type Message = Schema<'Message'>;

export const MESSAGES = '/admin/v1/messages';
export const STATUSES: Record<Message['status'], string> = {
  kept: 'Kept, not sent',
  pending: 'Pending',
  delivered: 'Delivered',
  failed: 'Failed',
};
const MAIL_KINDS: Record<string, string> = {
  confirmation: 'Order confirmation',
  not_completed: 'Order not completed',
  cancellation: 'Cancellation received',
  shipment: 'Shipment',
  refund: 'Refund',
  withdrawal: 'Withdrawal received',
  order_link: 'Link to the orders',
  owner: 'Notice to you',
};

// Renders plain text with its http and https URLs as links.
const LinkedText = ({ text }: { text: string }) => (
  <pre dir="auto">
    {text.split(/(https?:\/\/[^\s<>"]*[^\s<>".,;:!?)])/).map((part, i) =>
      i % 2 === 0 ? (
        part
      ) : (
        <a key={i} href={part} target="_blank" rel="noreferrer">
          {part}
        </a>
      ),
    )}
  </pre>
);

// The HTML part is a download, because the page's Content-Security-Policy would block its styles in a frame.
function Content({ id }: { id: Message['id'] }) {
  const { data, error, reload } = useResource<Message>(`${MESSAGES}/${id}`);
  if (!data) return <LoadError error={error} retry={reload} />;
  const { channel, to, subject, text, html, url, body } = data;
  if (channel === 'webhook')
    return (
      <>
        <p>
          To: <code>{url}</code>
        </p>
        <pre>{body}</pre>
      </>
    );
  if (!text) return <p>The content is no longer stored.</p>;
  return (
    <>
      <p>
        To: {to}
        <br />
        Subject:{' '}
        <b>
          <bdi>{subject}</bdi>
        </b>
      </p>
      <LinkedText text={text} />
      {html && (
        <button
          className="button text"
          onClick={() => saveFile(new Blob([html], { type: 'text/html' }), `message-${id}.html`)}
        >
          Download the HTML version
        </button>
      )}
    </>
  );
}

function MessageItem({
  message,
  canSendMail,
  reload,
}: {
  message: Message;
  canSendMail: boolean;
  reload: () => unknown;
}) {
  const { id, channel, kind, order_id, status, attempts, last_error, created_at, next_attempt_at } = message;
  const [open, setOpen] = useState(false);
  const { run, status: outcome } = useChange(reload);
  const canRetry = useHasScope('orders') && status !== 'pending' && (channel === 'webhook' || canSendMail);
  const retry = () =>
    run(() => fetchJson(`${MESSAGES}/${id}/retry`, { method: 'POST' }).then(() => 'The message is queued.'));
  return (
    <details className="message" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <span>
          <b>{channel === 'email' ? (MAIL_KINDS[kind] ?? kind) : kind}</b>{' '}
          <span className="soft">
            {channel === 'email' ? 'e-mail' : 'webhook'}
            {order_id && (
              <span className="order-id">
                , order <span className="nowrap">{orderNumber(order_id)}</span>
              </span>
            )}
          </span>
        </span>
        <span>
          {status === 'failed' && <StatusIcon kind="bad" />}
          {status === 'pending' && last_error && <StatusIcon kind="wait" />}
          {STATUSES[status]}
        </span>
        <time className="soft" dateTime={created_at}>
          {date(created_at)}
        </time>
      </summary>
      {open && (
        <div className="body">
          {last_error && status !== 'delivered' && (
            <p>
              {plural(attempts, 'attempt')} failed: <code>{last_error}</code>
              {status === 'pending' && next_attempt_at && <> The next one is on {date(next_attempt_at)}.</>}
            </p>
          )}
          {canRetry && (
            <button className="button second" onClick={retry}>
              {status === 'kept' ? 'Send now' : 'Send again'}
            </button>
          )}
          {outcome}
          <NeedsScope scope="orders" task="Reading a message">
            <Content id={id} />
          </NeedsScope>
          {order_id && (
            <p className="order-id">
              <Link href={`/console/orders/${order_id}`}>Open the order</Link>
            </p>
          )}
        </div>
      )}
    </details>
  );
}

export function MessageItems({
  list: { page, error, reload, loadMore },
  empty,
}: {
  list: ReturnType<typeof usePages<MessageList>>;
  empty: string;
}) {
  return (
    <div className="message-list" aria-busy={!page && !error}>
      {page?.items.map((message) => (
        <MessageItem key={message.id} message={message} canSendMail={page.smtp_configured} reload={reload} />
      ))}
      {page?.items.length === 0 && <p className="soft">{empty}</p>}
      {page?.next_cursor && (
        <button className="button text" onClick={loadMore}>
          Show older messages
        </button>
      )}
      <LoadError error={error} retry={reload} />
    </div>
  );
}

const DISPATCH_MS = 2000; // A message is created shortly after the change that causes it.

export function OrderMessages({ orderId, version }: { orderId: string; version: number }) {
  const list = usePages<MessageList>(`${MESSAGES}?order_id=${orderId}`);
  useEffect(() => {
    const timer = setTimeout(list.reload, DISPATCH_MS);
    return () => clearTimeout(timer);
  }, [version, list.reload]);
  return (
    <section className="order-messages" aria-labelledby="messages-title">
      <h2 id="messages-title">Messages</h2>
      <MessageItems list={list} empty="None." />
    </section>
  );
}
