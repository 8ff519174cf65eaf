// SPDX-License-Identifier: Apache-2.0
import { html, nothing } from '../lit/lit-html.js';
import { link } from '../core/route.js';
import { t } from '../core/texts.js';
import { loadTop, topLists, topTable } from '../parts/top-lists.js';

/** @param {Record<string, string>} params */
const listOf = (params) => topLists().find(({ name }) => name === params.list) ?? topLists()[0];

/** @type {import('../core/page.js').View} */
export const trouble = {
  every: 5000,
  title: () => t('nav.trouble'),
  async load(params, signal) {
    const list = listOf(params);
    return { list, page: await loadTop(list, 100, signal, params.address) };
  },
  render: ({ list, page }) => html`
    <nav class="tabs" aria-label=${t('nav.trouble')}>
      ${topLists().map(
        ({ name }) => html`<a href=${link('trouble', { list: name })} aria-current=${name === list.name ? 'page' : nothing}>${t(`top.${name}.title`)}</a>`,
      )}
    </nav>
    ${topTable(list, page)}
  `,
};
