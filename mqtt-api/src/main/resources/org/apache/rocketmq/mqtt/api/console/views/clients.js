// SPDX-License-Identifier: Apache-2.0
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { offers, scope } from '../core/contract.js';
import { number, visible } from '../core/format.js';
import { redraw } from '../core/page.js';
import { go, link } from '../core/route.js';
import { rich, t } from '../core/texts.js';
import { clientTable } from '../parts/clients.js';
import { disconnectAll, disconnectSelected } from '../parts/disconnect.js';
import { figures } from '../parts/figures.js';
import { pager } from '../parts/table.js';
import { unreachedNote } from '../parts/verdict.js';

const FIELDS = ['prefix', 'gateway', 'user', 'address'];

/** @type {Set<string>} */
const selected = new Set();

/** @param {string} id */
function select(id) {
  if (!selected.delete(id)) selected.add(id);
  redraw();
}

/** @type {import('../core/page.js').View} */
export const clients = {
  title: () => t('nav.clients'),
  async load(params, signal) {
    selected.clear();
    const [page, totals] = await Promise.all([call('clients', params, { signal }), loadTotals(signal)]);
    return { ...page, totals };
  },
  render: ({ items, next, unreached, covers, totals }, params) => html`
    ${figures([
      { label: t('trend.connections'), value: number(totals.connected) },
      { label: t('figure.sessions'), value: number(totals.sessions) },
    ])}
    ${filterForm(params)} ${unreachedNote(unreached)}
    ${clientTable({
      items,
      caption: covers ? t('clients.ranked') : t('clients.caption'),
      empty: covers ? t('clients.ranked.none') : next ? t('clients.noneHere') : t('clients.none'),
      selected,
      select: offers('disconnectClients') ? select : undefined,
    })}
    ${covers ? coverageNote(covers, next) : nothing} ${pager('clients', params, next)}
    ${offers('disconnectClients')
      ? html`<p class="actions">
          <button ?disabled=${selected.size === 0} @click=${() => disconnectSelected([...selected])}>
            ${t('clients.disconnect', { n: selected.size })}
          </button>
          ${params.prefix
            ? html`<button @click=${() => disconnectAll(params.prefix)}>${t('clients.disconnectAll', { prefix: params.prefix })}</button>`
            : nothing}
        </p>`
      : nothing}
  `,
};

/** The metadata counts for the cluster, and for each tenant. @param {AbortSignal} signal */
async function loadTotals(signal) {
  if (!scope.tenant) return settled(call('overview', {}, { signal }));
  const { quotas = [] } = await settled(call('tenant', { name: scope.tenant }, { signal }));
  const used = (kind) => quotas.find((quota) => quota.kind === kind)?.used;
  return { connected: used('connections'), sessions: used('sessions') };
}

/** @param {{connected: boolean, away: number, uncounted: number}} covers @param {string} [next] */
function coverageNote({ connected, away, uncounted }, next) {
  return html`<p class="muted">
    ${connected ? t('clients.covers.both', { n: away }) : t('clients.covers.away', { n: away })}
    ${uncounted ? t('clients.covers.uncounted', { n: uncounted }) : nothing} ${next ? rich('clients.covers.next', { id: visible(next) }) : nothing}
  </p>`;
}

/** @param {Record<string, string>} params */
function filterForm(params) {
  const submit = (event) => {
    event.preventDefault();
    go(link('clients', Object.fromEntries(new FormData(event.target))));
  };
  return html`<form class="filters" @submit=${submit}>
    ${FIELDS.map((name) => html`<label>${t(`clients.${name}`)} <input name=${name} .value=${params[name] ?? ''} autocomplete="off" /></label>`)}
    <label>
      ${t('state')}
      <select name="state">
        ${['', 'connected', 'away'].map(
          (state) => html`<option value=${state} .selected=${state === (params.state ?? '')}>${t(`clientState.${state || 'all'}`)}</option>`,
        )}
      </select>
    </label>
    <label>
      ${t('clients.sort')}
      <select name="sort">
        <option value="" .selected=${params.sort !== 'behind'}>${t('clients.sort.id')}</option>
        <option value="behind" .selected=${params.sort === 'behind'}>${t('clients.sort.behind')}</option>
      </select>
    </label>
    <button class="primary">${t('clients.show')}</button>
  </form>`;
}
