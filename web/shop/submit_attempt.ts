// Submits a checkout and determines its outcome (ADR 53). The request is retried until the server
// accepts or rejects it, or the attempt is stopped. Every retry uses the cart's idempotency key, so
// at most one order is created.
import { REQUEST_TIMEOUT_MS, Problem, apiRequest, isOwn, type Order } from './api';
import { customerRequest } from './customer';
import { language } from './messages';
import {
  forgetUnpaidOrder,
  isFailedOrRejected,
  store,
  recordOrder,
  recoverySecret,
  attempts,
  sendingOf,
  settleOrder,
  type SubmitAttempt,
  type Rejection,
} from './storage';

const BACKOFF_MAX_MS = 10_000;
const LEASE_MS = REQUEST_TIMEOUT_MS + BACKOFF_MAX_MS + 5000; // Covers one request and one backoff.
const ATTEMPT_TIMEOUT_MS = 600_000; // After this long, the shopper may have bought the books elsewhere.
const POLL_MS = 1000;
const POLL_MAX_MS = 60_000;
// A status query can overtake its order request, so "no order" is trusted only after this many
// consecutive responses.
const NO_ORDER_CONFIRMATIONS = 5;

// An earlier request with another body has created an order under the key.
export const EARLIER_ORDER_CODES = ['key_reused', 'payment_in_progress'];
// Codes that are not retried, although the server allows it. A closed checkout waits for an operator and
// a limit on vouchers for minutes, which takes longer than a shopper stays on the page.
const NO_RETRY_CODES = ['checkout_closed', 'too_many_voucher_tries', ...EARLIER_ORDER_CODES];

// Waits for `ms`, or until a store change in any tab makes `isDone` return true.
const pause = (ms: number, isDone: () => boolean) =>
  new Promise<void>((resolve) => {
    const timer = setTimeout(end, isDone() ? 0 : ms);
    const unsubscribe = store.subscribe(() => {
      if (isDone()) end();
    });
    function end() {
      clearTimeout(timer);
      unsubscribe();
      resolve();
    }
  });
const backoffMs = ({ retryAfterMs }: Problem, tries: number) => Math.min(BACKOFF_MAX_MS, retryAfterMs * 1.5 ** tries);

// Converts a network failure or timeout, whose outcome is unknown, to a retryable Problem.
const toProblem = (error: unknown) => (error instanceof Problem ? error : new Problem(0, 'no_answer', [], true));
const checkoutHeaders = (key: string) => ({ 'Idempotency-Key': key, 'Recovery-Secret': recoverySecret() });
const queryByKey = (key: string) =>
  customerRequest<Order>('/v1/checkout', { headers: checkoutHeaders(key) }).then(({ body }) => body, toProblem);

// Returns the expiry time of a lease that starts now, in milliseconds since the epoch.
export const newLease = () => Date.now() + LEASE_MS;
// A lease that expires too far in the future predates a backward clock step and is ignored.
function hasLease(attempt?: SubmitAttempt) {
  const leaseUntil = attempt ? sendingOf(attempt).leaseUntil : 0;
  return Date.now() < leaseUntil && leaseUntil <= newLease() + POLL_MS;
}
// Returns true if a tab holds the attempt's lease and the attempt has not been stopped.
export const isSending = (attempt?: SubmitAttempt) => hasLease(attempt) && !attempt?.stop;

// ---- The sending tab, which alone has the card details ----

// Posts the checkout with retries. Returns the order, a non-retryable Problem, or undefined if the
// attempt was stopped or timed out first.
async function send(
  key: string,
  id: string,
  requestBody: object,
  onProblem: (code: string) => void,
): Promise<Order | Problem | undefined> {
  const deadline = Date.now() + ATTEMPT_TIMEOUT_MS;
  const isDone = () => !isSending(attempts.read(id)) || Date.now() >= deadline;
  let unanswered = false;
  for (let tries = 0; !isDone(); tries++) {
    attempts.update(id, { leaseUntil: newLease(), unanswered: true });
    const result = await customerRequest<Order>('/v1/checkout', {
      method: 'POST',
      headers: { ...checkoutHeaders(key), 'Accept-Language': language },
      body: requestBody,
    }).then(({ body }) => body, toProblem);
    if (!(result instanceof Problem && result.retryable) || NO_RETRY_CODES.includes(result.code)) return result;
    unanswered ||= result.code === 'no_answer';
    attempts.update(id, { unanswered });
    onProblem(result.code);
    await pause(backoffMs(result, tries), isDone);
  }
  return undefined;
}

