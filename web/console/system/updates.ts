// Derives the entries of "Recent events" from two consecutive cluster states and formats them. Has
// no side effects.
import { describeOutage } from './service_outage';
import { joinNames, count, duration, plural } from '../format';
import { isDown, leaderOf, nameOf, quorumOf, currentInterval, type Cluster, type Update, type State } from './state';

const unreachable = (cluster: Cluster) => cluster.members.filter(isDown).map(nameOf);
const isPaused = (cluster: Cluster) => cluster.members.length - unreachable(cluster).length < quorumOf(cluster);

export function updatesBetween(before: State, after: State, at: number): Update[] {
  const oldCluster = before.cluster!;
  const newCluster = after.cluster!;
  const updates: Update[] = [];
  const leader = leaderOf(newCluster);
  const down = unreachable(newCluster);
  if (leader && before.lastLeader && before.lastLeader.name !== leader) {
    updates.push({
      at,
      event: 'leader_changed',
      member: leader,
      after: before.lastLeader.name,
      unreachable: down.includes(before.lastLeader.name),
      leaderless_ms: at - before.lastLeader.at,
    });
  }
  if (isPaused(newCluster) && !isPaused(oldCluster)) updates.push({ at, event: 'quorum_lost', unreachable: down });
  const processes = (cluster: Cluster) => [
    ...cluster.members.map((member) => ({
      name: nameOf(member),
      member: true,
      down: isDown(member),
      code: '',
      problem: member.problem,
      behind: member.behind,
    })),
    ...cluster.services.map(({ name, code, problem }) => ({
      name,
      member: false,
      down: problem !== '',
      code,
      problem,
      behind: 0,
    })),
  ];
  const previous = new Map(processes(oldCluster).map((one) => [one.name, one]));
  for (const one of processes(newCluster)) {
    const earlier = previous.get(one.name);
    if (!earlier || earlier.down === one.down) continue;
    const { name, member, code, problem, behind } = one;
    // A leader's failure is reported with the leader change.
    const wasLeader = name === before.lastLeader?.name;
    if (one.down && !wasLeader && !(member && isPaused(newCluster)))
      updates.push({ at, event: 'down', name, member, code, problem });
    if (!one.down)
      updates.push({
        at,
        event: 'recovered',
        name,
        member,
        behind,
        downtime_ms: at - (currentInterval(before, name)?.from ?? at),
      });
  }
  return updates;
}

// Returns the text of an event. `rejected` is the number of checkouts rejected during a leader
// change.
export function describeUpdate(update: Update, rejected: number): string {
  switch (update.event) {
    case 'leader_changed':
      return [
        `Leader ${update.after} ${update.unreachable ? 'stopped responding' : 'stepped down'}. ${update.member} is the new leader.`,
        `No leader for at most ${duration(update.leaderless_ms)}:`,
        rejected > 0 ? `${plural(rejected, 'checkout')} rejected, not charged.` : 'no checkouts rejected.',
      ].join(' ');
    case 'quorum_lost':
      return `${joinNames(update.unreachable)} ${update.unreachable.length === 1 ? 'is' : 'are'} down. The cluster has no quorum, so checkout is paused.`;
    case 'down':
      return update.member
        ? `${update.name} stopped responding. It was not the leader, so there was no interruption.`
        : `${update.name} ${describeOutage(update).status}: ${update.problem}.`;
    case 'recovered':
      return `${update.name} recovered after ${duration(update.downtime_ms)}${update.behind > 2 ? ` and is catching up on ${count(update.behind)} entries` : ''}.`;
  }
}
