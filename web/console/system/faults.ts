// The faults that can be injected and their expected effects, as shown on the fault injection page.
// Has no side effects.
import type { Schema } from '../../shared/schema';
import { leaderOf, nameOf, quorumOf, isDown, type Cluster } from './state';

export type Fault = Schema<'FaultInjection'>['processes'][number]['possible'][number];

export const FAULTS: Record<Fault, { name: string; done: string; description: string }> = {
  kill: {
    name: 'Kill',
    done: 'killed',
    description: 'Terminates the process immediately (SIGKILL). The supervisor restarts it.',
  },
  freeze: {
    name: 'Freeze',
    done: 'frozen',
    description: 'Suspends the process (SIGSTOP) and resumes it 20 seconds later with its state intact.',
  },
  cut_off: {
    name: 'Cut off',
    done: 'cut off',
    description:
      'Partitions the process from all others for 20 seconds, in both directions. The database stays reachable because it is on the same host.',
  },
  slow: {
    name: 'Slow down',
    done: 'slow',
    description: 'For 20 seconds the process alternately runs for 50 ms and pauses for 200 ms.',
  },
};

const EXPECTED: Record<string, string> = {
  leader: 'A new leader is elected in about a second. Checkouts wait.',
  follower: 'No interruption.',
  last: 'Quorum is lost until a member recovers.',
  orchestrator: 'The other orchestrators take its traffic.',
  checker: 'No interruption. Another instance rechecks its orders.',
  onlyOrchestrator: 'Checkout and this page are down until it recovers.',
  verification: 'Checkout is down: cards cannot be verified.',
  fraud: 'Small orders continue, large ones need review.',
  suggestions: 'Orders continue without suggestions.',
  inventory: 'Accepted orders are queued, then executed once.',
  payment: 'Checkout is down. Accepted orders are charged later, once.',
  postgres: 'Checkout is down. Accepted orders complete later.',
};

// Returns the expected effect of `fault` on the process `name` in the cluster's current state.
export function expected(fault: Fault, name: string, cluster: Cluster): string {
  const member = cluster.members.find((one) => nameOf(one) === name);
  if (fault === 'slow')
    return member && name !== leaderOf(cluster)
      ? 'No interruption. It may lag behind.'
      : 'Latency rises. Timeouts count as failures.';
  if (member && isDown(member)) return 'Already down.';
  if (member) {
    const remaining = cluster.members.filter((one) => one !== member && !isDown(one)).length;
    if (remaining < quorumOf(cluster)) return EXPECTED.last;
    return EXPECTED[name === leaderOf(cluster) ? 'leader' : 'follower'];
  }
  const hasPeers = /-\d+$/.test(name); // A single instance has no numeric suffix.
  if (!name.startsWith('orchestrator')) return hasPeers ? EXPECTED.checker : (EXPECTED[name] ?? '');
  if (hasPeers) return EXPECTED.orchestrator;
  return fault === 'cut_off' ? 'Checkout is down: orders are rejected, not charged.' : EXPECTED.onlyOrchestrator;
}
