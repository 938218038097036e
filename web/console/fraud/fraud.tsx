// Fraud page: the scorer in use, the labels, and the block and allow lists.
import { Labels } from './labels';
import { Lists } from './lists';
import { Scorer } from './scorer';

export const Fraud = () => (
  <main id="main" className="fraud" tabIndex={-1}>
    <h1>Fraud detection</h1>
    <Scorer />
    <Lists />
    <Labels />
  </main>
);
