// The shop's time zone. It is UTC until the settings have loaded, so
// read it on use and not when a module loads.
export let TIME_ZONE = 'UTC';

export function setTimeZone(timeZone: string) {
  try {
    new Intl.DateTimeFormat('en', { timeZone });
    TIME_ZONE = timeZone;
  } catch {
    // An old browser does not know a new zone.
  }
}
