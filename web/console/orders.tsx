// Which orders need a person, and what will each button do?
import { useEffect, useState } from 'react';
import { money } from '../shared/money';
import { Link } from '../shared/router';
import { ask, said } from './api';
import { doubt, doubts, known, trouble, type Listed, type Order } from './consequences';
import { Decide } from './decision';
import { Find } from './find';
import { date, duration } from './format';

function Facts({ order }: { order: Order }) {
  const { customer, billing_address, review } = order.operator;
  const why = doubts(order);
  return (
    <div>
      {order.status === 'needs_attention' && <p>{known(order)}</p>}
      {order.status === 'in_review' && why.length > 0 && <p>Because of {why.join('; ')}.</p>}
      <ul>{order.lines.map(({ quantity, title }, i) => <li key={i}>{quantity} × <bdi>{title}</bdi></li>)}</ul>
      <p><bdi>{customer.name}</bdi>, <bdi>{billing_address.city}</bdi>, {billing_address.country}</p>
      {order.status === 'in_review' && review?.decide_until && <p>Declined by itself on {date(review.decide_until)} if nobody decides.</p>}
      <Link href={`/console/orders/${order.id}`}>What happened, host by host</Link>
    </div>
  );
}

// Fetched when it is opened. Who has decided sees what became of it, in the same place.
function Case({ listed, by, open: first }: { listed: Listed; by: string; open: boolean }) {
  const [open, setOpen] = useState(first);
  const [order, setOrder] = useState<Order | null>(null);
  const [status, setStatus] = useState('');
  const path = `/admin/v1/orders/${listed.id}`;
  useEffect(() => {
    if (open && !order) ask<Order>(path).then(setOrder, (error) => setStatus(said(error)));
  }, [open]);
  return (
    <details className="case" open={open} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <b>{listed.status === 'in_review' ? doubt(listed.fraud_score) : trouble(listed.reason)}</b>
        <span className="number">{money(listed.total)}</span>
        <span className="number">for {duration(Math.max(0, Date.now() - Date.parse(listed.updated_at)))}</span>
        <code>…{listed.id.slice(-6)}</code>
      </summary>
      <div className="body">
        {order && <Facts order={order} />}
        <div>{order && <Decide order={order} setOrder={setOrder} by={by} />}<p role="status">{status}</p></div>
      </div>
    </details>
  );
}

interface Page { items: Listed[]; next_cursor: string | null }

// Read once: nothing moves under somebody who decides.
function Cases({ state, by, openFirst = false }: { state: string; by: string; openFirst?: boolean }) {
  const [page, setPage] = useState<Page | null>(null);
  const [error, setError] = useState('');
  const more = (cursor = '') => ask<Page>(`/admin/v1/orders?state=${state}&limit=50${cursor && `&cursor=${cursor}`}`).then(
    (next) => { setPage((before) => ({ ...next, items: [...before?.items ?? [], ...next.items] })); setError(''); },
    (refused) => setError(said(refused)));
  useEffect(() => { more(); }, []);
  return (
    <div className="cases" aria-busy={!page && !error}>
      {page?.items.map((listed, i) => <Case key={listed.id} listed={listed} by={by} open={openFirst && i === 0} />)}
      {page?.items.length === 0 && <p className="soft">None.</p>}
      {page?.next_cursor && <button className="button text" onClick={() => more(page.next_cursor!)}>Show more</button>}
      {error && <p role="alert">{error} <button className="button text" onClick={() => more()}>Ask again</button></p>}
    </div>
  );
}

export function Orders() {
  const [by, setBy] = useState('operator');
  return (
    <main id="main" tabIndex={-1}>
      <div className="tools">
        <h1>Orders that need a person</h1>
        <Find />
        <div className="field"><label htmlFor="by">You sign decisions as</label><input id="by" value={by} onChange={(event) => setBy(event.target.value)} maxLength={100} autoComplete="username" /></div>
      </div>
      <section aria-labelledby="stuck-title">
        <h2 id="stuck-title">Stopped half-way</h2>
        <p>Money and books must agree, and here they do not. Nothing more happens to these orders until somebody decides.</p>
        <Cases state="needs_attention" by={by} openFirst />
      </section>
      <section aria-labelledby="reviews">
        <h2 id="reviews">To review</h2>
        <p>Not charged yet. What nobody decides within seven days is declined.</p>
        <Cases state="in_review" by={by} />
      </section>
    </main>
  );
}
