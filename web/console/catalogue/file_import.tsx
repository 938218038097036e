// Imports a file. It is first checked in a dry run and imported only after confirmation.
import { useQuery } from '@tanstack/react-query';
import { useEffect, useRef, useState, type DragEvent, type ReactNode } from 'react';
import { errorMessage, fetchJson } from '../api';
import { catalogueCurrency } from '../books';
import { TRANSFER_MS } from '../download';
import { DryRunReport, ImportResult, type Mapping, type Report } from './import_report';

const BYTES_MAX = 4 << 20; // Must match the server's kImportBytesMax.

// The bytes are read once, so that the import sends exactly what the dry run has checked. The
// modification time is the time of the stock count, so that the server subtracts later shipments.
interface Upload {
  name: string;
  bytes: ArrayBuffer;
  countedAtMs: number;
}

async function send({ name, bytes, countedAtMs }: Upload, settings: string, dryRun: boolean): Promise<Report> {
  // Reports an expired session first: the server accepts a large body only when signed in.
  await fetchJson('/admin/v1/session');
  const query = [`dry_run=${dryRun}`, `counted_at_ms=${countedAtMs}`, `file_name=${encodeURIComponent(name)}`, settings]
    .filter(Boolean)
    .join('&');
  return fetchJson<Report>(
    `/admin/v1/catalogue/import?${query}`,
    { method: 'POST', body: bytes, headers: { 'Content-Type': 'application/octet-stream' } },
    TRANSFER_MS,
  );
}

function settingsQuery(currency: string, country: string, recount: boolean, mapping: Mapping) {
  const query = new URLSearchParams({
    ...(currency && { currency }),
    ...(country && { country }),
    ...(recount && { recount: 'true' }),
  });
  for (const [column, field] of mapping) query.append('map', `${column}=${field}`);
  return query.toString();
}

// `checked` is the settings of the last dry run, whether it succeeded or not.
type Stage = { upload?: Upload; report?: Report; checked?: string; done?: boolean; busy?: string; error?: string };

// Takes a file through the dry run and the import. No dry run starts while `typing` is set.
function useImport(settings: string, typing: boolean, onNewFile: () => void) {
  const [{ upload, report, checked, done, busy, error }, setStage] = useState<Stage>({});
  const cancellations = useRef(0);

  const start = async (file: Upload, dryRun: boolean) => {
    const started = cancellations.current;
    const finish = (stage: Stage) => {
      if (started === cancellations.current) setStage(stage);
    };
    // A dry run keeps the previous report on the page, so that the focus stays in the mapping.
    setStage(dryRun ? { upload: file, report, busy: `Checking ${file.name}.` } : { busy: `Importing ${file.name}.` });
    try {
      const result = await send(file, settings, dryRun);
      finish(dryRun ? { upload: file, report: result, checked: settings } : { report: result, done: true });
    } catch (failure) {
      const message = `${file.name}: ${errorMessage(failure)}`;
      finish(
        dryRun
          ? { upload: file, checked: settings, error: message }
          : { error: `${message} Check the file again to see which changes remain.` },
      );
    }
  };
  // Checks a new file, and checks it again when a setting changes. The server runs one at a time.
  useEffect(() => {
    if (upload && !busy && !typing && checked !== settings) start(upload, true);
  });

  const choose = async (file?: File | null) => {
    if (!file || busy) return;
    if (file.size > BYTES_MAX)
      return setStage({
        error: `${file.name} is larger than 4 MiB. For larger files, run \`./bookstore import\` on the platform’s host.`,
      });
    const bytes = await file.arrayBuffer().catch(() => null);
    onNewFile();
    setStage(
      bytes
        ? {
            upload: {
              name: file.name,
              bytes,
              countedAtMs: Math.max(1, Math.min(file.lastModified, Date.now() - 1000)),
            },
          }
        : { error: `${file.name} cannot be read.` },
    );
  };
  const cancel = () => {
    cancellations.current++;
    setStage({});
  };
  return { upload, report, checked, done, busy, error, start, choose, cancel };
}

