// Describes an offer by everything that distinguishes it from others of its title. E-mails and printed
// pages get the same text from Formats::description() in src/shop/documents.
import type { Schema } from './schema';

// A book, or the `offer` of an order line with the line's condition.
export type Offer = Schema<'OrderedOffer'> & { condition?: string };
export type OrderedLine = { condition?: string; offer?: Schema<'OrderedOffer'> };

// The texts of the reader's language. A function returns '' for a value that needs no mention.
export interface OfferWords {
  binding: (name: string) => string;
  condition: (name: string) => string;
  language: (code: string) => string;
  edition: (statement: string) => string;
  volume: (series: string, volume: string) => string;
}

export const offerOfLine = ({ offer, condition }: OrderedLine): Offer => ({ ...offer, condition });

// Returns the parts of the description, which are shown with ' · ' between them.
export const describeOffer = (offer: Offer, words: OfferWords): string[] =>
  [
    offer.subtitle,
    offer.authors?.join(', '),
    offer.series?.volume && words.volume(offer.series.name, offer.series.volume),
    offer.publisher,
    offer.edition && words.edition(offer.edition),
    offer.binding && offer.binding !== 'other' && words.binding(offer.binding),
    offer.language && offer.language !== 'und' && words.language(offer.language),
    offer.isbn13 && `ISBN ${offer.isbn13}`,
    offer.condition && offer.condition !== 'new' && words.condition(offer.condition),
    offer.condition_note?.replace(/\n+/g, ' '),
  ].filter((part): part is string => Boolean(part));
