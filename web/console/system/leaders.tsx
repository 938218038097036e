// Table of the last hour's leader changes, as observed by the orchestrator that serves this page.
import type { Schema } from '../../shared/schema';
import { RichText } from '../components';
import { count, duration, time } from '../format';
import { useResource } from '../requests';
import { nameOf } from './state';

const SHOWN = 12;
const name = (id: number) => nameOf({ id, address: '' });

function Row({ change }: { change: Schema<'LeaderChangeList'>['items'][number] }) {
  const { at, leader: id, term, previous_leader, leaderless_ms } = change;
  return (
    <tr>
      <td>
        <time>{time(at)}</time>
      </td>
      <th scope="row">
        <RichText>{name(id)}</RichText>
      </th>
      <td>term {count(term)}</td>
      <td>
        {previous_leader === null ? (
          'already leader when monitoring started'
        ) : (
          <RichText>{`after ${name(previous_leader)}; no leader for at most ${duration(leaderless_ms)}`}</RichText>
        )}
      </td>
    </tr>
  );
}

// `leader` is the current leader. The list is reloaded when it changes.
export function Leaders({ leader }: { leader?: string }) {
  const { data } = useResource<Schema<'LeaderChangeList'>>('/admin/v1/leaders', { version: leader });
  if (!data) return null;
  const changes = [...data.items].reverse();
  return (
    <section aria-labelledby="leaders-title">
      <h2 id="leaders-title">Leaders in the last hour</h2>
      {changes.length === 0 ? (
        <p className="soft">No leader changes.</p>
      ) : (
        <table className="leaders">
          <thead className="visually-hidden">
            <tr>
              {['Since', 'Leader', 'Term', 'Previous'].map((head) => (
                <th key={head} scope="col">
                  {head}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {changes.slice(0, SHOWN).map((change) => (
              <Row key={change.term} change={change} />
            ))}
          </tbody>
        </table>
      )}
      {changes.length > SHOWN && (
        <p className="soft">
          And {count(changes.length - SHOWN)} earlier changes: <code>./bookstore cluster why</code>
        </p>
      )}
    </section>
  );
}
