// SPDX-License-Identifier: Apache-2.0
/** The retained messages of a filter, and the content of one of them. */
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { offers } from '../core/contract.js';
import { go, isFilter, link } from '../core/route.js';
import { t } from '../core/texts.js';
import { retainedMessage, retainedTable } from '../parts/retained.js';
import { pager } from '../parts/table.js';
import { problemBox } from '../parts/verdict.js';

/** A topic finds itself and the topics below it. */
const filterOf = (text) => (!text || isFilter(text) ? text : `${text.replace(/\/$/, '')}/#`);

/** @type {import('../core/page.js').View} */
export const retained = {
  title: () => t('nav.retained'),
  async load({ filter, after, topic }, signal) {
    const ask = (operation, params) => settled(call(operation, params, { signal }));
    const [page, message] = await Promise.all([
      ask('retained', { filter: filterOf(filter), after }),
      topic && offers('retainedMessage') ? ask('retainedMessage', { topic }) : undefined,
    ]);
    return { page, message };
  },
  render: ({ page, message }, { topic, ...params }) => html`
    ${searchForm(params)} ${message ? html`<section class="card padded">${retainedMessage(message, undefined, topic)}</section>` : nothing}
    ${page.problem ? problemBox(page.problem) : html`${retainedTable(page.items, params)} ${pager('retained', params, page.next)}`}
  `,
};

function searchForm({ filter = '' }) {
  const submit = (event) => {
    event.preventDefault();
    go(link('retained', { filter: event.target.filter.value }));
  };
  return html`<form class="filters" @submit=${submit}>
    <label class="long">${t('retained.field')} <input name="filter" .value=${filter} placeholder="factory/+/state" autocomplete="off" /></label>
    <button class="primary">${t('search')}</button>
  </form>`;
}
