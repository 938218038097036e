// One purchase, from the press of the button to an order: it is sent while the shopper wants it and nobody
// has decided, always under the cart's key, so that it buys once however often it is sent.
import { Problem, ask, askAsCustomer, type Order } from './api';
import { cart, placed, type Purchase } from './kept';

const WAIT_MAX_MS = 10_000;
const ARRIVES_MS = 5000;    // an order that has left, also out of another tab that is still open
const WANTED_MS = 600_000;  // who pressed the button longer ago may have bought elsewhere

type Tell = (code: string) => void;  // hears what is being waited for

const pause = ({ retryAfterMs }: Problem, tries: number, stop?: AbortSignal) => new Promise<unknown>((resolve) => {
  setTimeout(resolve, stop?.aborted ? 0 : Math.min(WAIT_MAX_MS, retryAfterMs * 1.5 ** tries));
  stop?.addEventListener('abort', resolve);
});

// A Problem, also of a call that came to no answer: then nobody knows what became of it.
const problemOf = (reason: unknown) => (reason instanceof Problem ? reason : new Problem(0, 'outcome_unknown', [], true));
const unanswered = ({ status, code }: Problem) => status === 0 || code === 'no_answer';

function bought(order: Order, key: string, to: string[]): Order {
  placed(order, key, to);
  return order;
}

// Nothing more is sent after `stop`, or once the cart is another. What has left cannot be called back, so
// the server is asked then: the order if there is one, else it rejects with `stopped`.
export async function buy(key: string, form: object, to: string[], tell: Tell, stop: AbortSignal): Promise<Order> {
  const items = JSON.stringify(cart.items());
  const until = Date.now() + WANTED_MS;
  const wanted = () => !stop.aborted && Date.now() < until && cart.key() === key && JSON.stringify(cart.items()) === items;
  let sentAt = 0;  // of the last one that may still arrive
  for (let tries = 0; wanted(); tries++) {
    cart.sending(Date.now());
    const answer = await askAsCustomer<Order>('/v1/checkout', { method: 'POST', headers: { 'Idempotency-Key': key }, body: form }).catch(problemOf);
    if (!(answer instanceof Problem)) return bought(answer.body, key, to);
    if (!answer.retryable) {
      cart.notBought(key);
      throw answer;
    }
    if (unanswered(answer)) sentAt = Date.now();
    if (!stop.aborted) tell(answer.code);
    await pause(answer, tries, stop);
  }
  tell('looking');
  return lookBack({ key, sentAt }, to).catch((problem: Problem) => {
    throw problem.code === 'came_back' ? new Problem(problem.status, 'stopped') : problem;
  });
}

// What became of a purchase whose answer nobody saw; asking buys nothing. Rejects with `came_back` when
// nothing had arrived, with `perhaps` when this server cannot say, else with its refusal.
export async function lookBack({ key, sentAt = 0 }: Pick<Purchase, 'key' | 'sentAt'>, to: string[]): Promise<Order> {
  for (let tries = 0; ; tries++) {
    const answer = await ask<Order>('/v1/checkout', { headers: { 'Idempotency-Key': key } }).catch(problemOf);
    if (!(answer instanceof Problem)) return bought(answer.body, key, to);
    const { status, code, retryable } = answer;
    const early = code === 'no_such_purchase' && Date.now() < sentAt + ARRIVES_MS;
    if (!retryable && !early) {
      cart.notBought(key);
      if (status === 405 || code === 'no_such_route') throw new Problem(status, 'perhaps');
      throw status === 404 ? new Problem(status, 'came_back') : answer;
    }
    await pause(answer, early ? 0 : tries);
  }
}