function DropZone({ choose, children }: { choose: (file?: File) => Promise<void>; children: ReactNode }) {
  const [dragging, setDragging] = useState(false);
  const drag = (active: boolean) => (event: DragEvent) => {
    event.preventDefault();
    setDragging(active);
  };
  return (
    <div
      className={dragging ? 'drop over' : 'drop'}
      onDragOver={drag(true)}
      onDragLeave={drag(false)}
      onDrop={(event) => {
        drag(false)(event);
        choose(event.dataTransfer.files[0]);
      }}
    >
      <label className="button" htmlFor="file">
        Choose a file
      </label>
      <input
        id="file"
        type="file"
        className="visually-hidden"
        onChange={async ({ target }) => {
          await choose(target.files?.[0]);
          target.value = '';
        }}
      />
      {children}
    </div>
  );
}

interface CodeFieldProps {
  id: string;
  label: string;
  example: string; // Every code has the same length.
  value: string;
  onChange: (value: string) => void;
}

const CodeField = ({ id, label, example, value, onChange }: CodeFieldProps) => (
  <div className="field currency">
    <label htmlFor={id}>{label}</label>
    <input
      id={id}
      value={value}
      onChange={({ target }) => onChange(target.value)}
      maxLength={example.length}
      autoComplete="off"
      aria-describedby={`${id}-help`}
    />
    <span className="hint" id={`${id}-help`}>
      A code such as {example}
    </span>
  </div>
);

export function FileImport() {
  const shopCurrency = useQuery({ queryKey: ['catalogue currency'], queryFn: catalogueCurrency }).data;
  const [typedCurrency, setCurrency] = useState<string>();
  const currency = typedCurrency ?? shopCurrency ?? '';
  const [country, setCountry] = useState('');
  const [recount, setRecount] = useState(false);
  const [mapping, setMapping] = useState<Mapping>(new Map());
  const settings = settingsQuery(currency.trim(), country.trim(), recount, mapping);
  const typing = ![0, 3].includes(currency.trim().length) || country.trim().length === 1;
  const resetMapping = () => setMapping(new Map());
  const { upload, report, checked, done, busy, error, start, choose, cancel } = useImport(
    settings,
    typing,
    resetMapping,
  );
  return (
    <>
      <h2>Import a file</h2>
      <DropZone choose={choose}>
        <p>
          or drop it here: CSV, an Excel workbook (.xlsx), ONIX, or an export of Shopify, WooCommerce, Square, Amazon or
          HomeBase. The file is checked first; nothing changes until you confirm.
        </p>
        <div className="codes">
          <CodeField id="currency" label="Default currency" example="EUR" value={currency} onChange={setCurrency} />
          <CodeField id="country" label="Country of ONIX prices" example="DE" value={country} onChange={setCountry} />
        </div>
        <p>
          <label>
            <input type="checkbox" checked={recount} onChange={({ target }) => setRecount(target.checked)} /> Full
            recount: apply every quantity, even if it is the same as in the last import
          </label>
        </p>
      </DropZone>
      <section className="import-report" aria-live="polite" aria-busy={busy !== undefined} aria-label="Import result">
        {error && (
          <div className="notice bad">
            <p>{error}</p>
            <p>Choose a file to try again.</p>
          </div>
        )}
        {upload && report && (
          <DryRunReport
            name={upload.name}
            report={report}
            mapping={mapping}
            outdated={checked !== settings}
            map={(column, field) => setMapping(new Map(mapping).set(column, field))}
            act={(confirmed) => (confirmed ? start(upload, false) : cancel())}
          />
        )}
        {report && done && <ImportResult report={report} />}
        {busy && <p>{busy}</p>}
        {upload && typing && <p>Complete the currency and country codes, or clear them.</p>}
      </section>
    </>
  );
}
