// SPDX-License-Identifier: Apache-2.0
import { html, nothing } from '../lit/lit-html.js';
import { prose } from '../core/prose.js';
import { link } from '../core/route.js';
import { t } from '../core/texts.js';

/**
 * @typedef {object} Column
 * @property {string} label
 * @property {(item: any) => unknown} cell
 * @property {'number' | 'wide' | 'wide number'} [kind] `wide`: left out on narrow screens.
 */

/** @param {{caption: unknown, columns: Column[], items: any[], empty: unknown}} options */
export function table({ caption, columns, items, empty }) {
  if (items.length === 0) return html`<p class="empty">${prose(empty)}</p>`;
  return html`<div class="scroll">
    <table>
      <caption>
        ${caption}
      </caption>
      <thead>
        <tr>
          ${columns.map(({ label, kind }) => html`<th scope="col" class=${kind ?? nothing}>${label}</th>`)}
        </tr>
      </thead>
      <tbody>
        ${items.map((item) => html`<tr>${columns.map(({ cell, kind }) => html`<td class=${kind ?? nothing}>${cell(item)}</td>`)}</tr>`)}
      </tbody>
    </table>
  </div>`;
}

/** A remark below a table or a form. @param {unknown} text */
export const note = (text) => html`<p class="muted">${prose(text)}</p>`;

/**
 * The way to the next page; "back" of the browser leads to the former one.
 *
 * @param {string} name @param {Record<string, string>} params @param {string | undefined} next
 */
export function pager(name, params, next) {
  if (!next && !params.after) return nothing;
  return html`<p class="actions">
    ${params.after ? html`<a class="button" href=${link(name, { ...params, after: '' })}>${t('pager.first')}</a>` : nothing}
    ${next ? html`<a class="button" href=${link(name, { ...params, after: next })}>${t('pager.next')}</a>` : nothing}
  </p>`;
}
