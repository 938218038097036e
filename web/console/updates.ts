// What has happened between two looks at the platform, and how one would tell it to a colleague. Pure.
import { absence } from './absence';
import { both, count, duration } from './format';
import { isGone, leaderOf, nameOf, quorumOf, since, type Cluster, type News, type State } from './state';

const silent = (cluster: Cluster) => cluster.members.filter(isGone).map(nameOf);
const isPaused = (cluster: Cluster) => cluster.members.length - silent(cluster).length < quorumOf(cluster);

export function newsOf(before: State, after: State, at: number): News[] {
  const was = before.cluster!;
  const is = after.cluster!;
  const news: News[] = [];
  const leader = leaderOf(is);
  const gone = silent(is);
  if (leader && before.led && before.led.name !== leader) {
    news.push({ at, event: 'leading', member: leader, after: before.led.name, silent: gone.includes(before.led.name), vacant_ms: at - before.led.at });
  }
  if (isPaused(is) && !isPaused(was)) news.push({ at, event: 'no_leader', silent: gone });
  const people = (cluster: Cluster) => [
    ...cluster.members.map((member) => ({ name: nameOf(member), member: true, gone: isGone(member), code: '', problem: member.problem, behind: member.behind })),
    ...cluster.services.map(({ name, code, problem }) => ({ name, member: false, gone: problem !== '', code, problem, behind: 0 })),
  ];
  const then = new Map(people(was).map((one) => [one.name, one]));
  for (const one of people(is)) {
    const earlier = then.get(one.name);
    if (!earlier || earlier.gone === one.gone) continue;
    const { name, member, code, problem, behind } = one;
    const led = name === before.led?.name;  // its going is told with who leads since
    if (one.gone && !led && !(member && isPaused(is))) news.push({ at, event: 'gone', name, member, code, problem });
    if (!one.gone) news.push({ at, event: 'back', name, member, behind, away_ms: at - (since(before, name)?.from ?? at) });
  }
  return news;
}

export function tell(news: News, refused: number): string {
  switch (news.event) {
    case 'leading':
      return [
        `${news.after}, which led, ${news.silent ? 'stopped answering' : 'handed over'}. ${news.member} leads since.`,
        `The shop was without a leader for at most ${duration(news.vacant_ms)}:`,
        refused > 0 ? `${count(refused)} shoppers were turned away, uncharged.` : 'nobody was turned away.',
      ].join(' ');
    case 'no_leader':
      return `${both(news.silent)} ${news.silent.length === 1 ? 'is' : 'are'} gone. Who is left cannot decide alone, so the shop pauses.`;
    case 'gone':
      return news.member ? `${news.name} stopped answering. It did not lead, so nothing paused.` : `${news.name} ${absence(news).is}: ${news.problem}.`;
    case 'back':
      return `${news.name} is back after ${duration(news.away_ms)}${news.behind > 2 ? ` and fetches the ${count(news.behind)} entries that it missed` : ''}.`;
  }
}
