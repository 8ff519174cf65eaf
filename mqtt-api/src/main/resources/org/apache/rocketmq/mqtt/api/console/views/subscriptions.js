// SPDX-License-Identifier: Apache-2.0
/** Who subscribes to a topic: the connected clients and the absent ones, each with their own pages. */
import { html } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { gatewayName, visible } from '../core/format.js';
import { go, link } from '../core/route.js';
import { rich, t } from '../core/texts.js';
import { filterLink } from '../parts/client-tables.js';
import { note, pager, table } from '../parts/table.js';
import { problemBox, unreachedNote } from '../parts/verdict.js';

const STATES = ['connected', 'away'];

/** @type {import('../core/page.js').View} */
export const subscriptions = {
  title: () => t('nav.subscriptions'),
  load({ filter, prefix, state, after }, signal) {
    const ask = async (one) => ({ state: one, ...(await settled(call('listSubscriptions', { filter, prefix, state: one, after }, { signal }))) });
    return Promise.all((after ? [state] : STATES).map(ask));
  },
  render: (pages, params) => html`
    ${searchForm(params)}
    ${pages[0].problem?.status === 400
      ? problemBox(pages[0].problem)
      : html`<div class="columns">${pages.map((page) => html`<section>${list(page, params)}</section>`)}</div>`}
    ${note(t('subscriptions.others'))}
  `,
};

function searchForm({ filter = '', prefix = '' }) {
  const submit = (event) => {
    event.preventDefault();
    go(link('subscriptions', Object.fromEntries(new FormData(event.target))));
  };
  return html`<form class="filters" @submit=${submit}>
    <label class="long">${t('subscriptions.receives')} <input name="filter" .value=${filter} placeholder="factory/1/command" autocomplete="off" /></label>
    <label>${t('subscriptions.prefix')} <input name="prefix" .value=${prefix} autocomplete="off" /></label>
    <button class="primary">${t('search')}</button>
  </form>`;
}

function list({ state, problem, items, next, unreached }, params) {
  if (problem) return problemBox(problem);
  /** @type {import('../parts/table.js').Column[]} */
  const columns = [
    { label: t('client'), cell: ({ client }) => html`<a href=${link('client', { id: client })}>${visible(client)}</a>` },
    { label: t('filter'), cell: filterLink },
    { label: 'QoS', kind: 'number', cell: ({ qos }) => qos },
  ];
  if (state === 'connected') columns.push({ label: t('gateway'), kind: 'wide', cell: ({ gateway }) => gatewayName(gateway) });
  const empty = next ? rich('subscriptions.noneUpTo', { id: visible(next) }) : t(`subscriptions.${state}.none`);
  return html`${unreachedNote(unreached)} ${table({ caption: t(`subscriptions.${state}`), empty, items, columns })}
  ${pager('subscriptions', { ...params, state }, next)}`;
}
