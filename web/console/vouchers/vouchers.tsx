// Vouchers page: lists the vouchers with their uses, and creates, changes and removes them.
import { useRef, useState } from 'react';
import { money } from '../../shared/money';
import type { Schema } from '../../shared/schema';
import { fetchJson } from '../api';
import { catalogueCurrency } from '../books';
import { DamageMark, LoadError } from '../components';
import { count, day, plural } from '../format';
import { onFields, useChange, usePages } from '../requests';
import { NeedsScope } from '../session';
import { discountOf, lastValidMs, type Voucher } from './voucher_fields';
import { VOUCHERS, VoucherForm } from './voucher_form';

const STATUSES: Record<Voucher['status'], string> = {
  active: 'Active',
  disabled: 'Disabled',
  expired: 'Expired',
  used_up: 'Used up',
};
const COLUMNS = ['Code', 'Discount', 'Conditions', 'Uses', 'Status', 'No.'];

const conditionsOf = ({ minimum, expires_at, used_only, excluded_books }: Voucher) =>
  [
    minimum && `from ${money(minimum)}`,
    expires_at && `until ${day(lastValidMs(expires_at))}`,
    used_only && 'used copies only',
    excluded_books.length > 0 && `${plural(excluded_books.length, 'book')} excluded`,
  ]
    .filter(Boolean)
    .join(', ') || 'none';

// The terms of a damaged voucher are incomplete, so they are neither shown nor offered for saving.
function Row({ voucher, edit, remove }: { voucher: Voucher; edit: () => void; remove: () => void }) {
  const { id, code, uses, uses_max, status, disabled, damage } = voucher;
  const removal = uses > 0 ? 'Disable' : 'Delete';
  return (
    <tr>
      <th scope="row" className="nowrap">
        <code>{code}</code>
      </th>
      <td>{!damage && discountOf(voucher)}</td>
      <td>{!damage && conditionsOf(voucher)}</td>
      <td className="nowrap">
        {count(uses)}
        {uses_max && ` of ${count(uses_max)}`}
      </td>
      <td className={status === 'active' ? undefined : 'soft'}>
        {STATUSES[status]}
        <DamageMark damage={damage} />
      </td>
      <td className="soft">{id}</td>
      <td className="nowrap">
        {!damage && (
          <button className="button text" aria-label={`Edit ${code}`} onClick={edit}>
            Edit
          </button>
        )}
        {!(disabled && uses > 0) && (
          <button className="button text" aria-label={`${removal} ${code}`} onClick={remove}>
            {removal}
          </button>
        )}
      </td>
    </tr>
  );
}

interface VoucherTableProps {
  vouchers: Voucher[];
  search: string;
  edit: (voucher: Voucher) => void;
  remove: (voucher: Voucher) => void;
}

function VoucherTable({ vouchers, search, edit, remove }: VoucherTableProps) {
  if (vouchers.length === 0)
    return <p className="soft">{search ? `No code contains “${search}”.` : 'There are no vouchers yet.'}</p>;
  return (
    <div className="scroll" tabIndex={0} role="region" aria-label="Vouchers">
      <table>
        <thead>
          <tr>
            {COLUMNS.map((name) => (
              <th key={name} scope="col">
                {name}
              </th>
            ))}
            <th scope="col">
              <span className="visually-hidden">Actions</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {vouchers.map((voucher) => (
            <Row key={voucher.id} voucher={voucher} edit={() => edit(voucher)} remove={() => remove(voucher)} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

const CodeSearch = ({ search, onSearch }: { search: string; onSearch: (code: string) => void }) => (
  <form role="search" onSubmit={onFields(({ code }) => onSearch(code.trim()))}>
    <div className="field">
      <label htmlFor="voucher-search">Find a code</label>
      <input
        id="voucher-search"
        name="code"
        defaultValue={search}
        maxLength={32}
        autoComplete="off"
        spellCheck={false}
      />
    </div>
    <button className="button second">Find</button>
  </form>
);

async function removeVoucher({ id, code }: Voucher) {
  const kept = await fetchJson<Voucher | null>(`${VOUCHERS}/${id}`, { method: 'DELETE' });
  return kept ? `${code} is disabled. It stays in the list because orders have used it.` : `${code} is deleted.`;
}

function VoucherList() {
  const [search, setSearch] = useState('');
  const { page, error, reload, loadMore } = usePages<Schema<'VoucherList'>>(
    search ? `${VOUCHERS}?q=${encodeURIComponent(search)}` : VOUCHERS,
  );
  const [open, setOpen] = useState<{ voucher: Partial<Voucher>; currency: string }>();
  const { run, status } = useChange(reload);
  const outcome = useRef<HTMLDivElement>(null);
  const edit = async (voucher: Partial<Voucher>) => setOpen({ voucher, currency: await catalogueCurrency() });
  const finish = (change: () => Promise<string>) => {
    setOpen(undefined);
    run(change);
    outcome.current?.focus();
  };
  const onSaved = (saved: Voucher) =>
    finish(
      async () => `${saved.code} is saved: ${discountOf(saved)} off. Status: ${STATUSES[saved.status].toLowerCase()}.`,
    );
  const remove = (voucher: Voucher) =>
    (voucher.uses > 0 || confirm(`Delete the voucher ${voucher.code}?`)) && finish(() => removeVoucher(voucher));
  return (
    <>
      <p>
        Shoppers enter a voucher’s code in the checkout. An order that is rejected, fails or is canceled does not count
        as a use.
      </p>
      <div ref={outcome} className="outcome" tabIndex={-1}>
        {status}
      </div>
      {open ? (
        <VoucherForm {...open} onSaved={onSaved} onClose={() => finish(async () => '')} />
      ) : (
        <>
          <div className="tools">
            <button className="button" onClick={() => edit({})}>
              New voucher
            </button>
            <CodeSearch search={search} onSearch={setSearch} />
          </div>
          {page && <VoucherTable vouchers={page.items} search={search} edit={edit} remove={remove} />}
          {page?.next_cursor && (
            <button className="button text" onClick={loadMore}>
              Show older vouchers
            </button>
          )}
          <LoadError error={error} retry={reload} />
        </>
      )}
    </>
  );
}

export const Vouchers = () => (
  <main id="main" className="vouchers" tabIndex={-1}>
    <h1>Vouchers</h1>
    <NeedsScope scope="catalogue" task="Managing vouchers">
      <VoucherList />
    </NeedsScope>
  </main>
);
