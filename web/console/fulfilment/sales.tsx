// The export of sales for the accountant.
import { useState } from 'react';
import { TIME_ZONE } from '../../shared/time_zone';
import { RadioGroup } from '../components';
import { useDownload } from '../download';
import { Field } from '../field';
import { monthRange } from './form_values';

const PERIODS = { '-1': 'Last month', '0': 'This month' };

export function SalesExport() {
  const [range, setRange] = useState(() => monthRange(-1));
  const { download, busy, status } = useDownload();
  const { from, to } = range;
  const period = Object.keys(PERIODS).find(
    (offset) => JSON.stringify(monthRange(Number(offset))) === JSON.stringify(range),
  );
  return (
    <details className="sales-export">
      <summary>Export sales, tax and refunds for the accountant</summary>
      <p className="soft">One row per sale or refund and tax rate. Days are in the shop’s time zone, {TIME_ZONE}.</p>
      <form
        className="fields"
        onSubmit={(event) => {
          event.preventDefault();
          download(`/admin/v1/sales/export?from=${from}&to=${to}`, `sales-${from}-to-${to}.csv`);
        }}
      >
        <RadioGroup
          name="Period"
          showLegend
          options={PERIODS}
          selected={period ?? ''}
          select={(offset) => setRange(monthRange(Number(offset)))}
        />
        <Field label="First day" type="date" value={from} onChange={(day) => setRange({ from: day, to })} />
        <Field label="Last day" type="date" value={to} onChange={(day) => setRange({ from, to: day })} />
        <button className="button" aria-disabled={busy}>
          Export as CSV
        </button>
      </form>
      <p role="status">{status}</p>
    </details>
  );
}
