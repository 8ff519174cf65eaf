// SPDX-License-Identifier: Apache-2.0
/** Texts of the user's language. Each key is in every file of `texts/`. */

export const LANGUAGES = { en: 'English', 'zh-CN': '简体中文' };

/** @type {Record<string, string>} */
let catalog = {};
let language = 'en';
let code = '';

/** @param {string} name One of `LANGUAGES`. */
export async function loadTexts(name) {
  const response = await fetch(`texts/${name}.json`);
  if (!response.ok) throw new Error(`texts/${name}.json: HTTP ${response.status}`);
  const texts = Object.entries(await response.json());
  catalog = Object.fromEntries(texts.map(([key, text]) => [key, text.replaceAll('`', '')]));
  code = [...new Set(texts.flatMap(([, text]) => text.split('`').filter((_, i) => i % 2 === 1)))]
    .sort((a, b) => b.length - a.length)
    .map((one) => one.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&'))
    .join('|');
  language = name;
  document.documentElement.lang = name;
}

/** A regular expression for the keys and commands that any text has in backticks. */
export const codeInTexts = () => code;

export const currentLanguage = () => language;

/** The language with the user's region, which decides about clocks and dates. */
export const currentLocale = () => (navigator.language.startsWith(`${language}-`) ? navigator.language : language);

/** @param {string} key */
export const hasText = (key) => key in catalog;

/**
 * A text with its `{values}`. Where a text has two forms, as in `{n} client|{n} clients`, `n` chooses one.
 *
 * @param {string} key
 * @param {Record<string, string | number>} [values]
 */
export function t(key, values = {}) {
  return rich(key, values).join('');
}

/**
 * The same for values that are templates.
 *
 * @param {string} key
 * @param {Record<string, unknown>} values
 * @returns {unknown[]}
 */
export function rich(key, values) {
  const forms = (catalog[key] ?? key).split('|');
  const form = forms.length > 1 && values.n !== 1 ? forms[1] : forms[0];
  return form.split(/\{(\w+)\}/).map((part, i) => {
    if (i % 2 === 0) return part;
    const value = values[part];
    return typeof value === 'number' ? value.toLocaleString(language) : value;
  });
}

/**
 * The word for a value of the API. A newer gateway may send values that have no text yet.
 *
 * @param {string} group
 * @param {string} value
 */
export function word(group, value) {
  return catalog[`${group}.${value}`] ?? value;
}
