// Live updates for the order page: long polling, because EventSource cannot send the customer token.
import { useEffect, useState } from 'react';
import { Problem, isPermanent, type Order, type Status } from './api';
import { orderRequest } from './order_link';
import { useStore } from './storage';

const LONG_POLL_SECONDS = 25;
const RETRY_MS = 2000;
const OFFLINE_DELAY_MS = 2000;
const TERMINAL_STATUSES: Status[] = ['completed', 'failed', 'rejected', 'canceled'];
export const isTerminal = ({ status }: Order) => TERMINAL_STATUSES.includes(status);

interface OrderListener {
  onOrder: (order: Order) => void;
  onConnected: () => void;
  onDisconnected: () => void;
  onNotFound: () => void;
}

// Long-polls the order until it reaches a terminal state. Returns a function that stops polling.
function poll(id: string, listener: OrderListener): () => void {
  const controller = new AbortController();
  let retryTimer = 0;
  let etag: string | null = null;
  const pollOnce = async () => {
    const startedMs = performance.now();
    try {
      const response = await orderRequest<Order>(id, `/v1/orders/${encodeURIComponent(id)}`, {
        headers: etag ? { 'If-None-Match': etag } : {},
        waitSeconds: etag ? LONG_POLL_SECONDS : 0,
        signal: controller.signal,
      });
      etag = response.etag ?? etag;
      listener.onConnected();
      if (response.body) listener.onOrder(response.body);
      // Without a free stream slot, the server responds with 304 at once instead of waiting.
      const pauseMs = response.body ? 100 : startedMs + RETRY_MS - performance.now();
      if (!(response.body && isTerminal(response.body))) retryTimer = window.setTimeout(pollOnce, pauseMs);
    } catch (error) {
      if (controller.signal.aborted) return;
      if (isPermanent(error)) return listener.onNotFound();
      etag = null; // The next request does not wait, so it needs no stream slot.
      if (!(error instanceof Problem && error.status === 429)) listener.onDisconnected();
      retryTimer = window.setTimeout(pollOnce, RETRY_MS);
    }
  };
  pollOnce();
  return () => {
    controller.abort();
    clearTimeout(retryTimer);
  };
}

// Tracks an order. `order` is undefined while loading and 'not_found' if the server rejects the id.
// `offline` is true after OFFLINE_DELAY_MS without a connection. `applyOrder` applies a state from
// another response unless it is older than the current one.
export function useOrder(id: string) {
  const [order, setOrder] = useState<Order | 'not_found'>();
  const { token } = useStore(); // Decides whether the server returns the details.
  const [offline, setOffline] = useState(false);
  const applyOrder = (next: Order) => {
    setOrder((previous) => (typeof previous === 'object' && previous.version > next.version ? previous : next));
  };
  // Connect only while the tab is visible, because browsers limit connections per origin. A completed order
  // is read again when the shopper returns to the tab, because it may have been shipped.
  useEffect(() => {
    // Until the first order arrives, the page is empty and counts as disconnected.
    let received = false;
    let stop = () => {};
    let offlineTimer = 0;
    const listener: OrderListener = {
      onConnected: () => {
        if (!received) return;
        clearTimeout(offlineTimer);
        offlineTimer = 0;
        setOffline(false);
      },
      onOrder: (next) => {
        received = true;
        listener.onConnected();
        applyOrder(next);
      },
      onDisconnected: () => {
        offlineTimer ||= window.setTimeout(() => setOffline(true), OFFLINE_DELAY_MS);
      },
      onNotFound: () => setOrder('not_found'),
    };
    const reconnect = () => {
      stop();
      stop = document.hidden ? () => {} : poll(id, listener);
      if (!received && !document.hidden) listener.onDisconnected();
    };
    reconnect();
    document.addEventListener('visibilitychange', reconnect);
    return () => {
      document.removeEventListener('visibilitychange', reconnect);
      clearTimeout(offlineTimer);
      stop();
    };
  }, [id, token]);
  return { order, offline, applyOrder };
}
