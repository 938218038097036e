// The first line of the console: are orders safe, and must somebody get up? Pure.
// level: well (sleep on) · wait (it mends itself, or has time) · bad (get up) · unknown (this page cannot tell)
import { IF_IT_HANGS, absence } from './absence';
import { both, duration, plural, time } from './format';
import { isGone, leaderOf, nameOf, quorumOf, since, type Seen, type Service, type State } from './state';

export type Level = 'well' | 'wait' | 'bad' | 'unknown';
export interface Verdict { level: Level; headline: string; trouble: string; because: string; todo: string }

const SILENT_MS = 5_000;      // so long without a message, and the page no longer claims to know
const PATIENCE_MS = 300_000;  // so long a supervisor may take to bring a process back
const TURNED_AWAY_S = 5;      // a single order that was refused is no alarm for long
export const LATE = 100;      // entries; who is further behind would be slow to take over

const areGone = (names: string[]) => `${both(names)} ${names.length === 1 ? 'is' : 'are'} gone`;

const EXECUTORS_OFF: Verdict = {
  level: 'bad', headline: 'Nobody can buy', trouble: 'The executors are switched off',
  because: 'A person said that they are not to be asked. New orders are turned away, uncharged.', todo: 'Restart nothing. End this:',
};
const EXECUTION_OFF: Verdict = {
  level: 'wait', headline: 'Orders wait', trouble: 'Their execution is switched off',
  because: 'A person said so. Orders are accepted, and executed when that ends.', todo: 'Restart nothing. End this:',
};

const isMissed = ({ needed, problem }: Service) => needed && problem !== '';

// Refusals during an outage, and in the second in which it ended, say nothing of now.
function sinceAllAnswer(seconds: Seen[]): Seen[] {
  const outage = seconds.findLastIndex(({ cluster }) => !leaderOf(cluster) || cluster.services.some(isMissed));
  return outage < 0 ? seconds : seconds.slice(outage + 2);
}

export function judge(state: State, now: number): Verdict {
  const { heard_at, cluster } = state;
  if (!cluster) return { level: 'unknown', headline: 'Asking the cluster', trouble: '', because: 'No answer yet.', todo: 'Wait.' };
  if (now - heard_at > SILENT_MS) return unheard(heard_at, now);
  const second = state.seconds.at(-1);

  // First: members that are not asked look gone, and are well.
  const off = cluster.switched_off ?? [];
  if (off.some((breaker) => breaker.startsWith('executor/'))) return EXECUTORS_OFF;

  const gone = cluster.members.filter(isGone);
  const here = cluster.members.length - gone.length;
  const quorum = quorumOf(cluster);
  if (here < quorum) {
    return {
      level: 'bad', headline: 'The shop is paused', trouble: areGone(gone.map(nameOf)),
      because: `${here} of ${cluster.members.length} may not decide alone. Every accepted order is safe on disk. New ones are turned away, uncharged.`,
      todo: 'Bring one of them back: orders then go on by themselves. Who died is started again; one that hangs stands in `./bookstore status`, and after `kill -9` of its pid it comes back. Why they went: `./bookstore cluster why`',
    };
  }
  const leader = leaderOf(cluster);
  const vacant_ms = state.led ? now - state.led.at : 0;
  if (!leader && vacant_ms > SILENT_MS) {
    return {
      level: 'bad', headline: 'The shop is paused', trouble: 'Nobody leads',
      because: `${plural(here, 'member')} answer, yet none has led for ${duration(vacant_ms)}. Every accepted order is safe on disk. New ones are turned away, uncharged.`,
      todo: 'Ask why: `./bookstore cluster why`',
    };
  }
  if (!leader) {
    return {
      level: 'well', headline: 'Choosing a new leader', trouble: '',
      because: 'Accepted orders are safe on the other disks. Shoppers wait for a moment.', todo: 'Nothing. This takes about a second.',
    };
  }

  const missed = cluster.services.filter(isMissed);
  if (off.some((breaker) => breaker.endsWith('/execution')) && missed.every(({ name }) => name === 'inventory')) return EXECUTION_OFF;
  if (missed.length > 0) return without(missed, second);

  // All answer, and yet nobody gets an order through: a breaker that a person has forced, a full disk.
  const lately = sinceAllAnswer(state.seconds.slice(-TURNED_AWAY_S - 2)).slice(-TURNED_AWAY_S);
  const total = (which: 'accepted' | 'refused') => lately.reduce((sum, each) => sum + each[which], 0);
  if (total('refused') > 0 && total('accepted') === 0) {
    return {
      level: 'bad', headline: 'Nobody can buy', trouble: '',
      because: 'Every process answers, yet new orders are turned away, uncharged. No accepted order is lost.',
      todo: 'Ask why: `./bookstore cluster why`',
    };
  }

  const current = cluster.members.filter(({ role, behind }) => ['leader', 'follower'].includes(role) && behind <= LATE).length;
  const leads = `${leader} leads, and each order is on ${plural(Math.max(quorum, current), 'disk')}.`;
  if (gone.length > 0) {
    const gone_ms = Math.max(...gone.map((member) => now - (since(state, nameOf(member))?.from ?? now)));
    return {
      level: 'wait', headline: 'Orders are safe', trouble: areGone(gone.map(nameOf)),
      because: here === quorum ? `${leads} If one more went, the shop would pause.` : leads,
      todo: gone_ms < PATIENCE_MS ? `Nothing yet: one that has died is started again. ${IF_IT_HANGS}` : 'Find out why it stays away: `./bookstore cluster why`',
    };
  }
  const optional = cluster.services.filter(({ problem }) => problem);
  if (optional.length > 0) return { level: 'wait', headline: 'Orders are safe', because: `${leads} The shop goes on selling; Breakers says how.`, ...missing(optional) };
  if (cluster.remarks?.length) return { level: 'wait', headline: 'Orders are safe', trouble: 'Not all is well', because: leads, todo: 'Look into this:' };
  const waiting = second?.waiting;
  if (waiting?.ever_an_order === false) {
    return { level: 'well', headline: 'Ready for the first order', trouble: '', because: leads, todo: 'Place one: `./bookstore demo`' };
  }
  const people = (waiting?.needs_attention.orders ?? 0) + (waiting?.in_review.orders ?? 0);
  return { level: 'well', headline: 'Orders are safe', trouble: '', because: leads, todo: people > 0 ? 'Nothing urgent. When there is time:' : 'Nothing.' };
}

