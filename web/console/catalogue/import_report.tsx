// Shows what an import would do or has done, and lets the operator map the columns of a table.
import { money } from '../../shared/money';
import type { Schema } from '../../shared/schema';
import { count, plural } from '../format';

export type Report = Schema<'ImportReport'>;
// The field that the operator has chosen for each column name, or "ignore".
export type Mapping = ReadonlyMap<string, string>;

const LISTED_MAX = 200; // Must match the server's kListedMax.

const Table = ({
  name,
  headers,
  rows,
  total = 0,
}: {
  name: string;
  headers: string[];
  rows: (string | number)[][];
  total?: number;
}) =>
  rows.length > 0 && (
    <>
      <div className="scroll" tabIndex={0} role="region" aria-label={name}>
        <table>
          <thead>
            <tr>
              {headers.map((header) => (
                <th key={header} scope="col">
                  {header}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row, i) => (
              <tr key={i}>
                {row.map((cell, column) => (
                  <td key={column} className={typeof cell === 'number' ? 'count' : undefined}>
                    {typeof cell === 'number' ? count(cell) : cell}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {total > rows.length && <p className="soft">And {count(total - rows.length)} more.</p>}
    </>
  );

// Splits a message such as "b-1: price EUR 9.45 → EUR 945.00" into its subject and the rest.
const splitSubject = (text: string) => {
  const [, subject, rest] = text.match(/^(\S+): (.*)$/s) ?? [];
  return subject ? [subject, rest] : ['', text];
};

const lineRows = (lines: Schema<'ImportLine'>[]) =>
  lines.map(({ line, reason, book }) => [line, book, ...splitSubject(reason)]);

function Columns({
  report: { columns, fields, read_error, warnings },
  mapping,
  map,
}: {
  report: Report;
  mapping: Mapping;
  map: (column: string, field: string) => void;
}) {
  const ignored = columns.filter(({ field }) => !field).length;
  return (
    <details className="column-mapping" open={read_error !== '' || warnings.length > 0 || mapping.size > 0}>
      <summary>
        Columns: {count(columns.length - ignored)} read, {count(ignored)} ignored
      </summary>
      <table>
        <thead>
          <tr>
            <th scope="col">Column and examples</th>
            <th scope="col">Read as</th>
          </tr>
        </thead>
        <tbody>
          {columns.map(
            ({ name, field, examples }, i) =>
              name && (
                <tr key={i}>
                  <td>
                    <b>
                      <bdi>{name}</bdi>
                    </b>
                    <span className="soft">{examples.join(' · ')}</span>
                  </td>
                  <td>
                    <select
                      aria-label={`Field of the column ${name}`}
                      value={mapping.get(name) ?? field}
                      onChange={({ target }) => map(name, target.value)}
                    >
                      <option value="" disabled>
                        (no field)
                      </option>
                      {[...new Set(['ignore', ...fields, field || 'ignore'])].map((each) => (
                        <option key={each} value={each}>
                          {each.replaceAll('_', ' ')}
                        </option>
                      ))}
                    </select>
                  </td>
                </tr>
              ),
          )}
        </tbody>
      </table>
    </details>
  );
}

const Preview = ({ report }: { report: Report }) => (
  <>
    {report.preview.length > 0 && <h2>The first books would be stored like this.</h2>}
    <Table
      name="Preview"
      headers={['Id', 'Title', 'Authors', 'ISBN', 'Condition', 'Price', 'Stock']}
      rows={report.preview.map((book) => [
        book.id,
        book.title,
        book.authors.join('; '),
        book.isbn13 ?? '',
        book.condition.replace('_', ' '),
        money(book.price),
        book.stock ?? '',
      ])}
    />
  </>
);

const WithheldPrices = ({ report: { withheld, withheld_prices } }: { report: Report }) =>
  withheld > 0 && (
    <>
      <h2>{plural(withheld, 'price change')} withheld.</h2>
      <p>
        You have edited these prices. To accept the supplier’s, release the price in the book’s editor and import the
        feed again.
      </p>
      <Table
        name="Withheld prices"
        headers={['Line', 'Book', 'Price']}
        rows={withheld_prices.map(({ line, book, reason }) => [line, book, reason])}
        total={withheld}
      />
    </>
  );

function Effects({ report }: { report: Report }) {
  const {
    inserted,
    changed,
    unchanged,
    withdrawn,
    refused,
    skipped,
    repaired,
    recounted,
    counted_since,
    count_unchanged,
    changes,
  } = report;
  return (
    <>
      <Table
        name="Errors"
        headers={['Line', 'Book', 'Field', 'Error']}
        rows={lineRows(report.problems)}
        total={refused}
      />
      <h2>
        {refused > 0 ? 'The valid lines add' : 'They add'} {plural(inserted, 'book')} and change {count(changed)};{' '}
        {count(unchanged)} unchanged.
      </h2>
      {withdrawn > 0 && <p>{plural(withdrawn, 'book')} marked as deleted or not for sale would be taken off sale.</p>}
      {report.deleted > 0 && <p>{count(report.deleted)} of them would be deleted (no copies, edits or uploads).</p>}
      <Table
        name="Changes"
        headers={['Book', 'Change']}
        rows={changes.map(splitSubject)}
        total={changes.length < LISTED_MAX ? 0 : changed + withdrawn}
      />
      <WithheldPrices report={report} />
      {recounted > 0 && <h2>{plural(recounted, 'book')} would be recounted, minus sales since the file was saved.</h2>}
      {counted_since > 0 && (
        <p>Stock unchanged for {plural(counted_since, 'book')} with a count that is newer than the file.</p>
      )}
      {count_unchanged > 0 && (
        <p>
          Stock unchanged for {plural(count_unchanged, 'book')} with the same quantity as in the last import or export.
          To apply it anyway, select “Full recount” above.
        </p>
      )}
      <Table
        name="Stock changes"
        headers={['Book', 'Available now', 'After import']}
        rows={report.recounts.map(({ book_id, free_before, free_after }) => [book_id, free_before, free_after])}
        total={recounted}
      />
      {repaired > 0 && <h2>{plural(repaired, 'field')} would be dropped or repaired. The books are still imported.</h2>}
      <Table
        name="Warnings"
        headers={['Line', 'Book', 'Field', 'Warning']}
        rows={lineRows(report.repairs)}
        total={repaired}
      />
      {skipped > 0 && <h2>{plural(skipped, 'record')} would be skipped.</h2>}
      <Table
        name="Skipped records"
        headers={['Line', 'Book', 'Reason']}
        rows={report.skipped_records.map(({ line, book, reason }) => [line, book, reason])}
        total={skipped}
      />
    </>
  );
}

function describeValidation({ read_error, refused }: Report, valid: number) {
  if (read_error) return 'cannot be imported.';
  if (refused > 0) return `${plural(refused, 'line')} of ${count(valid + refused)} failed validation.`;
  return `${plural(valid, 'line')} passed validation.`;
}

interface DryRunProps {
  name: string;
  report: Report;
  mapping: Mapping;
  outdated: boolean; // The report does not reflect the current settings yet.
  map: (column: string, field: string) => void;
  act: (confirmed: boolean) => void;
}

export function DryRunReport({ name, report, mapping, outdated, map, act }: DryRunProps) {
  const { inserted, changed, unchanged, withdrawn, refused, recounted, covers, read_error } = report;
  const valid = inserted + changed + unchanged + withdrawn;
  const importable = !read_error && inserted + changed + withdrawn + recounted + covers > 0;
  return (
    <>
      <h2>
        {name}: {describeValidation(report, valid)} Nothing has changed yet.
      </h2>
      <p>Format: {report.format}.</p>
      {read_error && (
        <div className="notice bad">
          <p>{read_error}</p>
          {report.columns.length > 0 && valid + refused === 0 && <p>Choose below what each column contains.</p>}
        </div>
      )}
      {report.warnings.map((warning) => (
        <div key={warning} className="notice bad">
          <p>
            <b>Warning:</b> {warning}
          </p>
        </div>
      ))}
      {!read_error && <Preview report={report} />}
      {report.columns.length > 0 && <Columns report={report} mapping={mapping} map={map} />}
      {!read_error && <Effects report={report} />}
      <p className="actions">
        {importable && (
          <button className="button" disabled={outdated} onClick={() => act(true)}>
            Import {plural(valid, 'line')}
            {refused > 0 && `, skip ${count(refused)}`}
          </button>
        )}
        <button className="button second" onClick={() => act(false)}>
          {importable || read_error ? 'Cancel' : 'Done'}
        </button>
      </p>
    </>
  );
}

export const ImportResult = ({
  report: { inserted, changed, recounted, withdrawn, deleted, refused, covers, withheld },
}: {
  report: Report;
}) => (
  <div className="notice good">
    <p>
      Imported: {count(inserted)} new, {count(changed)} changed, {count(recounted)} recounted.
    </p>
    {withdrawn > 0 && <p>{plural(withdrawn, 'book')} taken off sale.</p>}
    {deleted > 0 && <p>{count(deleted)} of them deleted (no copies, edits or uploads).</p>}
    {withheld > 0 && <p>{plural(withheld, 'price change')} withheld.</p>}
    {covers > 0 && (
      <p>
        {plural(covers, 'cover')} will be downloaded from the URLs in the file. A book without an image shows a
        generated cover.
      </p>
    )}
    {refused > 0 && (
      <p>
        {plural(refused, 'line')} skipped. Fix the errors and upload the file again; unchanged lines have no effect.
      </p>
    )}
  </div>
);
