// Keeps the checkout's quote (POST /v1/quotes) current. The page computes no total of its own.
import { useEffect, useState } from 'react';
import { Problem, apiRequest, isPermanent, type Quote } from './api';
import { useReturnCount } from './cache';
import type { Form, Values } from './form';
import { quoteRequest } from './request';
import type { Line } from './storage';
import type { useLines } from './cart_lines';
import { useLatestCallback } from '../shared/hooks';

const TYPING_MS = 150; // Delay before a request, because a region can be typed.
const RETRY_MS = 3000;
const READING_MS = 500; // How long a new total is shown before it can be ordered.

// The outcome of the request that `inputs` identifies. Has neither member if there was no response.
interface Result {
  inputs: string;
  quote?: Quote;
  problem?: Problem;
}

// Returns the code of the error about the voucher, if there is one.
export const voucherErrorOf = ({ code, errors }: Pick<Problem, 'code' | 'errors'>) =>
  code === 'too_many_voucher_tries' ? code : errors.find(({ pointer }) => pointer === '/voucher')?.code;

// Removes the voucher from the order. Its code stays in the field, with the error.
export function dropVoucher(form: Form, code: string) {
  form.set('voucher', '');
  form.set('voucher_error', code);
}

// Returns true once `total` has been on screen for READING_MS.
function useWasShown(total?: string): boolean {
  const [shown, setShown] = useState<string>();
  useEffect(() => {
    if (!total) return undefined;
    const timer = setTimeout(() => setShown(total), READING_MS);
    return () => clearTimeout(timer);
  }, [total]);
  return total !== undefined && shown === total;
}

// Requests a quote whenever the cart, its prices, the destination, the delivery method or the voucher
// changes, after `renew()` and on a return to the tab. Returns:
// - `quote` or `problem`: the response for the present inputs.
// - `shown`: the quote to display, which is the previous one while a request is in flight.
// - `pending`: there is no response yet, or its total has only just appeared. `offline`: requests fail.
// - `quoteFor`: returns the quote if it is not pending and applies to the given form values.
export function useQuote(form: Form, { lines, ready, refresh }: ReturnType<typeof useLines>) {
  const [result, setResult] = useState<Result>();
  const [renewals, setRenewals] = useState(0);
  // Only on request of the server, because each keystroke in the postal code then needs a new quote.
  const [withPostalCode, setWithPostalCode] = useState(false);
  const returnCount = useReturnCount();
  const inputsOf = (values: Values) =>
    JSON.stringify([
      quoteRequest(values, lines, withPostalCode),
      lines.map(({ book }) => book?.price),
      renewals,
      returnCount,
    ]);
  const inputs = inputsOf(form.values);
  const body = quoteRequest(form.values, lines, withPostalCode);
  const needed = Boolean(body.shipping_address.country) && body.items.length > 0;

  // Requests the quote for `inputs` until there is a response. Returns a function that stops.
  const startRequests = useLatestCallback(() => {
    const stop = new AbortController();
    const onError = (error: unknown) => {
      if (stop.signal.aborted) return;
      const problem = error instanceof Problem ? error : undefined;
      const concerns = (prefix: string) => problem?.errors.some(({ pointer }) => pointer.startsWith(prefix));
      const voucherError =
        body.voucher && problem && (problem.code === 'total_below_minimum' ? problem.code : voucherErrorOf(problem));
      if (voucherError) return dropVoucher(form, voucherError);
      if (body.shipping_class && concerns('/shipping_class')) return form.set('shipping_class', '');
      if (!withPostalCode && concerns('/shipping_address/postal_code')) return setWithPostalCode(true);
      if (concerns('/items')) refresh();
      if (isPermanent(problem)) return setResult({ inputs, problem });
      setResult({ inputs });
      timer = window.setTimeout(request, RETRY_MS);
    };
    const request = () =>
      apiRequest<Quote>('/v1/quotes', { method: 'POST', body, signal: stop.signal }).then((response) => {
        if (!stop.signal.aborted) setResult({ inputs, quote: response.body });
      }, onError);
    let timer = window.setTimeout(request, result ? TYPING_MS : 0);
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  });
  useEffect(() => (needed && ready ? startRequests() : undefined), [inputs, needed, ready, startRequests]);

  const current = result?.inputs === inputs ? result : undefined;
  const { quote, problem } = current ?? {};
  const wasShown = useWasShown(quote && JSON.stringify(quote.totals.grand));
  return {
    quote,
    problem,
    shown: needed ? result?.quote : undefined,
    pending: needed && !problem && !wasShown,
    offline: current !== undefined && !quote && !problem,
    quoteFor: (values: Values) => (wasShown && inputsOf(values) === inputs ? quote : undefined),
    renew: () => setRenewals((count) => count + 1),
  };
}

// Returns the lines with the quote's prices, which are newer than those of the books.
export const withQuotedPrices = (lines: Line[], quote?: Quote): Line[] =>
  lines.map((line) => {
    const price = quote?.lines.find(({ book_id }) => book_id === line.item.book_id)?.unit_price;
    return price && line.book ? { ...line, book: { ...line.book, price } } : line;
  });
