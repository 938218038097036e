// The fields of the refund form that select what is refunded, and their part of the request.
import { money } from '../../shared/money';
import { Checkbox } from '../components';
import { Field } from '../field';
import { descriptionOf, fullNameOf } from '../offer';
import { quantityError, readAmount, readQuantities, type Texts } from './form_values';
import type { Fulfilment, UnmatchedRefund } from './types';

export interface Values {
  kind: string;
  quantities: Texts;
  notRestocked: Record<string, boolean>;
  restockAll: boolean;
  delivery: boolean;
  amount: string;
  bookId: string;
  disputed: string;
  reason: string;
}

const rowsOf = ({ lines }: Fulfilment) =>
  lines
    .flatMap((line) => [
      { ...line, name: `unshipped ${line.book_id}`, available: line.to_ship, returned: false },
      { ...line, name: `returned ${line.book_id}`, available: line.returnable, returned: true },
    ])
    .filter(({ available }) => available > 0);

const readLines = (fulfilment: Fulfilment, { quantities }: Values) =>
  readQuantities(rowsOf(fulfilment), ({ name }) => quantities[name] ?? '');

// Returns the part of the request that selects what is refunded, and the fields that could not be read.
export function selectionOf(fulfilment: Fulfilment, values: Values): { errors: Texts; [field: string]: unknown } {
  if (values.kind === 'all') return { all: true, restock: values.restockAll, errors: {} };
  if (values.kind === 'amount')
    return { ...readAmount(values.amount, fulfilment.paid.currency), book_id: values.bookId || undefined };
  const { chosen, errors } = readLines(fulfilment, values);
  // The API accepts each book once per request.
  const repeated = chosen.find(({ book_id }, i) => chosen[i - 1]?.book_id === book_id);
  if (repeated) errors[repeated.name] = 'Refund the returned and the unshipped copies of a book in two steps.';
  const lines = chosen.map(({ name, book_id, quantity, returned }) => ({
    book_id,
    quantity,
    returned,
    restock: !values.notRestocked[name],
  }));
  return {
    lines: lines.length > 0 ? lines : undefined,
    delivery: (values.delivery && fulfilment.delivery_refundable.minor > 0) || undefined,
    errors,
  };
}

interface FieldsProps {
  fulfilment: Fulfilment;
  unmatched?: UnmatchedRefund;
  values: Values;
  errors: Texts;
  change: (part: Partial<Values>) => void;
}

function LineFields({ fulfilment, values, errors, change }: FieldsProps) {
  const { chosen } = readLines(fulfilment, values);
  return (
    <>
      <div className="quantities">
        {rowsOf(fulfilment).map((row) => (
          <div
            key={row.name}
            role="group"
            aria-label={`${fullNameOf(row)}, ${row.returned ? 'returned' : 'not shipped'}`}
          >
            <Field
              label={`${row.title}, ${row.returned ? 'returned' : 'not shipped'}`}
              value={values.quantities[row.name] ?? ''}
              error={quantityError(errors, row, chosen)}
              inputMode="numeric"
              hint={`of ${row.available}`}
              onChange={(text) => change({ quantities: { ...values.quantities, [row.name]: text } })}
            />
            <Checkbox
              checked={!values.notRestocked[row.name]}
              onChange={(restock) => change({ notRestocked: { ...values.notRestocked, [row.name]: !restock } })}
            >
              Put back in stock
            </Checkbox>
            <p className="offer soft">
              <bdi>{[`${money(row.unit_price)} each`, descriptionOf(row)].filter(Boolean).join(' · ')}</bdi>
            </p>
          </div>
        ))}
      </div>
      {fulfilment.delivery_refundable.minor > 0 && (
        <Checkbox checked={values.delivery} onChange={(delivery) => change({ delivery })}>
          Refund the delivery, {money(fulfilment.delivery_refundable)}
        </Checkbox>
      )}
    </>
  );
}

function AmountFields({ fulfilment: { refundable, lines }, unmatched, values, errors, change }: FieldsProps) {
  const books = { '': 'The whole order', ...Object.fromEntries(lines.map((line) => [line.book_id, fullNameOf(line)])) };
  const limit = lines.find(({ book_id }) => book_id === values.bookId)?.refundable ?? refundable;
  return (
    <div className="book-fields">
      {!unmatched && (
        <Field
          label={`Amount in ${refundable.currency}`}
          value={values.amount}
          error={errors['/amount']}
          wide
          inputMode="decimal"
          hint={`At most ${money(limit)}.`}
          onChange={(amount) => change({ amount })}
        />
      )}
      <Field
        label="For"
        value={values.bookId}
        choices={books}
        wide
        onChange={(bookId) => change({ bookId })}
        hint="A later refund of this is lower by the amount. Stock and the books to ship do not change."
      />
    </div>
  );
}

export function Selection(props: FieldsProps) {
  const {
    fulfilment: { refundable },
    unmatched,
    values,
    change,
  } = props;
  if (values.kind === 'lines') return <LineFields {...props} />;
  if (values.kind === 'amount') return <AmountFields {...props} />;
  return (
    <div>
      <p>
        {!unmatched && `Refunds the remaining ${money(refundable)}. `}Shipped books count as returned, and the others
        will not be shipped.
      </p>
      <Checkbox checked={values.restockAll} onChange={(restockAll) => change({ restockAll })}>
        Put the books back in stock
      </Checkbox>
    </div>
  );
}
