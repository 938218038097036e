// Changes a paid order with one click.
import type { ReactNode } from 'react';
import type { ReportOutcome } from '../outcome';
import { useHasScope } from '../session';
import { useSubmission } from '../submission';
import type { Fulfilment } from './types';

export interface ActionProps {
  fulfilment: Fulfilment;
  report: ReportOutcome;
}

interface Action {
  name: string;
  path: string;
  fields?: object;
  question?: string;
  done: string;
}

// Buttons for changes that need no input. They are hidden if the token cannot change orders.
export function ActionButtons({
  fulfilment: { version },
  report,
  actions,
  children,
}: ActionProps & { actions: Action[]; children?: ReactNode }) {
  const { submit, failure, busy } = useSubmission(report);
  const run = async ({ path, fields, question, done }: Action) => {
    if (busy || (question && !confirm(question))) return;
    if (await submit(`/admin/v1/${path}`, { version, ...fields })) report(done);
  };
  return (
    useHasScope('orders') && (
      <>
        <div className="actions">
          {children}
          {actions.map((action, i) => (
            <button key={i} className="button second" aria-disabled={busy} onClick={() => run(action)}>
              {action.name}
            </button>
          ))}
        </div>
        {failure.message && (
          <p className="action-error" role="alert">
            {failure.message}
          </p>
        )}
      </>
    )
  );
}
