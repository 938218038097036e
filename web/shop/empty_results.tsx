// When there is nothing: what was near, which filter is in the way, where else to look.
import { useEffect, useState } from 'react';
import { readBooks, type BookPage } from './api';
import { BookItem, Shelf } from './parts';
import { Link } from '../shared/router';
import { FILTERS, address, asked, filtersOf, type Asking } from './search_query';

const SUBJECTS_SHOWN = 14;

// How many books there were without one of the filters.
async function without(name: string, question: URLSearchParams) {
  const other = asked(question, { [name]: '' });
  const { items, total, next_cursor } = await readBooks(new URLSearchParams([...other, ['limit', '100']]));
  const books = next_cursor ? total ?? items.length : items.length;
  const said = books === 1 ? 'is 1' : `are ${books}${next_cursor && total === undefined ? ' and more' : ''}`;
  return { name, value: question.get(name)!, other, books, said };
}

function Wider({ question, currency, wider }: Asking & { wider: Awaited<ReturnType<typeof without>>[] }) {
  const q = question.get('q');
  return (
    <>
      <h2>{q ? `Nothing for “${q}” with these filters.` : 'No book is all of that.'}</h2>
      <ul>{wider.map(({ name, value, other, said }) => (
        <li key={name}><Link same href={address(other)}>Without “{FILTERS[name].say(value, currency)}”</Link> there {said}.</li>
      ))}</ul>
    </>
  );
}

function Subjects() {
  const [subjects, setSubjects] = useState<string[]>([]);
  useEffect(() => {
    let here = true;
    readBooks(new URLSearchParams({ limit: '1' }))
      .then(({ counts }) => here && setSubjects(counts?.subject?.map(([subject]) => `${subject}`) ?? []), () => {});
    return () => { here = false; };
  }, []);
  return (
    <ul className="subjects">{subjects.slice(0, SUBJECTS_SHOWN).map((subject) => (
      <li key={subject}><Link same href={address(new URLSearchParams({ subject }))}>{subject}</Link></li>
    ))}</ul>
  );
}

export function Nothing({ page, ...asking }: Asking & { page: BookPage }) {
  const { question } = asking;
  const [wider, setWider] = useState<Awaited<ReturnType<typeof without>>[]>();
  useEffect(() => {
    let here = true;
    Promise.all(filtersOf(question).map((name) => without(name, question)))
      .then((all) => here && setWider(all.filter(({ books }) => books > 0)), () => here && setWider([]));
    return () => { here = false; };
  }, [`${question}`]);

  if (!wider) return null;
  if (wider.length) return <Wider {...asking} wider={wider} />;
  const near = page.suggestions ?? [];
  const q = question.get('q');
  return (
    <>
      <h2>{q ? `We have nothing for “${q}”.` : 'No book is all of that.'}</h2>
      {near.length > 0
        ? <><p>Did you mean one of these?</p><Shelf>{near.map(({ book }) => <BookItem key={book.id} book={book} />)}</Shelf></>
        : <><p>A surname or one word of the title is often enough. Or look around:</p><Subjects /></>}
    </>
  );
}
