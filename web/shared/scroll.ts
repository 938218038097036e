// The scroll offset of each history entry, kept across reloads. The browser's own restoration ends
// before a page has fetched its content.
const STORAGE_KEY = 'scroll';
const ENTRIES_MAX = 50;
const RESTORE_MS = 10_000;

function loadOffsets(): Map<number, number> {
  try {
    return new Map(JSON.parse(sessionStorage.getItem(STORAGE_KEY) ?? '[]'));
  } catch {
    return new Map();
  }
}

let offsets = loadOffsets();

export function saveScroll(entry: number) {
  offsets.delete(entry);
  offsets = new Map([...offsets.set(entry, scrollY)].slice(-ENTRIES_MAX));
  try {
    sessionStorage.setItem(STORAGE_KEY, JSON.stringify([...offsets]));
  } catch {
    /* Storage is blocked or full, so a reload starts at the top. */
  }
}

// Scrolls to the entry's offset, and again whenever content arrives, until the user acts or the
// returned function is called.
export function restoreScroll(entry: number): (() => void) | undefined {
  const offset = offsets.get(entry) ?? 0;
  scrollTo(0, offset);
  if (!offset) return undefined;
  const observer = new ResizeObserver(() => scrollTo(0, offset));
  const listeners = new AbortController();
  const stop = () => {
    observer.disconnect();
    listeners.abort();
  };
  observer.observe(document.body);
  for (const name of ['wheel', 'pointerdown', 'keydown', 'input'])
    addEventListener(name, stop, { passive: true, signal: listeners.signal });
  setTimeout(stop, RESTORE_MS);
  return stop;
}
