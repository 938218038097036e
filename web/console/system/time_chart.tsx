// SVG charts that share a time axis, so that a drop in orders lines up with the failure that caused
// it. A lane shows the state of a process over time; a curve shows a metric.
import type { ReactNode } from 'react';
import { time } from '../format';
import type { Interval } from './state';

export interface TimeRange {
  from: number;
  to: number;
  receivedAt?: number;
  marks?: { at: number; kind: string }[];
}

const fractionOf = (range: TimeRange, at: number) =>
  Math.min(1, Math.max(0, (at - range.from) / (range.to - range.from)));
const percent = (part: number) => `${(100 * part).toFixed(2)}%`;
const Drawing = ({ name, children }: { name: string; children: ReactNode }) => (
  <svg className={name} aria-hidden>
    {children}
  </svg>
);

function VerticalLine({
  kind,
  range,
  at,
  y2 = '100%',
}: {
  kind: string;
  range: TimeRange;
  at: number;
  y2?: number | string;
}) {
  const x = percent(fractionOf(range, at));
  return <line className={kind} x1={x} x2={x} y1={0} y2={y2} />;
}

// Background of every row: hatching over the period without data, and vertical markers for events
// and the cursor.
function Background({ range }: { range: TimeRange }) {
  const received = fractionOf(range, range.receivedAt ?? range.to);
  return (
    <>
      {range.to - (range.receivedAt ?? range.to) > 5000 && (
        <rect className="no-data" x={percent(received)} width={percent(1 - received)} height="100%" />
      )}
      {range.marks?.map(({ at, kind }) => (
        <VerticalLine key={`${kind} ${at}`} kind={`mark ${kind}`} range={range} at={at} />
      ))}
    </>
  );
}

// Defines the hatch pattern. Render it once on each page that has charts.
export const HatchPattern = () => (
  <svg className="visually-hidden" aria-hidden>
    <pattern id="no-data" width="6" height="6" patternUnits="userSpaceOnUse">
      <path d="M0 6 6 0" stroke="gray" strokeWidth="0.7" />
    </pattern>
  </svg>
);

// Draws the state of one process: a thick line for leader, a thin one for up, a dotted one for
// learner. A gap means down or no data, and a cross marks where the process went down.
export const Lane = ({ range, intervals }: { range: TimeRange; intervals: Interval[] }) => (
  <Drawing name="lane">
    <Background range={range} />
    {intervals
      .filter(({ from, to }) => to > range.from && from < range.to)
      .map(({ kind, from, to, startUnknown }) => {
        const [x1, x2] = [from, to].map((at) => percent(fractionOf(range, at)));
        if (kind !== 'down')
          return <line key={from} className={`interval ${kind}`} x1={x1} x2={x2} y1="50%" y2="50%" />;
        return (
          from > range.from &&
          !startUnknown && (
            <svg key={from} x={x1} y="50%" overflow="visible">
              <path className="end" d="M-6-6 6 6M-6 6 6-6" />
            </svg>
          )
        );
      })}
  </Drawing>
);

// Rounds the maximum up to a round number, so that the scale rarely changes.
export function ceiling(values: number[]): number {
  const max = Math.max(1, ...values);
  const power = 10 ** Math.floor(Math.log10(max));
  return [1, 2, 3, 4, 6, 8, 10].find((step) => step * power >= max)! * power;
}

export interface Line {
  kind: string;
  points: { at: number; value: number | null }[];
}

const GAP_MS = 5000; // Points further apart are not connected.

// Draws lines on one scale from 0 to `top`. A null value leaves a gap.
export function Curve({ range, top, lines }: { range: TimeRange; top: number; lines: Line[] }) {
  const path = ({ points }: Line) => {
    let previousAt = 0; // Time of the previous point; 0 after a gap.
    return points
      .map(({ at, value }) => {
        if (value === null) {
          previousAt = 0;
          return '';
        }
        const command = at - previousAt > GAP_MS ? 'M' : 'L';
        previousAt = at;
        return `${command}${(1000 * fractionOf(range, at)).toFixed(1)} ${(100 - 100 * Math.min(1, value / top)).toFixed(1)}`;
      })
      .join('');
  };
  return (
    <Drawing name="curve">
      <Background range={range} />
      <svg viewBox="0 0 1000 100" preserveAspectRatio="none">
        <path className="base" d="M0 0H1000M0 100H1000" />
        {lines.map((line) => (
          <path key={line.kind} className={line.kind} d={path(line)} />
        ))}
      </svg>
    </Drawing>
  );
}

// Time axis with a tick every `step` milliseconds.
export function Axis({
  range,
  step = 60_000,
  seconds = false,
}: {
  range: TimeRange;
  step?: number;
  seconds?: boolean;
}) {
  const ticks: number[] = [];
  for (let at = Math.ceil(range.from / step) * step; at <= range.to - step / 4; at += step) ticks.push(at);
  return (
    <Drawing name="axis">
      {ticks.map((at) => (
        <g key={at}>
          <VerticalLine kind="tick" range={range} at={at} y2={5} />
          <text x={percent(fractionOf(range, at))} y={18}>
            {seconds ? time(at) : time(at).slice(0, 5)}
          </text>
        </g>
      ))}
    </Drawing>
  );
}
