// Computes the health summary at the top of the console. Has no side effects.
//
// Levels: ok (no action), wait (degraded, but self-healing or not urgent), bad (act now), unknown
// (no current data).
import { duration, joinNames, plural, time } from '../format';
import { HUNG_PROCESS_ADVICE, describeOutage } from './service_outage';
import {
  currentInterval,
  isDown,
  leaderOf,
  nameOf,
  quorumOf,
  type Cluster,
  type Sample,
  type Service,
  type State,
} from './state';

export type Level = 'ok' | 'wait' | 'bad' | 'unknown';
export interface HealthSummary {
  level: Level;
  headline: string;
  issue: string;
  detail: string;
  advice: string;
}

// Data is stale after this long without a message. Also the limit for an election.
const STALE_MS = 5_000;
const RESTART_GRACE_MS = 300_000; // Time that the supervisor is given to restart a process.
const REJECTION_WINDOW_S = 5; // Rejections older than this no longer raise an alarm.
export const MAX_LAG_ENTRIES = 100; // A member that lags by more entries would be slow to take over.
const IMPAIRED_BACKUP = ['stale', 'unreachable', 'wal_gap', 'failing'];

const describeDown = (names: string[]) => `${joinNames(names)} ${names.length === 1 ? 'is' : 'are'} down`;

// Orders are not called safe, because the members, the database and the backup may share one disk.
const ACCEPTING = 'Orders are accepted';

const EXECUTORS_DISABLED: HealthSummary = {
  level: 'bad',
  headline: 'Checkout is down',
  issue: 'The executors are disabled',
  detail: 'An operator forced their breaker open. New orders are rejected, not charged.',
  advice: 'No restart is needed. Clear the override:',
};
const EXECUTION_DISABLED: HealthSummary = {
  level: 'wait',
  headline: 'Orders are delayed',
  issue: 'Execution is disabled',
  detail: 'An operator forced its breaker open. Orders are accepted and will be executed once the override is cleared.',
  advice: 'No restart is needed. Clear the override:',
};
const DRILL: HealthSummary = {
  level: 'wait',
  headline: 'This is a restore drill',
  issue: 'Checkout is closed',
  detail: 'This copy changes nothing at the payment provider, and sends no e-mails or webhooks.',
  advice: 'Check that the orders and books are there, but do not ship or refund from this copy.',
};

const isRequiredAndDown = ({ needed, problem }: Service) => needed && problem !== '';

// Returns the samples since the last outage. Rejections during an outage, or in the second in which
// it ended, do not reflect the current state.
function sinceLastOutage(seconds: Sample[]): Sample[] {
  const outage = seconds.findLastIndex(({ cluster }) => !leaderOf(cluster) || cluster.services.some(isRequiredAndDown));
  return outage < 0 ? seconds : seconds.slice(outage + 2);
}

// Returns the summary of the most severe condition at server time `now` (Unix milliseconds).
export function summarizeHealth(state: State, now: number): HealthSummary {
  const { received_at, cluster } = state;
  if (!cluster)
    return {
      level: 'unknown',
      headline: 'Connecting to the cluster',
      issue: '',
      detail: 'No data yet.',
      advice: 'Wait.',
    };
  if (now - received_at > STALE_MS) return staleSummary(received_at, now);

  if (cluster.backup.state === 'drill') return DRILL;

  // Checked early, because members behind a forced-open breaker appear unreachable although they
  // are healthy.
  if (cluster.forced_open?.some((breaker) => breaker.startsWith('executor/'))) return EXECUTORS_DISABLED;

  if (cluster.closed) {
    return {
      level: 'bad',
      headline: 'Checkout is closed',
      issue: '',
      detail: 'The stored orders may be incomplete, so no order is accepted or executed. Browsing still works.',
      advice: 'It stays closed until an operator acts:',
    };
  }
  return (
    consensusProblem(state, cluster, now) ??
    checkoutProblem(state, cluster) ??
    degradation(state, cluster, now) ??
    healthySummary(state, cluster)
  );
}

