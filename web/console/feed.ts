// The stream of events as a state that pages can show, with the server's time.
import { useSyncExternalStore } from 'react';
import { isSignedIn, Refused } from './api';
import { reduce } from './reduce';
import { nothing, type Message, type State } from './state';

export interface Heard { state: State; now: number }

const TOGETHER_MS = 50;  // the first messages are hundreds, and one picture is enough

let heard: Heard = { state: nothing, now: Date.now() };
let state = nothing;
let ahead: number | null = null;  // of the server's clock before this machine's
let source: EventSource | null = null;
let drawing = 0, ticking = 0;
const listeners = new Set<() => void>();

function draw() {
  drawing = 0;
  heard = { state, now: Date.now() + (ahead ?? 0) };
  for (const listener of listeners) listener();
}

function hear(message: Message) {
  state = reduce(state, message);
  ahead = Math.max(ahead ?? -Infinity, Date.parse(message.data.at) - Date.now());  // what is old comes late
  drawing ||= window.setTimeout(draw, TOGETHER_MS);
}

function open() {
  source = new EventSource('/admin/v1/events');
  for (const type of ['cluster', 'second'] as const) {
    source.addEventListener(type, ({ data }) => hear({ type, data: JSON.parse(data) }));
  }
  // A browser comes back by itself after a broken connection, and gives up after a refusal.
  source.addEventListener('error', () => {
    if (source?.readyState === EventSource.CLOSED) isSignedIn().catch((error) => error instanceof Refused);
  });
}

function subscribe(listener: () => void) {
  listeners.add(listener);
  if (!source) open();
  ticking ||= window.setInterval(() => {
    if (source?.readyState === EventSource.CLOSED) open();
    draw();
  }, 1000);
  return () => {
    listeners.delete(listener);
    if (listeners.size > 0) return;
    source?.close();
    source = null;
    clearInterval(ticking);
    ticking = 0;
  };
}

export const useHeard = () => useSyncExternalStore(subscribe, () => heard);
