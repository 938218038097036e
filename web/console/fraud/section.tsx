// The components that the sections of the fraud page share.
import type { ReactNode } from 'react';
import { orderNumber } from '../../shared/order_number';
import { Link } from '../../shared/router';
import { LoadError } from '../components';

export const Section = ({
  title,
  loaded,
  error,
  retry,
  children,
}: {
  title: string;
  loaded: boolean;
  error: string;
  retry: () => void;
  children: ReactNode;
}) => (
  <section aria-label={title} aria-busy={!loaded && !error}>
    <h2>{title}</h2>
    <LoadError error={error} retry={retry} />
    {loaded && children}
  </section>
);

export const Table = ({ name, headers, children }: { name: string; headers: string[]; children: ReactNode[] }) =>
  children.length === 0 ? null : (
    <div className="scroll" tabIndex={0} role="region" aria-label={name}>
      <table>
        <thead>
          <tr>
            {headers.map((header) => (
              <th key={header} scope="col">
                {header}
              </th>
            ))}
            <th scope="col">
              <span className="visually-hidden">Action</span>
            </th>
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );

export const OrderLink = ({ id }: { id: string }) => (
  <Link href={`/console/orders/${id}`}>
    <code>{orderNumber(id)}</code>
  </Link>
);
