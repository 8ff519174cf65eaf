// SPDX-License-Identifier: Apache-2.0
import { html } from '../lit/lit-html.js';
import { t } from '../core/texts.js';
import { tell } from './notice.js';

/** A text with a button that copies it. @param {string} text */
export const copyable = (text) => html`<div class="copyable"><pre tabindex="0">${text}</pre><button @click=${copy}>${t('copy')}</button></div>`;

/** Copies a selection, because browsers offer `navigator.clipboard` only with HTTPS and on localhost. */
function copy({ target }) {
  getSelection()?.selectAllChildren(target.previousElementSibling);
  tell(document.execCommand('copy') ? t('copy.done') : t('copy.selected'));
}
