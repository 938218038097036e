// The pages are in English, but format dates, times and amounts for the browser's region.
export const region = navigator.languages.map((language) => new Intl.Locale(language).region).find(Boolean);
export const LOCALE = region ? `en-${region}` : 'en';
