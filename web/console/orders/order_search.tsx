// Order search by name, postal code, e-mail address, tracking or order number. A single match opens directly.
import { useRef, useState, type FormEvent } from 'react';
import { money } from '../../shared/money';
import { Link, navigate } from '../../shared/router';
import type { Schema } from '../../shared/schema';
import { orderNumber } from '../../shared/order_number';
import { fetchJson, errorMessage } from '../api';
import { date } from '../format';
import { statusText } from './order_status';

type Found = Schema<'OrderList'> & { text: string };

export function OrderSearch() {
  const [found, setFound] = useState<Found | null>(null);
  const [error, setError] = useState('');
  const results = useRef<HTMLDivElement>(null);
  // One request searches a bounded number of orders. `earlier` is the result that it continues.
  const search = async (text: string, earlier?: Found) => {
    setError('');
    try {
      const { items, next_cursor } = await fetchJson<Schema<'OrderList'>>(
        `/admin/v1/orders?limit=20&q=${encodeURIComponent(text)}${earlier ? `&cursor=${earlier.next_cursor}` : ''}`,
      );
      if (!earlier && items.length === 1 && !next_cursor) return navigate(`/console/orders/${items[0].id}`);
      setFound({ text, items: [...(earlier?.items ?? []), ...items], next_cursor });
      if (earlier && !next_cursor) results.current?.focus(); // The focused button is removed.
    } catch (failure) {
      setError(errorMessage(failure));
    }
  };
  const find = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    return search(new FormData(event.currentTarget).get('about')!.toString().trim());
  };
  return (
    <search>
      <form onSubmit={find}>
        <div className="field">
          <label htmlFor="about">Find an order</label>
          <input
            id="about"
            name="about"
            placeholder="name, postal code, e-mail or number"
            required
            minLength={2}
            maxLength={200}
            autoComplete="off"
            spellCheck={false}
          />
        </div>
        <button className="button second">Find</button>
      </form>
      <div role="status" ref={results} tabIndex={-1}>
        {error && <p>{error}</p>}
        {found?.items.length === 0 && (
          <p>
            No {found.next_cursor && 'recent '}order matches “{found.text}”. Enter part of a name, a postal code, the
            order or tracking number, or a full e-mail address.
          </p>
        )}
        {found && found.items.length > 0 && (
          <ul className="found">
            {found.items.map(({ id, status, fulfilment, total, customer_name, created_at }) => (
              <li key={id}>
                <Link href={`/console/orders/${id}`}>
                  <bdi>{customer_name || 'Anonymised'}</bdi>, {date(created_at)}, {money(total)}
                </Link>{' '}
                {statusText(status, fulfilment)} <code>{orderNumber(id)}</code>
              </li>
            ))}
          </ul>
        )}
        {found?.next_cursor && (
          <p>
            Showing the newest matches. An e-mail address finds orders of any age.{' '}
            <button className="button text" onClick={() => search(found.text, found)}>
              Search older orders
            </button>
          </p>
        )}
      </div>
    </search>
  );
}
