// The covers of an order. Its lines lack the authors, which select a cover's design.
import { useEffect, useState } from 'react';
import { readBook } from './api';
import { useStableList } from '../shared/hooks';

const COVERS_MAX = 4;

const readAuthors = (id: string) =>
  readBook(id).then(
    (book) => book.authors,
    () => [],
  );

// Returns the first books of an order for <Covers>, or undefined while their authors load.
export function useOrderCovers(lines: { book_id: string; title: string }[]) {
  const [authors, setAuthors] = useState<Map<string, string[]>>();
  const shown = lines.slice(0, COVERS_MAX);
  const ids = useStableList(shown.map(({ book_id }) => book_id));
  useEffect(() => {
    let current = true;
    Promise.all(ids.map(readAuthors)).then((all) => current && setAuthors(new Map(ids.map((id, i) => [id, all[i]]))));
    return () => {
      current = false;
    };
  }, [ids]);
  return authors && shown.map(({ book_id: id, title }) => ({ id, title, authors: authors.get(id) ?? [] }));
}
