// Saves data from the admin API as a file on the operator's computer.
import { useState } from 'react';
import { errorMessage, fetchResponse } from './api';

export const TRANSFER_MS = 45_000;

export function saveFile(content: Blob, name: string) {
  const href = URL.createObjectURL(content);
  Object.assign(document.createElement('a'), { href, download: name }).click();
  // Safari reads the URL only after the operator has allowed the download.
  setTimeout(() => URL.revokeObjectURL(href), 300_000);
}

// Returns download(), which runs one download at a time, and a text for its progress or error.
export function useDownload() {
  const [{ busy, error }, setState] = useState<{ busy?: boolean; error?: string }>({});
  const download = async (path: string, name: string) => {
    if (busy) return;
    setState({ busy: true });
    try {
      saveFile(await (await fetchResponse(path, {}, TRANSFER_MS)).blob(), name);
      setState({});
    } catch (failure) {
      setState({ error: errorMessage(failure) });
    }
  };
  return { download, busy, status: busy ? 'Preparing the file.' : error };
}
