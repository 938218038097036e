// The console's one kind of drawing: rows that share a time axis, so that a dip in orders stands under the
// death that caused it. A lane is somebody's life, a curve is a number with its scale.
import type { ReactNode } from 'react';
import { time } from './format';
import type { Stretch } from './state';

export interface Span { from: number; to: number; heardAt?: number; marks?: { at: number; kind: string }[] }

const place = (span: Span, at: number) => Math.min(1, Math.max(0, (at - span.from) / (span.to - span.from)));
const percent = (part: number) => `${(100 * part).toFixed(2)}%`;
const Drawing = ({ name, children }: { name: string; children: ReactNode }) => <svg className={name} aria-hidden>{children}</svg>;

function Upright({ kind, span, at, y2 = '100%' }: { kind: string; span: Span; at: number; y2?: number | string }) {
  const x = percent(place(span, at));
  return <line className={kind} x1={x} x2={x} y1={0} y2={y2} />;
}

// Behind every row: hatching over what nobody told us, hairlines at what happened and what is looked at.
function Ground({ span }: { span: Span }) {
  const heard = place(span, span.heardAt ?? span.to);
  return <>
    {span.to - (span.heardAt ?? span.to) > 5000 && <rect className="unheard" x={percent(heard)} width={percent(1 - heard)} height="100%" />}
    {span.marks?.map(({ at, kind }) => <Upright key={`${kind} ${at}`} kind={`mark ${kind}`} span={span} at={at} />)}
  </>;
}

// What the hatching is made of; once on each page that has rows.
export const Hatching = () => (
  <svg className="unseen" aria-hidden><pattern id="unheard" width="6" height="6" patternUnits="userSpaceOnUse"><path d="M0 6 6 0" stroke="gray" strokeWidth="0.7" /></pattern></svg>
);

// One life. A broad line leads, a thin one works, a dotted one learns. Where nothing is drawn there was
// nobody, or nobody looked; a cross stands where a life ended.
export const Lane = ({ span, stretches }: { span: Span; stretches: Stretch[] }) => (
  <Drawing name="lane">
    <Ground span={span} />
    {stretches.filter(({ from, to }) => to > span.from && from < span.to).map(({ kind, from, to, guessed }) => {
      const [x1, x2] = [from, to].map((at) => percent(place(span, at)));
      if (kind !== 'gone') return <line key={from} className={`life ${kind}`} x1={x1} x2={x2} y1="50%" y2="50%" />;
      return from > span.from && !guessed
        && <svg key={from} x={x1} y="50%" overflow="visible"><path className="end" d="M-6-6 6 6M-6 6 6-6" /></svg>;
    })}
  </Drawing>
);

// The next round number. A scale that seldom changes is a scale one learns.
export function ceiling(values: number[]): number {
  const most = Math.max(1, ...values);
  const power = 10 ** Math.floor(Math.log10(most));
  return [1, 2, 3, 4, 6, 8, 10].find((step) => step * power >= most)! * power;
}

export interface Line { kind: string; points: { at: number; value: number | null }[] }

const GAP_MS = 5000;  // nobody looked

// Curves over one scale from 0 to `top`; null leaves a gap.
export function Curve({ span, top, lines }: { span: Span; top: number; lines: Line[] }) {
  const path = ({ points }: Line) => {
    let drawn = 0;  // when the pen was last on paper
    return points.map(({ at, value }) => {
      if (value === null) { drawn = 0; return ''; }
      const pen = at - drawn > GAP_MS ? 'M' : 'L';
      drawn = at;
      return `${pen}${(1000 * place(span, at)).toFixed(1)} ${(100 - 100 * Math.min(1, value / top)).toFixed(1)}`;
    }).join('');
  };
  return (
    <Drawing name="curve">
      <Ground span={span} />
      <svg viewBox="0 0 1000 100" preserveAspectRatio="none">
        <path className="base" d="M0 0H1000M0 100H1000" />
        {lines.map((line) => <path key={line.kind} className={line.kind} d={path(line)} />)}
      </svg>
    </Drawing>
  );
}

// Times under the picture, one a minute.
export function Axis({ span, step = 60_000, seconds = false }: { span: Span; step?: number; seconds?: boolean }) {
  const ticks: number[] = [];
  for (let at = Math.ceil(span.from / step) * step; at <= span.to - step / 4; at += step) ticks.push(at);
  return (
    <Drawing name="axis">
      {ticks.map((at) => <g key={at}>
        <Upright kind="tick" span={span} at={at} y2={5} />
        <text x={percent(place(span, at))} y={18}>{seconds ? time(at) : time(at).slice(0, 5)}</text>
      </g>)}
    </Drawing>
  );
}
