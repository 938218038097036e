// What narrows a search, and how many books that leaves.
import { useEffect, useRef, useState } from 'react';
import type { BookPage } from './api';
import { Link } from '../shared/router';
import { FILTERS, address, asked, filtersOf, type Asking } from './search_query';

function Filter({ name, page, question, currency }: Asking & { name: string; page: BookPage }) {
  const pressed = useRef<string>();  // a link that moves to the first ones keeps the focus
  const current = question.get(name);
  const books = page.total ?? page.items.length;
  const shown = (page.counts?.[name] ?? []).map(([value, count]) => [`${value}`, count] as const)
    .filter(([value, count]) => value === current || (count > 0 && count < books));  // one that would change nothing is not offered
  if (!shown.length) return null;
  const first = shown.filter(([value], i) => i < 7 || value === current);
  const rest = shown.filter((entry) => !first.includes(entry));
  const entry = ([value, count]: readonly [string, number]) => (
    <li key={value}>
      <Link same href={address(asked(question, { [name]: value === current ? '' : value }))} aria-current={value === current || undefined}
        ref={(link) => { if (pressed.current === value && document.activeElement === document.body) link?.focus(); }}
        onClick={() => { pressed.current = value; }}>
        {FILTERS[name].say(value, currency)} <span className="number soft">{count}</span>
      </Link>
    </li>
  );
  return (
    <div>
      <h2>{FILTERS[name].title}</h2>
      <ul>{first.map(entry)}</ul>
      {rest.length > 0 && <details><summary>{rest.length} more</summary><ul>{rest.map(entry)}</ul></details>}
    </div>
  );
}

// Open where there is room for it.
function useWide() {
  const [wide, setWide] = useState(() => matchMedia('(min-width: 60rem)').matches);
  useEffect(() => {
    const room = matchMedia('(min-width: 60rem)');
    const follow = () => setWide(room.matches);
    room.addEventListener('change', follow);
    return () => room.removeEventListener('change', follow);
  }, []);
  return wide;
}

export function Filters({ page, ...asking }: Asking & { page?: BookPage }) {
  const wide = useWide();
  return (
    <details className="filters" open={wide}>
      <summary>Filters</summary>
      <nav aria-label="Filters">{page && Object.keys(FILTERS).map((name) => <Filter key={name} name={name} page={page} {...asking} />)}</nav>
    </details>
  );
}

// Those that are set, each with the way to be rid of it.
export const Chosen = ({ question, currency }: Asking) => (
  <span>{filtersOf(question).map((name) => (
    <Link key={name} same className="chosen" href={address(asked(question, { [name]: '' }))}>
      {FILTERS[name].say(question.get(name)!, currency)}<span className="unseen">: remove</span>
    </Link>
  ))}</span>
);
