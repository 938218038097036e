// Cluster page: health summary, charts of the last five minutes, recent events and leader history.
import { useRef, useState, type PointerEvent } from 'react';
import { Link } from '../../shared/router';
import { RichText, StatusIcon } from '../components';
import { duration, plural, time } from '../format';
import { useFeed, type Feed } from './feed';
import { summarizeHealth } from './health_summary';
import { Leaders } from './leaders';
import { RaftLogs } from './raft_logs';
import { Rows } from './rows';
import { HISTORY_MS, type State, type Update } from './state';
import { Axis, HatchPattern, type TimeRange } from './time_chart';
import { describeUpdate } from './updates';

const SPAN_S = HISTORY_MS / 1000;

function HealthBanner({ state, now }: Feed) {
  const { level, headline, issue, detail, advice } = summarizeHealth(state, now);
  const { needs_attention: stuck, in_review: reviews, awaiting_payment: unpaid } = state.seconds.at(-1)?.waiting ?? {};
  return (
    <section className={`health ${level}`} aria-label="Health summary">
      <h1>
        <StatusIcon kind={level} />
        <span>
          {headline}
          {issue && (
            <>
              .{' '}
              <i>
                <RichText>{issue}</RichText>
              </i>
            </>
          )}
        </span>
      </h1>
      <p className="detail">
        <RichText>{detail}</RichText>
        {level !== 'unknown' && unpaid && unpaid.orders > 0 && (
          <>
            {' '}
            <Link href="/console/orders">{plural(unpaid.orders, 'order')} awaiting payment</Link>.
          </>
        )}
        {level !== 'unknown' && state.cluster && <> Backup: {state.cluster.backup.message}.</>}
        {state.cluster?.cluster_id && (
          <>
            {' '}
            Cluster id: <code>{state.cluster.cluster_id}</code>.
          </>
        )}
        {level === 'ok' && (
          <>
            {' '}
            Not checked here: the supervisor, idle inventory, the payment provider and the services’ certificates; see{' '}
            <code>./bookstore cluster why</code>.
          </>
        )}
      </p>
      <div className="advice">
        <h2>Action required</h2>
        <p>
          <RichText>{advice}</RichText>
        </p>
        {level !== 'unknown' && state.cluster?.backup.state !== 'drill' && (
          <ul>
            {state.cluster?.issues?.map((problem) => (
              <li key={problem}>{problem}</li>
            ))}
            {state.cluster?.warnings?.map((warning) => (
              <li key={warning}>{warning}</li>
            ))}
            {stuck && stuck.orders > 0 && (
              <li>
                <Link href="/console/orders">{plural(stuck.orders, 'order')} needing attention</Link>
                {stuck.oldest_at && `, oldest from ${time(stuck.oldest_at)}`}
              </li>
            )}
            {reviews && reviews.orders > 0 && (
              <li>
                <Link href="/console/orders">{plural(reviews.orders, 'order')} to review</Link>
              </li>
            )}
          </ul>
        )}
      </div>
    </section>
  );
}

// The charts freeze while a past time is selected, so that they do not scroll under the pointer.
// The health summary stays live.
function Charts(live: Feed) {
  const [secondsAgo, setSecondsAgo] = useState(0); // Seconds before now.
  const [frozen, setFrozen] = useState<Feed | null>(null);
  const slider = useRef<HTMLInputElement>(null);
  const seek = (seconds: number) => {
    setSecondsAgo(seconds);
    setFrozen(seconds > 0 ? (frozen ?? live) : null);
  };
  const onPointerMove = ({ clientX, pointerType }: PointerEvent) => {
    if (pointerType !== 'mouse') return; // Touch input scrolls the page instead.
    const { left, width } = slider.current!.getBoundingClientRect();
    const seconds = Math.round((SPAN_S - 1) * (1 - (clientX - left) / width));
    seek(clientX < left || seconds < 2 ? 0 : Math.min(SPAN_S - 1, seconds));
  };

  const { state, now } = frozen ?? live;
  const at = now - 1000 * secondsAgo;
  const second = state.seconds.findLast((item) => item.at <= at) ?? state.seconds[0];
  const changes = state.updates
    .filter(({ event }) => event === 'leader_changed')
    .map((item) => ({ at: item.at, kind: 'change' }));
  const marks = secondsAgo > 0 ? [...changes, { at: second.at, kind: 'cursor' }] : changes;
  const range: TimeRange = { from: now - HISTORY_MS, to: now, receivedAt: state.received_at, marks };
  const stale = secondsAgo > 0 || live.now - second.at > 3000;
  const text = stale ? `${time(second.at)}, ${duration(live.now - second.at)} ago` : `${time(now)}, now`;
  return (
    <section
      className={stale ? 'charts stale' : 'charts'}
      aria-label="The last five minutes"
      onPointerMove={onPointerMove}
      onPointerLeave={() => seek(0)}
    >
      <Rows range={range} state={state} second={second} />
      <div className="row scrubber">
        <label className="row-label" htmlFor="scrubber">
          Time shown
        </label>
        <div className="strip">
          <Axis range={range} />
          <input
            id="scrubber"
            ref={slider}
            type="range"
            min={1 - SPAN_S}
            max={0}
            value={-secondsAgo}
            aria-valuetext={text}
            onChange={(event) => seek(-Number(event.target.value))}
          />
        </div>
        <output className="facts" htmlFor="scrubber">
          {text}
        </output>
      </div>
    </section>
  );
}

// Counts the checkouts rejected in the samples that overlap a leaderless period.
const rejectedDuring = ({ seconds }: State, item: Update) =>
  item.event !== 'leader_changed'
    ? 0
    : seconds
        .filter(({ at }) => at > item.at - item.leaderless_ms && at <= item.at + 1000)
        .reduce((sum, { refused }) => sum + refused, 0);

const keyOf = (item: Update) => `${item.at} ${item.event} ${'name' in item ? item.name : ''}`;

export const RecentEvents = ({ state }: { state: State }) => (
  <section aria-labelledby="events-title">
    <h2 id="events-title">Recent events</h2>
    {state.updates.length === 0 ? (
      <p className="soft">None in the last five minutes while this console was open.</p>
    ) : (
      <ol className="recent-events">
        {state.updates
          .slice(-8)
          .reverse()
          .map((item) => (
            <li key={keyOf(item)}>
              <time>{time(item.at)}</time>
              <div>
                <RichText>{describeUpdate(item, rejectedDuring(state, item))}</RichText>
              </div>
            </li>
          ))}
      </ol>
    )}
  </section>
);

export function ClusterPage() {
  const feed = useFeed();
  return (
    <>
      <HealthBanner {...feed} />
      <main id="main" tabIndex={-1}>
        {feed.state.seconds.length > 0 && <Charts {...feed} />}
        <RaftLogs state={feed.state} />
        <div className="columns">
          <RecentEvents state={feed.state} />
          <Leaders leader={feed.state.lastLeader?.name} />
        </div>
      </main>
      <HatchPattern />
    </>
  );
}
