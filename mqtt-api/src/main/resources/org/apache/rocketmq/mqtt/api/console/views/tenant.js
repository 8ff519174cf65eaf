// SPDX-License-Identifier: Apache-2.0
/** One tenant with its use and limits. Within a tenant, this view replaces the overview. */
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { offers, scope } from '../core/contract.js';
import { number, visible } from '../core/format.js';
import { t, word } from '../core/texts.js';
import { attentionCard, loadAttention } from '../parts/attention.js';
import { act } from '../parts/notice.js';
import { table } from '../parts/table.js';
import { tenantState } from '../parts/tenants.js';
import { KINDS, UNLIMITED } from './quotas.js';

const OF_WHOLE_TENANT = ['users', 'message_rate', 'byte_rate', 'connect_rate'];

/** @type {import('../core/page.js').View} */
export const tenant = {
  every: 5000,
  title: ({ name = scope.tenant }) => t('tenants.title', { name }),
  async load({ name = scope.tenant }, signal) {
    const [shown, lists] = await Promise.all([call('tenant', { name }, { signal }), scope.tenant ? loadAttention(signal) : undefined]);
    return { shown, lists };
  },
  render: ({ shown, lists }) => html`
    <p>${tenantState(shown)} ${shown.serverNames.join(', ')}</p>
    ${lists ? attentionCard(lists) : nothing} ${offers('limitTenant') ? limitForm(shown.name) : nothing}
    ${table({
      caption: t('quotas.caption'),
      empty: t('quotas.none'),
      items: shown.quotas,
      columns: [
        { label: t('quotas.kind'), cell: ({ kind }) => word('quotaKind', kind) },
        { label: t('quotas.used'), kind: 'number', cell: ({ used }) => number(used) },
        { label: t('quotas.limit'), kind: 'number', cell: ({ limit }) => (limit === undefined ? t('quotas.unlimited') : number(limit)) },
      ],
    })}
    ${shown.assignedUsers?.length ? html`<p>${t('tenants.assigned')} ${shown.assignedUsers.map((user) => html`<code>${visible(user)}</code> `)}</p>` : nothing}
  `,
};

/** @param {string} name */
function limitForm(name) {
  const submit = (event) => {
    event.preventDefault();
    const { kind, limit } = Object.fromEntries(new FormData(event.target));
    act(
      () => call('limitTenant', { name, kind }, { body: { limit: limit === '' ? UNLIMITED : Number(limit) } }),
      () => ({ text: t('quotas.saved') }),
    );
  };
  return html`<form class="filters" @submit=${submit}>
    <label>${t('quotas.kind')} <select name="kind">${[...KINDS, ...OF_WHOLE_TENANT].map((kind) => html`<option value=${kind}>${word('quotaKind', kind)}</option>`)}</select></label>
    <label>${t('quotas.limit')} <input name="limit" type="number" min="0" placeholder=${t('quotas.unlimited')} /></label>
    <button class="primary">${t('quotas.set')}</button>
  </form>`;
}
