// Space-time diagram of an order: one line per host, time runs downwards, and arrows are messages.
// Selecting an event highlights its causal past and future and dims concurrent events.
import { useEffect, useMemo, useRef, useState, type KeyboardEvent } from 'react';
import { plural } from '../format';
import { actionOf, relation, type Layout, type PlacedEvent } from './causality';

const ROW = 20; // Row height. All sizes are in pixels.
const LEFT = 10; // Margin for the first host's dots.
const COLUMN = 88; // Minimum column width; narrow screens scroll.
const CHAR_WIDTH = 6.5; // Approximate width of a label character.
const RELATION_CLASSES = { same: 'selected', before: 'past', after: 'future', concurrent: 'concurrent' };

type Point = [x: number, y: number];
const idOf = (event: PlacedEvent) => `event-${event.host}-${event.number}`;
export const relationClass = (event: PlacedEvent, selected: PlacedEvent | null) =>
  selected ? RELATION_CLASSES[relation(event, selected)] : '';

// `id` distinguishes the diagrams of one page. `counterpart` is the event that matches the
// selection in another diagram.
interface Props {
  name: string;
  id: string;
  layout: Layout;
  selected: PlacedEvent | null;
  counterpart?: PlacedEvent | null;
  select: (event: PlacedEvent | null) => void;
}

export function Diagram({ name, id, layout, selected, counterpart, select }: Props) {
  const { hosts, rows, events } = layout;
  const svgRef = useRef<SVGSVGElement>(null);
  const pinned = useRef(false); // A selection by click or key is not changed by hovering.
  const [width, setWidth] = useState(COLUMN * hosts.length);
  useEffect(() => {
    const observer = new ResizeObserver(() => setWidth(svgRef.current!.clientWidth));
    observer.observe(svgRef.current!);
    return () => observer.disconnect();
  }, []);

  const step = (width - LEFT) / hosts.length;
  const at = (event: PlacedEvent): Point => [Math.round(LEFT + event.column * step), (event.row + 0.5) * ROW];
  const labels = useMemo(
    () => new Map(events.map((event) => [event, placeLabel(event, events, hosts.length, step)])),
    [events, hosts.length, step],
  );
  const pin = (event: PlacedEvent | null) => {
    pinned.current = event !== null;
    select(event);
    if (event) document.getElementById(`${id}-${idOf(event)}`)?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
  };
  const onKeyDown = (keyEvent: KeyboardEvent) => {
    const next: Record<string, PlacedEvent | null | undefined> = {
      ArrowUp: selected?.previous,
      ArrowDown: selected?.next,
      ArrowLeft: selected?.from[0],
      ArrowRight: selected?.to[0],
      Home: events[0],
      End: events.at(-1),
    };
    if (keyEvent.key === 'Escape') pin(null);
    if (!(keyEvent.key in next)) return;
    keyEvent.preventDefault();
    pin(next[keyEvent.key] ?? selected ?? events[0]);
  };

  return (
    <div className={selected ? 'diagram has-selection' : 'diagram'}>
      <div style={{ minWidth: COLUMN * hosts.length }}>
        <HostNames layout={layout} selected={selected} />
        <svg
          ref={svgRef}
          className="space-time"
          role="listbox"
          tabIndex={0}
          aria-label={name}
          height={rows * ROW + 4}
          aria-activedescendant={selected ? `${id}-${idOf(selected)}` : undefined}
          onKeyDown={onKeyDown}
        >
          <Edges layout={layout} selected={selected} at={at} />
          {events.map((event) => (
            <Dot
              key={idOf(event)}
              id={`${id}-${idOf(event)}`}
              event={event}
              at={at(event)}
              label={labels.get(event)!}
              relationName={event === counterpart ? 'counterpart' : relationClass(event, selected)}
              onHover={() => pinned.current || select(event)}
              onSelect={() => pin(event)}
            />
          ))}
        </svg>
      </div>
    </div>
  );
}

type PartProps = Pick<Props, 'layout' | 'selected'>;

const HostNames = ({ layout: { hosts, events }, selected }: PartProps) => (
  <div className="hosts" aria-hidden>
    {hosts.map((host) => {
      const count = events.filter((event) => event.host === host).length;
      return (
        <span key={host}>
          {host}
          <small>{selected ? `clock ${selected.clock[host] ?? 0} of ${count}` : plural(count, 'event')}</small>
        </span>
      );
    })}
  </div>
);

