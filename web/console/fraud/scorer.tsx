// The scorer in use and the stored models, with their promotion and demotion.
import { useState } from 'react';
import type { Schema } from '../../shared/schema';
import { fetchJson } from '../api';
import { day } from '../format';
import { useChange, useResource } from '../requests';
import { NeedsScope, useToken } from '../session';
import { Section, Table } from './section';

const PROMOTION_MS = 30_000;

export function Scorer() {
  const { data, error, reload } = useResource<Schema<'FraudModelList'>>('/admin/v1/fraud/models');
  const { run, status } = useChange(reload);
  const permitted = useToken().scopes.includes('cluster');
  const [confirming, setConfirming] = useState<{ path: string; effect: string; action: string; done: string } | null>(
    null,
  );
  const post = (path: string, done: string) => {
    setConfirming(null);
    run(() => fetchJson(`/admin/v1/fraud/models/${path}`, { method: 'POST' }, PROMOTION_MS).then(() => done));
  };
  const active = data?.items.find(({ state }) => state === 'active');
  return (
    <Section title="Scoring" loaded={data !== null} error={error} retry={reload}>
      <p>
        {active?.error ? (
          'The active model cannot be loaded. Each instance keeps its last valid scorer, or uses the rules after a restart.'
        ) : active ? (
          <>
            The model <code>{active.version}</code> scores orders. Lists and rules can still force a verdict, which the
            order then shows.
          </>
        ) : (
          <>
            The rules <code>{data?.rules_version}</code> score orders.
          </>
        )}{' '}
        {data?.items.length ? (
          'A model is promoted only if it has beaten the current scorer on later orders.'
        ) : (
          <>
            Once 30 orders are labelled as fraud, <code>./bookstore fraud train</code> can fit a model.
          </>
        )}
      </p>
      <Table name="Stored models" headers={['Model', 'State', 'Created', 'By']}>
        {data?.items.map(({ version, state, created_at, created_by, error: invalid }) => (
          <tr key={version}>
            <td className="nowrap">
              <code>{version}</code>
            </td>
            <td>
              {state}
              {invalid && (
                <>
                  , <strong className="bad">invalid</strong>: {invalid}
                </>
              )}
            </td>
            <td className="nowrap">{day(created_at)}</td>
            <td>{created_by}</td>
            <td>
              {permitted &&
                (state === 'active' ? (
                  <button
                    className="plain"
                    onClick={() =>
                      setConfirming({
                        path: 'demote',
                        effect: `The rules will score new orders instead of the model ${version}.`,
                        action: 'Use the rules',
                        done: 'The rules score orders again.',
                      })
                    }
                  >
                    Return to the rules
                  </button>
                ) : (
                  !invalid && (
                    <button
                      className="plain"
                      aria-label={`Promote ${version}`}
                      onClick={() =>
                        setConfirming({
                          path: `${encodeURIComponent(version)}/promote`,
                          effect: `The model ${version} will decide which new orders are approved, held or rejected.`,
                          action: 'Use the model',
                          done: `The model ${version} is active.`,
                        })
                      }
                    >
                      Promote
                    </button>
                  )
                ))}
            </td>
          </tr>
        )) ?? []}
      </Table>
      {confirming && (
        <div className="notice">
          <p>{confirming.effect}</p>
          <p className="actions">
            <button className="button" onClick={() => post(confirming.path, confirming.done)}>
              {confirming.action}
            </button>{' '}
            <button className="button second" onClick={() => setConfirming(null)}>
              Cancel
            </button>
          </p>
        </div>
      )}
      {Boolean(data?.items.length) && (
        <NeedsScope scope="cluster" task="Changing the scorer">
          {null}
        </NeedsScope>
      )}
      {status}
    </Section>
  );
}
