// The locale in which dates, times and amounts are formatted: the page's language in the browser's region.

// The browser's preferred locales, without malformed tags such as "en-US@posix".
export const browserLocales = navigator.languages.flatMap((tag) => {
  try {
    return [new Intl.Locale(tag)];
  } catch {
    return [];
  }
});

export const region = browserLocales.find((locale) => locale.region)?.region;

// Returns the browser's region for its first language, or else the most likely one of that language.
// The regions of other languages are ignored, because many browsers append "en-US" to their list.
export function likelyRegion(): string {
  const [first] = browserLocales;
  return (
    (browserLocales.find((locale) => locale.language === first.language && locale.region) ?? first?.maximize())
      ?.region ?? ''
  );
}

function localeFor(language: string): string {
  const ownRegion = browserLocales.find((locale) => locale.language === language && locale.region)?.region ?? region;
  return ownRegion ? `${language}-${ownRegion}` : language;
}

// Changes when the shopper switches the language, so read it on use and not when a module loads.
export let LOCALE = localeFor('en');

export function setLocaleLanguage(language: string) {
  LOCALE = localeFor(language);
}
