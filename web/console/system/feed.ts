// Subscribes to GET /admin/v1/events and exposes the resulting state and the estimated server time
// as a React store.
import { useSyncExternalStore } from 'react';
import { checkSession } from '../api';
import { reduce } from './reduce';
import { INITIAL_STATE, type Message, type State } from './state';
import { withBase } from '../../shared/site';

export interface Feed {
  state: State;
  now: number;
}

const BATCH_MS = 50; // The stream starts with hundreds of messages; render them once.

let feed: Feed = { state: INITIAL_STATE, now: Date.now() };
let state = INITIAL_STATE;
let clockOffsetMs: number | null = null; // Server clock minus local clock, in milliseconds.
let source: EventSource | null = null;
let checkingSession = false;
let renderTimer = 0,
  tickTimer = 0;
const listeners = new Set<() => void>();

function publish() {
  renderTimer = 0;
  feed = { state, now: Date.now() + (clockOffsetMs ?? 0) };
  for (const listener of listeners) listener();
}

function onMessage(message: Message) {
  state = reduce(state, message);
  // Delay only lowers the estimate.
  clockOffsetMs = Math.max(clockOffsetMs ?? -Infinity, Date.parse(message.data.at) - Date.now());
  renderTimer ||= window.setTimeout(publish, BATCH_MS);
}

function open() {
  source = new EventSource(withBase('/admin/v1/events'));
  for (const type of ['cluster', 'second'] as const) {
    source.addEventListener(type, ({ data }) => onMessage({ type, data: JSON.parse(data) }));
  }
  // EventSource reconnects after a network error but closes on an error response. Check the session
  // then, because attempts without one would count as failed sign-ins.
  source.addEventListener('error', async () => {
    if (source?.readyState !== EventSource.CLOSED) return;
    checkingSession = true;
    await checkSession().catch(() => {});
    checkingSession = false;
  });
}

function subscribe(listener: () => void) {
  listeners.add(listener);
  if (!source) open();
  tickTimer ||= window.setInterval(() => {
    if (source?.readyState === EventSource.CLOSED && !checkingSession) open();
    publish();
  }, 1000);
  return () => {
    listeners.delete(listener);
    if (listeners.size > 0) return;
    source?.close();
    source = null;
    clearInterval(tickTimer);
    tickTimer = 0;
  };
}

// Returns the current feed and re-renders the component at least once per second.
export const useFeed = () => useSyncExternalStore(subscribe, () => feed);
