// Selects the notice for a rejected or unresolved submit attempt.
import type { FieldError } from './api';
import { EARLIER_ORDER_CODES, isSending } from './submit_attempt';
import type { Line, SubmitAttempt, Rejection } from './storage';
import { titleOf } from './cart_lines';
import { t } from './messages';
import { voucherErrorOf } from './quote';
import { fieldsNotice, itemMessage, notice, type Notice } from './problems';

export interface FormNotice extends Notice {
  details?: { text: string; bookId?: string }[]; // Errors that belong to no form field.
  fields?: number; // Number of invalid fields at the time of the rejection.
}

const isDecline = ({ code }: FieldError) => code === 'card_declined' || code === 'processing_error';

// `sent` holds the lines of the rejected request, to which the pointers refer by position.
const itemDetails = (errors: FieldError[], sent: Line[]) =>
  errors.flatMap(({ pointer, code }) => {
    const line: Line | undefined = sent.filter(({ quantity }) => quantity > 0)[Number(pointer.split('/')[2])];
    const text = pointer.startsWith('/items') && itemMessage(code, line && titleOf(line));
    return text ? { text, bookId: line?.item.book_id } : [];
  });

export function rejectionNotice(
  { code, errors, orderId }: Rejection,
  otherErrors: FieldError[],
  fields: number,
  sent: Line[],
): FormNotice {
  if (!fields && voucherErrorOf({ code, errors })) return notice('voucher_rejected');
  const cartInvalid = code === 'validation_failed' && otherErrors.some(({ pointer }) => pointer.startsWith('/items'));
  const noticeCode = cartInvalid ? 'books' : code;
  return {
    ...(fields > 0 && !errors.some(isDecline) ? { ...fieldsNotice(fields), fields } : notice(noticeCode)),
    ...(EARLIER_ORDER_CODES.includes(code) && orderId && { link: [t('checkout.see_order'), `/orders/${orderId}`] }),
    details: itemDetails(otherErrors, sent),
    ...(code === 'order_lost' && orderId && { details: [{ text: t('checkout.order_number', { id: orderId }) }] }),
  };
}

// Returns the notice for a quote that was rejected because of the cart. The totals explain the other rejections.
export const cartNotice = (problem: Rejection | undefined, lines: Line[]) =>
  problem && !problem.errors.some(({ pointer }) => pointer.includes('_address'))
    ? rejectionNotice(problem, problem.errors, 0, lines)
    : undefined;

// Returns the notice for an unresolved attempt, or undefined if there is nothing to report yet.
export function pendingNotice(attempt: SubmitAttempt, own: { id?: string; lastCode?: string }): FormNotice | undefined {
  if (!isSending(attempt)) return notice('checking');
  if (attempt.id !== own.id) return notice('other_tab');
  return own.lastCode ? notice(own.lastCode) : undefined;
}
