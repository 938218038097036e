// Are orders safe? Must I get up? What happened?
import { useRef, useState, type PointerEvent } from 'react';
import { Link } from '../shared/router';
import { useHeard, type Heard } from './feed';
import { duration, plural, time } from './format';
import { judge } from './health_summary';
import { Leaders } from './leaders';
import { tell } from './updates';
import { Say, Sign } from './parts';
import { Axis, Hatching, type Span } from './time_chart';
import { Rows } from './rows';
import { KEPT_MS, type News, type State } from './state';

const SPAN_S = KEPT_MS / 1000;

function Verdict({ state, now }: Heard) {
  const { level, headline, trouble, because, todo } = judge(state, now);
  const { needs_attention: stuck, in_review: reviews } = state.seconds.at(-1)?.waiting ?? {};
  return (
    <section className={`verdict ${level}`} aria-label="How things stand">
      <h1><Sign kind={level} /><span>{headline}{trouble && <>. <i><Say>{trouble}</Say></i></>}</span></h1>
      <p className="because"><Say>{because}</Say></p>
      <div className="todo">
        <h2>For you to do</h2>
        <p><Say>{todo}</Say></p>
        {level !== 'unknown' && <ul>
          {state.cluster?.remarks?.map((remark) => <li key={remark}>{remark}</li>)}
          {stuck && stuck.orders > 0 && <li><Link href="/console/orders">{plural(stuck.orders, 'order')} stopped half-way</Link>{stuck.oldest_at && `, the oldest at ${time(stuck.oldest_at)}`}</li>}
          {reviews && reviews.orders > 0 && <li><Link href="/console/orders">{plural(reviews.orders, 'order')} to review</Link></li>}
        </ul>}
      </div>
    </section>
  );
}

// Who looks back holds the picture: nothing moves under a pointer or a reader. The verdict stays live.
function Picture(live: Heard) {
  const [back, setBack] = useState(0);  // seconds; 0 is now
  const [held, setHeld] = useState<Heard | null>(null);
  const slider = useRef<HTMLInputElement>(null);
  const look = (seconds: number) => {
    setBack(seconds);
    setHeld(seconds > 0 ? held ?? live : null);
  };
  const follow = ({ clientX, pointerType }: PointerEvent) => {
    if (pointerType !== 'mouse') return;  // a finger scrolls
    const { left, width } = slider.current!.getBoundingClientRect();
    const seconds = Math.round((SPAN_S - 1) * (1 - (clientX - left) / width));
    look(clientX < left || seconds < 2 ? 0 : Math.min(SPAN_S - 1, seconds));
  };

  const { state, now } = held ?? live;
  const at = now - 1000 * back;
  const second = state.seconds.findLast((one) => one.at <= at) ?? state.seconds[0];
  const changes = state.news.filter(({ event }) => event === 'leading').map((one) => ({ at: one.at, kind: 'change' }));
  const marks = back > 0 ? [...changes, { at: second.at, kind: 'looked' }] : changes;
  const span: Span = { from: now - KEPT_MS, to: now, heardAt: state.heard_at, marks };
  const old = back > 0 || live.now - second.at > 3000;
  const text = old ? `${time(second.at)}, ${duration(live.now - second.at)} ago` : `${time(now)}, now`;
  return (
    <section className={old ? 'picture old' : 'picture'} aria-label="The last five minutes" onPointerMove={follow} onPointerLeave={() => look(0)}>
      <Rows span={span} state={state} second={second} />
      <div className="row look">
        <label className="who" htmlFor="look">Look back</label>
        <div className="strip">
          <Axis span={span} />
          <input id="look" ref={slider} type="range" min={1 - SPAN_S} max={0} value={-back} aria-valuetext={text} onChange={(event) => look(-Number(event.target.value))} />
        </div>
        <output className="facts" htmlFor="look">{text}</output>
      </div>
    </section>
  );
}

// Turned away while nobody led, by the seconds that this touches.
const refusedDuring = ({ seconds }: State, one: News) => (one.event !== 'leading' ? 0
  : seconds.filter(({ at }) => at > one.at - one.vacant_ms && at <= one.at + 1000).reduce((sum, { refused }) => sum + refused, 0));

export const Story = ({ state }: { state: State }) => (
  <section aria-labelledby="story-title">
    <h2 id="story-title">What happened</h2>
    {state.news.length === 0 ? <p className="soft">Nothing, as long as this console was open in the last five minutes.</p> : (
      <ol className="story">
        {state.news.slice(-8).reverse().map((one) => (
          <li key={`${one.at} ${one.event} ${'name' in one ? one.name : ''}`}><time>{time(one.at)}</time><div><Say>{tell(one, refusedDuring(state, one))}</Say></div></li>
        ))}
      </ol>
    )}
  </section>
);

export function Overview() {
  const heard = useHeard();
  return <>
    <Verdict {...heard} />
    <main id="main" tabIndex={-1}>
      {heard.state.seconds.length > 0 && <Picture {...heard} />}
      <div className="columns">
        <Story state={heard.state} />
        <Leaders leader={heard.state.led?.name} />
      </div>
    </main>
    <Hatching />
  </>;
}
