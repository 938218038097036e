// The catalogue's table. The server sorts and filters its rows.
import {
  createColumnHelper,
  flexRender,
  getCoreRowModel,
  useReactTable,
  type CellContext,
  type Header,
} from '@tanstack/react-table';
import type { ComponentType } from 'react';
import { isOnSale } from '../books';
import { count } from '../format';
import type { ReportOutcome } from '../outcome';
import { useHasScope } from '../session';
import { nameOf } from './book';
import { CoverButtons, OnHandCell, PriceCell, TitleCell, type CellProps } from './book_cells';

type Item = CellProps['item'];
interface Actions {
  report: ReportOutcome;
  edit: (id: string) => void;
}

const ActionsCell = (props: CellProps & Actions) => (
  <>
    <button
      className="button text"
      aria-label={`Change ${nameOf(props.item.book)}`}
      onClick={() => props.edit(props.item.book.id)}
    >
      Change
    </button>
    <CoverButtons {...props} />
  </>
);

function availabilityOf(item: Item) {
  if (!isOnSale(item)) return 'Off sale';
  return item.available > 0 ? count(item.available) : 'Sold out';
}

const cellOf =
  (Cell: ComponentType<CellProps & Actions>) =>
  <T,>({ row, table }: CellContext<Item, T>) => <Cell item={row.original} {...(table.options.meta as Actions)} />;

const columns = createColumnHelper<Item>();
// The id of a sortable column is its name in the API's parameter `sort`.
const COLUMNS = [
  columns.accessor('book.title', { id: 'title', header: 'Book', cell: cellOf(TitleCell) }),
  columns.accessor('book.price.minor', { id: 'price', header: 'Price', cell: cellOf(PriceCell) }),
  columns.accessor('on_hand', { header: 'On hand', cell: cellOf(OnHandCell) }),
  columns.accessor('committed', { header: 'To ship', cell: ({ getValue }) => count(getValue()), enableSorting: false }),
  columns.accessor('available', {
    header: 'Available',
    cell: ({ row }) => availabilityOf(row.original),
  }),
  columns.display({ id: 'actions', header: 'Actions', cell: cellOf(ActionsCell) }),
];

function ColumnHeader({
  header: { column },
  onSort,
}: {
  header: Header<Item, unknown>;
  onSort: (sort: string) => void;
}) {
  const name = `${column.columnDef.header}`;
  const sorted = column.getIsSorted();
  const nextSort = sorted === 'asc' ? `-${column.id}` : column.id;
  return (
    <th scope="col" aria-sort={sorted ? `${sorted}ending` : undefined}>
      {column.getCanSort() ? (
        <button className="plain" onClick={() => onSort(nextSort)}>
          {name}
        </button>
      ) : (
        name
      )}
      {sorted && <span aria-hidden>{sorted === 'asc' ? ' ↑' : ' ↓'}</span>}
    </th>
  );
}

export function BookTable({
  items,
  sort,
  onSort,
  ...actions
}: Actions & { items: Item[]; sort: string; onSort: (sort: string) => void }) {
  const table = useReactTable({
    data: items,
    columns: COLUMNS,
    meta: actions,
    state: {
      sorting: [{ id: sort.replace('-', ''), desc: sort.startsWith('-') }],
      columnVisibility: { actions: useHasScope('catalogue') },
    },
    manualSorting: true,
    manualPagination: true,
    getRowId: ({ book }) => book.id,
    getCoreRowModel: getCoreRowModel(),
  });
  return (
    <table className="book-table" aria-label="Books">
      <thead>
        <tr>
          {table.getFlatHeaders().map((header) => (
            <ColumnHeader key={header.id} header={header} onSort={onSort} />
          ))}
        </tr>
      </thead>
      <tbody>
        {table.getRowModel().rows.map((row) => (
          <tr key={row.id}>
            {row.getVisibleCells().map(({ id, column: { columnDef }, getContext }) => (
              <td key={id} data-label={columnDef.header}>
                {flexRender(columnDef.cell, getContext())}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
