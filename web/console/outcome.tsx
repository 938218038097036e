// The result of a page's last change. It is shown outside the form, which may no longer exist.
import { useRef, useState } from 'react';

// Reloads the page's data and shows `text`.
export type ReportOutcome = (text: string, failed?: boolean) => void | Promise<void>;

// Returns report() and the element that shows the text. The element takes the focus, except with announce().
export function useOutcome(reload: () => unknown) {
  const [{ text, failed }, setOutcome] = useState({ text: '', failed: false });
  const element = useRef<HTMLDivElement>(null);
  const announce = async (next: string, nextFailed = false) => {
    await reload();
    setOutcome({ text: next, failed: nextFailed });
  };
  const report: ReportOutcome = (...result) =>
    announce(...result).then(() => element.current?.focus({ preventScroll: true }));
  const outcome = (
    <div ref={element} className="last-change" role="status" tabIndex={-1}>
      {text && <p className={failed ? 'notice bad' : 'notice good'}>{text}</p>}
    </div>
  );
  return { report, announce, outcome };
}
