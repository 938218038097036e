// Small components used on all console pages.
import type { ReactNode } from 'react';

// Icons differ in shape, so that colour is never the only indicator.
const ICONS = {
  ok: 'M8 1a7 7 0 1 0 0 14A7 7 0 0 0 8 1Z',
  lead: 'M8 1a7 7 0 1 0 0 14A7 7 0 0 0 8 1Zm0 2a5 5 0 1 1 0 10A5 5 0 0 1 8 3Zm0 2a3 3 0 1 0 0 6 3 3 0 0 0 0-6Z',
  late: 'M8 1a7 7 0 1 0 0 14A7 7 0 0 0 8 1Zm0 2v10A5 5 0 0 1 8 3Z',
  wait: 'M8 .8 15.6 14.6H.4Z',
  bad: 'M3.2 1.2 8 6l4.8-4.8 2 2L10 8l4.8 4.8-2 2L8 10l-4.8 4.8-2-2L6 8 1.2 3.2Z',
  unknown: 'M5 1h6v2H5ZM13 5h2v6h-2ZM5 13h6v2H5ZM1 5h2v6H1Z',
};
export const StatusIcon = ({ kind }: { kind: keyof typeof ICONS }) => (
  <svg className={`sign ${kind}`} viewBox="0 0 16 16" aria-hidden>
    <path d={ICONS[kind]} fillRule="evenodd" />
  </svg>
);

// Marks a record whose stored data cannot be read. `damage` is the API's description of the fault.
export const DamageMark = ({ damage }: { damage?: string | null }) =>
  damage ? <strong title={damage}> (damaged)</strong> : null;

// Renders a message with `backticked` commands as code and without line breaks inside names such as
// executor-2.
export const RichText = ({ children }: { children: string }): ReactNode => (
  <>
    {children.split(/(`[^`]+`|[a-z]+-\d+)/).map((part, i) => {
      if (i % 2 === 0) return part;
      return part.startsWith('`') ? (
        <code key={i}>{part.slice(1, -1)}</code>
      ) : (
        <span key={i} className="nowrap">
          {part}
        </span>
      );
    })}
  </>
);

interface RadioGroupProps {
  name: string;
  showLegend?: boolean;
  options: Record<string, string>;
  selected: string;
  select: (option: string) => void;
}

// A group of radio buttons. `name` is its legend, which is visually hidden unless `showLegend` is
// set.
export const RadioGroup = ({ name, showLegend, options, selected, select }: RadioGroupProps) => (
  <fieldset className="choice">
    <legend className={showLegend ? '' : 'visually-hidden'}>{name}</legend>
    <div>
      {Object.entries(options).map(([value, text]) => (
        <label key={value}>
          <input type="radio" name={name} checked={value === selected} onChange={() => select(value)} />
          {text}
        </label>
      ))}
    </div>
  </fieldset>
);

export const Checkbox = ({
  checked,
  onChange,
  children,
}: {
  checked: boolean;
  onChange: (checked: boolean) => void;
  children: ReactNode;
}) => (
  <label className="tick">
    <input type="checkbox" checked={checked} onChange={({ target }) => onChange(target.checked)} />
    {children}
  </label>
);

// Shows why data could not be loaded. Renders nothing if `error` is empty.
export const LoadError = ({ error, retry }: { error: string; retry: () => void }) =>
  error && (
    <p role="alert">
      {error}{' '}
      <button className="button text" onClick={retry}>
        Retry
      </button>
    </p>
  );
