// Chart rows for the cluster members, services, throughput, latency and queues, on a shared time
// axis.
import type { ReactNode } from 'react';
import { StatusIcon } from '../components';
import { count, duration } from '../format';
import { MAX_LAG_ENTRIES } from './health_summary';
import { describeOutage } from './service_outage';
import { nameOf, type Interval, type Member, type Sample, type Service, type State } from './state';
import { Curve, Lane, ceiling, type Line, type TimeRange } from './time_chart';

interface RowProps {
  kind?: string;
  title: ReactNode;
  scale?: string[];
  details?: ReactNode;
  children: ReactNode;
}
const Row = ({ kind = '', title, scale = [], details, children }: RowProps) => (
  <li className={`row ${kind}`}>
    <div className="row-label">{title}</div>
    <div className="scale" aria-hidden>
      {scale.map((text) => (
        <span key={text}>{text}</span>
      ))}
    </div>
    <div className="strip">{children}</div>
    <div className="facts">{details}</div>
  </li>
);

const MEMBER_STATES = {
  lead: ['lead', 'leader'],
  up: ['ok', 'follower'],
  late: ['late', 'lagging'],
  learn: ['late', 'learner'],
  down: ['bad', 'is down'],
  non_member: ['late', 'not a member'],
  starting: ['late', 'starting'],
  lost_entries: ['late', 'lost entries'],
  refused: ['bad', 'refused'],
  foreign: ['bad', 'other cluster'],
} as const;

function memberState(member: Member): keyof typeof MEMBER_STATES {
  if (member.role === 'unreachable') return 'down';
  if (member.role === 'leader') return 'lead';
  if (member.role === 'learner') return 'learn';
  if (member.role !== 'follower') return member.role;
  return member.behind > MAX_LAG_ENTRIES ? 'late' : 'up';
}

type Lanes = State['lanes'];
const intervalAt = (lanes: Lanes, name: string, at: number) => lanes[name]?.findLast(({ from }) => from <= at);

function describeMember(member: Member, interval: Interval | undefined, at: number) {
  const kind = memberState(member);
  if (kind === 'down')
    return interval && `for ${interval.startUnknown ? 'at least ' : ''}${duration(at - interval.from)}`;
  if (kind === 'lead') return `term ${count(member.term)}`;
  if (kind === member.role) return 'does not vote';
  return member.behind > 2 ? `${count(member.behind)} entries behind` : 'up to date';
}

function MemberRow({
  range,
  second,
  member,
  lanes,
}: {
  range: TimeRange;
  second: Sample;
  member: Member;
  lanes: Lanes;
}) {
  const name = nameOf(member);
  const kind = memberState(member);
  const [icon, label] = MEMBER_STATES[kind];
  return (
    <Row
      kind={kind}
      title={
        <>
          <StatusIcon kind={icon} />
          <b>{name}</b> <span className="row-status">{label}</span>
        </>
      }
      details={describeMember(member, intervalAt(lanes, name, second.at), second.at)}
    >
      <Lane range={range} intervals={lanes[name] ?? []} />
    </Row>
  );
}

// Shown only for a service that was down within the time range.
function ServiceRow({
  range,
  second,
  service,
  lanes,
}: {
  range: TimeRange;
  second: Sample;
  service: Service;
  lanes: Lanes;
}) {
  const { name } = service;
  const interval = intervalAt(lanes, name, second.at) ?? lanes[name][0];
  const down = interval.kind === 'down';
  return (
    <Row
      kind={down ? 'down' : ''}
      title={
        <>
          <StatusIcon kind={down ? 'bad' : 'ok'} />
          <b>{name}</b> {down ? describeOutage(service).status : 'is up'}
        </>
      }
      details={`for ${interval.startUnknown ? 'at least ' : ''}${duration(Math.max(0, second.at - interval.from))}`}
    >
      <Lane range={range} intervals={lanes[name]} />
    </Row>
  );
}

const line = (seconds: Sample[], read: (second: Sample) => number | null, kind = 'first'): Line => ({
  kind,
  points: seconds.map((second) => ({ at: second.at, value: read(second) })),
});

