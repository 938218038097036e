// The checkout's list of books, and how it differs from the shopper's choice.
import type { ReactNode } from 'react';
import type { Line } from './storage';
import { noteOf, titleOf } from './cart_lines';
import { Covers, OfferDescription, Title, money } from './components';
import { rich, t } from './messages';

const LineTitle = ({ line }: { line: Line }) => <Title title={titleOf(line)} language={line.book?.language} />;

function SummaryLine({ line }: { line: Line }) {
  const { book, quantity } = line;
  if (!quantity)
    return (
      <li>
        <p>
          <s>
            <LineTitle line={line} />
          </s>
        </p>
        <p className="number">{t('checkout.not_included')}</p>
      </li>
    );
  return (
    <li>
      <p>
        <LineTitle line={line} />
        {quantity > 1 && <span className="soft"> × {quantity}</span>}
        {book && <OfferDescription offer={book} />}
      </p>
      <p className="number">{book && money({ ...book.price, minor: book.price.minor * quantity })}</p>
    </li>
  );
}

export const Summary = ({ lines, children }: { lines: Line[]; children?: ReactNode }) => (
  <aside className="summary" aria-label={t('checkout.summary')}>
    <Covers books={lines.flatMap(({ book, quantity }) => (book && quantity > 0 ? book : []))} />
    <ul>
      {lines.map((line) => (
        <SummaryLine key={line.item.book_id} line={line} />
      ))}
    </ul>
    {children}
  </aside>
);

// Lists how the order differs from what the shopper chose. It stands next to the order button, because
// on a phone the summary is out of view by then. `cartChanged`: the cart was changed outside this page.
export function Changes({ lines, cartChanged }: { lines: Line[]; cartChanged: boolean }) {
  const changed = lines.filter(noteOf);
  if (!changed.length && !cartChanged) return null;
  return (
    <div className="notice wait changes" role="status">
      <p>{t(cartChanged ? 'checkout.cart_changed' : 'checkout.changes')}</p>
      {(cartChanged ? lines : changed).map((line) => (
        <p key={line.item.book_id}>
          {rich('checkout.change', {
            title: <LineTitle line={line} />,
            note:
              line.most === 0 && line.book
                ? t('checkout.sold_out')
                : noteOf(line) || t('checkout.copies', { count: line.quantity }),
          })}
        </p>
      ))}
    </div>
  );
}
