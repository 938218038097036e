// Types of the admin API's fraud routes, and descriptions of their codes. Has no side effects.
import type { Schema } from '../../shared/schema';

export type Scoring = Schema<'FraudScoring'>;
export type OrderFraud = Schema<'OrderFraud'>;
export type ListEntry = Schema<'FraudListEntry'>;

export const SUBJECTS: Record<string, string> = {
  card: 'card',
  email: 'e-mail address',
  address: 'billing address',
  recipient: 'gift recipient',
  network: 'network',
};

const REASONS: Record<string, string> = {
  card_country_differs: 'card country differs from the address',
  ip_country_differs: 'IP country differs from the address',
  email_country_differs: 'e-mail country differs from the address',
  card_declines: 'card declined several times in the last hour',
  many_of_one_title: 'many copies of one book',
  quantity_max: 'copies of one book',
  amount_over_mean: 'amount compared with earlier orders of this e-mail address',
  card_amount_over_mean: 'amount compared with earlier orders of this card',
};
const COUNTS: Record<string, string> = {
  attempts: 'orders',
  declines: 'declined payments',
  cards: 'different cards',
  emails: 'different e-mail addresses',
  addresses: 'different addresses',
  frauds: 'confirmed frauds',
  fraud_cards: 'cards with confirmed fraud',
};
const UNITS: Record<string, string> = { min: 'minute', h: 'hour', d: 'day' };

// Describes a rule code or the name of a model's feature.
export function describeReason(code: string): string {
  const [, subject, count, length, unit] = code.match(/^([a-z]+)_(\w+)_(\d+)(min|h|d)$/) ?? [];
  if (SUBJECTS[subject] && COUNTS[count])
    return `${COUNTS[count]} for this ${SUBJECTS[subject]} in ${length} ${UNITS[unit]}${length === '1' ? '' : 's'}`;
  const [, kind, listed] = code.match(/^(confirmed_fraud|blocked|allowed)_([a-z]+)$/) ?? [];
  if (SUBJECTS[listed])
    return kind === 'confirmed_fraud'
      ? `confirmed fraud for this ${SUBJECTS[listed]}`
      : `${SUBJECTS[listed]} was on the ${kind.slice(0, -2)} list`;
  return REASONS[code] ?? code.replaceAll('_', ' ');
}

// A model's score is a probability, and that of the rules is not.
export const describeScore = ({ scorer, score }: Scoring) =>
  scorer === 'model'
    ? `${Number((100 * score).toPrecision(2))} % probability of fraud`
    : `score ${Number(score.toFixed(2))}`;

export const describeEntry = ({ list, subject }: ListEntry) =>
  `The ${SUBJECTS[subject] ?? subject} is on the ${list} list.`;
