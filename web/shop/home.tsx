// What the home page shows above the list of all books.
import { apiRequest, cacheBooks } from './api';
import { useOptional } from './cache';
import { BookItem, BookSection, SECTION_BOOKS } from './components';
import { language, t } from './messages';
import { useShop } from './shop_info';
import { ForYou } from './suggestions';
import type { Schema } from '../shared/schema';

const HIGHLIGHTS_URL = `/v1/highlights?limit=${SECTION_BOOKS}`; // routes.json preloads it.
// The new books are not last, because the list below starts with the same ones.
const LISTS = ['picks', 'new_books', 'bestsellers'] as const;

async function readHighlights() {
  const { body } = await apiRequest<Schema<'Highlights'>>(HIGHLIGHTS_URL);
  for (const name of LISTS) cacheBooks(body[name]);
  return body;
}

function Introduction() {
  const texts = useShop().shop?.introduction ?? {};
  const code = language in texts ? language : Object.keys(texts)[0];
  return code ? (
    <div className="introduction">
      <p lang={code} dir="auto">
        {texts[code]}
      </p>
    </div>
  ) : null;
}

export function Highlights() {
  const lists = useOptional(HIGHLIGHTS_URL, readHighlights);
  return (
    <>
      <Introduction />
      <ForYou />
      {lists &&
        LISTS.map((name) => (
          <BookSection key={name} title={t(`home.${name}`)}>
            {lists[name].map((book) => (
              <BookItem key={book.id} book={book} />
            ))}
          </BookSection>
        ))}
    </>
  );
}
