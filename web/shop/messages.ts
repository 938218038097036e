// The shop's interface texts, from messages/LANGUAGE.json. The language can change while a page is
// open, so call t() while rendering and not when a module loads.
import { Fragment, createElement, type ReactNode } from 'react';
import { LOCALE, browserLocales, setLocaleLanguage } from '../shared/locale';
import { storageKey } from './tab_storage';
import type englishFile from './messages/en.json';
import namesByPrefix from 'tables/message_keys.json';
import english from 'tables/messages/en.json';

export type MessageKey = Exclude<keyof typeof englishFile, `static.${string}`>;
// A text, or one text for each plural category of the language.
type Message = string | (Partial<Record<Intl.LDMLPluralRule, string>> & { other: string });

// Languages other than English load on demand, so that they do not enlarge the shop's script. The
// tables (tables/make_tables.js) have no keys: their texts are in the order of KEYS.
export const LANGUAGES = {
  en: { name: 'English', load: async () => ({ default: english }) },
  de: { name: 'Deutsch', load: () => import('tables/messages/de.json') },
} satisfies Record<string, { name: string; load: () => Promise<{ default: Message[] }> }>;
export type Language = keyof typeof LANGUAGES;

const KEYS = Object.entries(namesByPrefix).flatMap(([prefix, names]) =>
  names.split(' ').map((name) => `${prefix}.${name}`),
);
const byKey = (texts: Message[]) => Object.fromEntries(KEYS.map((key, index) => [key, texts[index]]));

export let language: Language = 'en';
let messages = byKey(english);

// ---- Texts ----

// Narrows a key that is built from a code of the API, which may be newer than the page.
export const hasMessage = (key: string): key is MessageKey => key in messages;

// Returns the message's literal parts, alternating with the values of its {placeholders}. A number
// named `count` selects the plural form and is formatted for the locale.
function parts(key: MessageKey, values: Record<string, ReactNode>): ReactNode[] {
  const message = messages[key];
  const text =
    typeof message === 'string'
      ? message
      : (message[new Intl.PluralRules(language).select(Number(values.count))] ?? message.other);
  return text.split(/\{(\w+)\}/).map((part, index) => {
    if (index % 2 === 0) return part;
    const value = values[part];
    return part === 'count' && typeof value === 'number' ? value.toLocaleString(LOCALE) : value;
  });
}

export const t = (key: MessageKey, values: Record<string, string | number | undefined> = {}): string =>
  parts(key, values).join('');

// Like t(), for values that are elements, such as links.
export const rich = (key: MessageKey, values: Record<string, ReactNode>): ReactNode =>
  createElement(Fragment, null, ...parts(key, values));

// ---- Choice of language ----

const STORAGE_KEY = storageKey('bookstore.language');

const isLanguage = (code?: string | null): code is Language => Object.keys(LANGUAGES).includes(code ?? '');

// Returns the language that the shopper chose, or else the first supported one of the browser's list.
export function preferredLanguage(): Language {
  let chosen: string | null = null;
  try {
    chosen = localStorage.getItem(STORAGE_KEY);
  } catch {
    /* Storage is blocked. */
  }
  return [chosen, ...browserLocales.map((locale) => locale.language)].find(isLanguage) ?? 'en';
}

export function rememberLanguage(chosen: Language) {
  try {
    localStorage.setItem(STORAGE_KEY, chosen);
  } catch {
    /* Storage is blocked or full, so the choice lasts until the page is closed. */
  }
}

let requested: Language;

// Loads and activates a language. The caller must render again. Rejects, and keeps the current
// language, if the file cannot be loaded.
export async function loadLanguage(next: Language) {
  requested = next;
  const file = await LANGUAGES[next].load();
  if (requested !== next) return; // The shopper has chosen another language in the meantime.
  messages = byKey(file.default);
  language = next;
  setLocaleLanguage(next);
  document.documentElement.lang = next;
}
