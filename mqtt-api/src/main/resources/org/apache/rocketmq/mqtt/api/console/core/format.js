// SPDX-License-Identifier: Apache-2.0
/** Values of the API as people read them. */
import { html, nothing } from '../lit/lit-html.js';
import { currentLanguage, currentLocale, t } from './texts.js';

/**
 * Text of a device. Characters that are invisible or change the direction are written as their codes, so that an id
 * cannot look like another one.
 *
 * @param {string} text
 */
export function visible(text) {
  const shown = text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]|^ | $/gu, (c) => `\\u${c.codePointAt(0).toString(16).padStart(4, '0')}`);
  return html`<bdi class="id">${shown}</bdi>`;
}

/** A generated name is shortened, as Git does with a commit. @param {string} name */
export const shortName = (name) => name.replace(/^(gateway-[\da-f]{8})-[\da-f-]{27}$/, '$1');

/** @param {string | undefined} name */
export const gatewayName = (name) => (name ? html`<span class="gateway" title=${name}>${shortName(name)}</span>` : nothing);

/** @param {number | undefined} value */
export function number(value) {
  return value === undefined ? '–' : value.toLocaleString(currentLanguage());
}

const isBound = (bound) => bound === 'at_least' || bound === 'at_most';

/** A number of messages, which may be a bound. @param {number | undefined} value @param {string} [bound] */
export function counted(value, bound) {
  return isBound(bound) ? t(`bound.${bound}`, { n: value }) : number(value);
}

/** The same as a sentence. @param {number} value @param {string} [bound] */
export function waitingText(value, bound) {
  const text = t('top.behind.what', { n: value });
  return isBound(bound) ? `${text} ${t(`boundNote.${bound}`)}` : text;
}

/** A rate or a mean with three digits, such as 0.25 or 12.4K. @param {number | undefined} value */
export function compact(value) {
  if (value === undefined) return '–';
  const digits = value < 1 ? { maximumFractionDigits: 2 } : { maximumSignificantDigits: 3 };
  return value.toLocaleString(currentLanguage(), { notation: 'compact', ...digits });
}

const CLOCKS = {
  day: { month: 'short', day: 'numeric' },
  minute: { hour: 'numeric', minute: '2-digit' },
  
  full: { dateStyle: 'medium', timeStyle: 'medium' },
};

/** Local time as plain text. @param {number} millis @param {keyof CLOCKS} precision */
export const clock = (millis, precision) => new Date(millis).toLocaleString(currentLocale(), CLOCKS[precision]);

/** @param {number} bytes */
export function size(bytes) {
  if (bytes < 1024) return t('size.bytes', { n: bytes });
  const [value, unit] = bytes < 2 ** 20 ? [bytes / 2 ** 10, 'kB'] : bytes < 2 ** 30 ? [bytes / 2 ** 20, 'MB'] : [bytes / 2 ** 30, 'GB'];
  return `${value.toLocaleString(currentLanguage(), { maximumFractionDigits: 1 })} ${unit}`;
}

const UNITS = /** @type {const} */ ([['day', 86400], ['hour', 3600], ['minute', 60], ['second', 1]]);

/** @param {number} seconds */
export function duration(seconds) {
  const [unit, length] = UNITS.find(([, one]) => seconds >= one) ?? UNITS[3];
  const value = Math.floor(seconds / length);
  return value.toLocaleString(currentLanguage(), { style: 'unit', unit, unitDisplay: 'long' });
}

/** @param {string} time RFC 3339 */
export const secondsSince = (time) => Math.max(0, (Date.now() - Date.parse(time)) / 1000);

/**
 * Local time, with UTC on hover.
 *
 * @param {string | undefined} time RFC 3339
 */
export function moment(time) {
  if (!time) return nothing;
  const [date, now] = [new Date(time), new Date()];
  /** @type {Intl.DateTimeFormatOptions} */
  const options = { hour: 'numeric', minute: '2-digit', second: '2-digit' };
  if (date.toDateString() !== now.toDateString()) Object.assign(options, { month: 'short', day: 'numeric' });
  if (date.getFullYear() !== now.getFullYear()) options.year = 'numeric';
  const shown = date.toLocaleString(currentLocale(), options);
  return html`<time datetime=${time} title=${`${date.toISOString().replace('T', ' ').replace(/\.\d+Z/, '')} UTC`}>${shown}</time>`;
}

/** @param {string | undefined} time RFC 3339, in the past */
export function ago(time) {
  return time ? html`${moment(time)} <small>(${t('time.ago', { time: duration(secondsSince(time)) })})</small>` : nothing;
}