const rate = (orders: number, { window_ms }: Sample) => Math.round((1000 * orders) / Math.max(1, window_ms));
const accepted = (second: Sample) => rate(second.accepted, second);
const refused = (second: Sample) => rate(second.refused, second);

function OrdersRow({ range, seconds, second }: { range: TimeRange; seconds: Sample[]; second: Sample }) {
  const top = ceiling(seconds.map((one) => Math.max(accepted(one), refused(one))));
  return (
    <Row
      kind="tall"
      title={
        <>
          <b>{count(accepted(second))}</b> orders/s
        </>
      }
      scale={[count(top), '0']}
      details={
        refused(second) > 0 ? (
          <strong className="bad">
            <StatusIcon kind="bad" />
            {count(refused(second))}/s rejected
          </strong>
        ) : (
          'none rejected'
        )
      }
    >
      <Curve
        range={range}
        top={top}
        lines={[line(seconds, accepted), line(seconds, (one) => refused(one) || null, 'bad')]}
      />
    </Row>
  );
}

function LatencyRow({
  range,
  seconds,
  second: { median_ms, p99_ms },
}: {
  range: TimeRange;
  seconds: Sample[];
  second: Sample;
}) {
  // Log scale: 0 is 1 ms, 4 is 10 s.
  const decades = (ms: number | null) => (ms === null ? null : Math.log10(Math.max(1, ms)));
  return (
    <Row
      kind="tall"
      title={
        median_ms === null ? (
          <>
            <b>–</b> no responses
          </>
        ) : (
          <>
            <b>{duration(median_ms)}</b> median latency
          </>
        )
      }
      scale={['10 s', '100 ms', '1 ms']}
      details={p99_ms !== null && `p99 ${duration(p99_ms)}`}
    >
      <Curve
        range={range}
        top={4}
        lines={[line(seconds, (one) => decades(one.p99_ms), 'second'), line(seconds, (one) => decades(one.median_ms))]}
      />
    </Row>
  );
}

function QueueRows({ range, seconds, second }: { range: TimeRange; seconds: Sample[]; second: Sample }) {
  if (!second.waiting)
    return (
      <Row kind="low" title="Queue length unknown" details="the database is unavailable">
        {null}
      </Row>
    );
  const top = ceiling(
    seconds.flatMap(({ waiting }) => Object.values(waiting?.accepted ?? {}).map(({ orders }) => orders)),
  );
  return (
    <>
      {['express', 'standard', 'economy'].map((name) => {
        const { orders, oldest_at } = second.waiting!.accepted[name] ?? { orders: 0, oldest_at: null };
        const waits_ms = oldest_at ? second.at - Date.parse(oldest_at) : 0;
        return (
          <Row
            key={name}
            kind="low"
            title={
              <>
                <b>{count(orders)}</b> {name} queued
              </>
            }
            scale={[count(top)]}
            details={waits_ms > 1000 && `oldest ${duration(waits_ms)}`}
          >
            <Curve
              range={range}
              top={top}
              lines={[line(seconds, ({ waiting }) => waiting && (waiting.accepted[name]?.orders ?? 0))]}
            />
          </Row>
        );
      })}
    </>
  );
}

// Renders all rows with the values of the sample `second`, which need not be the latest.
export function Rows({ range, state: { seconds, lanes }, second }: { range: TimeRange; state: State; second: Sample }) {
  const visible = seconds.filter(({ at }) => at >= range.from);
  const wasDown = ({ name }: { name: string }) =>
    lanes[name]?.some(({ kind, to }) => kind === 'down' && to > range.from);
  const all = { range, seconds: visible, second };
  return (
    <ul>
      {second.cluster.members.map((member) => (
        <MemberRow key={member.address} {...{ range, second, member, lanes }} />
      ))}
      {second.cluster.services.filter(wasDown).map((service) => (
        <ServiceRow key={service.name} {...{ range, second, service, lanes }} />
      ))}
      <OrdersRow {...all} />
      <LatencyRow {...all} />
      <QueueRows {...all} />
    </ul>
  );
}
