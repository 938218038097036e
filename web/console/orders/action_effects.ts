// Describes why an order needs an operator and what each action will do, given the order from GET
// /admin/v1/orders/{id}. The texts must match the executor's plan_retry and plan_abort
// (admin_commands.cc). Has no side effects.
import { money } from '../../shared/money';
import type { Schema } from '../../shared/schema';
import type { Order } from '../api';
import { plural } from '../format';

export type ListedOrder = Schema<'ListedOrder'>;
export type Address = Schema<'BillingAddress'>;
export interface OrderAction {
  action: 'approve' | 'decline' | 'retry' | 'abort' | 'resolve';
  name: string;
  needsReason?: boolean;
  unavailable?: string; // Set if the action is unavailable: the reason.
  money: string;
  stock: string;
  customer: string;
  afterwards: string;
}

const copies = (order: Order) =>
  plural(
    order.lines.reduce((sum, line) => sum + line.quantity, 0),
    'copy',
    'copies',
  );

const ATTENTION_REASONS: Record<
  string,
  [title: string, attentionDetails: (amount: string, reserved: string) => string]
> = {
  'payment: capture_declined': [
    'The provider declined the capture',
    (amount, reserved) =>
      `It authorised ${amount}, then permanently declined the capture. Nothing was charged; ${reserved} reserved.`,
  ],
  'payment: capture_differs': [
    'The provider captured a different amount',
    (amount) =>
      `Expected ${amount}. The card was charged, so the order cannot be aborted. Resolving it settles the difference.`,
  ],
};

// Title and details of the reason why an order needs attention.
export const attentionTitle = (reason?: string | null) =>
  ATTENTION_REASONS[reason ?? '']?.[0] ?? reason ?? 'No reason recorded';
export const attentionDetails = (order: Order) =>
  ATTENTION_REASONS[order.reason ?? '']?.[1](money(order.totals.grand), copies(order)) ??
  'The executor detected a protocol violation that it cannot resolve automatically.';

// Title of the reason why an order is in review.
export const reviewTitle = (score: number | null) =>
  score === null ? 'Not scored: fraud detection did not respond' : `Flagged: fraud score ${Number(score.toFixed(2))}`;

// Returns the actions for the order's state, each with its effects.
export function actionsFor(order: Order): OrderAction[] {
  const amount = money(order.totals.grand);
  const reserved = copies(order);
  const { actions, payment_discrepancy } = order.operator;
  if (actions.includes('resolve') && payment_discrepancy)
    return [{ action: 'resolve', ...resolutions(amount, reserved)[payment_discrepancy] }];
  if (order.status === 'in_review') return review(amount, reserved);
  if (order.status === 'awaiting_payment') return [ABORT_UNPAID];
  return order.status === 'needs_attention' ? attentionActions(amount, reserved, order.operator) : [];
}

const ABORT_UNPAID: OrderAction = {
  action: 'abort',
  name: 'Abort the order',
  needsReason: true,
  money: 'Nothing is charged. Any hold on the card is released.',
  stock: 'Unchanged.',
  customer: 'Sees that the payment was not completed.',
  afterwards: 'Final. The customer may order again.',
};

type Discrepancy = NonNullable<Order['operator']['payment_discrepancy']>;

const resolutions = (amount: string, reserved: string): Record<Discrepancy, Omit<OrderAction, 'action'>> => ({
  capture_differs: {
    name: 'Resolve and complete the order',
    money: `Anything charged above ${amount} is refunded to the card. A shortfall is written off.`,
    stock: `${reserved} deducted from stock.`,
    customer: 'Sees “completed”.',
    afterwards: 'Final. The order is ready to pack.',
  },
  unsold_capture: {
    name: 'Resolve and refund the payment',
    money: 'The card was charged although the order is not sold. All of it is refunded.',
    stock: 'Nothing is sold.',
    customer: 'Sees that the order was not completed.',
    afterwards: 'Final.',
  },
});

const review = (amount: string, reserved: string): OrderAction[] => [
  {
    action: 'approve',
    name: `Approve and charge ${amount}`,
    money: `${amount} is charged once, when the order is executed.`,
    stock: `${reserved} deducted from stock. If sold out by then, the order fails and nothing is charged.`,
    customer: 'Sees the order proceed.',
    afterwards: 'You can still abort it until it is executed. It is labelled as genuine.',
  },
  {
    action: 'decline',
    name: 'Decline',
    needsReason: true,
    money: 'Nothing is charged. Any hold on the card is released.',
    stock: 'Unchanged.',
    customer: 'Sees that the order was not accepted, but not why.',
    afterwards: 'Final. The customer may order again. A fraud label raises the score of their later orders.',
  },
];

function attentionActions(amount: string, reserved: string, { executor, actions }: Order['operator']): OrderAction[] {
  const aborting = executor?.decision === 'abort';
  const unavailableReason = (action: OrderAction['action'], rejection?: string | null) =>
    actions.includes(action) ? undefined : (rejection ?? 'the executor is unavailable. Try again in a moment');
  return [
    {
      action: 'retry',
      name: 'Retry with the provider',
      unavailable: unavailableReason('retry', executor?.retry_rejection),
      money: aborting
        ? `The void of ${amount} is retried.`
        : `The capture of ${amount} is retried with the same idempotency key: the card is charged at most once.`,
      stock: aborting ? `${reserved} returned to stock after the void.` : `${reserved} deducted from stock once paid.`,
      customer: aborting ? 'Sees “not completed, not charged”.' : 'Sees “completed” if the retry succeeds.',
      afterwards: 'If it fails again, the order returns here within seconds.',
    },
    {
      action: 'abort',
      name: 'Abort the order',
      needsReason: true,
      unavailable: unavailableReason('abort', executor?.abort_rejection),
      money: `The authorisation of ${amount} is voided. Nothing is charged.`,
      stock: `${reserved} returned to stock.`,
      customer: 'Sees “not completed, not charged”.',
      afterwards: 'Final.',
    },
  ];
}
