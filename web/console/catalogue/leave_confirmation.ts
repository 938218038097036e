// Asks before the book editor's unsaved input is discarded.
import { useEffect } from 'react';

// Returns true if the open form has no unsaved input, or the operator agrees to discard it.
export const mayCloseForm = () =>
  !document.querySelector('.book-form[data-unsaved=true]') || confirm('Discard your unsaved changes to this book?');

// Requires a confirmation before a link, a reload or closing the tab discards the input.
export function useLeaveConfirmation(unsaved: boolean) {
  useEffect(() => {
    if (!unsaved) return undefined;
    const listeners = new AbortController();
    const listening = { capture: true, signal: listeners.signal };
    addEventListener('beforeunload', (event) => event.preventDefault(), listening);
    addEventListener(
      'click',
      (event) => {
        if ((event.target as Element).closest('a[href^="/"]:not([target])') && !mayCloseForm()) event.preventDefault();
      },
      listening,
    );
    return () => listeners.abort();
  }, [unsaved]);
}
