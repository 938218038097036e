// "My orders": what this browser's customer has bought, the newest first.
import { useEffect, useState } from 'react';
import { Problem, ask, readBook, type Order, type Status } from './api';
import { askAsCustomer } from './customer';
import { kept, useKept } from './storage';
import { LOCALE } from '../shared/locale';
import { Covers, money } from './parts';
import { Link, useTitle } from '../shared/router';

const PAGE = 10;

// An order's state as one or two words, with its tone.
const STATES: Record<Status, [string, string]> = {
  received: ['On its way to us', ''],
  submitting: ['On its way to us', ''],
  accepted: ['Ordered', ''],
  executing: ['Being set aside', ''],
  completed: ['Ready to go out', 'good'],
  in_review: ['Being looked at', 'wait'],
  needs_attention: ['Waits for one of us', 'wait'],
  failed: ['Did not work out', 'bad'],
  rejected: ['Not taken', 'bad'],
  canceled: ['Cancelled', 'over'],
};

interface Page { items: Order[]; next_cursor: string | null }

// By the customer's token; where the server keeps no such list, by what this browser has ordered.
async function read(cursor: string | null): Promise<Page> {
  const { token, placed } = kept.read();
  if (token && !/^\d+$/.test(cursor ?? '')) {
    try {
      const { body } = await askAsCustomer<Page>(`/v1/customers/me/orders?${new URLSearchParams({ limit: `${PAGE}`, ...cursor && { cursor } })}`);
      return body;
    } catch (reason) {
      if (!(reason instanceof Problem && reason.status < 500)) throw reason;
    }
  }
  const from = Number(cursor ?? 0);
  const none = (reason: unknown) => {
    if (reason instanceof Problem && reason.status < 500) return undefined;
    throw reason;
  };
  const orders = await Promise.all(placed.slice(from, from + PAGE).map(({ id }) => ask<Order>(`/v1/orders/${id}`).then(({ body }) => body, none)));
  return { items: orders.flatMap((order) => order ?? []), next_cursor: placed.length > from + PAGE ? `${from + PAGE}` : null };
}

const date = (text: string) => new Date(text).toLocaleDateString(LOCALE, { day: 'numeric', month: 'long', year: 'numeric' });

function Entry({ order }: { order: Order }) {
  const { id, created_at, status, totals, lines } = order;
  const [authors, setAuthors] = useState<string[][]>();
  useEffect(() => {
    Promise.all(lines.slice(0, 4).map(({ book_id }) => readBook(book_id).then((book) => book.authors, () => []))).then(setAuthors);
  }, [id]);
  const [word, tone] = STATES[status];
  return (
    <li>
      {authors ? <Covers books={lines.slice(0, 4).map(({ book_id, title }, i) => ({ id: book_id, title, authors: authors[i] }))} /> : <div className="standing" />}
      <div>
        <h2><Link href={`/orders/${id}`}>{date(created_at)}</Link></h2>
        <p className="small">{lines.map(({ title }, i) => [i > 0 && ', ', <bdi key={title}>{title}</bdi>])}</p>
      </div>
      <p className={`state ${tone}`}>{word}</p>
      <p className="number">{money(totals.grand)}</p>
    </li>
  );
}

export function Orders() {
  const [page, setPage] = useState<Page>();
  const [lost, setLost] = useState(false);
  const { cart, placed } = useKept();
  useTitle('Orders');
  const more = (before: Page) => read(before.next_cursor).then((next) => {
    setPage({ ...next, items: [...before.items, ...next.items] });
    setLost(false);
  });
  useEffect(() => {
    let later = 0;
    const first = () => more({ items: [], next_cursor: null }).catch(() => {
      setLost(true);
      later = window.setTimeout(first, 3000);
    });
    first();
    return () => clearTimeout(later);
  }, [placed[0]?.id, placed.filter(({ items }) => items).length]);
  return (
    <main id="main" className="orders" tabIndex={-1} aria-busy={!page}>
      <h1>Orders</h1>
      {lost && <p className="notice wait" role="status"><span>No answer from the shop just now.</span> Your orders go on without this page.</p>}
      {page && page.items.length > 0 && <ul>{page.items.map((order) => <Entry key={order.id} order={order} />)}</ul>}
      {page?.next_cursor && <button className="button second" onClick={() => more(page).catch(() => setLost(true))}>Show older ones</button>}
      {page && !page.items.length && !cart?.press && (
        <div className="empty">
          <p>You have not ordered in this browser, or not for 30 days. The link of an order still shows how it stands.</p>
          <Link className="button" href="/">Find a book</Link>
        </div>
      )}
    </main>
  );
}
