// The one status that the owner sees: an order's state or, once it is paid, how much has been shipped.
import type { Schema } from '../../shared/schema';

const PAID = {
  unshipped: 'To pack',
  partly_shipped: 'Partly shipped',
  shipped: 'Shipped',
  canceled: 'Canceled after payment',
};
const UNPAID = {
  needs_attention: 'Needs attention',
  in_review: 'To review',
  awaiting_payment: 'Awaiting payment',
  rejected: 'Declined',
  failed: 'Failed',
  canceled: 'Canceled',
};

export function statusText(state: Schema<'OrderStatus'>, fulfilment?: Schema<'OrderFulfilment'>): string {
  if (state === 'completed') return PAID[fulfilment?.status as keyof typeof PAID] ?? PAID.unshipped;
  return UNPAID[state as keyof typeof UNPAID] ?? 'Processing';
}

// The choices of the order list's filter, by the API's parameter and its value.
export const STATUS_FILTERS = Object.fromEntries([
  ['', 'Any'],
  ...Object.entries(PAID).map(([value, text]) => [`fulfilment.${value}`, text]),
  ...Object.entries(UNPAID).map(([value, text]) => [`state.${value}`, text]),
]);
