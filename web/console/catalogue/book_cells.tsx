// The cells of the catalogue's table that change a book: its price, its stock and its cover.
import { useMutation } from '@tanstack/react-query';
import { useId, useRef, useState, type FormEvent } from 'react';
import { Cover } from '../../shared/cover';
import { money, plain } from '../../shared/money';
import type { Schema } from '../../shared/schema';
import { InputError, errorMessage, fetchJson, renewSession } from '../api';
import { BOOKS, readBook, saveBook, type BookRecord } from '../books';
import type { ReportOutcome } from '../outcome';
import { minorUnits, narrow } from '../parse';
import { useHasScope } from '../session';
import { nameOf, savedMessage } from './book';

export interface CellProps {
  item: Schema<'StockedBook'>;
  report: ReportOutcome;
}

// Saves on Enter or with its button. Leaving the field does not save, because half a price would go on sale.
function NumberForm({
  label,
  value,
  unit,
  save,
}: {
  label: string;
  value: string;
  unit?: string;
  save: (text: string) => Promise<void>;
}) {
  const errorId = useId();
  const input = useRef<HTMLInputElement>(null);
  const [draft, setDraft] = useState<string>();
  const { mutate, reset, error, isPending } = useMutation({
    mutationFn: save,
    scope: { id: BOOKS },
    onSuccess: () => setDraft(undefined),
  });
  const onSubmit = (event: FormEvent) => {
    event.preventDefault();
    input.current?.focus(); // The button is removed after saving.
    if (draft !== undefined && !isPending) mutate(draft);
  };
  if (!useHasScope('catalogue'))
    return (
      <>
        {value} {unit}
      </>
    );
  return (
    <form className="field in-place" onSubmit={onSubmit}>
      <input
        ref={input}
        value={draft ?? value}
        inputMode="decimal"
        autoComplete="off"
        readOnly={isPending}
        aria-label={label}
        aria-invalid={error !== null}
        aria-describedby={errorId}
        onChange={({ target }) => setDraft(target.value)}
        onKeyDown={({ key }) => {
          if (key === 'Escape') {
            setDraft(undefined);
            reset();
          }
        }}
      />
      {draft === undefined ? (
        <span className="soft">{unit}</span>
      ) : (
        <button className="button" aria-disabled={isPending}>
          Save
        </button>
      )}
      {error && (
        <span id={errorId} className="error" role="alert">
          {errorMessage(error)}
        </span>
      )}
    </form>
  );
}

// Reads the book first, because PUT replaces every field.
async function change({ item: { book }, report }: CellProps, fields: Partial<BookRecord>) {
  const stored = await readBook(book.id);
  if (fields.price && money(stored.price) !== money(book.price)) {
    await report('');
    throw new InputError(`The price has changed to ${money(stored.price)}. Save again to replace it.`);
  }
  await report(savedMessage(await saveBook({ ...stored, ...fields }, stored)));
}

export function PriceCell(props: CellProps) {
  const { book } = props.item;
  const { currency } = book.price;
  const save = (text: string) => {
    const minor = minorUnits(text, currency);
    if (!minor) throw new InputError(`Must be an amount above 0, such as ${plain({ currency, minor: 1250 })}.`);
    return change(props, { price: { currency, minor } });
  };
  return (
    <NumberForm
      label={`Price of ${nameOf(book)} in ${currency}`}
      value={plain(book.price)}
      unit={currency}
      save={save}
    />
  );
}

export function OnHandCell(props: CellProps) {
  const save = (text: string) => {
    if (!/^\d{1,7}$/.test(narrow(text))) throw new InputError('Must be a number of copies, such as 0 or 12.');
    return change(props, { stock: Number(narrow(text)) });
  };
  return (
    <NumberForm label={`Copies on hand of ${nameOf(props.item.book)}`} value={`${props.item.on_hand}`} save={save} />
  );
}

const COVER_SIDE_MAX_PIXELS = 1200;

// A photograph exceeds the server's size limit, and its metadata may tell where it was taken.
async function reduceImage(file: File) {
  const image = await createImageBitmap(file).catch(() => {
    throw new InputError('Choose a JPEG, PNG or WebP image.');
  });
  const scale = Math.min(1, COVER_SIDE_MAX_PIXELS / Math.max(image.width, image.height));
  const canvas = new OffscreenCanvas(Math.ceil(image.width * scale), Math.ceil(image.height * scale));
  const context = canvas.getContext('2d')!;
  context.fillStyle = 'white'; // JPEG has no transparency.
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.imageSmoothingQuality = 'high';
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas.convertToBlob({ type: 'image/jpeg', quality: 0.85 });
}

export function CoverButtons({ item: { book }, report }: CellProps) {
  const input = useRef<HTMLInputElement>(null);
  const { mutate, isPending } = useMutation({
    mutationFn: async (file: File | null) => {
      await renewSession(); // The server accepts a large body only when signed in.
      await fetchJson(
        `${BOOKS}/${book.id}/cover`,
        file
          ? { method: 'POST', body: await reduceImage(file), headers: { 'Content-Type': 'application/octet-stream' } }
          : { method: 'DELETE' },
      );
    },
    onSuccess: (_, file) => report(`The cover of ${nameOf(book)} is ${file ? 'saved' : 'removed'}.`),
    onError: (error) => report(`Cover of ${nameOf(book)}: ${errorMessage(error)}`, true),
  });
  return (
    <>
      <button
        className="button text"
        aria-label={`Upload cover of ${nameOf(book)}`}
        aria-disabled={isPending}
        onClick={() => isPending || input.current!.click()}
      >
        Upload cover
      </button>
      <input
        ref={input}
        type="file"
        accept="image/jpeg,image/png,image/webp"
        hidden
        onChange={({ target }) => {
          if (target.files?.[0]) mutate(target.files[0]);
          target.value = '';
        }}
      />
      {book.cover && (
        <button
          className="button text"
          aria-label={`Remove cover of ${nameOf(book)}`}
          onClick={() => confirm(`Remove the cover of ${nameOf(book)}?`) && mutate(null)}
        >
          Remove cover
        </button>
      )}
    </>
  );
}

export const TitleCell = ({ item: { book } }: CellProps) => (
  <div className="book-title">
    <Cover {...book} />
    <div>
      <b>
        <bdi>{nameOf(book)}</bdi>
      </b>
      <p>
        <bdi>{book.authors.join(', ')}</bdi>
      </p>
      <p className="soft">{book.id}</p>
    </div>
  </div>
);
