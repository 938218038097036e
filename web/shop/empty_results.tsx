// The view for a search without results. It offers filters to remove, near matches or subjects.
import { useEffect, useState } from 'react';
import { readBooks, type BookPage } from './api';
import { BookItem, BookGrid } from './components';
import { rich, t } from './messages';
import { Link } from '../shared/router';
import { FILTERS, searchUrl, buildQuery, activeFilters, type QueryProps } from './search_query';

const SUBJECTS_SHOWN = 14;

// Counts the books that the query matches without the filter `name`.
async function countWithout(name: string, query: URLSearchParams) {
  const widerQuery = buildQuery(query, { [name]: '' });
  const { items, total, next_cursor } = await readBooks(
    new URLSearchParams([...widerQuery, ['limit', '100'], ['group', 'work']]),
  );
  const books = next_cursor ? (total ?? items.length) : items.length;
  return { name, value: query.get(name)!, widerQuery, books, exact: !next_cursor || total !== undefined };
}

function FilterHints({ query, currency, hints }: QueryProps & { hints: Awaited<ReturnType<typeof countWithout>>[] }) {
  const q = query.get('q');
  return (
    <>
      <h2>{q ? t('empty.nothing_with_filters', { query: q }) : t('empty.no_match')}</h2>
      <ul>
        {hints.map(({ name, value, widerQuery, books, exact }) => (
          <li key={name}>
            {rich(exact ? 'empty.hint' : 'empty.hint_at_least', {
              count: books,
              without: (
                <Link same href={searchUrl(widerQuery)}>
                  {t('empty.without', { filter: FILTERS[name].format(value, currency) })}
                </Link>
              ),
            })}
          </li>
        ))}
      </ul>
    </>
  );
}

function Subjects() {
  const [subjects, setSubjects] = useState<string[]>([]);
  useEffect(() => {
    let mounted = true;
    readBooks(new URLSearchParams({ limit: '1' })).then(
      ({ counts }) => mounted && setSubjects(counts?.subject?.map(({ value }) => value) ?? []),
      () => {},
    );
    return () => {
      mounted = false;
    };
  }, []);
  return (
    <ul className="subjects">
      {subjects.slice(0, SUBJECTS_SHOWN).map((subject) => (
        <li key={subject}>
          <Link same href={searchUrl(new URLSearchParams({ subject }))}>
            {subject}
          </Link>
        </li>
      ))}
    </ul>
  );
}

export function EmptyResults({ page, ...queryProps }: QueryProps & { page: BookPage }) {
  const { query } = queryProps;
  const [hints, setHints] = useState<Awaited<ReturnType<typeof countWithout>>[]>();
  const queryText = `${query}`;
  useEffect(() => {
    let mounted = true;
    const params = new URLSearchParams(queryText);
    Promise.all(activeFilters(params).map((name) => countWithout(name, params))).then(
      (all) => mounted && setHints(all.filter(({ books }) => books > 0)),
      () => mounted && setHints([]),
    );
    return () => {
      mounted = false;
    };
  }, [queryText]);

  if (!hints) return null;
  if (hints.length) return <FilterHints {...queryProps} hints={hints} />;
  const nearMatches = page.suggestions ?? [];
  const q = query.get('q');
  return (
    <>
      <h2>{q ? t('empty.nothing', { query: q }) : t('empty.no_match')}</h2>
      {nearMatches.length > 0 ? (
        <>
          <p>{t('empty.near_matches')}</p>
          <BookGrid>
            {nearMatches.map(({ book }) => (
              <BookItem key={book.id} book={book} />
            ))}
          </BookGrid>
        </>
      ) : (
        <>
          <p>{t('empty.advice')}</p>
          <Subjects />
        </>
      )}
    </>
  );
}
