// The table of bibliographic details on the book page.
import { Fragment, type ReactNode } from 'react';
import type { Book } from './api';
import { formatCalendarDate, languageName, valueName } from './components';
import { hasMessage, rich, t } from './messages';
import { searchUrl } from './search_query';
import { LOCALE } from '../shared/locale';
import { Link } from '../shared/router';

const separated = (nodes: ReactNode[], separator = ', ') =>
  nodes.map((node, index) => (
    <Fragment key={index}>
      {index > 0 && separator}
      {node}
    </Fragment>
  ));

const filterLink = (filter: string, value: string) => (
  <Link href={searchUrl(new URLSearchParams({ [filter]: value }))}>
    <bdi>{value}</bdi>
  </Link>
);

// Links each name to that person's books.
export const People = ({ names }: { names: string[] }) => (
  <span translate="no">{separated(names.map((name) => filterLink('author', name)))}</span>
);

// A fact without a value is not shown.
type Fact = [label: string, value: ReactNode];

function contributorFacts({ contributors = [] }: Book): Fact[] {
  return [...new Set(contributors.map(({ role }) => role))].map((role) => {
    const key: string = `role.${role}`;
    return [
      t(hasMessage(key) ? key : 'role.other'),
      <People names={contributors.filter((person) => person.role === role).map(({ name }) => name)} />,
    ];
  });
}

function seriesText({ name, volume }: NonNullable<Book['series']>): ReactNode {
  const series = filterLink('series', name);
  return volume ? rich('book.series_volume', { series, volume }) : series;
}

export function BookFacts({ book }: { book: Book }) {
  const { series, publisher, publication_date: date, year, subjects, other_titles: otherTitles = [] } = book;
  const facts: Fact[] = [
    ...contributorFacts(book),
    [t('book.series'), series && seriesText(series)],
    [
      t('book.other_titles'),
      otherTitles.length > 0 &&
        separated(
          otherTitles.map((title) => <bdi>{title}</bdi>),
          ' · ',
        ),
    ],
    [t('book.publisher'), publisher && filterLink('publisher', publisher)],
    [t('book.publication_date'), date && formatCalendarDate(date)],
    [t('book.edition'), book.edition && <bdi>{book.edition}</bdi>],
    [t('book.pages'), book.page_count?.toLocaleString(LOCALE)],
    [t('book.first_published'), year !== undefined && (year < 0 ? t('book.year_bc', { year: -year }) : `${year}`)],
    [t('book.language'), book.language !== 'und' && languageName(book.language)],
    [t('book.isbn'), book.isbn13 && <span className="number">{book.isbn13}</span>],
    [t('book.barcodes'), book.barcodes?.join(', ')],
    [t('book.supplier'), valueName('supplier_availability', book.supplier_availability)],
    [t('book.subjects'), subjects.length > 0 && separated(subjects.map((subject) => filterLink('subject', subject)))],
  ];
  return (
    <dl className="facts">
      {facts.map(
        ([label, value], index) =>
          value && (
            <Fragment key={index}>
              <dt>{label}</dt>
              <dd>{value}</dd>
            </Fragment>
          ),
      )}
    </dl>
  );
}
