// Values that are derived from an order's fulfilment. Has no side effects.
import type { Fulfilment } from './types';

export const lineOf = ({ lines }: Fulfilment, bookId: string) =>
  lines.find(({ book_id }) => book_id === bookId) ?? { title: bookId };

export const hasOpenDispute = ({ disputes }: Fulfilment) => disputes.some(({ status }) => status === 'open');

export const hasOpenWithdrawal = ({ withdrawals }: Fulfilment) => withdrawals.some(({ open }) => open);

export const hasCopiesToShip = ({ lines }: Fulfilment) => lines.some(({ to_ship }) => to_ship > 0);

export const canShip = (fulfilment: Fulfilment) =>
  hasCopiesToShip(fulfilment) &&
  fulfilment.refundable.minor > 0 &&
  !hasOpenWithdrawal(fulfilment) &&
  fulfilment.disputes.every(({ status, reason }) => status === 'won' || (status !== 'open' && reason !== 'fraudulent'));

export const hasPackingSlip = (fulfilment: Fulfilment) =>
  canShip(fulfilment) && fulfilment.unmatched_refunds.length === 0;
