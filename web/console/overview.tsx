// The first page: what to do, this month's sales, bestsellers and low stock.
import type { ReactNode } from 'react';
import { money } from '../shared/money';
import { Link } from '../shared/router';
import type { Schema } from '../shared/schema';
import { LoadError, RichText, StatusIcon } from './components';
import { count, plural } from './format';
import { Tasks } from './fulfilment/tasks';
import { useResource } from './requests';
import { SalesChart } from './sales_chart';
import { useFeed } from './system/feed';
import { summarizeHealth } from './system/health_summary';

type Summary = Schema<'SalesSummary'>;
type Day = Schema<'SalesDay'>;

const REFRESH_MS = 60_000;

function SystemProblem() {
  const { state, now } = useFeed();
  const { level, headline, issue } = summarizeHealth(state, now);
  return (
    state.cluster &&
    level !== 'ok' && (
      <p className={level === 'bad' ? 'notice bad' : 'notice wait'}>
        <StatusIcon kind={level} />
        <b>{headline}.</b>{' '}
        {issue && (
          <>
            <RichText>{issue}</RichText>.{' '}
          </>
        )}
        <Link href="/console/system">See what to do</Link>
      </p>
    )
  );
}

function Figure({ name, currency, days }: { name: string; currency: string; days: Day[] }) {
  const sum = (read: (day: Day) => number) => days.reduce((total, day) => total + read(day), 0);
  const refunds = sum((day) => day.refunds);
  return (
    <div>
      <dt>{name}</dt>
      <dd>
        <b>{money({ currency, minor: sum((day) => day.total.minor) })}</b>{' '}
        {plural(
          sum((day) => day.orders),
          'order',
        )}
        {refunds > 0 && `, ${plural(refunds, 'refund')}`}
      </dd>
    </div>
  );
}

function Sales({ today, days }: Summary) {
  const currencies = [...new Set(days.map(({ total }) => total.currency))].sort();
  return (
    <section aria-labelledby="sales-title">
      <h2 id="sales-title">Sales</h2>
      <p className="soft">
        {days.length > 0 ? 'Including tax and delivery, less refunds.' : 'Nothing has been sold this month.'}
      </p>
      {currencies.map((currency) => {
        const own = days.filter(({ total }) => total.currency === currency);
        return (
          <div key={currency} className="sales" role="group" aria-label={`Sales in ${currency}`}>
            <dl>
              <Figure name="Today" currency={currency} days={own.filter(({ day }) => day === Number(today.slice(8)))} />
              <Figure name="This month" currency={currency} days={own} />
            </dl>
            <SalesChart today={today} currency={currency} days={days} />
          </div>
        );
      })}
    </section>
  );
}

const Books = ({ name, books, children }: { name: string; books: Schema<'SoldBook'>[]; children: ReactNode }) => (
  <section aria-label={name}>
    <h2>{name}</h2>
    <p className="soft">{children}</p>
    {books.length === 0 ? (
      <p>None.</p>
    ) : (
      <table>
        <thead>
          <tr>
            <th scope="col">Book</th>
            <th scope="col" className="number">
              Sold
            </th>
            <th scope="col" className="number">
              Available
            </th>
          </tr>
        </thead>
        <tbody>
          {books.map(({ book_id, title, copies, available }) => (
            <tr key={book_id}>
              <td className="wrap">
                <Link href={`/console/catalogue?q=${encodeURIComponent(book_id)}`}>
                  <bdi>{title}</bdi>
                </Link>
              </td>
              <td className="number">{count(copies)}</td>
              <td className="number">{count(available)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    )}
  </section>
);

export function Overview() {
  const { data: summary, error, reload } = useResource<Summary>('/admin/v1/sales/summary', { refreshMs: REFRESH_MS });
  return (
    <main id="main" className="overview" tabIndex={-1}>
      <h1>Overview</h1>
      <SystemProblem />
      <Tasks />
      <LoadError error={error} retry={reload} />
      {summary && (
        <>
          <Sales {...summary} />
          <div className="rankings">
            <Books name="Bestsellers" books={summary.bestsellers}>
              Of the last 30 days.
            </Books>
            <Books name="Low stock" books={summary.low_stock}>
              Recently sold, with three copies or fewer left.{' '}
              <Link href="/console/catalogue?stock=low&condition=new">All low stock</Link>
            </Books>
          </div>
        </>
      )}
    </main>
  );
}