// Returns undefined if the cluster has a quorum and exactly one leader.
function consensusProblem(state: State, cluster: Cluster, now: number): HealthSummary | undefined {
  if (cluster.leader_conflict) {
    return {
      level: 'bad',
      headline: 'There are two leaders',
      issue: '',
      detail: 'Two executors claim leadership in the same term or for different clusters.',
      advice: 'To diagnose: `./bookstore cluster why`',
    };
  }

  const down = cluster.members.filter(isDown);
  const reachable = cluster.members.length - down.length;
  const quorum = quorumOf(cluster);
  if (reachable < quorum) {
    return {
      level: 'bad',
      headline: 'Checkout is paused',
      issue: describeDown(down.map(nameOf)),
      detail: `No quorum: ${reachable} of ${cluster.members.length} members reachable. Accepted orders wait. New ones are rejected, not charged.`,
      advice:
        'Restore a member; orders then resume automatically. A crashed process is restarted at once, and a hung one after 60 s (except with Compose). If a majority is permanently lost: `./bookstore cluster force-new`. To diagnose: `./bookstore cluster why`',
    };
  }
  const leader = leaderOf(cluster);
  const leaderless_ms = now - (state.lastLeader?.at ?? state.seconds[0]?.at ?? now);
  if (!leader && leaderless_ms > STALE_MS) {
    return {
      level: 'bad',
      headline: 'Checkout is paused',
      issue: 'No leader',
      detail: `${plural(reachable, 'member')} reachable, but no leader for ${duration(leaderless_ms)}. Accepted orders wait. New ones are rejected, not charged.`,
      advice: 'To diagnose: `./bookstore cluster why`',
    };
  }
  if (!leader) {
    return {
      level: 'wait',
      headline: 'Electing a new leader',
      issue: '',
      detail: 'Accepted orders stay in the members’ logs. Checkouts are briefly delayed.',
      advice: 'None. This takes about a second.',
    };
  }
}

// Returns what stops or delays orders although the cluster has a leader.
function checkoutProblem(state: State, cluster: Cluster): HealthSummary | undefined {
  const requiredDown = cluster.services.filter(isRequiredAndDown);
  if (
    cluster.forced_open?.some((breaker) => breaker.endsWith('/execution')) &&
    requiredDown.every(({ name }) => name === 'inventory')
  )
    return EXECUTION_DISABLED;
  if (requiredDown.length > 0) return outageSummary(requiredDown, state.seconds.at(-1));

  // Every process is healthy, but all checkouts are rejected, for example because of a forced
  // breaker or a full disk.
  const recent = sinceLastOutage(state.seconds.slice(-REJECTION_WINDOW_S - 2)).slice(-REJECTION_WINDOW_S);
  const total = (which: 'accepted' | 'refused') => recent.reduce((sum, each) => sum + each[which], 0);
  if (total('refused') > 0 && total('accepted') === 0) {
    return {
      level: 'bad',
      headline: 'Checkout is down',
      issue: '',
      detail: 'All processes respond, but new orders are rejected, not charged. No accepted order is lost.',
      advice: 'To diagnose: `./bookstore cluster why`',
    };
  }
}

function describeReplication(cluster: Cluster) {
  const current = cluster.members.filter(
    ({ role, behind }) => ['leader', 'follower'].includes(role) && behind <= MAX_LAG_ENTRIES,
  ).length;
  return `${leaderOf(cluster)} is the leader, and each order is in the log of ${plural(Math.max(quorumOf(cluster), current), 'member')}.`;
}

