// What the home page shows above the list of all books.
import { apiRequest, cacheBooks } from './api';
import { useOptional } from './cache';
import { BookItem, BookSection, SECTION_BOOKS } from './components';
import { language, t } from './messages';
import { useShop } from './shop_info';
import { ForYou, useForYou } from './suggestions';
import type { Schema } from '../shared/schema';

const HIGHLIGHTS_URL = `/v1/highlights?limit=${SECTION_BOOKS}`; // routes.json preloads it.
const LISTS = ['picks', 'new_books', 'bestsellers'] as const;

async function readHighlights() {
  const { body } = await apiRequest<Schema<'Highlights'>>(HIGHLIGHTS_URL);
  for (const name of LISTS) cacheBooks(body[name]);
  return body;
}

function Introduction({ texts = {} }: { texts?: Record<string, string> }) {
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
  const { value: lists, pending } = useOptional(HIGHLIGHTS_URL, readHighlights);
  const forYou = useForYou();
  const { shop, offline } = useShop();
  // The rows appear together in a reserved space, so that none moves what the shopper already sees.
  if (pending || forYou.pending || (!shop && !offline)) return <div className="highlights-pending" />;
  return (
    <>
      <Introduction texts={shop?.introduction} />
      <ForYou items={forYou.items} />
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
