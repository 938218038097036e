// The cluster and its orders as rows on one time axis.
import type { ReactNode } from 'react';
import { absence } from './absence';
import { count, duration } from './format';
import { LATE } from './health_summary';
import { Sign } from './parts';
import { Curve, Lane, ceiling, type Line, type Span } from './time_chart';
import { isGone, nameOf, type Member, type Seen, type Service, type State } from './state';

interface RowProps { kind?: string; who: ReactNode; scale?: string[]; facts?: ReactNode; children: ReactNode }
const Row = ({ kind = '', who, scale = [], facts, children }: RowProps) => (
  <li className={`row ${kind}`}>
    <div className="who">{who}</div>
    <div className="scale" aria-hidden>{scale.map((text) => <span key={text}>{text}</span>)}</div>
    <div className="strip">{children}</div>
    <div className="facts">{facts}</div>
  </li>
);

const DOES = {
  lead: ['lead', 'leads'], work: ['well', 'follows'], late: ['late', 'lags'],
  learn: ['late', 'learns'], gone: ['bad', 'is gone'],
} as const;

function doing(member: Member): keyof typeof DOES {
  if (isGone(member)) return 'gone';
  if (member.role === 'leader') return 'lead';
  if (member.role !== 'follower') return 'learn';
  return member.behind > LATE ? 'late' : 'work';
}

type Lanes = State['lanes'];
const stretchAt = (lanes: Lanes, name: string, at: number) => lanes[name]?.findLast(({ from }) => from <= at);

function MemberRow({ span, second, member, lanes }: { span: Span; second: Seen; member: Member; lanes: Lanes }) {
  const name = nameOf(member);
  const kind = doing(member);
  const [sign, does] = DOES[kind];
  const stretch = stretchAt(lanes, name, second.at);
  const disk = member.sync_p99_ms > 0 && `disk ${duration(member.sync_p99_ms)}`;  // 0: it wrote nothing in the last minute
  const gone = stretch && `for ${stretch.guessed ? 'at least ' : ''}${duration(second.at - stretch.from)}`;
  const behind = member.behind > 2 ? `${count(member.behind)} entries behind` : 'up to date';
  return (
    <Row kind={kind} who={<><Sign kind={sign} /><b>{name}</b> <span className="does">{does}</span></>}
      facts={kind === 'gone' ? gone : [kind === 'lead' ? `term ${count(member.term)}` : behind, disk].filter(Boolean).join(', ')}>
      <Lane span={span} stretches={lanes[name] ?? []} />
    </Row>
  );
}

// Of the other processes only those are shown that were away.
function ServiceRow({ span, second, service, lanes }: { span: Span; second: Seen; service: Service; lanes: Lanes }) {
  const { name } = service;
  const stretch = stretchAt(lanes, name, second.at) ?? lanes[name][0];
  const gone = stretch.kind === 'gone';
  return (
    <Row kind={gone ? 'gone' : ''} who={<><Sign kind={gone ? 'bad' : 'well'} /><b>{name}</b> {gone ? absence(service).is : 'is back'}</>}
      facts={`for ${stretch.guessed ? 'at least ' : ''}${duration(Math.max(0, second.at - stretch.from))}`}>
      <Lane span={span} stretches={lanes[name]} />
    </Row>
  );
}

const line = (seconds: Seen[], read: (second: Seen) => number | null, kind = 'first'): Line =>
  ({ kind, points: seconds.map((second) => ({ at: second.at, value: read(second) })) });

const rate = (orders: number, { over_ms }: Seen) => Math.round(1000 * orders / Math.max(1, over_ms));
const accepted = (second: Seen) => rate(second.accepted, second);
const refused = (second: Seen) => rate(second.refused, second);

function OrdersRow({ span, seconds, second }: { span: Span; seconds: Seen[]; second: Seen }) {
  const top = ceiling(seconds.map((one) => Math.max(accepted(one), refused(one))));
  return (
    <Row kind="tall" who={<><b>{count(accepted(second))}</b> orders a second</>} scale={[count(top), '0']}
      facts={refused(second) > 0 ? <strong className="bad"><Sign kind="bad" />{count(refused(second))} a second turned away</strong> : 'none turned away'}>
      <Curve span={span} top={top} lines={[line(seconds, accepted), line(seconds, (one) => refused(one) || null, 'bad')]} />
    </Row>
  );
}

function AnswerRow({ span, seconds, second: { median_ms, p99_ms } }: { span: Span; seconds: Seen[]; second: Seen }) {
  const decades = (ms: number | null) => (ms === null ? null : Math.log10(Math.max(1, ms)));  // 0 is 1 ms, 4 is 10 s
  return (
    <Row kind="tall" who={median_ms === null ? <><b>–</b> no answers</> : <><b>{duration(median_ms)}</b> to an answer</>}
      scale={['10 s', '100 ms', '1 ms']} facts={p99_ms !== null && `1 in 100 over ${duration(p99_ms)}`}>
      <Curve span={span} top={4} lines={[line(seconds, (one) => decades(one.p99_ms), 'second'), line(seconds, (one) => decades(one.median_ms))]} />
    </Row>
  );
}

function QueueRows({ span, seconds, second }: { span: Span; seconds: Seen[]; second: Seen }) {
  if (!second.waiting) return <Row kind="low" who="The queue is not known" facts="the database does not answer">{null}</Row>;
  const top = ceiling(seconds.flatMap(({ waiting }) => Object.values(waiting?.accepted ?? {}).map(({ orders }) => orders)));
  return <>{['express', 'standard', 'economy'].map((name) => {
    const { orders, oldest_at } = second.waiting!.accepted[name] ?? { orders: 0, oldest_at: null };
    const waits_ms = oldest_at ? second.at - Date.parse(oldest_at) : 0;
    return (
      <Row key={name} kind="low" who={<><b>{count(orders)}</b> {name} waiting</>} scale={[count(top)]} facts={waits_ms > 1000 && `the oldest for ${duration(waits_ms)}`}>
        <Curve span={span} top={top} lines={[line(seconds, ({ waiting }) => waiting && (waiting.accepted[name]?.orders ?? 0))]} />
      </Row>
    );
  })}</>;
}

// All rows as they stood at `second`, which need not be the latest.
export function Rows({ span, state: { seconds, lanes }, second }: { span: Span; state: State; second: Seen }) {
  const seen = seconds.filter(({ at }) => at >= span.from);
  const wasAway = ({ name }: { name: string }) => lanes[name]?.some(({ kind, to }) => kind === 'gone' && to > span.from);
  const all = { span, seconds: seen, second };
  return (
    <ul>
      {second.cluster.members.map((member) => <MemberRow key={member.address} {...{ span, second, member, lanes }} />)}
      {second.cluster.services.filter(wasAway).map((service) => <ServiceRow key={service.name} {...{ span, second, service, lanes }} />)}
      <OrdersRow {...all} />
      <AnswerRow {...all} />
      <QueueRows {...all} />
    </ul>
  );
}
