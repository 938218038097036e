// One purchase, from the press of the button to an order (ADR 53): it is sent while the shopper wants it and
// nobody has decided, always under the cart's key, so that it buys once however often it is sent.
import { ANSWER_MS, Problem, ask, type Order } from './api';
import { askAsCustomer } from './customer';
import { cameToNothing, kept, placed, press, settle, type Press, type Refusal } from './storage';

const WAIT_MAX_MS = 10_000;
const LEASE_MS = ANSWER_MS + WAIT_MAX_MS + 5000;  // from one request to the next
const WANTED_MS = 600_000;  // who pressed the button longer ago may have bought elsewhere
const LOOK_MS = 1000;
const LOOK_MAX_MS = 60_000;
const DENIALS = 5;  // a question can overtake its order, so "nothing here" must be said so often in a row

// For `ms`, or until a change in any tab makes `over` true.
const pause = (ms: number, over: () => boolean) => new Promise<void>((resolve) => {
  const timer = setTimeout(end, over() ? 0 : ms);
  const unsubscribe = kept.subscribe(() => { if (over()) end(); });
  function end() {
    clearTimeout(timer);
    unsubscribe();
    resolve();
  }
});
const backoffMs = ({ retryAfterMs }: Problem, tries: number) => Math.min(WAIT_MAX_MS, retryAfterMs * 1.5 ** tries);

// A Problem, also of a call that came to no answer: then nobody knows what became of it.
const problemOf = (reason: unknown) => (reason instanceof Problem ? reason : new Problem(0, 'no_answer', [], true));
const askAbout = (key: string) => ask<Order>('/v1/checkout', { headers: { 'Idempotency-Key': key } }).then(({ body }) => body, problemOf);

export const newLease = () => Date.now() + LEASE_MS;
// One that ends too far ahead was written before the clock was set back.
const leased = (now?: Press) => now !== undefined && Date.now() < now.leaseUntil && now.leaseUntil <= newLease() + LOOK_MS;
export const isSending = (now?: Press) => leased(now) && !now?.stop;

// ---- The tab that has the card ---------------------------------------------------------------------

// Until an order or a verdict comes, or, with neither, nobody wants it any more.
async function send(key: string, id: string, form: object, tell: (code: string) => void): Promise<Order | Problem | undefined> {
  const until = Date.now() + WANTED_MS;
  const over = () => !isSending(press.read(id)) || Date.now() >= until;
  let unanswered = false;
  for (let tries = 0; !over(); tries++) {
    press.note(id, { leaseUntil: newLease(), unanswered: true });
    const answer = await askAsCustomer<Order>('/v1/checkout', { method: 'POST', headers: { 'Idempotency-Key': key }, body: form }).then(({ body }) => body, problemOf);
    if (!(answer instanceof Problem && answer.retryable)) return answer;
    unanswered ||= answer.code === 'no_answer';
    press.note(id, { unanswered });
    tell(answer.code);
    await pause(backoffMs(answer, tries), over);
  }
  return undefined;
}

// The key has bought before, with another form than this one: its address is not known here.
async function adopt(key: string) {
  const order = await askAbout(key);
  if (!(order instanceof Problem)) placed(order, key, { items: order.lines.map(({ book_id, quantity }) => ({ book_id, quantity })) });
}

// The outcome goes into what is kept; one that is not known when the sending ends is left to lookBack().
// `tell` hears the code of every answer that is no order.
export async function buy(key: string, begun: Press, form: object, tell: (code: string) => void): Promise<void> {
  const { id } = begun;
  const leave = () => {  // the back/forward cache would wake this page later, and it would send on
    press.stop(id, 'left');
    press.note(id, { leaseUntil: 0 });
  };
  addEventListener('pagehide', leave);
  const answer = await send(key, id, form, tell);
  if (answer instanceof Problem) {
    const { code, errors, orderId } = answer;
    tell(code);
    if (code === 'key_reused') await adopt(key);
    press.notBought(id, { code, errors, orderId });
  } else if (answer) {
    placed(answer, key, begun);
  } else {
    press.stop(id, 'gave_up');
    press.note(id, { leaseUntil: 0 });
  }
  removeEventListener('pagehide', leave);
}

// ---- Every tab -------------------------------------------------------------------------------------

function endOf({ stop = 'left', unanswered }: Press, { status, code, errors }: Problem): Refusal {
  if (status === 405 || code === 'no_such_route') return { code: 'perhaps', errors: [] };
  // Where every request had its answer, a refusal under this key is that of an earlier press.
  return status === 404 || !unanswered ? { code: stop, errors: [] } : { code, errors };
}

// An order that came to nothing has given its key back, and says nothing of a later press.
const isEarlier = (order: Order) => cameToNothing(order) && kept.read().placed.some(({ id, key }) => id === order.id && !key);

// Finds out what became of a press once no tab sends it, and keeps that. Asking buys nothing. Ends when any
// tab knows; as long as the shop does not answer it asks on, less and less often.
export async function lookBack(key: string, id: string): Promise<void> {
  const free = () => !leased(press.read(id));
  const known = () => !press.read(id);
  while (!free()) await pause(LOOK_MS, free);
  if (!known()) press.stop(id, 'left');  // its tab is gone without a word
  for (let tries = 0, denials = 0; !known();) {
    const answer = await askAbout(key);
    const now = press.read(id);
    if (!now) return;
    if (!(answer instanceof Problem) && !isEarlier(answer)) return placed(answer, key, now);
    const problem = answer instanceof Problem ? answer : new Problem(404, 'no_such_purchase');
    denials = problem.retryable ? 0 : denials + 1;
    if (denials >= (now.unanswered ? DENIALS : 1)) return press.notBought(id, endOf(now, problem));
    await pause(problem.retryable ? backoffMs(problem, tries++) : LOOK_MS, known);
  }
}

// A bank says no after the order was accepted, when its shopper may be anywhere. Single questions, as a
// browser has few connections to one shop; ever fewer, as a review takes days.
export async function awaitEnd(id: string, stop: AbortSignal): Promise<void> {
  for (let tries = 0; !stop.aborted; tries++) {
    const answer = await ask<Order>(`/v1/orders/${id}`, { signal: stop }).catch(problemOf);
    if (!(answer instanceof Problem)) settle(answer.body);
    else if (!answer.retryable) return;
    await pause(Math.min(LOOK_MAX_MS, LOOK_MS * 1.3 ** tries), () => stop.aborted);
  }
}
