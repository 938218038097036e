// The search filters, with the number of matching books for each value.
import { useEffect, useRef, useState } from 'react';
import type { BookPage, FilterCounts } from './api';
import { t } from './messages';
import { LOCALE } from '../shared/locale';
import { Link } from '../shared/router';
import { FILTERS, searchUrl, buildQuery, activeFilters, type QueryProps } from './search_query';

function Filter({ name, page, query, currency }: QueryProps & { name: string; page: BookPage }) {
  // Restores the focus if the clicked link moves out of the "more" list.
  const clickedValue = useRef<string>();
  const current = query.get(name);
  const books = page.total ?? page.items.length;
  const shown = (page.counts?.[name as keyof FilterCounts] ?? [])
    .map(({ value, count }) => [value, count] as const)
    // Hide values that match all books or none.
    .filter(([value, count]) => value === current || (count > 0 && count < books))
    .sort(([a], [b]) => +(a === 'und') - +(b === 'und')); // The unknown language is last.
  if (!shown.length) return null;
  const first = shown.filter(([value], i) => i < 7 || value === current);
  const rest = shown.filter((entry) => !first.includes(entry));
  const entry = ([value, count]: readonly [string, number]) => (
    <li key={value}>
      <Link
        same
        href={searchUrl(buildQuery(query, { [name]: value === current ? '' : value }))}
        aria-current={value === current || undefined}
        ref={(link) => {
          if (clickedValue.current === value && document.activeElement === document.body) link?.focus();
        }}
        onClick={() => {
          clickedValue.current = value;
        }}
      >
        {FILTERS[name].format(value, currency)}{' '}
        <span className="number soft">
          {page.approximate && '≈ '}
          {count.toLocaleString(LOCALE)}
        </span>
      </Link>
    </li>
  );
  return (
    <div>
      <h2>{t(FILTERS[name].title)}</h2>
      <ul>{first.map(entry)}</ul>
      {rest.length > 0 && (
        <details>
          <summary>{t('filters.more', { count: rest.length })}</summary>
          <ul>{rest.map(entry)}</ul>
        </details>
      )}
    </div>
  );
}

// Returns true if the viewport is wide enough to show the filters expanded.
function useWide() {
  const [wide, setWide] = useState(() => matchMedia('(min-width: 60rem)').matches);
  useEffect(() => {
    const mediaQuery = matchMedia('(min-width: 60rem)');
    const onChange = () => setWide(mediaQuery.matches);
    mediaQuery.addEventListener('change', onChange);
    return () => mediaQuery.removeEventListener('change', onChange);
  }, []);
  return wide;
}

export function Filters({ page, ...queryProps }: QueryProps & { page?: BookPage }) {
  const wide = useWide();
  return (
    <details className="filters" open={wide}>
      <summary>{t('filters.title')}</summary>
      <nav aria-label={t('filters.title')}>
        {page && Object.keys(FILTERS).map((name) => <Filter key={name} name={name} page={page} {...queryProps} />)}
      </nav>
    </details>
  );
}

// The active filters, each as a link that removes it.
export const ActiveFilters = ({ query, currency }: QueryProps) => (
  <span>
    {activeFilters(query).map((name) => (
      <Link key={name} same className="chosen" href={searchUrl(buildQuery(query, { [name]: '' }))}>
        {FILTERS[name].format(query.get(name)!, currency)}
        <span className="visually-hidden">{t('filters.remove')}</span>
      </Link>
    ))}
  </span>
);
