// Sends a form to the admin API with an idempotency key, and assigns errors to its fields.
import { useEffect, useRef, useState, type FormEvent, type ReactNode } from 'react';
import { ApiError, fetchJson } from './api';
import type { ReportOutcome } from './outcome';

// Messages by the JSON Pointer of the field in the request.
export type FieldErrors = Record<string, string>;
interface Failure {
  errors: FieldErrors;
  message?: string;
}

const NO_RESPONSE = 'It is not known whether this was saved. Send it again: it is recorded only once.';
const STALE =
  'This request was not saved, because the order has changed in the meantime. The page now shows its current state.';

// crypto.randomUUID is available only on https and localhost.
const newKey = () => crypto.getRandomValues(new BigUint64Array(2)).join('-').padStart(16, '0');

// submit() resolves to the response, or to undefined after a failure, which `failure` or `report`
// then shows. After a request with an unknown outcome, an equal request has the same key. A
// different one keeps the order's `version`, so the server rejects it if the first took effect.
export function useSubmission(report: ReportOutcome, staleText = STALE) {
  const [failure, setFailure] = useState<Failure>({ errors: {} });
  const [busy, setBusy] = useState(false);
  const unresolved = useRef<{ key: string; request: string; version?: number }>();
  const reject = (errors: FieldErrors, message?: string) => setFailure({ errors, message });
  const submit = async <T,>(
    path: string,
    fields: { version?: number; [name: string]: unknown },
  ): Promise<T | undefined> => {
    if (busy) return;
    const version = unresolved.current?.version ?? fields.version;
    const body = JSON.stringify({ ...fields, version });
    const key = unresolved.current?.request === path + body ? unresolved.current.key : newKey();
    setBusy(true);
    reject({});
    try {
      const response = await fetchJson<T | null>(path, {
        method: 'POST',
        headers: { 'Content-Type': 'application/json', 'Idempotency-Key': key },
        body,
      });
      if (response === null) throw new Error('incomplete response');
      if (!fields.preview) unresolved.current = undefined;
      return response;
    } catch (error) {
      if (!(error instanceof ApiError) || error.status >= 500) {
        if (!fields.preview) unresolved.current = { key, request: path + body, version };
        reject({}, fields.preview ? 'No response. Try again.' : NO_RESPONSE);
      } else if (error.code === 'stale_version') {
        unresolved.current = undefined;
        report(staleText, true);
      } else {
        reject(
          Object.fromEntries(error.errors.map(({ pointer, detail = 'Is not valid.' }) => [pointer, detail])),
          error.message,
        );
      }
    } finally {
      setBusy(false);
    }
  };
  return { submit, reject, failure, busy };
}

interface SubmissionFormProps {
  name: string;
  failure: Failure;
  onSubmit: () => void;
  children: ReactNode;
  buttons: ReactNode;
}

// A form that focuses its first empty field, and after a failure the first invalid one.
export function SubmissionForm({ name, failure, onSubmit, children, buttons }: SubmissionFormProps) {
  const form = useRef<HTMLFormElement>(null);
  const [marked, setMarked] = useState(false);
  useEffect(() => form.current?.querySelector<HTMLElement>('[type=radio]:checked, input[value=""]')?.focus(), []);
  useEffect(() => {
    const invalid = form.current?.querySelector<HTMLElement>('[aria-invalid=true]');
    invalid?.focus();
    setMarked(Boolean(invalid));
  }, [failure]);
  return (
    <form
      ref={form}
      className="submission"
      aria-label={name}
      onSubmit={(event: FormEvent) => {
        event.preventDefault();
        onSubmit();
      }}
    >
      {children}
      {(marked || failure.message) && (
        <p className="notice bad" role="alert">
          {marked ? 'Nothing was saved. Correct the marked fields.' : failure.message}
        </p>
      )}
      <div className="actions">{buttons}</div>
    </form>
  );
}

export const SubmitOrCancel = ({ label, busy, onCancel }: { label: string; busy: boolean; onCancel: () => void }) => (
  <>
    <button className="button" aria-disabled={busy}>
      {label}
    </button>
    <button type="button" className="button second" onClick={onCancel}>
      Cancel
    </button>
  </>
);
