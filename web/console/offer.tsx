// Names the book of an order line, with the description that the buyer saw.
import { describeOffer, offerOfLine, type OfferWords, type OrderedLine } from '../shared/offer';
import { BINDINGS, CONDITIONS } from './format';

const languages = new Intl.DisplayNames('en', { type: 'language' });

const WORDS: OfferWords = {
  binding: (name) => BINDINGS[name as keyof typeof BINDINGS],
  condition: (name) => CONDITIONS[name as keyof typeof CONDITIONS] ?? CONDITIONS.used,
  language: (code) => (code === 'en' ? '' : (languages.of(code) ?? code)),
  edition: (statement) => `Edition: ${statement}`,
  volume: (series, volume) => `${series}, volume ${volume}`,
};

type Line = OrderedLine & { title: string };

export const descriptionOf = (line: OrderedLine) => describeOffer(offerOfLine(line), WORDS).join(' · ');

// For places that have room for one text only.
export const fullNameOf = (line: Line) => [line.title, descriptionOf(line)].filter(Boolean).join(' · ');

export const LineName = ({ line }: { line: Line }) => (
  <>
    <bdi>{line.title}</bdi> <bdi className="offer soft">{descriptionOf(line)}</bdi>
  </>
);
