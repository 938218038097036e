// The webhook endpoints, and the form that adds one.
import { useState } from 'react';
import type { Schema } from '../../shared/schema';
import { errorMessage, fetchJson } from '../api';
import { LoadError, StatusIcon } from '../components';
import { Field } from '../field';
import { day } from '../format';
import { useOutcome, type ReportOutcome } from '../outcome';
import { useResource } from '../requests';
import { NeedsScope, useHasScope } from '../session';
import { SubmissionForm, SubmitOrCancel, useSubmission } from '../submission';

type WebhookList = Schema<'WebhookEndpointList'>;
type Webhook = Schema<'WebhookEndpoint'>;

const WEBHOOKS = '/admin/v1/webhooks';

function WebhookForm({
  report,
  onAdded,
  onClose,
}: {
  report: ReportOutcome;
  onAdded: (webhook: Webhook) => void;
  onClose: () => void;
}) {
  const { submit, failure, busy } = useSubmission(report);
  const [url, setUrl] = useState('');
  const [types, setTypes] = useState('');
  const add = async () => {
    const added = await submit<Webhook>(WEBHOOKS, { url: url.trim(), types: types.match(/[^\s,]+/g) ?? undefined });
    if (added) onAdded(added);
  };
  const typesError = Object.entries(failure.errors).find(([pointer]) => pointer.startsWith('/types'))?.[1];
  return (
    <SubmissionForm
      name="New endpoint"
      failure={failure}
      onSubmit={add}
      buttons={<SubmitOrCancel label="Add" busy={busy} onCancel={onClose} />}
    >
      <Field
        label="URL"
        value={url}
        error={failure.errors['/url']}
        inputMode="url"
        hint="Such as https://erp.example.org/bookstore."
        onChange={setUrl}
      />
      <Field
        label="Event types"
        value={types}
        error={typesError}
        hint="Optional, such as order.completed, shipment.created. Leave it empty for all."
        onChange={setTypes}
      />
    </SubmissionForm>
  );
}

export function Webhooks() {
  const { data, error, reload } = useResource<WebhookList>(WEBHOOKS);
  const { report, outcome } = useOutcome(reload);
  const [open, setOpen] = useState(false);
  const [added, setAdded] = useState<Webhook>();
  const canChange = useHasScope('cluster');
  const onAdded = (webhook: Webhook) => {
    setOpen(false);
    setAdded(webhook);
    report('The endpoint is added.');
  };
  const remove = ({ id, url }: Webhook) =>
    confirm(`Delete the endpoint ${url}? Its pending and failed deliveries are deleted too.`) &&
    fetchJson(`${WEBHOOKS}/${id}`, { method: 'DELETE' }).then(
      () => report('The endpoint is deleted.'),
      (failure) => report(errorMessage(failure), true),
    );
  return (
    <section className="webhooks" aria-labelledby="webhooks-title" aria-busy={!data && !error}>
      <h2 id="webhooks-title">Webhook endpoints</h2>
      <p>Each endpoint receives a signed request when an order is completed, shipped, refunded or otherwise changed.</p>
      {outcome}
      <LoadError error={error} retry={reload} />
      <ul className="records">
        {data?.items.map((webhook) => (
          <li key={webhook.id}>
            <p>
              <code>{webhook.url}</code>
            </p>
            <p className="soft">
              {webhook.types?.join(', ') || 'All events'}; added on {day(webhook.created_at)}
            </p>
            {webhook.last_error && (
              <p>
                <StatusIcon kind="wait" />
                The last delivery failed: <code>{webhook.last_error}</code>
              </p>
            )}
            {added?.id === webhook.id && (
              <div className="notice wait">
                <p>Copy the signing secret now. It is not shown again.</p>
                <p>
                  <code className="secret">{added.secret}</code>
                </p>
              </div>
            )}
            {canChange && (
              <button className="button text" aria-label={`Delete ${webhook.url}`} onClick={() => remove(webhook)}>
                Delete
              </button>
            )}
          </li>
        ))}
      </ul>
      <NeedsScope scope="cluster" task="Changing endpoints">
        {open ? (
          <WebhookForm
            report={report}
            onAdded={onAdded}
            onClose={() => {
              setOpen(false);
              report('');
            }}
          />
        ) : (
          <button className="button second" onClick={() => setOpen(true)}>
            Add an endpoint
          </button>
        )}
      </NeedsScope>
    </section>
  );
}
