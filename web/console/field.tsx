// A labelled form control with its hint or error.
import { useId } from 'react';

const options = (names: Record<string, string>) =>
  Object.entries(names).map(([value, name]) => (
    <option key={value} value={value}>
      {name}
    </option>
  ));

export interface FieldOptions {
  hint?: string;
  type?: 'date';
  choices?: Record<string, string>;
  rows?: number;
  wide?: boolean;
  inputMode?: 'decimal' | 'numeric' | 'url';
}

export function Field({
  label,
  value,
  error,
  onChange,
  hint,
  type,
  choices,
  rows,
  wide,
  inputMode,
}: FieldOptions & { label: string; value: string; error?: string; onChange: (value: string) => void }) {
  const id = useId();
  const control = {
    id,
    value,
    'aria-invalid': error !== undefined,
    'aria-describedby': `${id}-help`,
    autoComplete: 'off',
    onChange: (event: { target: { value: string } }) => onChange(event.target.value),
  };
  const renderControl = () => {
    if (choices) return <select {...control}>{options(choices)}</select>;
    if (rows) return <textarea {...control} rows={rows} dir="auto" />;
    return <input {...control} type={type} inputMode={inputMode} dir="auto" />;
  };
  return (
    <div className={wide ? 'field wide' : 'field'}>
      <label htmlFor={id}>{label}</label>
      {renderControl()}
      <span id={`${id}-help`} className={error ? 'error' : 'hint'}>
        {error ?? hint}
      </span>
    </div>
  );
}