// The line of each host and the arrow of each message.
function Edges({ layout: { events, messages }, selected, at }: PartProps & { at: (event: PlacedEvent) => Point }) {
  // An edge is in the past if its target is, and in the future if its source is.
  const edgeClass = (from: PlacedEvent, to: PlacedEvent) => {
    if (['past', 'selected'].includes(relationClass(to, selected))) return 'past';
    return ['future', 'selected'].includes(relationClass(from, selected)) ? 'future' : '';
  };
  return (
    <>
      {events.map(
        (event) =>
          event.previous && (
            <path
              key={idOf(event)}
              className={edgeClass(event.previous, event)}
              d={`M${at(event.previous)}V${at(event)[1]}`}
            />
          ),
      )}
      {messages.map(({ from, to }) => (
        <path key={`${idOf(from)} ${idOf(to)}`} className={edgeClass(from, to)} d={arrow(at(from), at(to))} />
      ))}
    </>
  );
}

interface Label {
  text: string;
  side: 1 | -1;
}
interface DotProps {
  id: string;
  event: PlacedEvent;
  at: Point;
  label: Label;
  relationName: string;
  onHover: () => void;
  onSelect: () => void;
}

function Dot({ id, event, at: [x, y], label: { text, side }, relationName, onHover, onSelect }: DotProps) {
  const kind = kindOf(event);
  const radius = text ? 4 : 2.5;
  const width = 24 + text.length * CHAR_WIDTH;
  return (
    <g
      id={id}
      className={`event ${kind} ${relationName}`}
      role="option"
      aria-label={`${event.host}: ${event.event}`}
      aria-selected={relationName === 'selected'}
      onPointerEnter={onHover}
      onClick={onSelect}
    >
      <rect x={side > 0 ? x - 10 : x + 10 - width} y={y - ROW / 2} width={width} height={ROW} />
      {kind === 'failed' ? <path d={`M${x - 4} ${y - 4}l8 8m0-8l-8 8`} /> : <circle cx={x} cy={y} r={radius} />}
      {text && (
        <text x={x + side * 9} y={y + 4} textAnchor={side > 0 ? 'start' : 'end'}>
          {text}
        </text>
      )}
    </g>
  );
}

// Places the label on the side without an incoming arrow and truncates it before the next dot.
function placeLabel(event: PlacedEvent, events: PlacedEvent[], columns: number, step: number): Label {
  const side = event.column > 0 && event.from.some((from) => from.column > event.column) ? -1 : 1;
  const distances = events
    .filter(({ row }) => row === event.row)
    .map(({ column }) => side * (column - event.column))
    .filter((distance) => distance > 0);
  const free = Math.min(side > 0 ? columns - event.column : event.column, ...distances);
  return { text: truncate(labelOf(event), free * step - 20), side };
}

function kindOf({ event }: PlacedEvent) {
  if (event.includes(' failed')) return 'failed';
  return /^(send|recv) /.test(event) ? 'message' : 'local';
}

// Only received requests and local events get a label. Arrows already show sends and replies.
const labelOf = (placed: PlacedEvent) =>
  /^send |^recv .* reply$/.test(actionOf(placed)) ? '' : placed.event.replace('recv ', '');

function truncate(text: string, widthPx: number): string {
  const chars = Math.floor(widthPx / CHAR_WIDTH);
  if (text.length <= chars) return text;
  return chars < 4 ? '' : `${text.slice(0, chars - 1)}…`;
}

function arrow([x1, y1]: Point, [x2, y2]: Point): string {
  const angle = Math.atan2(y2 - y1, x2 - x1);
  const from = ([x, y]: Point, distance: number, turn = 0): Point => [
    x + distance * Math.cos(angle + turn),
    y + distance * Math.sin(angle + turn),
  ];
  const tip = from([x2, y2], -5);
  const path: [string, Point][] = [
    ['M', from([x1, y1], 4)],
    ['L', tip],
    ['M', from(tip, -6, 0.45)],
    ['L', tip],
    ['L', from(tip, -6, -0.45)],
  ];
  return path.map(([command, to]) => command + to.map((n) => n.toFixed(1)).join(' ')).join('');
}
