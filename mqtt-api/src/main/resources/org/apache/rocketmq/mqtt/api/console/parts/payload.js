// SPDX-License-Identifier: Apache-2.0
/** Payloads are bytes: shown as JSON or text if they are that, and always as hexadecimal numbers, too. */
import { html, nothing } from '../lit/lit-html.js';
import { t } from '../core/texts.js';

const SHOWN = 65536;
const SHOWN_AS_HEX = 4096;
const SHOWN_IN_ROW = 300;

/** @param {{payload?: string, encoding?: string, payloadBytes: number}} message */
export function payloadView({ payload, encoding, payloadBytes }) {
  if (payload === undefined) return html`<p class="muted">${payloadBytes === 0 ? t('payload.empty') : t('payload.hidden')}</p>`;
  const bytes = encoding === 'base64' ? decoded(payload) : new TextEncoder().encode(payload);
  const text = textOf(bytes);
  return html`
    ${text === undefined ? html`<p class="muted">${t('payload.binary')}</p>` : html`<pre tabindex="0">${printable(prettyJson(text).slice(0, SHOWN))}</pre>`}
    ${bytes.length > SHOWN ? html`<p class="muted">${t('payload.cut')}</p>` : nothing}
    <details ?open=${text === undefined}>
      <summary>${t('payload.hex')}</summary>
      <pre tabindex="0">${hexOf(bytes.subarray(0, SHOWN_AS_HEX))}</pre>
    </details>
  `;
}

/**
 * The beginning of a payload for a row of a table.
 *
 * @param {{payload?: string, encoding?: string}} message
 */
export function payloadStart({ payload = '', encoding }) {
  const text = encoding === 'base64' ? hexOf(decoded(payload.slice(0, 88))) : payload;
  return html`<code class="id">${printable(text.slice(0, SHOWN_IN_ROW))}${text.length > SHOWN_IN_ROW ? '…' : ''}</code>`;
}

export const FORMATS = ['text', 'json', 'hex'];

/**
 * A payload for a list, in one of the `FORMATS`. What is not text is always shown as numbers.
 *
 * @param {{payload?: string, encoding?: string, isShortened?: boolean}} message @param {string} format
 */
export function payloadAs({ payload = '', encoding, isShortened }, format) {
  const bytes = encoding === 'base64' ? decoded(payload) : new TextEncoder().encode(payload);
  const isHex = format === 'hex' || encoding === 'base64';
  const text = isHex ? [...bytes].map((one) => one.toString(16).padStart(2, '0')).join(' ') : format === 'json' ? prettyJson(payload) : payload;
  return html`<code class="payload" dir="ltr">${printable(text)}${isShortened ? '…' : ''}</code>`;
}

/** Fonts have no sign for a control character, such as the NUL with which C programs end a text. @param {string} text */
const printable = (text) =>
  text.split(/([^\P{Cc}\t\n\r])/u).map((part, i) => (i % 2 ? html`<span class="muted">\\x${part.charCodeAt(0).toString(16).padStart(2, '0')}</span>` : part));

/** @param {string} base64 */
const decoded = (base64) => Uint8Array.from(atob(base64), (c) => c.charCodeAt(0));

/** @param {Uint8Array} bytes */
function textOf(bytes) {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

/** Only objects and arrays: a long number would lose digits. */
function prettyJson(text) {
  if (!/^\s*[{[]/.test(text) || /\d{16}/.test(text)) return text;
  try {
    return JSON.stringify(JSON.parse(text), undefined, 2);
  } catch {
    return text;
  }
}

/** @param {Uint8Array} bytes */
function hexOf(bytes) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const line = [...bytes.subarray(at, at + 16)];
    const hex = line.map((one) => one.toString(16).padStart(2, '0')).join(' ');
    const characters = line.map((one) => (one > 31 && one < 127 ? String.fromCharCode(one) : '.')).join('');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${hex.padEnd(48)} ${characters}`);
  }
  return lines.join('\n');
}