// Records the order that an earlier request with a different body created under this key. Its
// address is not available.
async function adoptExistingOrder(key: string) {
  const order = await queryByKey(key);
  if (!(order instanceof Problem))
    recordOrder(order, key, {
      items: isOwn(order) ? order.lines.map(({ book_id, quantity }) => ({ book_id, quantity })) : [],
    });
}

// Runs one submit attempt and writes the outcome to the store. If the outcome is unknown when
// sending ends, resolveAttempt() determines it. `onProblem` receives the code of every failed
// request.
export async function runAttempt(
  key: string,
  attempt: SubmitAttempt,
  requestBody: object,
  onProblem: (code: string) => void,
): Promise<void> {
  const { id } = attempt;
  // Without this, a page restored from the back/forward cache would resume sending.
  const onPageHide = () => {
    attempts.stop(id, 'left');
    attempts.update(id, { leaseUntil: 0 });
  };
  addEventListener('pagehide', onPageHide);
  const result = await send(key, id, requestBody, onProblem);
  if (result instanceof Problem) {
    const { code, errors, orderId } = result;
    onProblem(code);
    if (EARLIER_ORDER_CODES.includes(code)) await adoptExistingOrder(key);
    attempts.reject(id, { code, errors, orderId });
  } else if (result) {
    recordOrder(result, key, attempt);
  } else {
    attempts.stop(id, 'gave_up');
    attempts.update(id, { leaseUntil: 0 });
  }
  removeEventListener('pagehide', onPageHide);
}

// ---- All tabs ----

// Returns the rejection to show for an attempt, given the error response to its status query. The
// code is `perhaps` if the server does not support the query.
function rejectionFor(attempt: SubmitAttempt, { status, code, errors, orderId }: Problem): Rejection {
  if (code === 'order_lost') return { code, errors, orderId };
  if (status === 405 || code === 'no_such_route') return { code: 'perhaps', errors: [] };
  // If every request got a response, a rejection stored under this key is from an earlier attempt.
  return status === 404 || !sendingOf(attempt).unanswered
    ? { code: attempt.stop ?? 'left', errors: [] }
    : { code, errors };
}

// Returns true for a failed order that has already released its key. Such an order belongs to an
// earlier attempt.
const isFromEarlierAttempt = (order: Order) =>
  isFailedOrRejected(order) && store.read().placed.some(({ id, key }) => id === order.id && !key);

// Waits until no tab holds the attempt's lease, then queries its outcome (GET /v1/checkout, which
// never creates an order) and stores it. Retries with backoff while the server is unavailable.
// Returns once any tab has stored the outcome.
export async function resolveAttempt(key: string, id: string): Promise<void> {
  const isLeaseFree = () => !hasLease(attempts.read(id));
  const isResolved = () => !attempts.read(id);
  while (!isLeaseFree()) await pause(POLL_MS, isLeaseFree);
  if (!isResolved()) attempts.stop(id, 'left'); // The sending tab may have crashed without stopping it.
  for (let tries = 0, confirmations = 0; !isResolved();) {
    const result = await queryByKey(key);
    const attempt = attempts.read(id);
    if (!attempt) return;
    if (!(result instanceof Problem) && !isFromEarlierAttempt(result)) return recordOrder(result, key, attempt);
    const problem = result instanceof Problem ? result : new Problem(404, 'no_such_purchase');
    confirmations = problem.retryable ? 0 : confirmations + 1;
    if (confirmations >= (sendingOf(attempt).unanswered ? NO_ORDER_CONFIRMATIONS : 1))
      return attempts.reject(id, rejectionFor(attempt, problem));
    await pause(problem.retryable ? backoffMs(problem, tries++) : POLL_MS, isResolved);
  }
}

// Polls an accepted order and passes each state to settleOrder(), until `stop` is aborted or a
// request fails permanently. A card can be declined after acceptance, when the shopper may be on
// any page. Uses short requests because browsers limit connections per origin, and backs off
// because a review can take days.
export async function pollOrder(id: string, stop: AbortSignal): Promise<void> {
  for (let tries = 0; !stop.aborted; tries++) {
    const result = await apiRequest<Order>(`/v1/orders/${id}`, { signal: stop }).catch(toProblem);
    if (!(result instanceof Problem)) settleOrder(result.body);
    else if (result.status === 404) return forgetUnpaidOrder(id);
    else if (!result.retryable) return;
    await pause(Math.min(POLL_MAX_MS, POLL_MS * 1.3 ** tries), () => stop.aborted);
  }
}