const unheard = (heard_at: number, now: number): Verdict => ({
  level: 'unknown', headline: 'This page hears nothing', trouble: '',
  because: `What you see is from ${time(heard_at)}, ${duration(now - heard_at)} ago. The shop may be well: only this page’s own connection is known to be broken. It tries again by itself.`,
  todo: 'Ask the machines themselves: `./bookstore status`',
});

function missing(services: Service[]): Pick<Verdict, 'trouble' | 'todo'> {
  const database = services.filter(({ name }) => name === 'postgresql');  // the others fail with it
  const isInstance = ({ name }: Service) => services.some((whole) => name.startsWith(`${whole.name}-`));
  const causes = database.length > 0 ? database : services.filter((service) => !isInstance(service));
  return {
    trouble: both(causes.map((service) => `${service.name} ${absence(service).is}`)),
    todo: [...new Set(causes.map((service) => absence(service).todo))].join(' '),
  };
}

// Members are well, but orders need somebody who is not there.
function without(services: Service[], second?: Seen): Verdict {
  const waiting = Object.values(second?.waiting?.accepted ?? {}).reduce((sum, { orders }) => sum + orders, 0);
  // Also in a second in which nobody tried. Inventory alone is asked only after an order was accepted.
  const { accepted = 0, refused = 0 } = second ?? {};
  const closed = refused > accepted || (accepted === 0 && services.some(({ name }) => name !== 'inventory'));
  return {
    level: closed ? 'bad' : 'wait', headline: closed ? 'Nobody can buy' : 'Orders wait', ...missing(services),
    because: [
      services.some(({ name }) => name === 'fraud') && 'The failure policy says that nothing is sold without fraud detection.',
      waiting > 0 && `${plural(waiting, 'accepted order')} will be executed afterwards, each exactly once.`,
      closed ? 'New orders are turned away, uncharged. No accepted order is lost.' : 'No accepted order is lost, and nobody is charged twice.',
    ].filter(Boolean).join(' '),
  };
}