// Returns the most severe problem that does not stop orders.
function degradation(state: State, cluster: Cluster, now: number): HealthSummary | undefined {
  const leaderText = describeReplication(cluster);
  if (IMPAIRED_BACKUP.includes(cluster.backup.state))
    return {
      level: 'bad',
      headline: ACCEPTING,
      issue: 'The backup needs attention',
      detail: leaderText,
      advice: 'A lost disk could cost recent orders:',
    };
  const down = cluster.members.filter(isDown);
  if (down.length > 0) {
    const reachable = cluster.members.length - down.length;
    const down_ms = Math.max(...down.map((member) => now - (currentInterval(state, nameOf(member))?.from ?? now)));
    return {
      level: 'wait',
      headline: ACCEPTING,
      issue: describeDown(down.map(nameOf)),
      detail: reachable === quorumOf(cluster) ? `${leaderText} One more failure would pause checkout.` : leaderText,
      advice:
        down_ms < RESTART_GRACE_MS
          ? `None yet: a crashed process restarts automatically. ${HUNG_PROCESS_ADVICE}`
          : 'Find out why it is still down: `./bookstore cluster why`',
    };
  }
  const optional = cluster.services.filter(({ problem }) => problem);
  if (optional.length > 0)
    return {
      level: 'wait',
      headline: ACCEPTING,
      detail: `${leaderText} Checkout is degraded; see Breakers.`,
      ...describeServices(optional),
    };
  if (cluster.warnings?.length)
    return {
      level: 'wait',
      headline: ACCEPTING,
      issue: 'There are warnings',
      detail: leaderText,
      advice: 'Review the warnings:',
    };
  if (cluster.issues?.length)
    return {
      level: 'wait',
      headline: ACCEPTING,
      issue: 'The cluster needs attention',
      detail: leaderText,
      advice: 'Review the problems:',
    };
  if (state.seconds.at(-1)?.waiting === null)
    return {
      level: 'wait',
      headline: ACCEPTING,
      issue: 'Unfinished orders could not be counted',
      detail: leaderText,
      advice: 'To diagnose: `./bookstore cluster why`',
    };
}

function healthySummary(state: State, cluster: Cluster): HealthSummary {
  const leaderText = describeReplication(cluster);
  const waiting = state.seconds.at(-1)?.waiting;
  if (waiting?.has_orders === false) {
    return {
      level: 'ok',
      headline: 'Ready for the first order',
      issue: '',
      detail: leaderText,
      advice: 'Place a test order: `./bookstore demo`',
    };
  }
  const pending = (waiting?.needs_attention.orders ?? 0) + (waiting?.in_review.orders ?? 0);
  return {
    level: 'ok',
    headline: ACCEPTING,
    issue: '',
    detail: leaderText,
    advice: pending > 0 ? 'Nothing urgent. Pending:' : 'None for the platform.',
  };
}

const staleSummary = (received_at: number, now: number): HealthSummary => ({
  level: 'unknown',
  headline: 'Connection lost',
  issue: '',
  detail: `The data shown is from ${time(received_at)}, ${duration(now - received_at)} ago. The platform may be healthy: only this page’s connection is known to have failed. Reconnecting automatically.`,
  advice: 'Check on the host: `./bookstore status`',
});

function describeServices(services: Service[]): Pick<HealthSummary, 'issue' | 'advice'> {
  // If it is down, the other services fail as a consequence.
  const database = services.filter(({ name }) => name === 'postgresql');
  const isInstance = ({ name }: Service) => services.some((parent) => name.startsWith(`${parent.name}-`));
  const causes = database.length > 0 ? database : services.filter((service) => !isInstance(service));
  return {
    issue: joinNames(causes.map((service) => `${service.name} ${describeOutage(service).status}`)),
    advice: [...new Set(causes.map((service) => describeOutage(service).advice))].join(' '),
  };
}

// Summary for a healthy cluster while a required service is unavailable.
function outageSummary(services: Service[], second?: Sample): HealthSummary {
  const waiting = Object.values(second?.waiting?.accepted ?? {}).reduce((sum, { orders }) => sum + orders, 0);
  // Checkout counts as down even in a second without traffic, unless only inventory is missing,
  // which is called after an order is accepted.
  const { accepted = 0, refused = 0 } = second ?? {};
  const checkoutDown = refused > accepted || (accepted === 0 && services.some(({ name }) => name !== 'inventory'));
  return {
    level: checkoutDown ? 'bad' : 'wait',
    headline: checkoutDown ? 'Checkout is down' : 'Orders are delayed',
    ...describeServices(services),
    detail: [
      services.some(({ name }) => name === 'fraud') &&
        'The failure policy rejects all orders while fraud detection is unavailable.',
      waiting > 0 && `${plural(waiting, 'accepted order')} will be executed later, each exactly once.`,
      checkoutDown
        ? 'New orders are rejected, not charged. No accepted order is lost.'
        : 'No accepted order is lost or charged twice.',
    ]
      .filter(Boolean)
      .join(' '),
  };
}
