// The page for the import and export of the catalogue.
import { useDownload } from '../download';
import { NeedsScope } from '../session';
import { FileImport } from './file_import';

function Export() {
  const { download, busy, status } = useDownload();
  return (
    <>
      <h2>Export</h2>
      <p>
        Every book with its copies on hand. You can edit the file and import it again; copies sold meanwhile stay sold.
      </p>
      <p className="actions">
        <button
          className="button second"
          aria-disabled={busy}
          onClick={() => download('/admin/v1/catalogue/export', 'catalogue.csv')}
        >
          Export as CSV
        </button>
      </p>
      <p role="status">{status}</p>
    </>
  );
}

export const ImportExport = () => (
  <main id="main" className="import-export" tabIndex={-1}>
    <h1>Import and export</h1>
    <NeedsScope scope="catalogue" task="Changing books and stock">
      <FileImport />
      <Export />
    </NeedsScope>
  </main>
);
