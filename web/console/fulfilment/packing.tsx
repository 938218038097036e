// Packing page: the paid orders with books to ship, express first, and their printable documents.
import { useRef, useState } from 'react';
import { orderNumber } from '../../shared/order_number';
import { Link } from '../../shared/router';
import type { Schema } from '../../shared/schema';
import { withBase } from '../../shared/site';
import { Checkbox, LoadError, StatusIcon } from '../components';
import { countryName, date } from '../format';
import { LineName } from '../offer';
import { useOutcome, type ReportOutcome } from '../outcome';
import { usePages } from '../requests';
import { NeedsScope, useHasScope } from '../session';
import { ShipmentForm } from './shipment_form';

type PackingList = Schema<'PackingList'>;
type PackingOrder = Schema<'PackingOrder'>;

const PRINTED_MAX = 100; // Must match the server's limit for one document.
const SHIPPING_CLASSES = { express: <b className="express">Express</b>, standard: 'Standard', economy: 'Economy' };
const BLOCKS = {
  dispute: 'the payment is disputed',
  unmatched_refund: 'a refund at the provider must be recorded first',
  withdrawal: 'the buyer has withdrawn from the purchase',
  refunded: 'the whole amount is refunded. Open the order and refund everything to remove it',
};

function Address({
  address: { name, line1, line2, postal_code, city, region, country },
}: {
  address: PackingOrder['shipping_address'];
}) {
  const lines = [
    name,
    line1,
    line2,
    [postal_code, city, region].filter(Boolean).join(' '),
    country && countryName(country),
  ];
  return (
    <p>
      {lines.filter(Boolean).map((line, i) => (
        <span key={i}>
          <bdi>{line}</bdi>
          <br />
        </span>
      ))}
    </p>
  );
}

interface ParcelProps {
  order: PackingOrder;
  selected: boolean;
  select: (selected: boolean) => void;
  report: ReportOutcome;
}

function Parcel({ order, selected, select, report }: ParcelProps) {
  const { id, version, created_at, shipping_class, status, blocked, shipping_address, lines } = order;
  const [open, setOpen] = useState(false);
  const button = useRef<HTMLButtonElement>(null);
  const close = () => {
    setOpen(false);
    button.current?.focus();
  };
  const canShip = useHasScope('orders') && !blocked;
  return (
    <li className="parcel">
      <div className="heading">
        <input
          type="checkbox"
          aria-label={`Select order ${orderNumber(id)}`}
          checked={selected}
          disabled={Boolean(blocked)}
          onChange={({ target }) => select(target.checked)}
        />
        <div>
          <h2>
            <Link href={`/console/orders/${id}`}>Order {orderNumber(id)}</Link>
          </h2>
          <p>
            {SHIPPING_CLASSES[shipping_class]}
            {status === 'partly_shipped' && ', partly shipped'}
          </p>
          <p className="soft">{date(created_at)}</p>
        </div>
      </div>
      <ul className="books">
        {lines
          .filter(({ to_ship }) => to_ship > 0)
          .map((line) => (
            <li key={line.book_id}>
              <b>{line.to_ship} ×</b>{' '}
              <span>
                <LineName line={line} />
                <span className="offer soft">Item {line.book_id}</span>
              </span>
            </li>
          ))}
      </ul>
      <Address address={shipping_address} />
      {blocked && (
        <p>
          <StatusIcon kind="bad" />
          Do not ship: {BLOCKS[blocked]}.
        </p>
      )}
      {canShip && (
        <button ref={button} className="button second" aria-expanded={open} onClick={() => setOpen(!open)}>
          Record shipment
        </button>
      )}
      {canShip && open && <ShipmentForm orderId={id} version={version} lines={lines} report={report} onClose={close} />}
    </li>
  );
}

function describePrinted(orders: number, selected: boolean) {
  if (orders > PRINTED_MAX) return `The first ${PRINTED_MAX}`;
  return selected ? `${orders} selected` : `All ${orders} shown`;
}

function PrintLinks({ ids, selected }: { ids: string[]; selected: boolean }) {
  const href = (document: string) =>
    withBase(`/admin/v1/packing/${document}?orders=${ids.slice(0, PRINTED_MAX).join()}`);
  return (
    <>
      <a className="button" href={href('pick-list')} target="_blank">
        Print pick list
      </a>
      <a className="button second" href={href('slips')} target="_blank">
        Print packing slips
      </a>
      <span className="soft">{describePrinted(ids.length, selected)}</span>
    </>
  );
}

export function Packing() {
  const { page, error, reload, loadMore } = usePages<PackingList>('/admin/v1/packing?limit=50', ['items', 'damaged']);
  const { report, outcome } = useOutcome(reload);
  const [marked, setMarked] = useState<string[]>([]);
  const shippable = page?.items.filter(({ blocked }) => !blocked).map(({ id }) => id) ?? [];
  const selected = shippable.filter((id) => marked.includes(id));
  return (
    <main id="main" className="packing" tabIndex={-1} aria-busy={!page && !error}>
      <h1>Orders to pack</h1>
      <p>Express orders come first, then the oldest.</p>
      <NeedsScope scope="orders" task="Recording a shipment">
        {outcome}
      </NeedsScope>
      {page?.damaged.map((id) => (
        <p key={id} className="notice">
          Order <code>{id}</code> cannot be packed, because its stored data is damaged.
        </p>
      ))}
      {page?.items.length === 0 && page.damaged.length === 0 && <p className="notice">There is nothing to pack.</p>}
      {shippable.length > 0 && (
        <div className="actions">
          <Checkbox checked={selected.length === shippable.length} onChange={(all) => setMarked(all ? shippable : [])}>
            Select all
          </Checkbox>
          <PrintLinks ids={selected.length > 0 ? selected : shippable} selected={selected.length > 0} />
        </div>
      )}
      <ul>
        {page?.items.map((order) => (
          <Parcel
            key={order.id}
            order={order}
            report={report}
            selected={selected.includes(order.id)}
            select={(on) => setMarked(on ? [...selected, order.id] : selected.filter((id) => id !== order.id))}
          />
        ))}
      </ul>
      {page?.next_cursor && (
        <button className="button text" onClick={loadMore}>
          Show more orders
        </button>
      )}
      <LoadError error={error} retry={reload} />
    </main>
  );
}
