// An order as it changes: by the server's events, or by asking again and again where there are none.
import { useEffect, useState } from 'react';
import { Problem, ask, type Order, type Status } from './api';

const WAIT_S = 25;
const RETRY_MS = 2000;
const PATIENCE_MS = 2000;
const ENDS: Status[] = ['completed', 'failed', 'rejected', 'canceled'];
export const over = ({ status }: Order) => ENDS.includes(status);

interface Heard { order: (order: Order) => void; here: () => void; lost: () => void; none: () => void }

// Long polling: the answer comes when the order has changed.
function poll(id: string, heard: Heard): () => void {
  const gone = new AbortController();
  let later = 0;
  let etag: string | null = null;
  const turn = async () => {
    try {
      const answer = await ask<Order>(`/v1/orders/${id}`, { headers: etag ? { 'If-None-Match': etag } : {}, waitS: etag ? WAIT_S : 0, signal: gone.signal });
      etag = answer.etag ?? etag;
      heard.here();
      if (answer.body) heard.order(answer.body);
      if (!(answer.body && over(answer.body))) later = window.setTimeout(turn, 100);
    } catch (reason) {
      if (gone.signal.aborted) return;
      if (reason instanceof Problem && reason.status < 500 && reason.status !== 429) return heard.none();
      heard.lost();
      later = window.setTimeout(turn, RETRY_MS);
    }
  };
  turn();
  return () => {
    gone.abort();
    clearTimeout(later);
  };
}

// The browser connects again by itself when the stream breaks; one that it gives up was never there.
function listen(id: string, heard: Heard): () => void {
  const events = new EventSource(`/v1/orders/${id}/events`);
  let stop = () => events.close();
  events.onopen = heard.here;
  events.onmessage = ({ data }) => {
    const order: Order = JSON.parse(data);
    heard.order(order);
    if (over(order)) events.close();
  };
  events.onerror = () => {
    if (events.readyState === EventSource.CLOSED) stop = poll(id, heard);
    else heard.lost();
  };
  return () => stop();
}

// `lost`: there has been no connection for a while. One that comes back at once is nobody's business.
export function useOrder(id: string) {
  const [order, setOrder] = useState<Order | 'none'>();
  const [lost, setLost] = useState(false);
  const hear = (next: Order) => {
    setOrder((before) => (typeof before === 'object' && before.version > next.version ? before : next));
  };
  // Only while somebody looks: a browser has few connections to one shop, and other tabs need them.
  useEffect(() => {
    let ended = false;
    let seen = false;  // before that an open connection proves nothing, and the page is empty
    let stop = () => {};
    let patience = 0;
    const heard: Heard = {
      here: () => {
        if (!seen) return;
        clearTimeout(patience);
        patience = 0;
        setLost(false);
      },
      order: (next) => {
        ended = over(next);
        seen = true;
        heard.here();
        hear(next);
      },
      lost: () => { patience ||= window.setTimeout(() => setLost(true), PATIENCE_MS); },
      none: () => setOrder('none'),
    };
    const look = () => {
      stop();
      stop = document.hidden || ended ? () => {} : listen(id, heard);
      if (!seen && !document.hidden) heard.lost();
    };
    look();
    document.addEventListener('visibilitychange', look);
    return () => {
      document.removeEventListener('visibilitychange', look);
      clearTimeout(patience);
      stop();
    };
  }, [id]);
  return { order, lost, hear };
}
