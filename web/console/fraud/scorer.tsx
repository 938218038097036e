// The scorer in use and the stored models, with their promotion and demotion.
import { useState, type ReactNode } from 'react';
import type { Schema } from '../../shared/schema';
import { fetchJson } from '../api';
import { day } from '../format';
import { useChange, useResource } from '../requests';
import { NeedsScope, useToken } from '../session';
import { Section, Table } from './section';

type ModelList = Schema<'FraudModelList'>;
type Model = ModelList['items'][number];

// A request, with the texts of its confirmation and of its success.
interface ScorerChange {
  path: string;
  effect: string;
  action: string;
  done: string;
}

const PROMOTION_MS = 30_000;

const demotionOf = (version: string): ScorerChange => ({
  path: 'demote',
  effect: `The rules will score new orders instead of the model ${version}.`,
  action: 'Use the rules',
  done: 'The rules score orders again.',
});

const promotionOf = (version: string): ScorerChange => ({
  path: `${encodeURIComponent(version)}/promote`,
  effect: `The model ${version} will decide which new orders are approved, held or rejected.`,
  action: 'Use the model',
  done: `The model ${version} is active.`,
});

function ActiveScorer({ models }: { models?: ModelList }) {
  const active = models?.items.find(({ state }) => state === 'active');
  if (!active)
    return (
      <>
        The rules <code>{models?.rules_version}</code> score orders.
      </>
    );
  if (active.error)
    return 'The active model cannot be loaded. Each instance keeps its last valid scorer, or uses the rules after a restart.';
  return (
    <>
      The model <code>{active.version}</code> scores orders. Lists and rules can still force a verdict, which the order
      then shows.
    </>
  );
}

function ModelAction({ model, propose }: { model: Model; propose: (change: ScorerChange) => void }) {
  const { version, state, error } = model;
  if (state === 'active')
    return (
      <button className="plain" onClick={() => propose(demotionOf(version))}>
        Return to the rules
      </button>
    );
  if (error) return null;
  return (
    <button className="plain" aria-label={`Promote ${version}`} onClick={() => propose(promotionOf(version))}>
      Promote
    </button>
  );
}

function ModelRow({ model, children }: { model: Model; children: ReactNode }) {
  const { version, state, created_at, created_by, error: invalid } = model;
  return (
    <tr>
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
      <td>{children}</td>
    </tr>
  );
}

export function Scorer() {
  const { data, error, reload } = useResource<ModelList>('/admin/v1/fraud/models');
  const { run, status } = useChange(reload);
  const permitted = useToken().scopes.includes('cluster');
  const [confirming, setConfirming] = useState<ScorerChange | null>(null);
  const post = (path: string, done: string) => {
    setConfirming(null);
    run(() => fetchJson(`/admin/v1/fraud/models/${path}`, { method: 'POST' }, PROMOTION_MS).then(() => done));
  };
  return (
    <Section title="Scoring" loaded={data !== undefined} error={error} retry={reload}>
      <p>
        <ActiveScorer models={data} />{' '}
        {data?.items.length ? (
          'A model is promoted only if it has beaten the current scorer on later orders.'
        ) : (
          <>
            Once 30 orders are labelled as fraud, <code>./bookstore fraud train</code> can fit a model.
          </>
        )}
      </p>
      <Table name="Stored models" headers={['Model', 'State', 'Created', 'By']}>
        {data?.items.map((model) => (
          <ModelRow key={model.version} model={model}>
            {permitted && <ModelAction model={model} propose={setConfirming} />}
          </ModelRow>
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
