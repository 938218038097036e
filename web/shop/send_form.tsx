// A form with one field, which reports the outcome of its request.
import { useState, type InputHTMLAttributes } from 'react';
import { Problem } from './api';
import { Field, type Values } from './form';
import { t } from './messages';

type Props = Pick<InputHTMLAttributes<HTMLInputElement>, 'type' | 'autoComplete' | 'maxLength' | 'required'> & {
  intro: string;
  label: string;
  button: string;
  send: (value: string) => Promise<string | void>; // Resolves to the message to show.
};

export function SendForm({ intro, button, send, required, ...field }: Props) {
  const [values, setValues] = useState<Values>({});
  const [fieldErrors, setFieldErrors] = useState<Values>({});
  const [message, setMessage] = useState<string | void>();
  const report = (error: unknown) => {
    const status = error instanceof Problem && error.status;
    if (status === 422) setFieldErrors({ text: t('field.any.invalid') });
    else setMessage(t(status === 429 ? 'send.limited' : 'send.failed'));
  };
  return (
    <form
      className="send"
      onSubmit={(event) => {
        event.preventDefault();
        setFieldErrors({});
        setMessage();
        send(values.text ?? '').then(setMessage, report);
      }}
    >
      <p>{intro}</p>
      <Field
        {...field}
        name="text"
        optional={!required}
        form={{ values, fieldErrors, setFieldErrors, set: (_, text) => setValues({ text }) }}
      />
      <button className="button">{button}</button>
      <p role="status" className={message ? 'notice' : undefined}>
        {message ?? ''}
      </p>
    </form>
  );
}
